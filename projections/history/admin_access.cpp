#include "projections/history/admin_access.hpp"

#include "ledger/rules/sign_in.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

// What holds after an event, with the times that bound it. The text identifies it across events.
using AdminHolds = std::map<std::string, AccessItem>;

constexpr AblePeriod at_all_times{.from = Timestamp::min(), .to = Timestamp::max()};

bool reaches_resource(const std::vector<std::string>& workspaces, const AccessQuestion& question) {
    const auto is_it = [&](const auto& slug) {
        return workspace_binding(slug) == question.resource;
    };
    return !question.resource || workspaces.empty() || std::ranges::any_of(workspaces, is_it);
}

void add_holds(AdminHolds& holds, const AccessQuestion& question, const std::string& subject,
               const AdminGrant& grant, AccessItem item) {
    if (grant.workspace) item.bound_to = {*grant.workspace};
    if (!reaches_resource(item.bound_to, question)) return;
    item.doubt = grant.doubt;
    for (const std::string& wanted : question.scope ? std::vector{*question.scope} : grant.scopes) {
        item.scope = grant.scope_for(wanted);
        if (item.scope.empty() || (question.only_wildcards && !wanted.ends_with('*'))) continue;
        holds.emplace(subject + ' ' + wanted + ' ' + grant.workspace.value_or(""), item);
    }
}

std::string_view credential_kind(const KeyState& key) {
    if (const auto sign_in = sign_in_of(key)) return sign_in->is_link ? "link" : "session";
    if (!key.is_identity()) return "admin_key";
    const bool is_open =
        key.origin == Origin::person && key.settings.metadata == invitation_metadata;
    return is_open ? "invitation" : to_text(key.origin);
}

AdminHolds key_holds(AdminHistory& admins, const AccessQuestion& question, const KeyState& key,
                     std::uint64_t seq) {
    AdminHolds holds;
    const Timestamp from = key.settings.not_before.value_or(Timestamp::min());
    if (status_of(key, from) != KeyStatus::active) return holds;
    AccessItem item;
    item.key = key.id;
    item.kind = credential_kind(key);
    item.name = key.settings.name;
    item.owner = key.settings.owner;
    item.hint = key.secrets.back().hint;
    item.period =
        AblePeriod{.from = from, .to = admins.end_of(key, seq).value_or(Timestamp::max())};
    const std::optional<SignIn> sign_in = sign_in_of(key);
    if (const KeyState* holder = sign_in ? admins.key_at(sign_in->by, seq) : nullptr) {
        item.holder = holder->id;
        item.holder_name = holder->settings.name;
    }
    for (const AdminGrant& grant : admins.grants(key, seq))
        add_holds(holds, question, "", grant, item);
    return holds;
}

void add_rule_holds(AdminHolds& holds, const AccessQuestion& question, const SsoSettings& sso) {
    for (const std::size_t i : reachable_rules(sso)) {
        AccessItem item;
        item.kind = "rule";
        item.other_id = "/sso/roles/" + std::to_string(i);
        item.name = sso.issuer;
        for (const ClaimRules* claims : {&sso.require, &sso.roles[i].claims})
            for (const ClaimRule& claim : *claims)
                item.name += ' ' + claim.name + '=' + claim.value;
        item.period = at_all_times;
        AdminGrant grant = grant_of(sso.roles[i]);
        grant.doubt = Doubt::claims_not_seen;
        add_holds(holds, question, item.name, grant, item);
    }
}

// A group's token has no scopes, but it gets all that is needed to check its workspaces' keys.
void add_group_holds(AdminHolds& holds, const AccessQuestion& question, const EdgeGroup& group) {
    if (!group.accepts(group.token, question.at)) return;
    AccessItem item;
    item.kind = "edge_group";
    item.other_id = to_text(group.id);
    item.name = group.name;
    item.bound_to = group.workspaces;
    item.period = at_all_times;
    std::string subject = item.other_id;
    for (const std::string& slug : group.workspaces) subject += ' ' + slug;
    add_holds(holds, question, subject, {.scopes = {"keys:verify"}}, item);
}

// Joins the parts of a range in which the same hold goes on.
class HeldPeriods {
public:
    // An empty part counts only if `is_instant`; see AblePeriod.
    void add(const std::string& name, AccessItem item, Timestamp from, Timestamp to,
             bool is_instant = false) {
        AblePeriod& period = *item.period;
        if (period.to <= from) return;
        period = {item.since_seq, std::max(from, period.from), std::min(to, period.to)};
        if (period.from > period.to || (period.from == period.to && !is_instant)) return;
        const auto known = newest_.find(name);
        AccessItem* last = known == newest_.end() ? nullptr : &items_[known->second];
        const bool goes_on =
            last && last->period->to == period.from && last->since_seq == item.since_seq;
        if (goes_on && is_instant) return;
        if (goes_on && last->doubt == item.doubt) {
            period.from = last->period->from;
            *last = std::move(item);
            return;
        }
        newest_[name] = items_.size();
        items_.push_back(std::move(item));
    }
    std::vector<AccessItem> take() { return std::move(items_); }

private:
    std::vector<AccessItem> items_;
    std::map<std::string, std::size_t> newest_;
};

std::vector<AccessItem> follow_holds(AdminHistory& admins, const AccessQuestion& question,
                                     const AdminHistory::Seqs& changes,
                                     const std::function<AdminHolds(std::uint64_t)>& holds_after) {
    HeldPeriods periods;
    AdminHolds holds;
    for (auto seq = changes.begin(); seq != changes.end(); ++seq) {
        const AdminHolds before = std::exchange(holds, holds_after(*seq));
        const Timestamp time = admins.envelope(*seq).time;
        const bool is_last = std::next(seq) == changes.end();
        const Timestamp end = is_last ? question.at : admins.envelope(*std::next(seq)).time;
        for (auto& [name, item] : holds) {
            const auto old = before.find(name);
            const bool goes_on = old != before.end() && old->second.period->to > time;
            item.since_seq = goes_on ? old->second.since_seq : *seq;
            if (question.begin) {
                const bool is_instant =
                    question.with_instants && !is_last &&
                    std::max(time, item.period->from) == end &&
                    !admins.commands().are_of_one_command(*seq, *std::next(seq));
                periods.add(name, item, std::max(time, question.begin->at), end, is_instant);
            } else if (is_last) {
                if (question.with_pending && item.period->from > question.at)
                    item.not_before = item.period->from;
                const Timestamp at = item.not_before.value_or(question.at);
                periods.add(name, item, at, at + Duration(1));
            }
        }
    }
    std::vector<AccessItem> items = periods.take();
    for (AccessItem& item : items) {
        const Envelope& cause = admins.envelope(item.since_seq);
        item.since = cause.time;
        item.actor = cause.actor;
        item.reason = cause.reason.value;
        if (!question.begin) item.period.reset();
    }
    return items;
}

}  // namespace

std::vector<AccessItem> admin_access(AdminHistory& admins, const AccessQuestion& question,
                                     const KeyId& id) {
    const auto holds_after = [&](std::uint64_t seq) {
        return key_holds(admins, question, *admins.key_at(id, seq), seq);
    };
    return follow_holds(admins, question, admins.changes(id, question.as_of), holds_after);
}

std::vector<AccessItem> other_ways_in(AdminHistory& admins, const AccessQuestion& question) {
    const auto holds_after = [&](std::uint64_t seq) {
        AdminHolds holds;
        if (const auto& sso = admins.identity_at(seq).document.sso)
            add_rule_holds(holds, question, *sso);
        for (const auto& group : admins.edges_at(seq).groups)
            add_group_holds(holds, question, group.second);
        return holds;
    };
    return follow_holds(admins, question, admins.document_changes(question.as_of), holds_after);
}

}}  // namespace keyledger::projections
