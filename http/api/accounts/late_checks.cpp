#include "http/api/accounts/late_checks.hpp"

#include "ledger/values/calendar.hpp"
#include "projections/history/unrefunded_units.hpp"

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <chrono>
#include <optional>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

// Light edges report every second, and the client libraries give up after two.
constexpr Duration late_checks_wait_max = std::chrono::milliseconds(1500);
constexpr Duration late_checks_poll = std::chrono::milliseconds(50);

// Nothing if all checks of the key are recorded before their response.
std::optional<UnitsQuestion> late_checks_question(const AdminDoor& door, const RefundKey& refund) {
    const ReadGuard reading = door.tables().read();
    const KeyEntry* entry = door.tables().find_key(refund.key);
    if (!entry) return {};
    const KeyState key = entry->state();
    if (!key.has_token() || key.workspace == system_slug) return {};
    UnitsQuestion question{.key = key.id, .enough = refund.cost};
    std::optional<QuotaLimit> quota = key.quota();
    const auto& account_id = key.settings.account;
    const KeyEntry* account = !quota && account_id ? door.tables().find_key(*account_id) : nullptr;
    if (account) quota = account->state().quota();
    if (!quota) return question;
    if (!quota->lease) return {};
    question.in_account = account != nullptr;
    question.since = quota_window_start(*quota, door.now(), [&](Timestamp time) {
        return calendar_end(quota->unit, quota->time_zone, time, quota->anchor);
    });
    return question;
}

}  // namespace

asio::awaitable<void> wait_for_late_checks(const AdminDoor& door, RefundKey refund) {
    const std::optional<UnitsQuestion> question = late_checks_question(door, refund);
    if (!question) co_return;
    const auto deadline = std::chrono::steady_clock::now() + late_checks_wait_max;
    const auto executor = co_await asio::this_coro::executor;
    asio::steady_timer pause(executor);
    std::uint64_t units = 0;
    const auto look = [&] { units = find_unrefunded_units(door.history(), *question); };
    while (std::chrono::steady_clock::now() < deadline) {
        co_await door.history_thread().once(look);
        if (units == refund.cost) co_return;
        pause.expires_after(late_checks_poll);
        co_await pause.async_wait(asio::use_awaitable);
    }
}

}}  // namespace keyledger::http
