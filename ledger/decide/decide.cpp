#include "ledger/decide/decide.hpp"

#include "ledger/base/unicode.hpp"
#include "ledger/decide/authorize.hpp"
#include "ledger/decide/decide_erasures.hpp"
#include "ledger/decide/decide_keys.hpp"
#include "ledger/decide/decide_nodes.hpp"
#include "ledger/decide/decide_quotas.hpp"
#include "ledger/decide/decide_retention.hpp"
#include "ledger/decide/decide_sessions.hpp"
#include "ledger/decide/decide_uses.hpp"
#include "ledger/decide/decide_webhooks.hpp"
#include "ledger/decide/decide_workspaces.hpp"
#include "ledger/rules/overloaded.hpp"

namespace keyledger { inline namespace ledger {
namespace {

Result<Decision> stated(EventBody body) {
    Decision decision;
    decision.events.push_back(on_ledger_stream(std::move(body)));
    return decision;
}

Result<Decision> rotate_log_key(const Circumstances& given, const RotateLogKey& command) {
    const std::string& named = given.state.log_key();
    const bool fits = named.empty() || named == command.rotated.before;
    return fits || command.whatever_is_named ? stated(command.rotated) : Decision{};
}

Result<Decision> record_reads(const RecordHistoryReads& command) {
    Decision decision;
    for (const HistoryRead& read : command.reads) {
        decision.events.push_back({.workspace = std::string(system_slug),
                                   .stream = {.kind = StreamKind::audit, .key = {}},
                                   .body = read});
    }
    return decision;
}

Result<Decision> decide_command(const Circumstances& circumstances) {
    return std::visit(
        Overloaded{
            [&](const CreateWorkspace& c) { return create_workspace(circumstances, c); },
            [&](const ChangeWorkspace& c) { return change_workspace(circumstances, c); },
            [&](const CreateKey& c) { return create_key(circumstances, c); },
            [&](const ImportKeys& c) { return import_keys(circumstances, c); },
            [&](const ScopeKey& c) { return scope_key(circumstances, c); },
            [&](const ChangeKey& c) { return change_key(circumstances, c); },
            [&](const RotateKey& c) { return rotate_key(circumstances, c); },
            [&](const RetireSecrets& c) { return retire_secrets(circumstances, c); },
            [&](const SuspendKey& c) { return suspend_key(circumstances, c); },
            [&](const ResumeKey& c) { return resume_key(circumstances, c); },
            [&](const RevokeKey& c) { return revoke_key(circumstances, c); },
            [&](const RevokeKeys& c) { return revoke_keys(circumstances, c); },
            [&](const RevokeDigests& c) { return revoke_digests(circumstances, c); },
            [&](const OpenSession& c) { return open_session(circumstances, c); },
            [&](const UseKey& c) { return use_key(circumstances, c); },
            [&](const ChargeKey& c) { return charge_key(circumstances, c); },
            [&](const CreditKey& c) { return credit_key(circumstances, c); },
            [&](const RecordUses& c) { return record_uses(circumstances, c); },
            [&](const RecordStart& c) { return record_start(circumstances, c); },
            [&](const RecordStop& c) { return record_stop(circumstances, c); },
            [&](const RecordHistoryReads& c) { return record_reads(c); },
            [&](const SealStreamHeads& c) { return stated(c.heads); },
            [&](const RotateLogKey& c) { return rotate_log_key(circumstances, c); },
            [&](const RecordTablesDigest& c) { return stated(c.digest); },
            [&](const AddNode& c) { return add_node(circumstances, c); },
            [&](const RemoveNode& c) { return remove_node(circumstances, c); },
            [&](const LeaseQuota& c) { return lease_quota(circumstances, c); },
            [&](const ReturnQuota& c) { return return_quota(circumstances, c); },
            [&](const SetRetention& c) { return set_retention(circumstances, c); },
            [&](const SummarizeUsage& c) { return summarize_usage(circumstances, c); },
            [&](const RemoveDetails& c) { return remove_details(circumstances, c); },
            [&](const ConfirmArchive& c) { return confirm_archive(circumstances, c); },
            [&](const EraseValues& c) { return erase_values(circumstances, c); },
            [&](const FinishErasure& c) { return finish_erasure(circumstances, c); },
            [&](const CreateWebhook& c) { return create_webhook(circumstances, c); },
            [&](const ChangeWebhook& c) { return change_webhook(circumstances, c); },
            [&](const RemoveWebhook& c) { return remove_webhook(circumstances, c); },
            [&](const RaiseNotices& c) { return raise_notices(circumstances, c); },
            [&](const StateDeliveries& c) { return state_deliveries(circumstances, c); },
        },
        circumstances.submission.command);
}

}  // namespace

void LedgerView::each_key_of_owner(std::string_view workspace, std::string_view owner,
                                   const std::function<void(const KeyState&)>& visit) const {
    each_key(workspace, [&](const KeyState& key) {
        if (tidied(key.settings.owner) == owner) visit(key);
    });
}

Result<Decision> decide(LedgerView& state, const Submission& submission, Timestamp now) {
    if (!submission.authority) return decide_command({state, submission, now});
    // Earlier commands may have changed the caller's key since the request was authenticated.
    const std::optional<Authority> authority = current_authority(state, *submission.authority, now);
    if (!authority) return Rejection{Refusal::credential_ended};
    const Circumstances given{state, submission, now, &*authority};
    TRY(authorize_command(given));
    Decision decision = TRY(decide_command(given));
    TRY(authorize_events(given, decision));
    return decision;
}

}}  // namespace keyledger::ledger
