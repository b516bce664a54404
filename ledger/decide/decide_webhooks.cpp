#include "ledger/decide/decide_webhooks.hpp"

#include "ledger/rules/meter_quota.hpp"

#include <algorithm>
#include <cassert>
#include <string>
#include <utility>

namespace keyledger { inline namespace ledger {

namespace {

// In the webhook's workspace, so that an administrator who is bound to it sees them.
Draft webhook_event(std::string_view workspace, StreamKind stream, EventBody body) {
    return {.workspace = std::string(workspace_of_webhook(workspace)),
            .stream = {.kind = stream, .key = {}},
            .body = std::move(body)};
}

Result<Decision> webhook_decision(const Circumstances& given, WebhookSet set) {
    const Webhook* namesake = webhook_named(*given.state.ledger_state().webhooks, set.name);
    if (namesake && namesake->id != set.webhook)
        return Rejection{Refusal::webhook_name_taken, "/name", {set.name}};
    set.has_headers = !sealed_headers_in(set.url.value).empty();
    Decision decision;
    decision.events.push_back(webhook_event(set.of_workspace, StreamKind::ledger, set));
    return decision;
}

Result<const Webhook*> webhook_to_change(const Circumstances& given, const WebhookId& id) {
    const Webhooks& all = *given.state.ledger_state().webhooks;
    const auto found = all.find(id);
    if (found == all.end() ||
        (given.authority && !given.authority->reaches(found->second.workspace)))
        return Rejection{Refusal::webhook_not_found};
    const auto& if_match = given.submission.if_match;
    if (if_match && *if_match != found->second.revision) return Rejection{Refusal::stale_revision};
    return &found->second;
}

// A caller that is bound to a workspace must leave room for the others.
Result<void> require_webhook_room(const Circumstances& given, std::string_view workspace) {
    constexpr std::ptrdiff_t share = 10;
    const Webhooks& all = *given.state.ledger_state().webhooks;
    if (all.size() >= webhooks_max)
        return Rejection{Refusal::too_many_webhooks, "", {std::to_string(webhooks_max)}};
    const auto is_own = [&](const auto& one) { return one.second.workspace == workspace; };
    const bool is_bound = given.authority && given.authority->bound_workspace;
    if (is_bound && std::ranges::count_if(all, is_own) >= share)
        return Rejection{Refusal::too_many_webhooks, "", {std::to_string(share)}};
    return {};
}

}  // namespace

Result<Decision> decision_on(const Circumstances& given, const CreateWebhook& command) {
    WebhookSet set = command.webhook;
    assert(set.types != 0 && !given.state.ledger_state().webhooks->contains(set.webhook));
    if (!set.of_workspace.empty()) TRY(workspace_of(given, set.of_workspace));
    TRY(require_webhook_room(given, set.of_workspace));
    set.after = given.state.next_seq();
    return webhook_decision(given, set);
}

Result<Decision> decision_on(const Circumstances& given, const ChangeWebhook& command) {
    const Webhook& now = *TRY(webhook_to_change(given, command.webhook));
    if (command.url_before && *command.url_before != now.url)
        return Rejection{Refusal::stale_revision};
    WebhookSet set{.webhook = now.id,
                   .of_workspace = now.workspace,
                   .url = command.url.value_or(now.url),
                   .types = command.types.value_or(now.types),
                   .log_key = now.log_key,
                   .after = {},
                   .secret_id = now.secret_id,
                   .older_secret = now.older_secret,
                   .name = command.name.value_or(now.name)};
    assert(set.types != 0);
    // Events that don't exist yet can't be skipped.
    if (command.after) set.after = std::min(*command.after, given.state.next_seq());
    if (const auto& secret = command.secret) {
        set.log_key = secret->log_key;
        set.secret_id = secret->secret_id;
        set.older_secret.reset();
        if (secret->grace > Duration::zero())
            set.older_secret = {now.log_key, now.secret_id, given.now + secret->grace};
    }
    if (!set.after && !command.secret && set.url.value == now.url && set.types == now.types &&
        set.name == now.name)
        return Decision{};
    return webhook_decision(given, set);
}

Result<Decision> decision_on(const Circumstances& given, const RemoveWebhook& command) {
    const Webhook& now = *TRY(webhook_to_change(given, command.webhook));
    WebhookSet removed;
    removed.webhook = now.id;
    removed.of_workspace = now.workspace;
    return webhook_decision(given, removed);
}

Result<Decision> decision_on(const Circumstances& given, const RaiseNotices& command) {
    Decision decision;
    if (given.state.ledger_state().webhooks->empty()) return decision;
    for (const NoticeRaised& notice : command.notices) {
        if (notice.type == NoticeType::review_overdue) {
            const auto open = given.state.ledger_state().reviews->find({notice.of_key.uuid});
            if (!open) continue;
            decision.events.push_back(webhook_event(open->workspace, StreamKind::audit, notice));
            continue;
        }
        const KeyState* key = given.state.key(notice.of_key);
        if (!key) continue;
        // A credit has overtaken this notice, which would then suppress the next true one.
        const KeyUse use = given.state.use(key->id);
        bool has_credits = notice.limit_name.empty() && use.credits > 0;
        for (const NamedLimit& limit : limits_on(key->named_limits(), notice.meter))
            if (limit.name == notice.limit_name && limit.is_main)
                has_credits = standing_of(limit, use, given.now).credits > 0;
        const bool is_refilled =
            notice.type == NoticeType::quota_reached && notice.subject.level >= 100 && has_credits;
        if (!is_refilled)
            decision.events.push_back(webhook_event(key->workspace, StreamKind::audit, notice));
    }
    return decision;
}

Result<Decision> decision_on(const Circumstances& given, const StateDeliveries& command) {
    const DeliveriesStated& deliveries = command.deliveries;
    const Webhooks& all = *given.state.ledger_state().webhooks;
    const auto found = all.find(deliveries.webhook);
    Decision decision;
    if (found != all.end() && found->second.start_seq == deliveries.start_seq)
        decision.events.push_back(
            webhook_event(found->second.workspace, StreamKind::audit, deliveries));
    return decision;
}

}}  // namespace keyledger::ledger
