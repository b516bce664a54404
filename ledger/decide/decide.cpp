#include "ledger/decide/decide.hpp"

#include "ledger/decide/authorize.hpp"
#include "ledger/decide/decide_customers.hpp"
#include "ledger/decide/decide_edges.hpp"
#include "ledger/decide/decide_erasures.hpp"
#include "ledger/decide/decide_identity.hpp"
#include "ledger/decide/decide_keys.hpp"
#include "ledger/decide/decide_nodes.hpp"
#include "ledger/decide/decide_offboarding.hpp"
#include "ledger/decide/decide_plans.hpp"
#include "ledger/decide/decide_quotas.hpp"
#include "ledger/decide/decide_refunds.hpp"
#include "ledger/decide/decide_reports.hpp"
#include "ledger/decide/decide_retention.hpp"
#include "ledger/decide/decide_reviews.hpp"
#include "ledger/decide/decide_sessions.hpp"
#include "ledger/decide/decide_statements.hpp"
#include "ledger/decide/decide_uses.hpp"
#include "ledger/decide/decide_webhooks.hpp"
#include "ledger/decide/decide_workspaces.hpp"
#include "ledger/policy/admission.hpp"
#include "ledger/policy/change_warnings.hpp"
#include "ledger/policy/erased_blocks.hpp"
#include "ledger/policy/imported_customers.hpp"
#include "ledger/policy/membership.hpp"
#include "ledger/policy/recount.hpp"
#include "ledger/rules/overloaded.hpp"

#include <algorithm>

namespace keyledger { inline namespace ledger {
namespace {

Result<Decision> stated(EventBody body) {
    Decision decision;
    decision.events.push_back(on_ledger_stream(std::move(body)));
    return decision;
}

Digest token_key_of(const LedgerView& state) {
    const WorkspaceState* system = state.workspace(system_slug);
    return system ? system->token_key : Digest{};
}

Result<Decision> decision_on(const Circumstances& given, const RotateLogKey& command) {
    const std::string& named = *given.state.ledger_state().log_key;
    const bool fits = named.empty() || named == command.rotated.before;
    Decision decision;
    if (!fits && !command.whatever_is_named) return decision;
    // A thief of the old log key could sign derived tokens, so they end without an overlap.
    if (command.rotated.before != command.rotated.after && token_key_of(given.state) != Digest{})
        decision.events.push_back(on_ledger_stream(TokenKeySet{}));
    decision.events.push_back(on_ledger_stream(command.rotated));
    return decision;
}

Result<Decision> decision_on(const Circumstances& given, const SetTokenKey& command) {
    const std::string& named = *given.state.ledger_state().log_key;
    const bool is_outdated = !named.empty() && named != command.log_key;
    if (is_outdated || token_key_of(given.state) == command.public_key) return Decision{};
    return stated(TokenKeySet{command.public_key});
}

Result<Decision> decision_on(const Circumstances&, const RecordHistoryReads& command) {
    Decision decision;
    const auto record = [&](const auto& fact) {
        decision.events.push_back({.workspace = std::string(system_slug),
                                   .stream = {.kind = StreamKind::audit, .key = {}},
                                   .body = fact});
    };
    std::ranges::for_each(command.reads, record);
    std::ranges::for_each(command.requests, record);
    return decision;
}

Result<Decision> decision_on(const Circumstances&, const SealStreamHeads& command) {
    return stated(command.heads);
}

Result<Decision> decision_on(const Circumstances&, const SealFeeds& command) {
    return stated(command.sealed);
}

Result<Decision> decision_on(const Circumstances&, const RecordTablesDigest& command) {
    return stated(command.digest);
}

// Each command has its own overload of decision_on().
Result<Decision> decide_command(const Circumstances& given) {
    Result<Decision> decision = visit(
        [&](const auto& command) { return decision_on(given, command); }, given.submission.command);
    if (!decision) return decision;
    TRY(keep_membership(given, decision->events));
    // A new event or field waits for the upgrade, even if its rule forgets to ask.
    for (const Draft& event : decision->events) TRY(require_format(given, format_of(event.body)));
    return decision;
}

// These events follow from those that the caller may cause, so they need no authority of their own.
void add_admission_events(const Circumstances& given, std::vector<Draft>& events) {
    end_invitations(given, events);
    if (const auto* erase = get_if<EraseValues>(&given.submission.command))
        keep_erased_blocks(given, *erase, events);
}

// The rules assume a format that is written, so all else waits until the ledger has one. Only the
// start that begins a new ledger comes before its FormatRaised: see NodeFormats::requests_since.
bool may_decide(const LedgerView& state, const Command& command) {
    return state.formats().agreed >= ledger_format_oldest_written ||
           holds_alternative<RaiseFormat>(command) ||
           (holds_alternative<RecordStart>(command) && state.next_seq() == 0);
}

}  // namespace

Result<Decision> decide(LedgerView& state, const Submission& submission, Timestamp now) {
    if (!may_decide(state, submission.command)) return Rejection{Refusal::upgrade_unfinished};
    if (!submission.authority) {
        const Circumstances given{state, submission, now};
        Result<Decision> decision = decide_command(given);
        if (!decision) return decision;
        add_admission_events(given, decision->events);
        append_recounts(given, decision->events);
        return decision;
    }
    // Earlier commands may have changed the caller's key since the request was authenticated.
    const std::optional<Authority> authority = current_authority(state, *submission.authority, now);
    if (!authority) return Rejection{Refusal::credential_ended};
    const Circumstances given{state, submission, now, &*authority};
    TRY(authorize_command(given));
    Decision decision = TRY(decide_command(given));
    TRY(authorize_events(given, decision));
    add_admission_events(given, decision.events);
    // After all other refusals, so that only who may make the change learns what it would do.
    decision.warnings = warnings_of_events(given, decision.events);
    if (submission.refuses_warnings && !decision.warnings.empty()) {
        Rejection refusal{Refusal::has_warnings};
        refusal.warnings = std::move(decision.warnings);
        return refusal;
    }
    const auto* import = get_if<ImportKeys>(&submission.command);
    if (import && import->is_dry_run) {
        decision.preview = preview_of_import(state, decision.events);
        decision.events.clear();
        return decision;
    }
    decision.notice = break_glass_notice(given, decision);
    append_recounts(given, decision.events);
    return decision;
}

}}  // namespace keyledger::ledger
