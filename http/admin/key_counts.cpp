#include "http/admin/key_counts.hpp"

#include "http/admin/key_list_handler.hpp"
#include "ledger/rules/sign_in.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <algorithm>

namespace keyledger { inline namespace http {
namespace {

constexpr Duration expires_soon = std::chrono::days(7);
constexpr Duration unused_for_long = std::chrono::days(90);

std::uint64_t& count_of(KeyCounts& counts, KeyStatus status) {
    switch (status) {
        case KeyStatus::active:
            return counts.active;
        case KeyStatus::suspended:
            return counts.suspended;
        case KeyStatus::expired:
            return counts.expired;
        case KeyStatus::revoked:
            return counts.revoked;
        case KeyStatus::pending:
            break;
    }
    return counts.pending;
}

void count_key(KeyCounts& counts, const KeyState& key, const KeyUse& use, Timestamp now) {
    const KeyStatus status = status_of(key, now);
    ++count_of(counts, status);
    if (status != KeyStatus::active) return;
    const auto& end = key.settings.expires_at;
    if (end && *end < now + expires_soon) ++counts.expiring;
    // A new key has had no time to be used.
    const Timestamp newest_sign = use.last_used_at.value_or(key.created_at);
    if (newest_sign < now - unused_for_long) ++counts.unused;
}

}  // namespace

boost::asio::awaitable<KeyCounts> count_keys(const AdminDoor& door, std::string workspace) {
    KeyCounts counts;
    std::size_t place = 0;
    const Timestamp now = door.now();
    const auto count_more = [&] {
        const ReadGuard reading = door.tables().read();
        const auto& keys = door.tables().find_workspace(workspace)->keys;
        const std::size_t end = std::min(keys.size(), place + keys_per_slice);
        KeyState key;
        for (; place < end; ++place) {
            keys[place]->read(key);
            if (!is_sign_in(key) && !key.is_account())
                count_key(counts, key, keys[place]->use(), now);
        }
        return place < keys.size();
    };
    co_await door.history_thread().run(count_more);
    co_return counts;
}

}}  // namespace keyledger::http
