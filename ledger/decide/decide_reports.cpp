#include "ledger/decide/decide_reports.hpp"

#include "ledger/decide/decide_nodes.hpp"
#include "ledger/decide/decide_uses.hpp"
#include "ledger/proof/signed_note.hpp"
#include "ledger/rules/admin_grants.hpp"
#include "ledger/values/address.hpp"

#include <algorithm>
#include <optional>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

constexpr std::uint64_t report_numbers_end = std::uint64_t{1} << 53U;
// Longer than the scopes of any check, and short enough for a row to fit into an event.
constexpr std::size_t reported_text_bytes_max = std::size_t{16} * 1024;

bool is_consistent(const RecordEdgeUses& command) {
    const ReportHeader& header = command.header;
    std::uint64_t checks = 0;
    for (const UseRow& row : command.rows) checks += row.count;
    return checks == header.checks && header.number > 0 && header.number < report_numbers_end &&
           is_well_formed(header) && header.from <= header.until;
}

// Whether the run may have had the key, with that secret.
bool may_report(const LedgerView& state, const EdgeGroup& group, const EdgeRun& run,
                const UseRow& row) {
    const std::string_view workspace = state.workspace_of_key(row.key);
    if (workspace == system_slug) {
        const KeyState& key = *state.key(row.key);
        if (key.is_identity() || !is_only_for_checks(key.scopes)) return false;
    } else if (!group.has_workspace(workspace) &&
               std::ranges::find(run.former_workspaces, workspace) == run.former_workspaces.end()) {
        return false;
    }
    // Reading a whole key is slow, and every key has had a first secret.
    if (row.secret_version <= 1) return row.secret_version == 1;
    return row.secret_version <= state.key(row.key)->secrets.back().version;
}

bool has_possible_meters(const UseRow& row) {
    const auto& uses = row.meters->uses;
    const std::uint64_t most = row.count * cost_max;
    const auto is_possible = [&](const MeterUse& use) {
        const std::uint64_t units_max = row.outcome == Outcome::valid ? most : row.spent * cost_max;
        return static_cast<std::uint64_t>(use.units) <= std::min(units_max, quota_limit_max) &&
               use.places <= std::min(most, quota_limit_max);
    };
    const auto weights = std::ranges::count(uses, cost_meter, &MeterUse::meter);
    return std::cmp_less_equal(std::ssize(uses) - weights, meters_of_check_max) &&
           std::ranges::all_of(uses, is_possible) &&
           std::ranges::adjacent_find(uses, std::greater_equal(), &MeterUse::meter) == uses.end();
}

// A row without checks would be a charge, which only the leader decides.
bool has_possible_counts(const UseRow& row) {
    // A further check of a request can spend units without taking the rate limit.
    const std::uint64_t payers = row.outcome == Outcome::valid ? row.count : row.spent;
    return row.count > 0 && row.spent <= row.count && row.cost <= payers * cost_max &&
           row.outcome <= last_outcome && (!row.meters || has_possible_meters(row));
}

bool is_reportable_text(std::string_view text) {
    return text.size() <= reported_text_bytes_max && text.find('\0') == std::string_view::npos &&
           is_utf8(text);
}

// Takes from an edge's row only what the ledger can store and replay.
UseRow storable_row(const Circumstances& given, const EdgeRun& run, const UseRow& reported) {
    UseRow row;
    row.key = reported.key;
    row.secret_version = reported.secret_version;
    row.outcome = reported.outcome;
    row.count = reported.count;
    row.spent = reported.spent;
    row.cost = reported.cost;
    row.overdrawn = reported.overdrawn;
    row.derived = reported.derived;
    row.first = std::clamp(reported.first, run.started, given.now);
    row.last = std::clamp(reported.last, row.first, given.now);
    if (is_reportable_text(reported.scope)) row.scope = reported.scope;
    if (is_reportable_text(reported.resource)) row.resource = reported.resource;
    if (reported.meters) {
        RowMeters& meters = row.meters.edit();
        for (const MeterUse& use : reported.meters->uses)
            meters.uses.push_back({use.meter, use.units, use.places});
        if (is_meter_name(reported.meters->exceeded)) meters.exceeded = reported.meters->exceeded;
        const std::string_view workspace = given.state.workspace_of_key(row.key);
        drop_unknown_meters(given.state.workspace(workspace)->document, row);
    }
    if (reported.address.value.empty()) return row;
    // An erasure can't reach a report that is on its way, and doesn't record whom it concerned.
    const std::vector<RecentErasure>& erasures = given.state.retention().recent_erasures;
    if (!erasures.empty() && row.first <= erasures.back().time + counted_late_max) return row;
    if (const auto address = parse_address(reported.address.value)) row.address = to_text(*address);
    return row;
}

Draft report_gap(const Circumstances& given, const ReportHeader& header, Timestamp from,
                 Timestamp until) {
    from = std::min(from - counted_late_max, given.now);
    return on_ledger_stream(UsageGap{.node = header.edge,
                                     .boot = header.boot,
                                     .from = from,
                                     .until = std::clamp(until, from, given.now)});
}

// Checks before this time may lose their details before another summary has stated them.
Timestamp countable_since(const Circumstances& given) {
    using std::chrono::days;
    const RetentionState& retention = given.state.retention();
    const Timestamp removed = retention.removal(Details::uses).before;
    const auto& summary =
        retention.open_summary ? retention.open_summary : retention.newest_summary;
    if (!summary || retention.rule.uses == Duration{}) return removed;
    const Timestamp removable = std::min(summary->begun, given.now + days(1) - retention.rule.uses);
    return std::max<Timestamp>(removed, std::chrono::floor<days>(removable));
}

// The run ended too long ago, was in another group, or is unknown because its edge didn't record it
// after a restore. Nothing tells which of its reports were counted, so one gap replaces the rest.
Result<Decision> abandon_reports(const Circumstances& given, const RecordEdgeUses& command) {
    const ReportHeader& header = command.header;
    const EdgeRun* later = given.state.edges().newest_run(header.edge);
    if (later == nullptr || later->boot <= header.boot || later->group != command.group)
        return Rejection{Refusal::edge_run_ended};
    if (!is_signed_by(header, later->public_key)) return Rejection{Refusal::edge_refused};
    Decision decision;
    decision.events.push_back(report_gap(given, header, header.from, later->started));
    return decision;
}

}  // namespace

std::string signed_text(const ReportHeader& header) {
    std::string text = "keyledger edge usage report 1\n";
    for (const std::uint64_t number : {header.edge, header.boot, header.number})
        text += std::to_string(number) + '\n';
    for (const Timestamp time : {header.from, header.until})
        text += std::to_string(time.time_since_epoch().count()) + '\n';
    return text + std::to_string(header.checks) + '\n' + to_hex(view_of(header.rows)) + '\n';
}

bool is_signed_by(const ReportHeader& header, const EdgePublicKey& key) {
    VerifierKey verifier;
    verifier.public_key = key;
    NoteSignature signature;
    signature.bytes.assign(header.signature.begin(), header.signature.end());
    return is_signature_good(verifier, signed_text(header), signature);
}

Result<Decision> decision_on(const Circumstances& given, const RecordEdgeUses& command) {
    const ReportHeader& header = command.header;
    const EdgeGroup* group = given.state.edges().find_group(command.group);
    if (group == nullptr || !is_consistent(command)) return Rejection{Refusal::edge_refused};
    const EdgeRun* run = given.state.edges().find_run({header.edge, header.boot});
    if (run == nullptr || run->group != command.group) return abandon_reports(given, command);
    if (!is_signed_by(header, run->public_key)) return Rejection{Refusal::edge_refused};
    const EdgeProgress progress = given.state.ledger_state().edge_progress(run->id());
    if (run->state == EdgeRunState::stopped) return Decision{};
    if (header.number <= progress.last_report) {
        Decision repeat;
        // A used number with a new period comes from a data directory that was copied or set back.
        if (header.from > progress.last_counted)
            repeat.events.push_back(report_gap(given, header, header.from, given.now));
        return repeat;
    }

    RecordUses uses{.flush = {header.edge, header.boot, header.number}, .rows = {}};
    uses.rows.reserve(command.rows.size());
    for (const UseRow& row : command.rows) {
        if (has_possible_counts(row) && may_report(given.state, *group, *run, row))
            uses.rows.push_back(storable_row(given, *run, row));
    }
    Decision decision = TRY(decision_on(given, uses));

    const Timestamp countable = countable_since(given);
    const auto oldest = std::ranges::min_element(uses.rows, {}, &UseRow::last);
    if (oldest != uses.rows.end() && oldest->last < countable)
        decision.events.push_back(report_gap(given, header, oldest->last, countable - Duration(1)));
    const bool skips_reports = header.number != progress.last_report + 1;
    if (skips_reports || uses.rows.size() < command.rows.size()) {
        // Only the last report of an interval says when the interval ended.
        const Timestamp until =
            header.until > header.from ? header.until + counted_late_max : given.now;
        const Timestamp from =
            skips_reports ? progress.last_counted : std::max(header.from, run->started);
        decision.events.push_back(report_gap(given, header, from, until));
    }
    decision.events.push_back(on_uses_stream(system_slug, UsageReported{{header}}));
    return decision;
}

}}  // namespace keyledger::ledger
