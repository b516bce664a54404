#include "projections/integrity/packed_amounts.hpp"

#include "ledger/base/byte_reader.hpp"

#include <utility>

namespace keyledger { inline namespace projections {

void PackedAmounts::add(const PendingAmount& one) {
    if (one.amount == 0) return;
    const auto when = static_cast<std::uint64_t>(one.when);
    append_varint(bytes_, zigzag(when - std::exchange(when_, when)));
    append_varint(bytes_, zigzag(one.seq - std::exchange(seq_, one.seq)));
    append_varint(bytes_, one.figure);
    append_varint(bytes_, zigzag(static_cast<std::uint64_t>(one.amount)));
    append_varint(bytes_, one.delay);
}

void PackedAmounts::each(const std::function<void(const PendingAmount&)>& visit) const {
    std::uint64_t when = 0, seq = 0;
    for (ByteReader reader(bytes_); !reader.at_end();) {
        when += unzigzag(reader.number());
        seq += unzigzag(reader.number());
        visit({.when = static_cast<std::int64_t>(when),
               .figure = reader.number_u32(),
               .amount = reader.signed_number(),
               .seq = seq,
               .delay = reader.number()});
    }
}

std::vector<PendingAmount> PackedAmounts::take_all() {
    std::vector<PendingAmount> all;
    std::exchange(*this, {}).each([&](const PendingAmount& one) { all.push_back(one); });
    return all;
}

}}  // namespace keyledger::projections
