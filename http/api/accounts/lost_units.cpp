#include "http/api/accounts/lost_units.hpp"

#include "http/requests/field_reader.hpp"
#include "ledger/base/json_writer.hpp"
#include "projections/history/open_leases.hpp"

#include <string>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

// From the events, so that a repeat with the same Idempotency-Key gets the same answer.
Handled answer_reclaimed(const AdminDoor& door, Exchange& exchange, KeyId key,
                         const Receipt& receipt) {
    std::uint64_t units = 0;
    for (std::uint64_t i = 0; i < receipt.events; ++i) {
        const std::optional<PastEvent> read = door.history().event(receipt.first_seq + i);
        if (!read) return ApiError::internal;
        if (const auto* back = get_if<QuotaReturned>(&read->event.body)) units += back->units;
        if (const auto* again = get_if<QuotaLeased>(&read->event.body)) units -= again->units;
    }
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().field("keyId", to_text(key)).field("reclaimed", units).end_object();
    return answer_json(exchange, 200, std::move(body));
}

}  // namespace

boost::asio::awaitable<Handled> list_quota_leases(AdminDoor& door, Exchange& exchange, KeyId key) {
    OpenLeaseSearch search(door.tables(), door.history(), key, door.now());
    const auto turn = [&search] { return search.go_on(); };
    co_await door.history_thread().run(turn);
    if (search.has_failed()) co_return ApiError::internal;
    std::uint64_t lost = 0;
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().key("items").begin_array();
    for (const OpenLease& lease : search.leases()) {
        writer.begin_object()
            .field("node", std::to_string(lease.holder.node))
            .field("boot", std::to_string(lease.holder.boot))
            .field("state", std::string_view(lease.is_lost ? "lost" : "held"))
            .field("since", lease.since)
            .field("used", lease.used)
            .field("unused", lease.unused())
            .end_object();
        if (lease.is_lost) lost += lease.unused();
    }
    writer.end_array().field("lost", lost).end_object();
    co_return answer_json(exchange, 200, std::move(body));
}

boost::asio::awaitable<Handled> reclaim_lost_units(AdminDoor& door, Exchange& exchange,
                                                   const Caller& caller, KeyId key) {
    const Parsed<Remarks> remarks = parse_remarks(exchange.request.body);
    if (!remarks) co_return remarks.faults();
    OpenLeaseSearch search(door.tables(), door.history(), key, door.now());
    const auto turn = [&search] { return search.go_on(); };
    co_await door.history_thread().run(turn);
    if (search.has_failed()) co_return ApiError::internal;
    ReclaimQuota reclaim{.key = key, .read_at = search.read_at(), .window = search.window()};
    for (const OpenLease& lease : search.leases()) {
        if (lease.is_lost && reclaim.returns.size() < quota_holders_max)
            reclaim.returns.push_back({key, lease.holder, lease.unused(), lease.used});
    }
    Command command = std::move(reclaim);
    auto submitting = door.submit(exchange, caller, std::move(command), *remarks);
    const auto receipt = co_await std::move(submitting);
    if (!receipt) co_return receipt.error();
    co_return answer_reclaimed(door, exchange, key, *receipt);
}

}}  // namespace keyledger::http
