#include "ledger/base/text_decoder.hpp"

#include <utility>

namespace keyledger { inline namespace ledger {

namespace {

constexpr std::size_t recognised_by = 4;  // bytes at the beginning
constexpr std::uint32_t replacement = 0xfffd;

void append_utf8(std::uint32_t character, std::string& out) {
    const auto put = [&](std::uint32_t byte) { out += static_cast<char>(byte); };
    const auto put_rest = [&](int shift) { put(0x80 | ((character >> shift) & 0x3f)); };
    if (character < 0x80) {
        put(character);
    } else if (character < 0x800) {
        put(0xc0 | character >> 6);
        put_rest(0);
    } else if (character < 0x10000) {
        put(0xe0 | character >> 12);
        put_rest(6);
        put_rest(0);
    } else {
        put(0xf0 | character >> 18);
        put_rest(12);
        put_rest(6);
        put_rest(0);
    }
}

}  // namespace

void TextDecoder::decode(std::string_view bytes, std::string& out) {
    if (encoding_ == Encoding::as_it_is) {
        out += bytes;
        return;
    }
    waiting_ += bytes;
    if (encoding_ == Encoding::unknown) recognise(false);
    if (encoding_ == Encoding::as_it_is) out += std::exchange(waiting_, {});
    if (encoding_ != Encoding::unknown) decode_units(out);
}

void TextDecoder::finish(std::string& out) {
    if (encoding_ == Encoding::unknown) recognise(true);
    if (encoding_ == Encoding::as_it_is) {
        out += std::exchange(waiting_, {});
        return;
    }
    decode_units(out);
    if (high_surrogate_ != 0 || !waiting_.empty()) append_utf8(replacement, out);
    waiting_.clear();
}

// Without a mark, UTF-16 shows by the zeros beside its first two characters, which are ASCII in
// what this program reads.
void TextDecoder::recognise(bool at_end) {
    using namespace std::string_view_literals;
    if (waiting_.size() < recognised_by && !at_end) return;
    const std::string_view text = waiting_;
    std::size_t mark = 0;
    encoding_ = Encoding::as_it_is;
    if (text.starts_with("\xef\xbb\xbf")) {
        mark = 3;
    } else if (text.starts_with("\xff\xfe")) {
        mark = 2;
        encoding_ = Encoding::utf16_little;
    } else if (text.starts_with("\xfe\xff")) {
        mark = 2;
        encoding_ = Encoding::utf16_big;
    } else if (text.size() >= recognised_by) {
        const bool little = text[0] != 0 && text[1] == 0 && text[2] != 0 && text[3] == 0;
        const bool big = text[0] == 0 && text[1] != 0 && text[2] == 0 && text[3] != 0;
        if (little) encoding_ = Encoding::utf16_little;
        if (big) encoding_ = Encoding::utf16_big;
    }
    waiting_.erase(0, mark);
}

void TextDecoder::decode_units(std::string& out) {
    const std::size_t high = encoding_ == Encoding::utf16_big ? 0 : 1;
    std::size_t at = 0;
    for (; at + 2 <= waiting_.size(); at += 2) {
        const auto byte = [&](std::size_t i) -> std::uint32_t {
            return static_cast<unsigned char>(waiting_[at + i]);
        };
        append_unit(byte(high) << 8 | byte(1 - high), out);
    }
    waiting_.erase(0, at);
}

void TextDecoder::append_unit(std::uint32_t unit, std::string& out) {
    const bool is_high = unit >= 0xd800 && unit < 0xdc00;
    const bool is_low = unit >= 0xdc00 && unit < 0xe000;
    const std::uint32_t before = std::exchange(high_surrogate_, is_high ? unit : 0);
    if (before != 0 && is_low) {
        append_utf8(0x10000 + ((before - 0xd800) << 10) + (unit - 0xdc00), out);
        return;
    }
    if (before != 0) append_utf8(replacement, out);
    if (!is_high) append_utf8(is_low ? replacement : unit, out);
}

std::string decoded_text(std::string_view bytes) {
    TextDecoder decoder;
    std::string out;
    decoder.decode(bytes, out);
    decoder.finish(out);
    return out;
}

}}  // namespace keyledger::ledger
