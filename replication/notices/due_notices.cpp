#include "replication/notices/due_notices.hpp"

#include "ledger/rules/meter_quota.hpp"
#include "ledger/rules/quota.hpp"

#include <algorithm>

namespace keyledger { inline namespace replication {

std::optional<NoticeRaised> due_expiry(const KeyState& key, Timestamp now) {
    const std::optional<Timestamp>& expiry = key.settings.expires_at;
    if (key.revoked_at || !expiry || *expiry <= now) return {};
    for (const std::uint64_t days : expiry_warning_days)
        if (*expiry - now <= std::chrono::days(days))
            return NoticeRaised{NoticeType::expiring, key.id, {.moment = *expiry, .level = days}};
    return {};
}

std::vector<NoticeRaised> due_quota(const KeyId& key, const NamedLimit& quota, const KeyUse& use,
                                    std::uint64_t top_up, Timestamp time) {
    const QuotaStanding standing = standing_of(quota, use, time);
    // An unused quota of 0 only makes the meter prepaid.
    if (!standing.is_known || ((quota.is_named() || quota.overage > 0) && standing.used == 0))
        return {};
    const std::uint64_t limit = quota.allowance.limit;
    // The count may be of a later window than `time`, which a new leader takes from old events.
    if (const auto& length = quota.allowance.window) time = Timestamp(*length * standing.window);
    const auto end = quota_resets_at(quota.allowance, standing.window, time).value_or(Timestamp{});
    std::vector<NoticeRaised> due;
    const auto reach = [&](std::uint64_t level) {
        due.push_back(
            {NoticeType::quota_reached, key, {end, level, limit}, quota.name, quota.meter});
    };
    const std::uint64_t whole = limit + (standing.credits > 0 ? top_up : 0);
    // The last few units of a large credit are no reason to warn while the window has plenty.
    const std::int64_t in_window = standing.balance - static_cast<std::int64_t>(standing.credits);
    for (const std::uint64_t percent : quota_warning_percents) {
        const auto rest_of = [percent](std::uint64_t units) {
            return static_cast<std::int64_t>(units * (100 - percent) / 100);
        };
        if (standing.balance <= rest_of(whole) && in_window <= rest_of(limit)) reach(percent);
    }
    if (quota.overage_in_force > 0 && standing.room(quota) <= 0)
        reach(100 + quota.overage_in_force);
    return due;
}

std::optional<NoticeRaised> due_use_after_end(const KeyState& key, const UseRow& row) {
    if (row.outcome != Outcome::revoked && row.outcome != Outcome::expired) return {};
    const auto is_past = [&](const std::optional<Timestamp>& end) {
        return end && row.last - *end > use_after_end_min;
    };
    const auto secret = std::ranges::find(key.secrets, row.secret_version, &Secret::version);
    std::optional<KeyEnd> end;
    if (is_past(key.revoked_at))
        end = KeyEnd::revoked;
    else if (secret != key.secrets.end() && is_past(secret->valid_until))
        end = KeyEnd::secret_ended;
    else if (is_past(key.settings.expires_at))
        end = KeyEnd::expired;
    if (!end) return {};
    const Timestamp day = std::chrono::floor<std::chrono::days>(row.last);
    return NoticeRaised{NoticeType::used_after_end,
                        key.id,
                        {.moment = day, .level = static_cast<std::uint64_t>(*end)}};
}

bool is_news(const NoticeRaised& notice, const NoticeSubject& last) {
    const NoticeSubject& now = notice.subject;
    if (notice.type == NoticeType::used_after_end) return now.moment > last.moment;
    if (now.moment != last.moment || now.limit != last.limit) return true;
    return notice.type == NoticeType::expiring ? now.level < last.level : now.level > last.level;
}

}}  // namespace keyledger::replication
