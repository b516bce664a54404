#include "ledger/base/fields.hpp"

namespace keyledger { inline namespace ledger {

void FieldWriter::integer(std::uint64_t value, std::size_t width) {
    if (!is_fixed_) return append_varint(out_, value);
    while (width-- > 0) out_ += static_cast<char>(value >> (8 * width));
}

void FieldWriter::write(std::int64_t value) {
    const auto bits = static_cast<std::uint64_t>(value);
    write(is_fixed_ ? bits : zigzag(bits));
}

void FieldWriter::write(std::string_view text) {
    length(text.size());
    out_ += text;
}

// Every item takes at least one byte.
std::size_t FieldReader::item_count() {
    const std::uint64_t claimed = integer(sizeof(std::uint32_t), format_.items_max);
    return bounded(claimed, left());
}

void FieldReader::read(std::int64_t& value) {
    value = static_cast<std::int64_t>(format_.is_fixed ? big_endian(sizeof value)
                                                       : unzigzag(number(format_.zigzag_max)));
}

void FieldReader::read(Duration& span) {
    std::int64_t milliseconds = 0;
    read(milliseconds);
    span = Duration(milliseconds);
}

void FieldReader::read(Timestamp& time) {
    Duration since_epoch{};
    read(since_epoch);
    time = Timestamp(since_epoch);
}

void FieldReader::read(std::string& into) {
    into = bytes(integer(sizeof(std::uint32_t)));
}

}}  // namespace keyledger::ledger
