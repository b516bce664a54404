#include "ledger/decide/decide_retention.hpp"

#include "ledger/values/meter_codec.hpp"

#include <cassert>
#include <cstddef>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

constexpr std::size_t stated_run_bytes = 32;
static_assert((member_nodes_max + running_edges_max + interrupted_runs_max) * stated_run_bytes <=
              summary_part_bytes_max);

bool is_kept_long_enough(Duration kept) {
    return kept == Duration{} || kept >= details_kept_min;
}

Result<Decision> on_whole_ledger(EventBody body) {
    Decision decision;
    decision.events.push_back(on_ledger_stream(std::move(body)));
    return decision;
}

std::vector<StatedRun> newest_runs(const LedgerView& state) {
    std::vector<StatedRun> runs;
    for (const auto& said : state.formats().said) {
        const std::uint64_t node = said.first;
        const auto run = state.ledger_state().last_run(node);
        if (!run) continue;
        runs.push_back({.node = node,
                        .boot = run->boot,
                        .last_flush = state.ledger_state().last_flush(node, run->boot),
                        .last_counted = run->last_counted});
    }
    const auto add_edge = [&](const EdgeRun& run) {
        const auto [last_report, last_counted] = state.ledger_state().edge_progress(run.id());
        if (last_report > 0) runs.push_back({run.edge, run.boot, last_report, last_counted});
    };
    for (const auto& [edge, run] : state.edges().running) add_edge(run);
    for (const auto& [id, run] : state.edges().ended) add_edge(run);
    return runs;
}

}  // namespace

// As event.capnp has them, with their pointers.
std::size_t stated_bytes(const StatedUse& row) {
    constexpr std::size_t row_bytes = 168, lease_bytes = 56, secret_bytes = 24, day_bytes = 40,
                          paid_bytes = 56;
    std::size_t bytes = row_bytes + row.leases.size() * lease_bytes +
                        row.secrets.size() * secret_bytes + row.days.size() * day_bytes;
    for (const PaidDay& paid : row.paid) bytes += paid_bytes + paid.units.environment.size();
    if (!row.use.meters.empty()) bytes += encode_fields(row.use.meters).size() + 8;
    return bytes;
}

Result<Decision> decision_on(const Circumstances& given, const SetRetention& command) {
    const RetentionState& now = given.state.retention();
    const auto& if_match = given.submission.if_match;
    if (if_match && *if_match != now.revision) return Rejection{Refusal::stale_revision};
    assert(is_kept_long_enough(command.rule.uses) && is_kept_long_enough(command.rule.reads));
    if (command.rule == now.rule) return Decision{};
    return on_whole_ledger(command.rule);
}

Result<Decision> decision_on(const Circumstances& given, const SummarizeUsage& command) {
    const RetentionState& now = given.state.retention();
    UsageSummarized part = command.part;
    const bool is_next = part.first == 0 || (now.open_summary && part.first == now.next_part);
    if (now.rule.uses == Duration{} || !is_next) return Decision{};
    // A summary counts as stating all days before its first event. If the day has changed since the
    // part was prepared, it lacks one, and later summaries would never state that day.
    if (part.first == 0 && given.now >= command.days_until + std::chrono::days(1))
        return Decision{};
    assert(command.places.size() == part.rows.size());
    if (part.first == 0) part.runs = newest_runs(given.state);
    std::size_t bytes = part.runs.size() * stated_run_bytes, fitting = 0;
    for (StatedUse& row : part.rows) {
        row.use = given.state.use(row.key);
        row.leases = given.state.quota_leases(row.key);
        bytes += stated_bytes(row);
        if (bytes > summary_part_bytes_max) break;
        ++fitting;
    }
    // The runs may fill the first part. If a key's leases alone are too many, there is no summary,
    // and nothing is removed.
    if (fitting == 0 && !part.rows.empty() && stated_bytes(part.rows[0]) > summary_part_bytes_max)
        return Decision{};
    if (fitting < part.rows.size()) {
        part.next = command.places[fitting];
        part.rows.resize(fitting);
    }
    return on_whole_ledger(std::move(part));
}

Result<Decision> decision_on(const Circumstances& given, const RemoveDetails& command) {
    const RetentionState& now = given.state.retention();
    const DetailsRemoved& removed = command.removed;
    const bool goes_on = removed.until > now.removal(removed.details).until;
    if (command.is_done && goes_on) return on_whole_ledger(removed);
    if (now.kept(removed.details) == Duration{} || !goes_on) return Decision{};
    if (now.rule.needs_archive && removed.until > now.archived_until) return Decision{};
    if (removed.before > given.now - now.kept(removed.details)) return Decision{};
    const std::optional<std::uint64_t> needed = given.state.history().book_marks().needed_from;
    if (removed.details == Details::uses && needed && removed.until > *needed) return Decision{};
    return on_whole_ledger(removed);
}

Result<Decision> decision_on(const Circumstances& given, const ConfirmArchive& command) {
    // Nobody can have archived what is not there yet.
    if (command.archived.until > given.state.next_seq())
        return Rejection{Refusal::stale_revision, "/until"};
    if (command.archived.until <= given.state.retention().archived_until) return Decision{};
    return on_whole_ledger(command.archived);
}

}}  // namespace keyledger::ledger
