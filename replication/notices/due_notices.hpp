#pragma once
// When a key is due for a notice that no other event gives. Pure.

#include "ledger/rules/event.hpp"

#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

namespace keyledger { inline namespace replication {

inline constexpr std::array<std::uint64_t, 2> expiry_warning_days{1, 7};
inline constexpr std::array<std::uint64_t, 2> quota_warning_percents{80, 100};
// Requests that were under way at the end of a key are no news.
inline constexpr Duration use_after_end_min = std::chrono::minutes(1);

// The most urgent warning only: a key that is created with a day to live gets one.
std::optional<NoticeRaised> due_expiry(const KeyState& key, Timestamp now);

// Every threshold that a quota has reached at `time`, from the lowest to the end of its overage.
// While credits are left, the whole is the limit plus `top_up`, the units of the newest credit.
std::vector<NoticeRaised> due_quota(const KeyId& key, const NamedLimit& quota, const KeyUse& use,
                                    std::uint64_t top_up, Timestamp time);

std::optional<NoticeRaised> due_use_after_end(const KeyState& key, const UseRow& row);

// Whether it says more than the last notice of its type about the key, which was about `last`.
bool is_news(const NoticeRaised& notice, const NoticeSubject& last);

}}  // namespace keyledger::replication
