#pragma once
// DeliveriesStated::aside and `is_gone` are stored as one list.

#include "ledger/rules/notice_facts.hpp"

#include <cstdint>
#include <utility>
#include <vector>

namespace keyledger { inline namespace ledger {

// Ends the list if the receiver is gone. No event has this number.
inline constexpr std::uint64_t receiver_gone_mark = (std::uint64_t{1} << 53) - 1;

inline std::vector<std::uint64_t> encode_aside_list(const DeliveriesStated& stated) {
    std::vector<std::uint64_t> list = stated.aside;
    if (stated.is_gone) list.push_back(receiver_gone_mark);
    return list;
}

inline void decode_aside_list(std::vector<std::uint64_t> list, DeliveriesStated& stated) {
    stated.is_gone = !list.empty() && list.back() == receiver_gone_mark;
    if (stated.is_gone) list.pop_back();
    stated.aside = std::move(list);
}

}}  // namespace keyledger::ledger
