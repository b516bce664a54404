#include "projections/history/explanation.hpp"

#include "ledger/base/json_writer.hpp"
#include "ledger/policy/token_bounds.hpp"
#include "ledger/rules/account_standing.hpp"
#include "ledger/rules/key_scopes.hpp"
#include "ledger/rules/key_terms.hpp"
#include "ledger/rules/overloaded.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <limits>
#include <span>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

// Which event set what a rule looks at. A key's own making says all that no later one did.
struct Origins {
    std::uint64_t created = 0, scopes = 0;
    std::array<std::uint64_t, settings_count> settings{};
    std::uint64_t rate_limit = 0, quota = 0;  // those in force
    std::uint64_t plan_scopes = 0, account_scopes = 0, account_plan = 0;
    std::uint64_t account_quota = 0, account_expiry = 0, account_closing = 0, named_limits = 0;
    std::optional<std::uint64_t> suspension, revocation, account_suspension;
    std::optional<std::uint64_t> ending;  // of the secret: the rotation that says when
    std::optional<Timestamp> ends;

    std::uint64_t of(Setting setting) const { return settings[static_cast<std::size_t>(setting)]; }
    // The event to cite for a setting: none if the key never had it.
    std::optional<std::uint64_t> cited(Setting setting, const KeyState& key) const {
        const bool is_set = (present_settings(key.settings) & bit_of(setting)) != 0;
        return is_set || of(setting) != created ? std::optional(of(setting)) : std::nullopt;
    }
};

// The rotation by which a secret ends first is the one that ends it.
void note_ending(Origins& origins, std::uint64_t seq, const KeyRotated& rotated,
                 std::uint32_t secret_version) {
    const bool is_older = secret_version < rotated.version;
    if (!is_older || (origins.ends && *origins.ends <= rotated.older_valid_until)) return;
    origins.ending = seq;
    origins.ends = rotated.older_valid_until;
}

Origins origins_of(const History& history, const KeyId& key, std::uint64_t as_of,
                   std::uint32_t secret_version) {
    constexpr std::size_t no_limit = std::numeric_limits<std::size_t>::max();
    Origins origins;
    for (const std::uint64_t seq : history.key_events(key, 0, no_limit, KeyEvents::life_cycle)) {
        const std::optional<PastEvent> past = seq <= as_of ? history.event(seq) : std::nullopt;
        if (!past) break;
        visit(Overloaded{
                  [&](const KeyCreated&) {
                      origins.created = origins.scopes = seq;
                      origins.settings.fill(seq);
                  },
                  [&](const KeyScoped&) { origins.scopes = seq; },
                  [&](const KeyChanged& e) {
                      for (std::size_t i = 0; i < settings_count; ++i)
                          if (field_facts[i].is_in(e.changed)) origins.settings[i] = seq;
                  },
                  [&](const KeyRotated& e) { note_ending(origins, seq, e, secret_version); },
                  [&](const KeySuspended&) { origins.suspension = seq; },
                  [&](const KeyResumed&) { origins.suspension = seq; },
                  [&](const KeyRevoked&) { origins.revocation = seq; },
                  [](const KeepsKeyTerms auto&) {},
              },
              past->event.body);
    }
    return origins;
}

// The newest event after `seq` that changed this term of the key's plan; or else `seq`.
std::uint64_t origin_in_plan(const History& history, const KeyState& key, auto term,
                             std::uint64_t seq) {
    if (key.settings.plan.empty()) return seq;
    for (const auto at : history.plan_events(key.workspace, key.settings.plan, key.plan.seq)) {
        const std::optional<PastEvent> past = at > seq ? history.event(at) : std::nullopt;
        const auto* set = past ? get_if<PlanSet>(&past->event.body) : nullptr;
        if (set && set->before.*term != set->after.*term) seq = at;
    }
    return seq;
}

// The newest event that decided a limit in force, which may be one of the key's plan.
std::uint64_t origin_of_limit(const History& history, const KeyState& key, const Origins& origins,
                              Setting limit) {
    std::uint64_t seq = origins.of(limit);
    if (limit == Setting::quota) seq = std::max(seq, origins.of(Setting::quota_override));
    if (limit == Setting::quota && key.quota() && key.quota()->overage > 0)
        seq = std::max(seq, origins.of(Setting::overage_caps));
    if ((present_settings(key.settings) & bit_of(limit)) != 0 || key.settings.plan.empty())
        return seq;
    seq = std::max(seq, origins.of(Setting::plan));
    if (limit != Setting::quota) return origin_in_plan(history, key, &PlanTerms::rate_limit, seq);
    seq = std::max(seq, origins.of(Setting::billing_anchor));
    return origin_in_plan(history, key, &PlanTerms::quota, seq);
}

// The newest event that changed any of a customer's named limits.
std::uint64_t origin_of_named(const History& history, const KeyState& key, const Origins& origins) {
    if (key.named_limits().empty()) return 0;
    const auto seq = std::max({origins.of(Setting::named_limits), origins.of(Setting::overage_caps),
                               origins.of(Setting::plan), origins.of(Setting::billing_anchor)});
    return origin_in_plan(history, key, &PlanTerms::named_limits, seq);
}

// Cites the workspace's event if its limit denies a scope that the key has. Otherwise it is the
// newest event that changed the scopes in force.
std::uint64_t origin_of_scopes(const History::ScopeRules& changes, const KeyState& key,
                               const Question& question, std::uint64_t scoped) {
    std::uint64_t seq = 0;
    std::vector<std::string> in_force = key.scopes;
    for (const auto& [at, rules] : changes) {
        std::vector<std::string> after = scopes_in_force(key, rules);
        if (after != in_force) seq = at;
        in_force = std::move(after);
    }
    const bool is_limited = std::ranges::any_of(question.scopes, [&](std::string_view wanted) {
        return seq != 0 && !covers(in_force, wanted) &&
               covers(granted_scopes(key, changes.back().second), wanted);
    });
    return is_limited ? seq : std::max(seq, scoped);
}

template <class Texts>
std::string listed(const Texts& texts) {
    std::string list;
    for (const auto& text : texts) {
        if (!list.empty()) list += ',';
        list += text;
    }
    return list;
}

std::string listed_ranges(const KeyState& key) {
    std::vector<std::string> ranges;
    for (const AddressRange& range : key.settings.allowed_ranges) ranges.push_back(to_text(range));
    return listed(ranges);
}

std::string time_text(const std::optional<Timestamp>& time) {
    return time ? to_rfc3339(*time) : std::string();
}

class Explainer {
public:
    // `secret` is one of the key's.
    Explainer(PastKey past, const Secret& secret, WorkspaceDocument workspace,
              const Origins& origins, Timestamp at, const Question& question,
              const PastKey* account)
        : past_(std::move(past)),
          secret_(secret),
          workspace_(std::move(workspace)),
          origins_(origins),
          at_(at),
          question_(question),
          account_(account) {}

    Explanation explained(const DerivedClaims* derived, std::span<const ExplainedRule> of_admin,
                          const ExplainedDemand& demand) {
        explanation_.secret_version = secret_.version;
        for (const Outcome outcome : {Outcome::malformed, Outcome::unknown}) {
            explanation_.rules.push_back({outcome, RuleResult::not_asked, {}, {}});
        }
        KeyState key = past_.state;
        terms().standing().impose_on(key);
        const JudgeCase asked{key, secret_, workspace_, question_, at_};
        KeyState narrowed = key;
        const Outcome conflict =
            derived ? narrow_key(narrowed, workspace_, *derived) : Outcome::valid;
        const Outcome verdict =
            judge_narrowed({narrowed, secret_, workspace_, question_, at_}, conflict);
        for (const JudgeRule& rule : judge_rules()) {
            const auto replaced = std::ranges::find(of_admin, rule.code, &ExplainedRule::rule);
            if (replaced != of_admin.end()) {
                add(*replaced);
                continue;
            }
            if (rule.code == verdict && !rule.fails(asked)) {
                add({rule.code, RuleResult::failed, std::string(by_derived_token), {}});
                continue;
            }
            // Most keys never have anything to do with web pages.
            if (rule.code == Outcome::origin_not_allowed && !concerns_origins()) continue;
            ExplainedRule explained = described(rule.code);
            if (rule.fails(asked)) {
                explained.result = RuleResult::failed;
            } else if (explained.result != RuleResult::not_asked) {
                explained.result = RuleResult::passed;
            }
            add(std::move(explained));
        }
        add_limits(demand);
        return std::move(explanation_);
    }

private:
    KeyTerms terms() const {
        return {past_.state, workspace_, account_ ? &account_->state : nullptr};
    }

    void add(ExplainedRule rule) {
        if (explanation_.code != Outcome::valid) rule.result = RuleResult::not_reached;
        if (rule.result == RuleResult::failed) explanation_.code = rule.rule;
        if (rule.result != RuleResult::not_reached && rule.doubt != Doubt::none)
            explanation_.doubt = rule.doubt;
        explanation_.rules.push_back(std::move(rule));
    }

    bool concerns_origins() const {
        return !past_.state.settings.allowed_origins.empty() || !question_.origin.empty() ||
               origins_.of(Setting::allowed_origins) != origins_.created;
    }

    // What the rule is held to, and whether it is asked about.
    ExplainedRule described(Outcome rule) const {
        const KeyState& key = past_.state;
        const auto made = [&](bool asked, std::string detail, std::optional<std::uint64_t> seq) {
            const RuleResult result = asked ? RuleResult::passed : RuleResult::not_asked;
            return ExplainedRule{rule, result, std::move(detail), seq};
        };
        const AccountStanding standing = terms().standing();
        const auto by_account = [&](const std::optional<Timestamp>& time, std::uint64_t seq) {
            ExplainedRule cited = made(true, time_text(time), seq);
            cited.account = key.settings.account;
            return cited;
        };
        switch (rule) {
            case Outcome::revoked:
                if (!key.revoked_at && standing.closed_at)
                    return by_account(standing.closed_at, origins_.account_closing);
                if (!key.revoked_at)
                    return made(true, time_text(secret_.valid_until), origins_.ending);
                return made(true, time_text(key.revoked_at), origins_.revocation);
            case Outcome::suspended:
                return suspension_described(
                    made(true, time_text(key.suspended_at), origins_.suspension));
            case Outcome::pending:
                return made(true, time_text(key.settings.not_before),
                            origins_.cited(Setting::not_before, key));
            case Outcome::expired:
                if (standing.expires_at.value_or(Timestamp::max()) <
                    key.settings.expires_at.value_or(Timestamp::max()))
                    return by_account(standing.expires_at, origins_.account_expiry);
                return made(true, time_text(key.settings.expires_at),
                            origins_.cited(Setting::expires_at, key));
            case Outcome::wrong_workspace:
                return made(question_.workspace.has_value(), key.workspace, origins_.created);
            case Outcome::wrong_environment:
                return made(question_.environment.has_value(), key.environment, origins_.created);
            case Outcome::ip_not_allowed: {
                const bool is_set = !key.settings.allowed_ranges.empty();
                return made(is_set || question_.address, listed_ranges(key),
                            origins_.cited(Setting::allowed_ranges, key));
            }
            case Outcome::origin_not_allowed: {
                const auto& patterns = key.settings.allowed_origins;
                return made(!patterns.empty() || !question_.origin.empty(), listed(patterns),
                            origins_.cited(Setting::allowed_origins, key));
            }
            case Outcome::wrong_resource: {
                const bool is_set = key.settings.resource.has_value();
                return made(is_set || question_.resource, resource_detail(),
                            origins_.cited(Setting::resource, key));
            }
            default:
                return scopes_described(made(!question_.scopes.empty(), {}, {}));
        }
    }

    // Cites the account if it alone is suspended, or if its resumption let the key work again.
    ExplainedRule suspension_described(ExplainedRule rule) const {
        if (!account_ || past_.state.suspended_at) return rule;
        const bool is_newer = origins_.account_suspension > origins_.suspension &&
                              origins_.account_suspension > origins_.of(Setting::account);
        if (!account_->state.suspended_at && !is_newer) return rule;
        rule.detail = time_text(account_->state.suspended_at);
        rule.event = origins_.account_suspension;
        rule.account = account_->state.id;
        return rule;
    }

    std::string resource_detail() const {
        const auto& resource = past_.state.settings.resource;
        return resource ? resource->kind + '/' + resource->id : std::string();
    }

    // What is missing, or else what the key holds.
    ExplainedRule scopes_described(ExplainedRule rule) const {
        KeyState key = past_.state;
        terms().standing().limit_scopes_of(key);
        apply_scope_limit(key, workspace_);
        const auto missing = missing_scopes(key, workspace_, question_.scopes);
        rule.detail = missing.empty() ? listed(key.scopes) : listed(missing);
        rule.event = origins_.scopes;
        if (account_ && is_denied_by(account_->state.plan)) {
            rule.plan = account_->state.settings.plan;
            rule.event = origins_.account_scopes;
            if (rule.event == origins_.account_plan) rule.account = account_->state.id;
        } else if (is_denied_by(key.plan)) {
            rule.plan = key.settings.plan;
            rule.event = origins_.plan_scopes;
        }
        return rule;
    }

    // Whether the plan withholds a scope that the key has and is asked for, or all that it has.
    bool is_denied_by(const PlanLimits& plan) const {
        if (!plan.scopes) return false;
        const std::vector<std::string> granted = granted_scopes(past_.state, workspace_);
        if (!granted.empty() && common_scopes(granted, plan.scopes.all()).empty()) return true;
        return std::ranges::any_of(question_.scopes, [&](std::string_view wanted) {
            return covers(granted, wanted) && !covers(plan.scopes.all(), wanted);
        });
    }

    // Shows one rate and one quota: the first that denies, or else the first that applies.
    void add_limits(const ExplainedDemand& demand) {
        MeterAmounts meters;
        for (const Meter& meter : workspace_.meters) {
            if (const MeterAmount* amount = find_amount_on(demand.meters, meter.name))
                meters.push_back(*amount);
            else if (meter.lists_any(question_.scopes))
                meters.push_back({meter.name, demand.cost});
            else if (std::optional<ExplainedRule> spent = spent_quota_on(meter.name))
                explanation_.spent_meters.push_back(std::move(*spent));
        }
        ExplainedRule rate{Outcome::rate_limited, RuleResult::passed, {}, {}};
        ExplainedRule quota{Outcome::quota_exceeded, RuleResult::passed, {}, {}};
        terms().each_limit({.cost = demand.cost, .meters = meters}, [&](const AppliedLimit& limit) {
            ExplainedRule& shown = limit.rate ? rate : quota;
            if (shown.result == RuleResult::failed) return;
            ExplainedRule rule = limit_described(limit);
            if (limit.rate && demand.rate_room)
                rule.remaining = demand.rate_room(terms().rate_id(limit), *limit.rate);
            // Room proves less than a full window does: other nodes may have counted more.
            if (rule.remaining && *rule.remaining < limit.units) {
                rule.result = RuleResult::failed;
                rule.detail = std::to_string(*rule.remaining);
            }
            if (rule.result == RuleResult::failed || !(shown.rate_limit || shown.quota))
                shown = std::move(rule);
        });
        add(std::move(rate));
        add(std::move(quota));
    }

    std::optional<ExplainedRule> spent_quota_on(const std::string& meter) const {
        const MeterAmounts one_unit{{meter, 1}};
        std::optional<ExplainedRule> spent;
        terms().each_limit({.cost = 1, .meters = one_unit}, [&](const AppliedLimit& limit) {
            if (spent || !limit.named || limit.named->meter != meter) return;
            ExplainedRule rule = limit_described(limit);
            if (rule.result == RuleResult::failed) spent = std::move(rule);
        });
        return spent;
    }

    ExplainedRule limit_described(const AppliedLimit& limit) const {
        ExplainedRule rule{limit.denial(), RuleResult::not_asked, std::string(not_in_ledger), {}};
        cite_source(limit, rule);
        if (limit.rate) {
            rule.rate_limit = *limit.rate;
            return rule;
        }
        rule.quota = *limit.quota;
        const PastKey& holder = limit.is_shared ? *account_ : past_;
        const QuotaStanding standing = limit.standing_in(holder.use, at_);
        if (!holder.has_all_uses || !standing.is_known) return rule;
        const bool fits = std::cmp_greater_equal(standing.room(limit.overage()), limit.units);
        rule.result = fits ? RuleResult::passed : RuleResult::failed;
        rule.detail = std::to_string(standing.remaining(limit.overage()));
        if (!fits && std::cmp_greater_equal(standing.room(limit.sellers_overage()), limit.units))
            rule.overage_cap = limit.overage();
        return rule;
    }

    // Adds the event, the account and the plan that the limit comes from.
    void cite_source(const AppliedLimit& limit, ExplainedRule& rule) const {
        const KeyTerms held = terms();
        if (limit.named) {
            const KeySettings& settings = held.payer().settings;
            const auto is_own = [&](const OwnLimit& own) {
                return own.values.name == limit.name() && own.has(LimitPart::limit);
            };
            rule.event = origins_.named_limits;
            rule.account = held.payer().id;
            rule.limit_name = limit.name();
            rule.meter = limit.named->meter;
            if (std::ranges::none_of(settings.named_limits, is_own)) rule.plan = settings.plan;
        } else if (limit.quota) {
            rule.event = limit.is_shared ? origins_.account_quota : origins_.quota;
            if (held.quota(Limit::account_quota)) rule.limit = limit.which;
            if (!held.holder(limit).settings.quota) rule.plan = held.holder(limit).settings.plan;
        } else {
            const auto is = [&](const auto& one) { return one && &*one == limit.rate; };
            if (is(held.key->rate_limit())) rule.event = origins_.rate_limit;
            if (limit.is_shared) rule.account = held.payer().id;
            for (const KeyState* one : {held.key, held.account})
                if (one && (is(one->plan.rate_limit) || is(one->plan.key_rate_limit)))
                    rule.plan = one->settings.plan;
        }
    }

    PastKey past_;
    Secret secret_;
    WorkspaceDocument workspace_;
    Origins origins_;
    Timestamp at_;
    const Question& question_;
    const PastKey* account_;
    Explanation explanation_;
};

}  // namespace

std::string_view to_text(RuleResult result) {
    switch (result) {
        case RuleResult::passed:
            return "passed";
        case RuleResult::failed:
            return "failed";
        case RuleResult::not_reached:
            return "not_reached";
        case RuleResult::not_asked:
            return "not_asked";
    }
    return "";
}

std::optional<Explanation> explain(const History& history, const PastKey& key, std::uint64_t as_of,
                                   Timestamp at, const Question& question,
                                   std::optional<std::uint32_t> secret_version,
                                   const PastKey* account, const DerivedClaims* derived,
                                   std::span<const ExplainedRule> of_admin,
                                   const ExplainedDemand& demand, std::uint64_t scheduled_seq) {
    const std::vector<Secret>& secrets = key.state.secrets;
    const auto secret = secret_version
                            ? std::ranges::find(secrets, *secret_version, &Secret::version)
                            : std::prev(secrets.end());
    if (secret == secrets.end()) return {};
    const std::string& slug = key.state.workspace;
    std::optional<WorkspaceState> workspace = history.workspace_at(slug, as_of);
    if (!workspace) return {};
    Origins origins = origins_of(history, key.state.id, as_of, secret->version);
    origins.rate_limit = origin_of_limit(history, key.state, origins, Setting::rate_limit);
    origins.quota = origin_of_limit(history, key.state, origins, Setting::quota);
    origins.scopes =
        origin_of_scopes(history.scope_rules(slug, as_of), key.state, question, origins.scopes);
    origins.plan_scopes =
        origin_in_plan(history, key.state, &PlanTerms::scopes, origins.of(Setting::plan));
    if (account) {
        Origins shared = origins_of(history, account->state.id, as_of, 1);
        if (scheduled_seq != 0)
            shared.settings[static_cast<std::size_t>(Setting::plan)] = scheduled_seq;
        origins.account_plan = shared.of(Setting::plan);
        origins.account_scopes =
            origin_in_plan(history, account->state, &PlanTerms::scopes, origins.account_plan);
        origins.account_quota = origin_of_limit(history, account->state, shared, Setting::quota);
        origins.named_limits = origin_of_named(history, account->state, shared);
        origins.account_expiry = shared.of(Setting::expires_at);
        origins.account_closing = shared.of(Setting::closed_at);
        origins.account_suspension = shared.suspension;
    }
    return Explainer(key, *secret, std::move(workspace->document), origins, at, question, account)
        .explained(derived, of_admin, demand);
}

}}  // namespace keyledger::projections
