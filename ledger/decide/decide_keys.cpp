#include "ledger/decide/decide_keys.hpp"

#include "ledger/base/keyed_hash.hpp"
#include "ledger/decide/decide_identity.hpp"
#include "ledger/decide/portal_keys.hpp"
#include "ledger/policy/admission.hpp"
#include "ledger/policy/adopted_limits.hpp"
#include "ledger/policy/key_change.hpp"
#include "ledger/policy/key_lifetime.hpp"
#include "ledger/policy/opening_balance.hpp"
#include "ledger/policy/terms.hpp"
#include "ledger/rules/evolve.hpp"
#include "ledger/rules/meter_quota.hpp"
#include "ledger/rules/sign_in.hpp"
#include "ledger/values/old_hash.hpp"
#include "ledger/values/scope.hpp"

#include <boost/unordered/unordered_flat_set.hpp>

#include <algorithm>
#include <cstring>
#include <iterator>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

// The key that a command names, at the revision that the caller expects.
Result<const KeyState*> key_to_change(const Circumstances& given, const KeyId& id) {
    const KeyState* key = given.state.key(id);
    if (!key) return Rejection{Refusal::key_not_found, "", {to_text(id)}};
    const auto& if_match = given.submission.if_match;
    if (if_match && *if_match != key->revision) return Rejection{Refusal::stale_revision};
    return key;
}

Result<const KeyState*> living_key(const Circumstances& given, const KeyId& id) {
    const KeyState* key = TRY(key_to_change(given, id));
    if (key->revoked_at) return Rejection{Refusal::key_revoked, "", {to_text(id)}};
    return key;
}

// For commands that make no sense for an account.
Result<const KeyState*> key_with_access(const Circumstances& given, const KeyId& id) {
    const KeyState* key = TRY(living_key(given, id));
    if (key->is_account()) return Rejection{Refusal::is_account};
    return key;
}

Result<const KeyState*> key_with_token(const Circumstances& given, const KeyId& id) {
    const KeyState* key = TRY(key_with_access(given, id));
    if (key->is_identity()) return Rejection{Refusal::is_identity};
    return key;
}

Result<void> require_grantable(const WorkspaceDocument& workspace,
                               const std::vector<std::string>& scopes) {
    for (std::size_t i = 0; i < scopes.size(); ++i) {
        if (!in_catalogue(workspace, scopes[i])) {
            return Rejection{
                Refusal::scope_not_in_catalogue, "/scopes/" + std::to_string(i), {scopes[i]}};
        }
    }
    return {};
}

// `field` is the one that the caller gave.
Result<void> require_lifetime(const auto& settings, const char* field = "/expiresAt") {
    const auto &begin = settings.not_before, &end = settings.expires_at;
    if (begin && end && *end <= *begin) return Rejection{Refusal::expiry_before_start, field};
    return {};
}

// About how much a value adds to a leaf. Those of a small, bounded size are not counted.
struct LeafBytes {
    static constexpr std::size_t entry_overhead = 24;

    static std::size_t of(const std::string& text) { return text.size(); }
    static std::size_t of(const std::optional<Resource>& resource) {
        return resource ? resource->kind.size() + resource->id.size() : 0;
    }
    static std::size_t of(const std::vector<AddressRange>& ranges) {
        return ranges.size() * 2 * entry_overhead;
    }
    static std::size_t of(const std::vector<std::string>& texts) {
        std::size_t bytes = 0;
        for (const std::string& text : texts) bytes += text.size() + entry_overhead;
        return bytes;
    }
    static std::size_t of(const std::optional<WorkloadTrust>& trust) {
        if (!trust) return 0;
        std::size_t bytes = trust->issuer.size() + trust->audience.size();
        for (const ClaimRule& rule : trust->claims)
            bytes += rule.name.size() + rule.value.size() + 2 * entry_overhead;
        return bytes;
    }
    // require_valid_own_terms() bounds these, and a customer has no other lists.
    template <OneOf<OwnLimit, MeterAmount> Term>
    static std::size_t of(const std::vector<Term>&) {
        return 0;
    }
    template <OneOf<Timestamp, RateLimit, QuotaLimit, QuotaOverride, KeyId> Small>
    static std::size_t of(const std::optional<Small>&) {
        return 0;
    }
};

// A key's texts must fit, old and new, into one leaf.
Result<void> require_room(const KeySettings& settings, const std::vector<std::string>& scopes) {
    std::size_t bytes = LeafBytes::of(scopes);
    for_each_field([&](const auto& field) { bytes += LeafBytes::of(field.of(settings)); });
    if (bytes <= document_bytes_max) return {};
    return Rejection{Refusal::document_too_large,
                     "",
                     {std::to_string(bytes) + " > " + std::to_string(document_bytes_max)}};
}

// decide() would refuse the event too, but couldn't name the field.
Result<void> require_readable_overage(const Circumstances& given, const auto& fact) {
    if (format_of(fact) != quota_overage_format) return {};
    return require_format(given, quota_overage_format, "/quota/overage");
}

// Keys of `system` administer the ledger: they are neither public nor a customer's. `settings` are
// those that the command states.
Result<void> require_fit_for(const Circumstances& given, const std::string& workspace,
                             const StatedSettings& settings) {
    if (workspace == system_slug && !settings.allowed_origins.empty())
        return Rejection{Refusal::workspace_reserved, "/allowedOrigins"};
    if (workspace == system_slug && settings.quota && settings.quota->overdraft != 0)
        return Rejection{Refusal::workspace_reserved, "/quota/overdraft"};
    if (is_sign_in(workspace, settings.resource))
        return Rejection{Refusal::resource_reserved, "/resource"};
    if (!settings.plan.empty() && !plans_of(given, workspace).find_live(settings.plan))
        return Rejection{Refusal::unknown_plan, "/plan", {settings.plan}};
    if (!settings.account) return {};
    const KeyState* account = given.state.key(*settings.account);
    if (account && account->is_account() && account->workspace == workspace) return {};
    return Rejection{Refusal::unknown_account, "/account"};
}

// The quota would never apply. A key from the portal may inherit one, which its owner can't help.
Result<void> require_metered(const Circumstances& given, const WorkspaceDocument& workspace,
                             const std::string& environment) {
    const Environment* found = find_environment(workspace, environment);
    if (!found || !found->is_free || given.customer()) return {};
    return Rejection{Refusal::free_environment, "/quota", {environment}};
}

const char* digest_field(const CreateKey& command) {
    return command.old_hash.empty() ? "/digest" : "/hash";
}

// The old system's clock may be ahead, but a key's past ends with its import.
Result<std::optional<KeyPast>> past_to_store(const Circumstances& given,
                                             std::optional<KeyPast> past) {
    if (!past) return past;
    const char* field = past->created_at       ? "/createdAt"
                        : past->last_used_at   ? "/lastUsedAt"
                        : past->was_never_used ? "/neverUsed"
                                               : "/hint";
    TRY(require_format(given, key_past_format, field));
    for (std::optional<Timestamp>* time : {&past->created_at, &past->last_used_at})
        if (*time > given.now) *time = given.now;
    return past;
}

Result<Draft> drafted(const Circumstances& given, const WorkspaceDocument& workspace,
                      const CreateKey& command) {
    // Only copied if it can change, since imports draft thousands.
    std::optional<KeySettings> settled;
    if (command.settings.quota_override || !command.settings.billing_anchor.empty())
        TRY(settle_terms(given, workspace.slug, {}, settled.emplace(command.settings)));
    const KeySettings& whole = settled ? *settled : command.settings;
    if (!find_environment(workspace, command.environment)) {
        return Rejection{Refusal::unknown_environment, "/environment"};
    }
    TRY(require_grantable(workspace, command.scopes));
    std::optional<KeyPast> past = TRY(past_to_store(given, command.past));
    KeyCreated created{.key = command.key,
                       .environment = command.environment,
                       .settings = stated(whole),
                       .scopes = in_canonical_order(command.scopes),
                       .origin = command.origin,
                       .digest = command.digest,
                       .hint = command.hint,
                       .old_hash = command.old_hash,
                       .past = std::move(past)};
    // Callers are authenticated before their bodies are read, which can't wait for a hash.
    if (!command.old_hash.empty() && workspace.slug == system_slug)
        return Rejection{Refusal::workspace_reserved, "/hash"};
    StatedSettings& settings = created.settings;
    if (given.authority && workspace.slug == system_slug) {
        KeySettings bounded = whole;
        inherit(bounded, given.authority->grant_bounds());
        settings = stated(bounded);
    }
    if (command.origin != Origin::account)
        settings.expires_at = TRY(bounded_expiry(workspace, given.now, settings.expires_at));
    else if (workspace.slug == system_slug)
        return Rejection{Refusal::workspace_reserved};
    TRY(require_lifetime(settings));
    if (settings.quota && command.origin != Origin::account)
        TRY(require_metered(given, workspace, command.environment));
    TRY(require_fitting_trust(given, command.origin, settings.trust));
    if (is_identity(command.origin)) TRY(require_new_identity(given, command));
    TRY(require_room(command.settings, command.scopes));
    TRY(require_fit_for(given, workspace.slug, settings));
    TRY(require_readable_overage(given, created));
    if (given.state.key_of_digest(command.digest))
        return Rejection{Refusal::digest_taken, digest_field(command)};
    return on_new_key_stream(workspace.slug, std::move(created));
}

// A change that could shut the last administrator out, sooner or later.
bool narrows(const KeyChanged& changed) {
    return (present_settings(changed.after) & restricting_settings) != 0;
}

Decision one_event(Draft draft) {
    Decision decision;
    decision.events.push_back(std::move(draft));
    return decision;
}

Result<std::optional<Timestamp>> changed_expiry(const Circumstances& given, const KeyState& key,
                                                const std::optional<Timestamp>& asked) {
    const WorkspaceDocument* workspace = TRY(workspace_of(given, key.workspace));
    const auto expiry = TRY(bounded_expiry(*workspace, token_created_at(key), asked));
    // Clearing an expiry must not end the key at once.
    if (!asked && expiry && *expiry <= given.now)
        return Rejection{Refusal::expiry_too_late, "/expiresAt", {to_rfc3339(*expiry)}};
    return expiry;
}

// Asking for too many is no error, because checks may be spending them right now.
Result<Decision> withdraw_credits(const Circumstances& given, const KeyState& key,
                                  std::uint64_t units) {
    const std::int64_t held = given.state.use(key.id).credits;
    if (held <= 0) return Rejection{Refusal::no_credits, "/units"};
    units = std::min(units, static_cast<std::uint64_t>(held));
    return one_event(on_key_stream(key, KeyCredited{.key = key.id, .withdrawn = units}));
}

Rejection no_quota_to_credit(const KeyState& key, const std::string& meter) {
    std::string others;
    for (const NamedLimit& limit : key.named_limits())
        if (limit.is_main) others += (others.empty() ? "" : ", ") + limit.meter;
    if (others.empty()) return Refusal::no_quota;
    return {Refusal::meter_without_quota, "/meter", {meter, others}};
}

// settle_meters() states the balance.
Result<Decision> credit_meter(const Circumstances& given, const KeyState& key,
                              const CreditKey& command, const std::string& meter) {
    const std::uint64_t held = credits_on(given.state.use(key.id), meter);
    KeyCredited credited{.key = key.id, .meter = meter == cost_meter ? std::string() : meter};
    if (held == 0 && !is_built_in_meter(meter) &&
        !find_meter(given.state.workspace(key.workspace)->document, meter))
        return Rejection{Refusal::unknown_meter, "/meter", {meter}};
    if (command.withdraws) {
        if (held == 0) return Rejection{Refusal::no_credits, "/units"};
        credited.withdrawn = std::min(command.units, held);
    } else {
        if (!main_quota_on(key, meter)) return no_quota_to_credit(key, meter);
        if (command.units > quota_limit_max - held)
            return Rejection{Refusal::too_many_credits, "/units", {std::to_string(credits_max)}};
        credited.units = command.units;
    }
    return one_event(on_key_stream(key, std::move(credited)));
}

Result<Decision> update_one(const Circumstances& given, const UpdateKeys& all, const KeyId& id) {
    const KeyState* key = given.state.key(id);
    if (!key || key->workspace != all.workspace)
        return Rejection{Refusal::key_not_found, "", {to_text(id)}};
    if (key->is_account()) return Rejection{Refusal::is_account};
    if (key->revoked_at) return Decision{};
    if (all.suspended == true) return ledger::decision_on(given, SuspendKey{id});
    if (all.suspended == false) return ledger::decision_on(given, ResumeKey{id});
    ChangeKey change{.key = id, .changed = bit_of(Setting::expires_at), .settings = {}};
    // Unlike a patch, this never echoes what was read, so the maximum also binds older keys.
    change.settings.expires_at = TRY(changed_expiry(given, *key, all.expires_at));
    return ledger::decision_on(given, change);
}

}  // namespace

Result<Decision> decision_on(const Circumstances& given, const CreateKey& command) {
    const WorkspaceDocument* workspace = TRY(workspace_of(given, command.workspace));
    const auto draft = [&](const CreateKey& key) { return drafted(given, *workspace, key); };
    if (given.customer()) return create_in_portal(given, *workspace, command, draft);
    Decision decision = one_event(TRY(draft(command)));
    if (command.origin != Origin::person) return decision;
    // An invitation lifts only a block that came before it.
    if (const KeyState* person = replaced_person(given, command.settings.owner)) {
        Draft revoked = on_key_stream(*person, KeyRevoked{person->id});
        revoked.reason = "replaced by a new invitation";
        decision.events.insert(decision.events.begin(), std::move(revoked));
    }
    return decision;
}

Result<Decision> decision_on(const Circumstances& given, const ImportKeys& command) {
    const WorkspaceDocument* workspace = TRY(workspace_of(given, command.workspace));
    if (command.keys.size() > items_per_command_max)
        return Rejection{Refusal::too_many_items, "/items"};
    boost::unordered_flat_set<Digest, KeyedDigestHash> seen(command.keys.size());
    Decision decision;
    decision.events.reserve(command.keys.size());
    for (std::size_t i = 0; i < command.keys.size(); ++i) {
        const auto item = [i] { return "/items/" + std::to_string(i); };
        Result<Draft> draft = drafted(given, *workspace, command.keys[i]);
        if (!draft) {
            Rejection rejection = draft.error();
            rejection.pointer.insert(0, item());
            return rejection;
        }
        if (!seen.insert(command.keys[i].digest).second) {
            return Rejection{Refusal::digest_taken, item() + digest_field(command.keys[i])};
        }
        decision.events.push_back(std::move(*draft));
    }
    TRY(open_balances(given, command, decision.events));
    return decision;
}

Result<Decision> decision_on(const Circumstances& given, const ScopeKey& command) {
    const KeyState* key = TRY(key_with_access(given, command.key));
    // The next sign-in would undo it.
    if (key->origin == Origin::person && !is_invited(*key)) return Rejection{Refusal::is_identity};
    const WorkspaceDocument* workspace = TRY(workspace_of(given, key->workspace));
    TRY(require_grantable(*workspace, command.scopes));
    TRY(require_room(key->settings, command.scopes));
    std::vector<std::string> after = in_canonical_order(command.scopes);
    if (after == key->scopes) return Decision{};
    if (after.empty() && !command.all && workspace->empty_scopes == EmptyScopes::all) {
        return Rejection{Refusal::scopes_would_grant_all, "/scopes"};
    }
    TRY(require_administrator_without(given, *key, after));
    return one_event(on_key_stream(*key, KeyScoped{key->id, key->scopes, std::move(after)}));
}

Result<Decision> decision_on(const Circumstances& given, const ChangeKey& command) {
    const KeyState* key = TRY(living_key(given, command.key));
    // The company gave a secret key its scopes for a server, so a customer can't make it public.
    if (given.customer() && command.changed != bit_of(Setting::overage_caps) &&
        key->settings.allowed_origins.empty())
        return Rejection{Refusal::beyond_authority, "/allowedOrigins"};
    KeyChanged changed = difference(key->settings, command.settings, command.changed);
    const std::uint32_t expiry = key->is_customer() ? bit_of(Setting::expires_at) : 0;
    if (key->is_account() && (changed.changed & ~(account_settings | expiry)) != 0)
        return Rejection{Refusal::is_account};
    if (key->origin == Origin::person && changed.changed != 0)
        return Rejection{Refusal::is_identity};
    if (changed.has(Setting::trust))
        TRY(require_fitting_trust(given, key->origin, changed.after.trust));
    // An expiry from before the workspace had its maximum may stay.
    if (changed.has(Setting::expires_at) && !key->is_account()) {
        ChangeKey bounded = command;
        bounded.settings.expires_at = TRY(changed_expiry(given, *key, changed.after.expires_at));
        changed = difference(key->settings, bounded.settings, bounded.changed);
    }
    KeySettings after = changed_settings(key->settings, changed);
    // The next plan was chosen to follow the old one.
    if (changed.has(Setting::plan) && (command.changed & bit_of(Setting::next_plan)) == 0)
        after.next_plan.clear();
    yield_to_first_plan(given, *key, command.changed, after);
    TRY(settle_terms(given, key->workspace, key->settings, after));
    changed = difference(key->settings, after);
    if (changed.changed == 0) return Decision{};
    TRY(require_fit_for(given, key->workspace, changed.after));
    if (changed.after.quota && !key->is_account())
        TRY(require_metered(given, given.state.workspace(key->workspace)->document,
                            key->environment));
    TRY(require_readable_overage(given, changed));
    if (changed.has(Setting::expires_at))
        TRY(require_lifetime(after));
    else if (changed.has(Setting::not_before))
        TRY(require_lifetime(after, "/notBefore"));
    TRY(require_room(after, key->scopes));
    if (narrows(changed)) TRY(require_administrator_without(given, *key));
    Decision decision = one_event(change_of(given, *key, std::move(changed)));
    update_adopted_rates(given, *key, after, decision.events);
    return decision;
}

Result<Decision> decision_on(const Circumstances& given, const CreditKey& command) {
    const KeyState* key = TRY(living_key(given, command.key));
    if (key->is_identity()) return Rejection{Refusal::is_identity};
    const std::string meter = command.meter.empty() ? std::string(cost_meter) : command.meter;
    if (meter != cost_meter || main_quota_on(*key, meter))
        return credit_meter(given, *key, command, meter);
    if (command.withdraws) return withdraw_credits(given, *key, command.units);
    const auto& quota = key->quota();
    if (!quota) return no_quota_to_credit(*key, meter);
    const std::int64_t held = quota_balance(*quota, given.state.use(key->id), given.now).credits;
    if (std::cmp_greater(command.units, std::min(credits_max - held, credits_max)))
        return Rejection{Refusal::too_many_credits, "/units", {std::to_string(credits_max)}};
    return one_event(on_key_stream(*key, KeyCredited{key->id, command.units}));
}

Result<Decision> decision_on(const Circumstances& given, const RotateKey& command) {
    const KeyState* key = TRY(key_with_token(given, command.key));
    if (given.state.key_of_digest(command.digest)) return Rejection{Refusal::digest_taken};
    KeyRotated rotated{.key = key->id,
                       .version = key->secrets.back().version + 1,
                       .digest = command.digest,
                       .hint = command.hint,
                       .older_valid_until = given.now + command.grace};
    // No token outlives the expiry that it had, even if the rotation renews the key.
    if (const auto& expiry = key->settings.expires_at)
        rotated.older_valid_until = std::clamp(*expiry, given.now, rotated.older_valid_until);
    KeySettings renewed = key->settings;
    renewed.expires_at = expiry_after_rotation(given, *key);
    if (renewed.expires_at == key->settings.expires_at)
        return one_event(on_key_stream(*key, std::move(rotated)));
    if (given.customer() && has_ended(*key, given.now)) TRY(require_revivable(given, *key));
    Decision decision = one_event(on_key_stream(*key, std::move(rotated)));
    decision.events.push_back(change_of(given, *key, difference(key->settings, renewed)));
    return decision;
}

// No event ends secrets alone. A rotation ends all older ones, and one to the token that the key
// has already changes nothing else.
Result<Decision> decision_on(const Circumstances& given, const RetireSecrets& command) {
    const KeyState* key = TRY(key_with_token(given, command.key));
    const Secret& current = key->secrets.back();
    const bool others_are_good = std::ranges::any_of(key->secrets, [&](const Secret& secret) {
        return secret.digest != current.digest && secret.valid_until > given.now;
    });
    if (!others_are_good) return Decision{};
    return one_event(on_key_stream(*key, KeyRotated{.key = key->id,
                                                    .version = current.version + 1,
                                                    .digest = current.digest,
                                                    .hint = current.hint,
                                                    .older_valid_until = given.now}));
}

// Edges ask for this too. Without the proof, one could give every unused key a token of its own.
Result<Decision> decision_on(const Circumstances& given, const RehashKeys& command) {
    boost::unordered_flat_set<Digest, KeyedDigestHash> seen;
    Decision decision;
    for (const KeyRehashed& rehashed : command.keys) {
        const KeyState* key = given.state.key(rehashed.key);
        if (!key || !can_be_rehashed(*key) || given.state.key_of_digest(rehashed.digest) ||
            stand_in_of(rehashed.proof) != key->imported_hash->stand_in)
            continue;
        if (seen.insert(rehashed.proof).second && seen.insert(rehashed.digest).second)
            decision.events.push_back(on_key_stream(*key, rehashed));
    }
    return decision;
}

Result<Decision> decision_on(const Circumstances& given, const SuspendKey& command) {
    const KeyState* key = TRY(living_key(given, command.key));
    // A deliberate suspension also blocks the owner in the portal, so it replaces the server's.
    if (key->is_suspended_deliberately() && !strengthens_block(given, *key)) return Decision{};
    TRY(require_administrator_without(given, *key));
    return one_event(on_key_stream(*key, KeySuspended{key->id, key->is_account()}));
}

Result<Decision> decision_on(const Circumstances& given, const HandleUnusedKeys& command) {
    Decision decision;
    const WorkspaceState* workspace = given.state.workspace(command.workspace);
    if (!workspace || workspace->seq > command.seen_seq) return decision;
    const std::optional<Duration> period = workspace->document.suspend_unused_after;
    if (!period) return decision;
    const std::string reason = "unused for " + to_text(*period) + " (suspendUnusedAfter)";
    const auto is_as_seen = [&](const KeyState* key) {
        return key && key->seq <= command.seen_seq;
    };
    for (const auto& [id, since] : command.keys) {
        const KeyState* key = given.state.key(id);
        if (!is_as_seen(key) || given.state.use(id).last_used_at > since) continue;
        if (key->settings.account && !is_as_seen(given.state.key(*key->settings.account))) continue;
        if (command.step == UnusedStep::suspension) {
            decision.events.push_back(on_key_stream(*key, KeySuspended{.key = id, .unused = true}));
            decision.events.back().reason = reason;
            continue;
        }
        // The lead time counts from the warning's own event, however late that comes.
        const NoticeSubject subject{
            .moment = given.now + lead_time(command.step, *period),
            .level = static_cast<std::uint64_t>(command.step),
            .limit = static_cast<std::uint64_t>(since.time_since_epoch().count())};
        decision.events.push_back({.workspace = key->workspace,
                                   .stream = {.kind = StreamKind::audit, .key = {}},
                                   .body = NoticeRaised{NoticeType::unused, id, subject}});
    }
    return decision;
}

Result<Decision> decision_on(const Circumstances& given, const ResumeKey& command) {
    const KeyState* key = TRY(living_key(given, command.key));
    if (!key->suspended_at) return Decision{};
    const bool is_barred = key->origin == Origin::person && key->is_suspended_deliberately();
    TRY(is_barred ? require_right_to_readmit(given, *key)
                  : require_independent_caller(given, *key));
    return one_event(on_key_stream(*key, KeyResumed{key->id}));
}

Result<Decision> decision_on(const Circumstances& given, const UpdateKeys& command) {
    TRY(workspace_of(given, command.workspace));
    // Each key is decided alone, so two administrators would each count on the other one staying.
    if (command.workspace == system_slug) return Rejection{Refusal::workspace_reserved};
    boost::unordered_flat_set<KeyId, KeyIdHash> seen;
    Decision decision;
    for (std::size_t i = 0; i < command.keys.size(); ++i) {
        if (!seen.insert(command.keys[i]).second) continue;
        Result<Decision> one = update_one(given, command, command.keys[i]);
        if (!one) {
            Rejection rejection = one.error();
            rejection.pointer = "/ids/" + std::to_string(i);
            return rejection;
        }
        std::ranges::move(one->events, std::back_inserter(decision.events));
    }
    return decision;
}

Result<Decision> decision_on(const Circumstances& given, const RevokeKey& command) {
    const KeyState* key = TRY(key_to_change(given, command.key));
    if (key->is_account()) return Rejection{Refusal::is_account};
    if (key->revoked_at) return Decision{};
    TRY(require_administrator_without(given, *key));
    return one_event(on_key_stream(*key, KeyRevoked{key->id}));
}

}}  // namespace keyledger::ledger
