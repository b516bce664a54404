#include "tools/keyledger/compare/lost_units.hpp"

#include "ledger/values/limits.hpp"
#include "tools/keyledger/compare/lost_changes.hpp"
#include "tools/keyledger/terminal/progress.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

// Marks the events of a billing. An Idempotency-Key lasts only a day, and a reason can be erased.
constexpr const char* billing_request_id = "keys-compare-bill";

Result<LostChanges, ExitCode> earlier_billings(Api& api, std::uint64_t from) {
    LostChanges billed;
    const auto take = [&](const JsonValue& event) -> std::optional<ExitCode> {
        if (text_at(event, "requestId") == billing_request_id) add_lost_event(billed, event);
        return {};
    };
    const ExitCode read = api.each_item(
        "/v1/events", {{"type", "KeysUsed,KeyCredited"}, {"from", std::to_string(from)}}, take);
    if (read != ExitCode::success) return read;
    if (api.details_from() > from || !billed.others.empty())
        return api.fail(
            "nothing was billed: some events since the restore were removed or can't be read, so "
            "an earlier billing could go unnoticed",
            ExitCode::conflict);
    return billed;
}

struct LostUnitsBiller {
    Api& api;
    std::uint64_t shared_until;
    ExitCode worst = ExitCode::success;

    // Brings the units that are `done` up to `wanted`, and returns how many that took.
    std::uint64_t settle(const KeyAndMeter& payer, const std::string& action, std::uint64_t done,
                         std::int64_t wanted, const std::string& sign = "") {
        const auto& [id, meter] = payer;
        const std::uint64_t before = done;
        const bool is_credit = action == "credit";
        while (std::cmp_less(done, wanted)) {
            const std::uint64_t units = std::min(static_cast<std::uint64_t>(wanted) - done,
                                                 is_credit ? quota_limit_max : cost_max);
            JsonValue body = json_object();
            JsonValue amount = json_number(sign + std::to_string(units)), meters = json_object();
            if (is_credit || meter.empty()) {
                add_member(body, is_credit ? "units" : "cost", std::move(amount));
                if (!meter.empty()) add_member(body, "meter", json_text(meter));
            } else {
                add_member(meters, meter, std::move(amount));
                add_member(body, "meters", std::move(meters));
            }
            add_member(body, "reason",
                       json_text(reason_given(api.line())
                                     .value_or("recorded only in another copy of this ledger")));
            HttpCall call =
                api.call("POST", "/v1/keys/" + url_encoded(id) + ":" + action, to_json(body));
            call.headers.push_back({"X-Request-Id", billing_request_id});
            // Covers retries, and a second run at the same time.
            call.headers.push_back({"Idempotency-Key", "lost-" + std::to_string(shared_until) +
                                                           "-" + std::to_string(done) + meter});
            const auto answer =
                api.understand(api.ask_patiently(call), {is_credit ? "id" : "cost"});
            // A charge costs nothing if the key's environment has become free.
            const char* const result = action == "charge" ? "cost" : "refunded";
            std::uint64_t taken = answer ? number_at(*answer, result).value_or(units) : 0;
            if (answer && body.find("meters"))
                taken = number_at(value_at(*answer, "meters"), meter).value_or(0);
            done += taken;
            if (taken == units) continue;
            std::string problem = id;
            problem.append(" still lacks a ")
                .append(action)
                .append(" of ")
                .append(grouped(static_cast<std::uint64_t>(wanted) - done));
            if (!meter.empty()) problem.append(" ").append(meter);
            worst = api.fail(problem, answer ? ExitCode::conflict : answer.error());
            break;
        }
        return done - before;
    }
};

}  // namespace

bool passes_request_id(Api& api) {
    HttpCall call = api.call("GET", "/v1/me");
    call.headers.push_back({"X-Request-Id", billing_request_id});
    return api.ask_patiently(call).header("X-Request-Id") == billing_request_id;
}

ExitCode bill_lost_units(Api& api, const UnitsByPayer& lost, std::uint64_t shared_until) {
    if (!passes_request_id(api))
        return api.fail(
            "nothing was billed: X-Request-Id doesn't reach the server; use its own URL",
            ExitCode::error);
    LostChanges billed = TRY(earlier_billings(api, shared_until));
    LostUnitsBiller biller{api, shared_until};
    std::uint64_t credited = 0, charged = 0, refunded = 0;
    const auto done_for = [&](const KeyAndMeter& id) {
        return billed.keys[id.first].units[id.second];
    };
    // Credits come first, because they may have paid for the usage.
    for (const auto& [id, units] : lost)
        credited += biller.settle(id, "credit", done_for(id).credits, units.credits);
    for (const auto& [id, units] : lost) {
        const LostAmounts done = done_for(id);
        // A refund may be for checks in flight, so it counts them, while a charge doesn't.
        if (units.used < 0)
            refunded += biller.settle(id, "refund", done.refunded, -units.used);
        else
            charged += biller.settle(id, "charge", done.cost,
                                     units.used - static_cast<std::int64_t>(units.in_flight));
        biller.settle(id, "credit", done.withdrawn, -units.credits, "-");
    }
    return api.fail("units: " + grouped(charged) + " charged, " + grouped(refunded) +
                        " refunded, " + grouped(credited) + " credited",
                    biller.worst);
}

}}  // namespace keyledger::tools
