#include "http/api/edges/allowance_handlers.hpp"

#include "http/verify/use_committer.hpp"
#include "http/verify/verify_body.hpp"
#include "ledger/values/scope.hpp"
#include "replication/async/await_all.hpp"

#include <algorithm>
#include <memory>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

namespace asio = boost::asio;

std::uint64_t new_pool_id(Random& random) {
    Digest bytes{};
    random.fill(bytes);
    return load_u64(ledger::view_of(bytes)) | 1;
}

// The caller holds a ReadGuard.
bool is_key_of_group(const EdgeCaller& caller, const KeyEntry* entry) {
    if (!entry) return false;
    if (entry->workspace.slug != system_slug)
        return caller.group->has_workspace(entry->workspace.slug);
    return FeedScope{caller.group->workspaces}.has_system_key(reach_of(entry->state()));
}

// These values go into an event, so they get the same tests as in a client's request.
bool is_recordable(const UseKey& use) {
    const auto& resource = use.resource;
    std::string_view before;
    for (const auto& [meter, units] : use.meters) {
        if (meter <= before || !is_meter_name(meter) || is_built_in_meter(meter) ||
            units > cost_max)
            return false;
        before = meter;
    }
    return use.cost <= cost_max && use.meters.size() <= meters_of_check_max &&
           use.scopes.size() <= scopes_per_key_max && std::ranges::all_of(use.scopes, is_scope) &&
           (!resource ||
            (is_name(resource->kind) && is_utf8(resource->id) && is_resource_id(resource->id)));
}

Command lease_command(const EdgeCaller& caller, const LeaseChange& change) {
    const LeaseTag holder{.node = caller.edge, .boot = caller.boot, .number = change.number};
    if (change.is_return) return ReturnQuota{change.key, holder, change.units};
    return LeaseQuota{change.key, holder, change.units};
}

// Submits them in order and all at once, so that they share a commit.
asio::awaitable<std::vector<Submitted>> submit_together(Sequencer& sequencer,
                                                        std::vector<Submission> submissions) {
    std::vector<asio::awaitable<Submitted>> tasks;
    tasks.reserve(submissions.size());
    for (Submission& one : submissions) tasks.push_back(sequencer.submit(std::move(one)));
    return await_all(std::move(tasks));
}

}  // namespace

AllowanceHandlers::AllowanceHandlers(AdminDoor& door)
    : door_(door), tables_(door.tables()), pools_(new_pool_id(door.random())) {}

asio::awaitable<void> AllowanceHandlers::allowance(Exchange& exchange) {
    const std::optional<EdgeCaller> caller = require_running(exchange);
    if (!caller) co_return;
    const auto request = decode_limits<AllowanceRequest>(exchange.request.body);
    if (!request) co_return answer_problem(exchange, ApiError::invalid_request);
    // A leader that was replaced without noticing must not hand out places beside the new one.
    if (exchange.read_leases && !exchange.read_leases->is_current())
        co_return answer_unavailable(exchange, ApiError::stale);

    std::set<KeyId> keys(request->balances.begin(), request->balances.end());
    std::vector<Submission> changes;
    for (const LeaseChange& change : request->changes) {
        const ReadGuard reading = tables_.read();
        // An edge may still return units of a key that its group has lost.
        if (!change.is_return && !is_key_of_group(*caller, tables_.find_key(change.key))) continue;
        changes.emplace_back().command = lease_command(*caller, change);
        keys.insert(change.key);
    }
    const auto results = co_await submit_together(door_.sequencer(), std::move(changes));
    for (const Submitted& result : results) {
        if (!std::holds_alternative<Receipt>(result))
            co_return answer_unavailable(exchange, Unavailable::outcome_unknown);
    }
    LimitsAnswer answer;
    for (const RateDraw& asked : request->draws) answer.grants.push_back(draw(*caller, asked));
    add_balances(*caller, answer, std::move(keys));
    exchange.response.content_type = "application/octet-stream";
    exchange.response.body = encode_limits(answer);
}

asio::awaitable<void> AllowanceHandlers::check(Exchange& exchange) {
    auto batch = decode_limits<CheckBatch>(exchange.request.body);
    // An edge that was forgotten while it was cut off may still settle its open batches.
    const bool spends =
        batch && std::ranges::any_of(batch->uses, [](const auto& use) { return use.has_value(); });
    const std::optional<EdgeCaller> caller =
        spends ? require_running(exchange) : require_edge(tables_, exchange, door_.now());
    if (!caller) co_return;
    if (!batch) co_return answer_problem(exchange, ApiError::invalid_request);
    // No edge can repeat or withdraw the checks of another.
    batch->sender = sha256({ledger::view_of(caller->public_key), ledger::view_of(batch->sender)});
    std::set<KeyId> keys;
    for (std::optional<UseKey>& use : batch->uses) {
        const ReadGuard reading = tables_.read();
        const KeyEntry* entry = use ? tables_.find_digest(use->digest) : nullptr;
        if (is_key_of_group(*caller, entry) && is_recordable(*use))
            keys.insert(entry->id);
        else
            use.reset();
    }
    Submitted submitted = co_await door_.sequencer().submit_checks(*batch);
    if (const auto* why = std::get_if<Unavailable>(&submitted))
        co_return answer_unavailable(exchange, *why);
    BatchVerdicts& decided = std::get<Receipt>(submitted).checks;
    BatchAnswer answer{.event = decided.event};
    answer.limits.verdicts = std::move(decided.verdicts);
    add_balances(*caller, answer.limits, std::move(keys));
    exchange.response.content_type = "application/octet-stream";
    exchange.response.body = encode_limits(answer);
}

std::optional<EdgeCaller> AllowanceHandlers::require_running(Exchange& exchange) const {
    std::optional<EdgeCaller> caller = require_edge(tables_, exchange, door_.now());
    if (!caller || caller->run) return caller;
    answer_problem(exchange, Rejection{Refusal::edge_run_ended});
    return {};
}

RateGrant AllowanceHandlers::draw(const EdgeCaller& caller, const RateDraw& asked) {
    const ReadGuard reading = tables_.read();
    const KeyEntry* entry = tables_.find_key(asked.key);
    if (!is_key_of_group(caller, entry)) return {};
    const KeyState key = entry->state();
    const RateLimit* rate = rate_with_counter(terms_in(tables_, *entry, key), asked.counter);
    if (!rate) return {};
    return pools_.draw(asked, *rate, entry->rate_cell(asked.counter), door_.now());
}

void AllowanceHandlers::add_balances(const EdgeCaller& caller, LimitsAnswer& answer,
                                     std::set<KeyId> keys) const {
    answer.seq = tables_.applied();
    const ReadGuard reading = tables_.read();
    std::vector<KeyId> pending(keys.begin(), keys.end());
    while (!pending.empty()) {
        const KeyEntry* entry = tables_.find_key(pending.back());
        pending.pop_back();
        if (!is_key_of_group(caller, entry)) continue;
        const KeyState key = entry->state();
        const KeyUse use = entry->use();
        answer.balances.push_back(
            {.key = key.id,
             .revision = key.revision,
             .use = use,
             .rate_bits = entry->rate.bits(),
             .holders = tables_.lease_holders(key.id, {caller.edge, caller.boot}, use.quota_window),
             .further_rates = further_rates_of(tables_, *entry)});
        const auto& account = key.settings.account;
        if (account && keys.insert(*account).second) pending.push_back(*account);
    }
}

}}  // namespace keyledger::http
