#include "projections/history/descendant_search.hpp"

#include "ledger/policy/admission.hpp"
#include "ledger/policy/rule_removal.hpp"
#include "ledger/policy/widening.hpp"
#include "ledger/rules/evolve.hpp"
#include "ledger/rules/sign_in.hpp"
#include "ledger/values/scope.hpp"
#include "projections/history/stored_keys.hpp"
#include "projections/tables/index_feed.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

constexpr std::size_t descent_events_per_step = 256;

std::string_view how_exposed(const Event& event) {
    if (event.envelope.request_id.starts_with(portal_request_prefix)) return "portal";
    if (holds_alternative<KeyRotated>(event.body)) return "rotated";
    const auto* created = get_if<KeyCreated>(&event.body);
    if (!created) return "edited";
    if (created->origin == Origin::person) return "invited";
    return created->origin == Origin::imported ? "imported" : "created";
}

DescendantKind descendant_kind(const KeyState& key) {
    if (key.workspace != system_slug) return DescendantKind::customer_key;
    if (is_unclaimed_invitation(key)) return DescendantKind::invitation;
    if (key.origin == Origin::person) return DescendantKind::person;
    return key.is_identity() ? DescendantKind::workload : DescendantKind::admin_key;
}

// Also if a wildcard has been narrowed or widened since.
bool keeps_added_scope(const KeyState& key, const KeyScoped& edit) {
    const auto remains = [&](const std::string& scope) {
        return !covers(edit.before, scope) && covers(edit.after, scope) &&
               covers(key.scopes, scope);
    };
    return std::ranges::any_of(edit.after, remains) || std::ranges::any_of(key.scopes, remains);
}

bool stays_widened(const KeyState& key, const EventBody& edit) {
    if (const auto* scoped = get_if<KeyScoped>(&edit)) return keeps_added_scope(key, *scoped);
    const auto* changed = get_if<KeyChanged>(&edit);
    if (!changed) return holds_alternative<KeyResumed>(edit) && !key.suspended_at;
    KeyChanged undone = *changed;
    std::swap(undone.before, undone.after);
    const KeySettings before = changed_settings(key.settings, undone);
    return is_widened(before, changed_settings(before, *changed)) &&
           is_widened(before, key.settings);
}

bool admits_the_same(const SsoSettings& one, const SsoSettings& other) {
    return one.issuer == other.issuer && one.client_id == other.client_id &&
           one.subject_claim == other.subject_claim && one.require == other.require;
}

// Whether the rule is neither an old one, nor what is left of one that the edit narrowed.
bool is_added_role(const std::vector<RoleRule>& before, const std::vector<RoleRule>& after,
                   const RoleRule& rule) {
    const auto is_required = [&](const ClaimRule& claim) {
        return std::ranges::count(rule.claims, claim) > 0;
    };
    return std::ranges::none_of(before, [&](const RoleRule& old) {
        return old == rule ||
               (std::ranges::count(after, old) == 0 && !role_grants_more(rule, old) &&
                std::ranges::all_of(old.claims, is_required));
    });
}

}  // namespace

Descendant key_descendant(const KeyState& key, const Exposure& exposure, bool is_old_token) {
    return {.kind = descendant_kind(key),
            .exposure = exposure,
            .id = to_text(key.id),
            .name = key.settings.name,
            .workspace = key.workspace,
            .needs = key.workspace == system_slug ? key.scopes : std::vector<std::string>(),
            .is_old_token = is_old_token,
            .is_revoked = key.revoked_at.has_value()};
}

DescendantSearch::DescendantSearch(const Tables& tables, const History& history,
                                   DescendantQuestion question, Timestamp now)
    : tables_(tables),
      history_(history),
      question_(std::move(question)),
      end_{tables.applied() + 1, now},
      admin_events_(tables.event_index()),
      key_events_(tables.event_index()) {
    // These state the whole record, so only the previous event tells what an actor changed.
    admin_events_.add({.events = class_of(WebhookSet{})});
    admin_events_.add({.events = class_of(EdgeGroupSet{})});
    admin_events_.add({.events = class_of(IdentitySet{})});
    follow(question_.ancestor, 0);
}

void DescendantSearch::follow(const KeyId& id, std::uint64_t from) {
    if (!followed_.insert(id).second) return;
    const ReadGuard reading = tables_.read();
    admin_events_.add({.workspace = workspace_in_index(tables_, system_slug), .actor = id}, from);
    key_events_.add({.events = class_of(KeyCreated{}), .actor = id}, from);
    key_events_.add({.events = class_of(KeyRotated{}), .actor = id}, from);
}

std::optional<Event> DescendantSearch::read(std::uint64_t seq) {
    std::optional<PastEvent> past = history_.event(seq);
    if (past) return std::move(past->event);
    is_unreadable_ = true;
    return {};
}

std::vector<Handover> DescendantSearch::handovers_of(const KeyId& id) {
    const StoredKeys records(tables_, &history_);
    if (const auto events = records.life_cycle(id, end_.seq)) return handovers_in(records, *events);
    is_unreadable_ = true;
    return {};
}

bool DescendantSearch::is_holder(const KeyId& id, LedgerMoment moment) const {
    if (id == question_.ancestor) return moment.time >= question_.since;
    return followed_.contains(id) && std::ranges::any_of(held_.at(id), [&](const Held& held) {
               return held.handover.holds_at(moment);
           });
}

std::optional<Exposure> DescendantSearch::exposure_in(const Event& event) const {
    const KeyId by = principal_of(StoredKeys(tables_, &history_), event.envelope.actor);
    const LedgerMoment at{event.envelope.seq, event.envelope.time};
    if (!is_holder(by, at)) return {};
    return Exposure{how_exposed(event), by, at};
}

bool DescendantSearch::step() {
    for (std::size_t i = 0; i < descent_events_per_step; ++i) {
        const std::optional<std::uint64_t> seq = admin_events_.first_in({place_, end_.seq});
        if (!seq) {
            place_ = end_.seq;
            return step_through_people();
        }
        place_ = *seq + 1;
        if (const std::optional<Event> event = read(*seq)) look_at(*event);
    }
    return !is_unreadable_;
}

void DescendantSearch::look_at(const Event& event) {
    std::optional<Exposure> exposure = exposure_in(event);
    if (const auto* webhook = get_if<WebhookSet>(&event.body)) look_at_webhook(*webhook, exposure);
    if (const auto* group = get_if<EdgeGroupSet>(&event.body)) {
        const bool is_new = groups_.insert(group->group).second;
        if (exposure) exposure->how = is_new ? "created" : "rotated";
        if (group->token != Digest{}) group_tokens_.try_emplace(group->token, exposure);
    }
    if (const auto* identity = get_if<IdentitySet>(&event.body); identity && follows_rules_) {
        authors_.add(event);
        look_at_sign_on(event.envelope.seq, identity->document.sso, exposure);
    }
    if (!exposure || event.envelope.workspace != system_slug) return;
    if (const KeyId* id = key_of(event.body)) look_at_admin(*id, *exposure);
    const bool may_widen = holds_alternative<KeyScoped>(event.body) ||
                           holds_alternative<KeyChanged>(event.body) ||
                           holds_alternative<KeyResumed>(event.body);
    if (may_widen && *key_of(event.body) != question_.ancestor)
        admin_edits_.emplace_back(event.body, *exposure);
    if (const auto* added = get_if<NodeAdded>(&event.body)) nodes_[added->node] = *exposure;
    if (holds_alternative<IdentitySet>(event.body))
        identity_edits_.push_back({.kind = DescendantKind::identity_edit, .exposure = *exposure});
}

void DescendantSearch::look_at_admin(const KeyId& id, const Exposure& exposure) {
    const StoredKeys records(tables_, &history_);
    const KeyState& key = *records.key(id);
    if (id == question_.ancestor || is_sign_in(key)) return;
    if (!handovers_.contains(id)) handovers_[id] = handovers_of(id);
    for (const Handover& handover : handovers_[id]) {
        if (handover.from.seq != exposure.at.seq) continue;
        held_[id].push_back({handover, exposure});
        if (key.origin != Origin::person || !question_.kept.contains(to_text(id)))
            follow(id, exposure.at.seq);
    }
}

void DescendantSearch::look_at_webhook(const WebhookSet& set, std::optional<Exposure> exposure) {
    WebhookTrace& trace = webhooks_[set.webhook];
    const std::string_view url = without_headers(set.url.value);
    // An erased URL may have been any.
    const bool is_comparable = !url.empty() && !trace.url.empty();
    if (is_comparable ? url != trace.url : exposure.has_value()) trace.of_url = exposure;
    if (exposure) exposure->how = trace.secret_id ? "rotated" : "created";
    if (set.secret_id != trace.secret_id) trace.of_secret = exposure;
    trace.url = url;
    trace.secret_id = set.secret_id;
}

void DescendantSearch::look_at_sign_on(std::uint64_t seq, const std::optional<SsoSettings>& sso,
                                       const std::optional<Exposure>& exposure) {
    const std::optional<SsoSettings> before = std::exchange(sso_, sso);
    if (exposure) roles_before_[seq] = before.value_or(SsoSettings{}).roles;
    std::vector<RuleTrace> traces;
    if (!rules_.empty()) traces = rules_.rbegin()->second;
    std::erase_if(traces, [&](const RuleTrace& trace) {
        return !sso || std::ranges::count(sso->roles, trace.rule) == 0;
    });
    if (sso && exposure) {
        const bool is_same = before && admits_the_same(*before, *sso);
        for (const RoleRule& rule : sso->roles) {
            const bool is_new = !is_same || std::ranges::count(before->roles, rule) == 0;
            if (!is_new || std::ranges::count(traces, rule, &RuleTrace::rule) > 0) continue;
            traces.push_back({rule, exposure->by});
            if (is_added_role(roles_before_[seq], sso->roles, rule)) traces.back().added_seq = seq;
        }
    }
    if (!traces.empty() || !rules_.empty()) rules_[seq] = std::move(traces);
}

// The ledger stores no claims, so any sign-in counts that gave the scopes of such a rule.
std::optional<Exposure> DescendantSearch::admission_of(const KeyId& person) {
    const StoredKeys records(tables_, &history_);
    const auto events = records.life_cycle(person, end_.seq);
    is_unreadable_ = is_unreadable_ || !events;
    if (!events) return {};
    for (const Event& event : *events) {
        const auto* created = get_if<KeyCreated>(&event.body);
        const auto* scoped = get_if<KeyScoped>(&event.body);
        const auto later = rules_.upper_bound(event.envelope.seq);
        if ((!created && !scoped) || later == rules_.begin()) continue;
        if (principal_of(records, event.envelope.actor) != person) continue;
        for (const RuleTrace& trace : std::prev(later)->second) {
            if (trace.rule.scopes == (created ? created->scopes : scoped->after))
                return Exposure{"admitted", trace.by, {event.envelope.seq, event.envelope.time}};
        }
    }
    return {};
}

bool DescendantSearch::step_through_people() {
    if (rules_.empty() || is_unreadable_) return false;
    if (below_person_) {
        if (below_person_->step()) return true;
        std::ranges::move(below_person_->found(), std::back_inserter(admitted_));
        is_unreadable_ = below_person_->is_unreadable();
        below_person_.reset();
    }
    const std::vector<KeyId> people =
        tables_.identities().list(Origin::person, next_person_, descent_events_per_step);
    for (const KeyId& id : people) {
        ++next_person_;
        if (id == question_.ancestor || question_.kept.contains(to_text(id))) continue;
        const std::optional<Exposure> exposure = admission_of(id);
        if (!exposure) continue;
        const KeyState person = *StoredKeys(tables_, &history_).key(id);
        if (!has_ended(person, end_.time))
            admitted_.push_back(key_descendant(person, *exposure, false));
        below_person_ = std::make_unique<DescendantSearch>(
            tables_, history_, DescendantQuestion{id, exposure->at.time, question_.kept},
            end_.time);
        below_person_->follows_rules_ = false;
        break;
    }
    return !people.empty();
}

std::optional<Descendant> DescendantSearch::admin_descendant(const KeyId& id,
                                                             std::span<const Held> held) const {
    const StoredKeys records(tables_, &history_);
    const KeyState& key = *records.key(id);
    const bool is_just_revoked = key.revoked_at && key.seq > question_.revoked_after;
    if (has_ended(key, end_.time) && !is_just_revoked) return {};
    std::optional<Descendant> newest;
    for (const auto& [handover, exposure] : held)
        if (handover.holds_at(end_))
            newest = key_descendant(key, exposure, handover.until.has_value());
    return newest;
}

std::vector<Descendant> DescendantSearch::found() const {
    std::vector<Descendant> all = identity_edits_;
    for (const auto& [id, held] : held_)
        if (auto one = admin_descendant(id, held)) all.push_back(std::move(*one));
    for (const auto& [edit, exposure] : admin_edits_) {
        const KeyState key = *StoredKeys(tables_, &history_).key(*key_of(edit));
        if (has_ended(key, end_.time) || !stays_widened(key, edit)) continue;
        const auto held = held_.find(key.id);
        const auto own =
            held == held_.end() ? std::nullopt : admin_descendant(key.id, held->second);
        if (own && !own->is_old_token) continue;
        all.emplace_back(key_descendant(key, exposure, false)).kind = DescendantKind::widening;
        all.back().ends_by_suspension = is_unclaimed_invitation(key);
        all.back().is_block = is_unclaimed_invitation(key) && key.suspended_at;
    }
    const auto edges = tables_.edges();
    for (const auto& [id, group] : edges->groups) {
        const Digest older = group.older_token ? group.older_token->digest : Digest{};
        for (const Digest& token : {group.token, older}) {
            const auto trace = group_tokens_.find(token);
            if (trace == group_tokens_.end() || !trace->second) continue;
            if (!group.accepts(token, end_.time)) continue;
            all.push_back({.kind = DescendantKind::edge_group,
                           .exposure = *trace->second,
                           .id = to_text(id),
                           .name = group.name,
                           .needs = {"cluster:write"},
                           .is_old_token = token != group.token,
                           .token = token});
            break;
        }
    }
    const auto webhooks = tables_.webhooks();
    for (const auto& [id, trace] : webhooks_) {
        const std::optional<Exposure>& exposure = trace.of_secret ? trace.of_secret : trace.of_url;
        if (!exposure || !webhooks->contains(id)) continue;
        const Webhook& webhook = webhooks->at(id);
        all.push_back({.kind = DescendantKind::webhook,
                       .exposure = *exposure,
                       .id = to_text(id),
                       .name = std::string(origin_of_url(webhook.url)),
                       .workspace = webhook.workspace,
                       .needs = {"workspaces:write"}});
    }
    const auto nodes = tables_.nodes();
    for (const auto& [id, exposure] : nodes_)
        if (nodes->contains(id) && !nodes->at(id).removed)
            all.push_back({DescendantKind::node, exposure, std::to_string(id), nodes->at(id).api});
    const auto label = [](const Descendant& one) {
        return one.id.empty() ? "@" + std::to_string(one.exposure.at.seq) : one.id;
    };
    std::set<std::string> listed{to_text(question_.ancestor)};
    for (const Descendant& one : all) listed.insert(label(one));
    for (const Descendant& one : admitted_)
        if (listed.insert(label(one)).second) all.emplace_back(one).is_uncertain = true;
    std::ranges::sort(all, {}, [](const Descendant& one) { return one.exposure.at.seq; });
    return all;
}

std::vector<Descendant> DescendantSearch::written_rules() const {
    std::vector<Descendant> all;
    const auto traces = rules_.empty() ? std::vector<RuleTrace>() : rules_.rbegin()->second;
    for (std::size_t i = 0; sso_ && i < sso_->roles.size(); ++i) {
        const RoleRule& rule = sso_->roles[i];
        // An edit doesn't count if it only moved the rule, or if somebody has undone it.
        const auto edit = std::ranges::find_if(identity_edits_, [&](const Descendant& one) {
            const std::uint64_t seq = one.exposure.at.seq;
            // A rule that was added beside a wider one widened nothing, but can outlast that one.
            for (const RuleTrace& trace : traces)
                if (trace.added_seq == seq && trace.rule == rule) return true;
            return authors_.edits_of_role(i).contains(seq) &&
                   std::ranges::count(roles_before_.at(seq), rule) == 0;
        });
        if (edit == identity_edits_.end() || std::ranges::count(all, rule, &Descendant::rule) > 0)
            continue;
        all.push_back({.kind = DescendantKind::sign_on_rule,
                       .exposure = edit->exposure,
                       .id = rule_id(rule),
                       .name = rule_text(rule),
                       .workspace = rule.workspace,
                       .rule = rule});
    }
    return all;
}

std::vector<KeyId> DescendantSearch::holders() const {
    std::vector<KeyId> ids;
    for (const KeyId& id : followed_)
        if (is_holder(id, end_)) ids.push_back(id);
    return ids;
}

// A key counts at the event of its newest exposed token, so that only one page has it.
std::optional<Descendant> DescendantSearch::customer_key_in(const Event& event) {
    const KeyId* id = key_of(event.body);
    if (!id || event.envelope.workspace == system_slug) return {};
    const std::optional<Exposure> exposure = exposure_in(event);
    if (!exposure) return {};
    const StoredKeys records(tables_, &history_);
    const KeyState& key = *records.key(*id);
    if (!key.has_token() || has_ended(key, end_.time)) return {};
    if (!key.rotated_at) {
        if (event.envelope.seq != key.created_seq) return {};
        return key_descendant(key, *exposure, false);
    }
    std::optional<Handover> newest;
    for (const Handover& handover : handovers_of(*id))
        if (handover.holds_at(end_) && is_holder(handover.by, handover.from)) newest = handover;
    if (!newest || newest->from.seq != event.envelope.seq) return {};
    return key_descendant(key, *exposure, newest->until.has_value());
}

std::optional<std::uint64_t> DescendantSearch::add_customer_keys(std::vector<Descendant>& keys,
                                                                 std::uint64_t from,
                                                                 std::size_t limit) {
    for (std::size_t i = 0;; ++i) {
        const std::optional<std::uint64_t> seq = key_events_.first_in({from, end_.seq});
        if (!seq || i == descent_events_per_step || keys.size() >= limit) return seq;
        from = *seq + 1;
        const std::optional<Event> event = read(*seq);
        if (auto key = event ? customer_key_in(*event) : std::nullopt)
            keys.push_back(std::move(*key));
    }
}

}}  // namespace keyledger::projections
