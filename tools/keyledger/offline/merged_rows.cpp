#include "tools/keyledger/offline/merged_rows.hpp"

#include "ledger/rules/admin_grants.hpp"
#include "projections/history/standings.hpp"

#include <algorithm>
#include <optional>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

using RowFilter = std::function<bool(const ReportCells&)>;

Timestamp time_in_row(const ReportCells& row, const char* name, Timestamp otherwise) {
    std::string text = cell_at(row, name);
    std::ranges::replace(text, ' ', 'T');  // as a spreadsheet saves it
    return text.empty() ? otherwise : parse_rfc3339(text).value_or(Timestamp{});
}

std::pair<Timestamp, Timestamp> period_of_row(const ReportCells& row, Timestamp as_of) {
    return {time_in_row(row, "from", as_of), time_in_row(row, "to", as_of)};
}

// An empty cell stands for an empty list that grants everything.
bool cell_allows(const std::string& held, const std::string& wanted) {
    return held.empty() || !AdminGrant{{held}}.scope_for(wanted.empty() ? "*" : wanted).empty();
}

bool holds_scope_of(const ReportCells& true_row, const ReportCells& saved) {
    const std::string held = cell_at(true_row, "heldScope");
    return cell_allows(held.empty() ? cell_at(true_row, "scope") : held, cell_at(saved, "scope"));
}

// A key whose customer's next plan is due, and the time of the event that records that.
struct DuePlan {
    KeyState key;
    Timestamp until;
};

std::optional<DuePlan> due_plan_of(const ExportApi& ledger, const ReportCells& row, Timestamp at) {
    const History& history = ledger.history();
    const auto id = parse_key_id(subject_of_row(row));
    const auto seq = history.seq_at(at, ledger.tables().applied());
    Standings standings(history, ledger.tables());
    const auto key = id && seq ? standings.key_at(*id, *seq) : std::nullopt;
    if (!key || standings.of(*key, *seq, at).scheduled_seq == 0) return {};
    const auto next =
        history.key_events(*key->settings.account, *seq + 1, 1, KeyEvents::life_cycle);
    return DuePlan{*key,
                   next.empty() ? Timestamp::max() : standings.admins().envelope(next[0]).time};
}

// While a next plan is due, rows can lack access or claim too much, so that time counts as covered.
bool is_period_covered(const MergedRows& rows, const ReportCells& row,
                       const std::vector<const NumberedRow*>& others, const RowFilter& counts) {
    std::vector<std::pair<Timestamp, Timestamp>> periods;
    for (const NumberedRow* other : others)
        if (counts(other->cells)) periods.push_back(period_of_row(other->cells, rows.as_of));
    std::ranges::sort(periods);
    auto [at, end] = period_of_row(row, rows.as_of);
    if (at > end) return false;
    for (auto next = periods.begin();;) {
        Timestamp reach = at;
        // A period also covers the instant at its end.
        for (; next != periods.end() && next->first <= at; ++next) {
            if (next->second >= end) return true;
            reach = std::max(reach, next->second);
        }
        if (const auto due = reach == at ? due_plan_of(rows.ledger, row, at) : std::nullopt)
            reach = due->until;
        if (reach == at) return false;
        if (reach >= end) return true;
        at = reach;
    }
}

void take_cells(NumberedRow& row, const ReportCells& saved,
                std::initializer_list<const char*> names) {
    for (const char* name : names) {
        row.cells.erase(name);
        if (saved.contains(name)) row.cells[name] = saved.at(name);
    }
}

// The key may have no true row, if the plan that is due leaves it nothing.
NumberedRow row_under_former_plan(const KeyState& key, const ReportCells& saved) {
    NumberedRow row{0, saved, {{"name", "name", key.id}, {"owner", "owner", key.id}}};
    for (auto& cell : row.cells) cell.second.clear();
    take_cells(row, saved, {"keyId", "why", "notBefore"});
    row.cells["workspace"] = key.workspace;
    for (const std::string& scope : key.scopes)
        if (row.cells["scope"].empty() || cell_allows(scope, cell_at(saved, "scope")))
            row.cells["scope"] = scope;
    return row;
}

// The row with this event as its grant, in the columns that the saved row has.
NumberedRow granted_by(NumberedRow row, const Envelope& event, const ReportCells& saved) {
    const Actor& actor = event.actor;
    const bool is_admin = actor.kind == ActorKind::admin_key;
    const ReportCells grant{
        {"sinceSeq", std::to_string(event.seq)},
        {"since", to_rfc3339(event.time)},
        {"actor.kind", is_admin ? "admin_key" : "system"},
        {"actor.id", is_admin ? to_text(actor.id) : ""},
        {"actor.identity.id", actor.identity ? to_text(actor.identity->id) : ""},
        {"actor.identity.kind", std::string(actor.identity ? to_text(actor.identity->kind) : "")},
        {"actor.identity.name", ""},
        {"actor.address", ""},
        {"reason", ""}};
    for (const auto& [name, value] : grant) {
        row.cells.erase(name);
        if (saved.contains(name) || name == "actor.id") row.cells[name] = value;
    }
    std::erase_if(row.personal, [](const PersonalCell& cell) {
        return !cell.key || cell.cell == actor_name_cell;
    });
    row.personal.push_back({"actor.address", "actorAddress", {}, event.seq});
    row.personal.push_back({"reason", "reason", {}, event.seq});
    if (actor.identity) row.personal.push_back({actor_name_cell, "name", actor.identity->id});
    return row;
}

// A merged row can cite another grant than the true one, unless that is the key's creation. It is
// always a real event. CSV has only its time.
bool cites_other_grant(const ExportApi& ledger, const NumberedRow& row, const ReportCells& saved,
                       const std::function<bool(const NumberedRow&)>& is_it) {
    const auto id = parse_key_id(subject_of_row(saved));
    const KeyState key = id ? present_key(ledger.tables(), *id).state : KeyState{};
    const std::string seq = cell_at(row.cells, "sinceSeq");
    if (seq.empty() ? cell_at(row.cells, "since") == to_rfc3339(key.created_at)
                    : seq == std::to_string(key.created_seq))
        return false;
    const std::uint64_t newest = ledger.tables().applied();
    const Timestamp since = time_in_row(saved, "since", Timestamp{});
    const auto cited = decimal_number(cell_at(saved, "sinceSeq"));
    for (auto at = cited.value_or(ledger.history().seq_from(since, newest)); at <= newest; ++at) {
        const std::optional<PastEvent> past = ledger.history().event(at);
        if (!past || past->event.envelope.time != since) break;
        if (past->event.envelope.workspace == cell_at(row.cells, "workspace") &&
            is_it(granted_by(row, past->event.envelope, saved)))
            return true;
        if (cited) break;
    }
    return false;
}

}  // namespace

std::string subject_of_row(const ReportCells& row) {
    const std::string id = cell_at(row, row.contains("keyId") ? "keyId" : "id");
    // A merged row has the last place of a rule that was moved.
    return id.starts_with("/sso/") ? cell_at(row, "name") : id;
}

bool MergedRows::has_saved(const ReportCells& row) const {
    if (!is_of_access) return !saved.empty();
    const auto is_claimed = [&](const std::string& scope) {
        const auto claims_it = [&](const ReportCells& other) {
            const std::string bound_to = cell_at(other, "boundTo");
            return cell_allows(cell_at(other, "scope"), scope) &&
                   (bound_to.empty() || bound_to == cell_at(row, "boundTo"));
        };
        return !cell_allows(cell_at(row, "scope"), scope) ||
               is_period_covered(*this, row, saved, claims_it);
    };
    return asked_scopes.empty() ? is_claimed(cell_at(row, "scope"))
                                : std::ranges::all_of(asked_scopes, is_claimed);
}

bool MergedRows::may_stand(const ReportCells& row,
                           const std::function<bool(const NumberedRow&)>& is_it) const {
    const auto due = due_plan_of(ledger, row, period_of_row(row, as_of).first);
    if (!is_of_access) {
        if (!due || saved.size() != 1 || recomputed.size() != 1) return false;
        NumberedRow source = *recomputed.front();
        take_cells(source, row, {"scopes", "heldScopes", "usableScopes"});
        return is_it(source);
    }
    // With `--scope`, an administrator's row has the scope of the end of its period.
    const bool has_last_scope = !asked_scopes.empty() && cell_at(row, "workspace") == system_slug;
    const auto backs_it = [&](const ReportCells& other) {
        return has_last_scope || holds_scope_of(other, row);
    };
    if (!is_period_covered(*this, row, recomputed, backs_it)) return false;
    const auto is_its_source = [&](const NumberedRow* true_row) {
        if (!holds_scope_of(true_row->cells, row)) return false;
        NumberedRow source = *true_row;
        take_cells(source, row, {"scope", "from", "to"});
        if (cell_at(source.cells, "kind") == "rule") take_cells(source, row, {"keyId"});
        return is_it(source) || cites_other_grant(ledger, source, row, is_it);
    };
    if (std::ranges::any_of(recomputed, is_its_source)) return true;
    if (!due) return false;
    const NumberedRow former = row_under_former_plan(due->key, row);
    return is_its_source(&former);
}

}}  // namespace keyledger::tools
