#include "projections/history/access_runs.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/rules/sign_in.hpp"
#include "ledger/values/scope.hpp"
#include "projections/indexes/access_rows.hpp"
#include "projections/indexes/index_rows.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <span>
#include <tuple>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

auto terms_of(const Hold& hold) {
    return std::tie(hold.scope, hold.limited_to, hold.resource, hold.bound_to);
}

bool allows(const AccessSubject& subject, const Hold& hold, const std::string& wanted) {
    if (!hold.limited_to.empty()) return covers(hold.limited_to, wanted);
    if (subject.kind.empty()) return hold.scope.empty() || covers(hold.scope, wanted);
    AdminGrant grant{{hold.scope}};
    if (hold.bound_to.size() == 1) grant.workspace = hold.bound_to.front();
    return !grant.scope_for(wanted).empty();
}

bool reaches(const AccessSubject& subject, const Hold& hold, const Resource& wanted) {
    if (subject.kind.empty())
        return hold.resource.empty() || hold.resource == resource_text(wanted);
    const auto is_it = [&](const auto& slug) { return workspace_binding(slug) == wanted; };
    return hold.bound_to.empty() || std::ranges::any_of(hold.bound_to, is_it);
}

void add_admin_holds(std::vector<Hold>& holds, const AdminGrant& grant, std::string resource = {}) {
    Hold hold{.scope = {}, .resource = std::move(resource), .doubt = grant.doubt};
    if (grant.workspace) hold.bound_to = {*grant.workspace};
    for (const std::string& scope : grant.scopes) {
        hold.scope = scope;
        const auto is_same = [&](const Hold& one) { return terms_of(one) == terms_of(hold); };
        if (!grant.scope_for(scope).empty() && std::ranges::none_of(holds, is_same))
            holds.push_back(hold);
    }
}

// A key that has yet to begin already has its holds, so that they keep the event that granted them.
std::vector<Hold> holds_of(const Standing& standing) {
    const KeyState& key = standing.key;
    const bool is_pending = standing.status == KeyStatus::pending;
    const KeyStatus status =
        is_pending ? status_of(key, *key.settings.not_before) : standing.status;
    std::vector<Hold> holds;
    if (status != KeyStatus::active) return holds;
    // A person's own resource is only that of their last sign-in.
    const std::string resource =
        key.origin == Origin::person ? std::string() : resource_text(key.settings.resource);
    if (key.workspace == system_slug) {
        for (const AdminGrant& grant : standing.grants) add_admin_holds(holds, grant, resource);
        return holds;
    }
    const std::vector<std::string>& usable = standing.grants.front().scopes;
    const bool has_limits = usable != key.scopes;
    const auto add = [&](const std::string& scope, const std::string& whole) {
        const bool is_limited = has_limits && !covers(usable, whole);
        auto parts = is_limited ? common_scopes({&whole, 1}, usable) : std::vector<std::string>();
        if (!is_limited || !parts.empty()) holds.push_back({scope, std::move(parts), resource});
    };
    if (key.scopes.empty() && !usable.empty()) add("", "*");
    for (const std::string& scope : key.scopes) add(scope, scope);
    return holds;
}

AccessSubject subject_of(AdminHistory& admins, const KeyState& key, std::uint64_t seq) {
    AccessSubject subject{key.id, key.settings.name, key.settings.owner, key.secrets.back().hint};
    if (key.workspace != system_slug) return subject;
    subject.kind = key.is_identity() ? to_text(key.origin) : "admin_key";
    const KeyState* person = key.origin == Origin::person ? admins.key_at(key.id, seq) : nullptr;
    if (person && person->settings.metadata == invitation_metadata) subject.kind = "invitation";
    const std::optional<SignIn> sign_in = sign_in_of(key);
    if (sign_in) subject.kind = sign_in->is_link ? "link" : "session";
    if (const KeyState* holder = sign_in ? admins.key_at(sign_in->by, seq) : nullptr) {
        subject.holder = holder->id;
        subject.holder_name = holder->settings.name;
    }
    return subject;
}

// By what identifies each from one event to the next. A rule's place can change.
using OtherWays = std::map<std::string, std::pair<AccessSubject, std::vector<Hold>>>;

OtherWays other_ways_after(AdminHistory& admins, std::uint64_t seq, Timestamp at) {
    OtherWays ways;
    const std::optional<SsoSettings>& sso = admins.identity_at(seq).document.sso;
    for (const std::size_t i : sso ? reachable_rules(*sso) : std::vector<std::size_t>()) {
        std::string name = sso->issuer;
        for (const ClaimRules* claims : {&sso->require, &sso->roles[i].claims})
            for (const ClaimRule& claim : *claims) name += ' ' + claim.name + '=' + claim.value;
        auto& [subject, holds] = ways[name];
        subject = {.name = name, .kind = "rule", .other_id = "/sso/roles/" + std::to_string(i)};
        AdminGrant grant = grant_of(sso->roles[i]);
        grant.doubt = Doubt::claims_not_seen;
        add_admin_holds(holds, grant);
    }
    // A group's token has no scopes, but it gets all that is needed to check its workspaces' keys.
    for (const auto& [id, group] : admins.edges_at(seq).groups) {
        if (!group.accepts(group.token, at)) continue;
        auto& [subject, holds] = ways[to_text(id)];
        subject = {.name = group.name, .kind = "edge_group", .other_id = to_text(id)};
        holds.push_back({.scope = std::string(verify_scope), .bound_to = group.workspaces});
    }
    return ways;
}

}  // namespace

void AccessRuns::change(std::uint64_t cause, AccessSubject subject, std::vector<Hold> holds,
                        Names names) {
    const auto is_equal = [](const Hold& one, const Hold& other) {
        return terms_of(one) == terms_of(other) && one.doubt == other.doubt;
    };
    const bool is_same = names == Names::kept && subject.kind == subject_.kind &&
                         subject.other_id == subject_.other_id &&
                         (subject.other_id.empty() || subject.name == subject_.name) &&
                         std::ranges::equal(holds, holds_, is_equal);
    subject_ = std::move(subject);
    if (is_same) return;
    for (Hold& hold : holds) {
        const auto old = std::ranges::find(holds_, terms_of(hold), terms_of);
        hold.since_seq = old == holds_.end() ? cause : old->since_seq;
    }
    holds_ = std::move(holds);
    // A next plan can be older than the names, which must be those of this event.
    changed_seq_ = std::max(changed_seq_, cause);
    run_begin_ = items_.size();
}

void AccessRuns::add(AblePeriod period, std::uint64_t seq, std::uint64_t next,
                     CommandBounds& commands) {
    if (!question_.begin || holds_.empty()) return;
    const bool is_instant = period.from == period.to;
    period.from = std::max(period.from, question_.begin->at);
    if (period.from > period.to || (period.from == period.to && !is_instant)) return;
    if (run_begin_ < items_.size() && items_.back().period->to == period.from) {
        if (is_instant) return;
        for (AccessItem& item : std::span(items_).subspan(run_begin_)) {
            item.period->to = period.to;
            item.hint = subject_.hint;
        }
        return;
    }
    if (is_instant &&
        (!question_.with_instants || next == 0 || commands.are_of_one_command(seq, next)))
        return;
    run_begin_ = items_.size();
    for (const Hold& hold : holds_)
        if (is_asked(hold)) items_.push_back({subject_, hold, period, changed_seq_});
}

void AccessRuns::add_moment(std::optional<Timestamp> not_before) {
    for (const Hold& hold : holds_)
        if (!question_.begin && is_asked(hold))
            items_.push_back({subject_, hold, {}, 0, not_before});
}

// Of several holds that allow the asked scope, only the most exact one is listed.
bool AccessRuns::is_asked(const Hold& hold) const {
    if (group_ && (hold.scope != group_->scope || hold.resource != group_->resource)) return false;
    if (question_.only_wildcards && !hold.scope.empty() && !hold.scope.ends_with('*')) return false;
    if (question_.resource && !reaches(subject_, hold, *question_.resource)) return false;
    if (!question_.scope) return true;
    return allows(subject_, hold, *question_.scope) &&
           std::ranges::none_of(holds_, [&](const Hold& other) {
               return other.scope > hold.scope && other.bound_to == hold.bound_to &&
                      allows(subject_, other, *question_.scope);
           });
}

KeyWalk::KeyWalk(const History& history, Standings& standings, CommandBounds& commands,
                 const AccessQuestion& question, KeyState present, std::optional<AccessGroup> group)
    : history_(history),
      standings_(standings),
      commands_(commands),
      question_(question),
      runs_(question, std::move(group)),
      key_(std::move(present)),
      is_unchanged_(key_.revision == 1 && key_.seq <= question.as_of) {
    if (!is_unchanged_) {
        key_.revision = 0;
        return;
    }
    // Most keys have one event, and the tables say all that it does.
    seq_ = key_.seq;
    time_ = key_.created_at;
    judge(seq_);
}

std::optional<std::vector<AccessItem>> KeyWalk::go_on(std::size_t events_max) {
    std::vector<std::uint64_t> seqs;
    bool has_more = false;
    const auto take = [&](std::string_view, std::string_view value) {
        if (load_u64(value) > question_.as_of) return false;
        has_more = seqs.size() == events_max;
        if (!has_more) seqs.push_back(load_u64(value));
        return !has_more;
    };
    if (!is_unchanged_)
        history_.log().rows(Family::streams, stream_row_key(key_.id, key_.revision + 1),
                            stream_row_key(key_.id, no_end), take);
    for (const std::uint64_t seq : seqs) {
        const std::optional<PastEvent> past = standings_.read(seq);
        if (!past) return std::vector<AccessItem>();
        if (key_.revision > 0) pass_other_events(seq);
        pass_time(past->event.envelope.time, seq);
        replay_event(key_, *past);
        const auto* changed = get_if<KeyChanged>(&past->event.body);
        const bool renames =
            changed && (changed->has(Setting::name) || changed->has(Setting::owner));
        judge(seq, renames ? AccessRuns::Names::changed : AccessRuns::Names::kept);
    }
    if (has_more) return {};
    if (key_.revision == 0) return std::vector<AccessItem>();
    pass_other_events(question_.as_of + 1);
    pass_time(question_.at, 0);
    if (standing_.status == KeyStatus::active)
        runs_.add_moment();
    else if (question_.with_pending)
        runs_.add_moment(key_.settings.not_before);
    return runs_.take();
}

// A cause of 0 is the passing of time.
void KeyWalk::judge(std::uint64_t cause, AccessRuns::Names names) {
    standing_ = standings_.of(key_, seq_, time_);
    runs_.change(cause != 0 ? cause : standing_.scheduled_seq,
                 subject_of(standings_.admins(), key_, seq_), holds_of(standing_), names);
}

// Goes on to the time `end`, and then to the event `next` unless that is 0.
void KeyWalk::pass_time(Timestamp end, std::uint64_t next) {
    for (;;) {
        const Timestamp to = std::min(end, standing_.until);
        if (standing_.status == KeyStatus::active) runs_.add({time_, to}, seq_, next, commands_);
        time_ = to;
        if (standing_.until > end || standing_.until == Timestamp::max()) break;
        judge(0);
    }
    if (next != 0) seq_ = next;
}

void KeyWalk::pass_other_events(std::uint64_t end) {
    for (;;) {
        const std::uint64_t seq = standings_.next_change(standing_, seq_, question_.as_of);
        if (seq >= end) return;
        pass_time(standings_.admins().envelope(seq).time, seq);
        judge(seq);
    }
}

std::vector<AccessItem> other_ways_in(AdminHistory& admins, CommandBounds& commands,
                                      const AccessQuestion& question) {
    std::map<std::string, AccessRuns> all;
    const AdminHistory::Seqs changes = admins.document_changes(question.as_of);
    for (auto seq = changes.begin(); seq != changes.end(); ++seq) {
        const std::uint64_t next = std::next(seq) == changes.end() ? 0 : *std::next(seq);
        const AblePeriod period{admins.envelope(*seq).time,
                                next == 0 ? question.at : admins.envelope(next).time};
        OtherWays ways = other_ways_after(admins, *seq, question.at);
        for (const auto& way : ways) all.try_emplace(way.first, question);
        for (auto& [name, runs] : all) {
            auto& [subject, holds] = ways[name];
            runs.change(*seq, std::move(subject), std::move(holds), AccessRuns::Names::kept);
            runs.add(period, *seq, next, commands);
        }
    }
    std::vector<AccessItem> items;
    for (auto& [name, runs] : all) {
        runs.add_moment();
        std::ranges::move(runs.take(), std::back_inserter(items));
    }
    return items;
}

}}  // namespace keyledger::projections
