#include "projections/tables/record_codec.hpp"

#include "projections/tables/record_flags.hpp"

namespace keyledger { inline namespace projections {

void fields(auto& io, MaybeConst<RateLimit> auto& rate) {
    io(rate.limit, rate.window);
}

void fields(auto& io, MaybeConst<Environment> auto& environment) {
    io(environment.name, environment.tag, environment.rate_limit);
}

void fields(auto& io, MaybeConst<ScopeEntry> auto& scope) {
    io(scope.name, scope.description);
}

void fields(auto& io, MaybeConst<ResourceScopes> auto& limit) {
    io(limit.kind, limit.scopes);
}

void fields(auto& io, MaybeConst<TokenPlace> auto& place) {
    io(place.header, place.scheme, place.query);
}

void fields(auto& io, MaybeConst<ErrorDialect> auto& errors) {
    io(errors.content_type, errors.body, errors.messages, errors.names);
}

void fields(auto& io, MaybeConst<Secret> auto& secret) {
    io(secret.version, secret.digest, secret.hint, secret.created_at, secret.valid_until);
}

// The limits are encoded like those of a key. These flags have no value of their own there.
constexpr std::uint64_t with_key_rate_limit = record_flags::of_account;
constexpr std::uint64_t with_newer_terms = record_flags::of_identity;
constexpr std::uint64_t with_overage = record_flags::imported;

void fields(FieldWriter& out, const PlanTerms& terms) {
    KeyState limits;
    limits.settings.rate_limit = terms.rate_limit;
    limits.settings.quota = terms.quota;
    std::string flagged;
    std::uint64_t flags = record_flags::append_flagged(flagged, limits);
    append_setting(flagged, terms.key_rate_limit);
    if (!terms.named_limits.empty() || terms.scopes) flags |= with_newer_terms;
    if (terms.has_quota_overage()) flags |= with_overage;
    out(terms.name, terms.key_rate_limit ? flags | with_key_rate_limit : flags);
    out.rest(flagged);
    if (flags & with_newer_terms) out(terms.named_limits, terms.scopes);
    if (flags & with_overage) out(terms.quota->overage);
}

void fields(FieldReader& in, PlanTerms& terms) {
    in(terms.name);
    KeyState limits;
    record_flags::FlaggedReader reader{in, in.number()};
    record_flags::for_each_flagged(limits, reader);
    reader(with_key_rate_limit, terms.key_rate_limit);
    if (reader.flags & with_newer_terms) in(terms.named_limits, terms.scopes);
    terms.rate_limit = limits.settings.rate_limit;
    terms.quota = limits.settings.quota;
    if (terms.quota && (reader.flags & with_overage)) in(terms.quota->overage);
}

void fields(auto& io, MaybeConst<Plan> auto& plan) {
    io(plan.slug, plan.terms, plan.is_deleted, plan.revision, plan.seq, plan.recounted_seq,
       plan.created_at, plan.changed_at);
}

template <class Io>
void fields(Io& io, MaybeConst<Plans> auto& plans) {
    std::vector<Plan> list(plans.all().begin(), plans.all().end());
    io(list);
    if constexpr (Io::is_reading) plans = Plans(std::move(list));
}

namespace {

// Only what is set, so that the digests of ledgers without these settings stay the same.
void append_newer_facts(std::string& out, const KeySettings& settings) {
    if (settings.quota && settings.quota->is_calendar()) {
        out += 'c';
        append_varint(out, static_cast<std::uint64_t>(settings.quota->unit));
        FieldWriter{out}(settings.quota->time_zone);
        if (settings.quota->anchor != 0) append_varint(out += '@', settings.quota->anchor);
    }
    if (settings.quota && settings.quota->overdraft != 0)
        append_varint(out += '+', settings.quota->overdraft);
    for_each_field<first_extension>([&]<class Field>(const Field& field) {
        if (Field::is_personal || !has_value(field.of(settings))) return;
        // Stored digests tag origins with 'o' and the account with 'a', not with their numbers.
        if (field.setting == Setting::allowed_origins) {
            for (const auto& origin : settings.allowed_origins) append_setting(out += 'o', origin);
            return;
        }
        out += field.setting == Setting::account ? 'a' : static_cast<char>(field.setting);
        append_setting(out, field.of(settings));
    });
}

void portal_fields(auto& io, auto& portal, bool has_options) {
    io(portal.origins, portal.texts);
    if (!has_options) return;
    Duration grace = portal.max_grace.value_or(Duration{});
    io(portal.brand, grace);
    if (grace != Duration{}) io.derive(portal.max_grace, grace);
}

// Older programs ignore unknown flags of a plan, but refuse those of a workspace.
bool has_meter_terms(const WorkspaceState& workspace) {
    return !workspace.document.meters.empty() ||
           std::ranges::any_of(workspace.plans.all(), [](const Plan& plan) {
               return !plan.terms.named_limits.empty() || plan.terms.scopes;
           });
}

void workspace_fields(auto& io, auto& workspace) {
    auto& document = workspace.document;
    io(document.slug, document.name, document.prefix, document.environments, document.scopes);
    io.up_to(document.empty_scopes, EmptyScopes::all);
    io.up_to(document.on_stale, OnStale::serve);
    // The flags below are full, so newer ones share the byte of the locale.
    const auto [is_spanish, limits_scopes, has_customer_rules, has_token_places, has_free,
                has_meters, sets_statements, has_default_owners] =
        io.flags(document.locale == Locale::es, !document.resource_scopes.empty(),
                 document.has_customer_rules(), !document.token_from.empty(),
                 has_free_environment(document), has_meter_terms(workspace),
                 document.portal && document.portal->statements.has_value(),
                 !document.require_customer.has_value());
    if (has_meters) io(document.meters);
    if (has_free)
        for (auto& environment : document.environments) io(environment.is_free);
    io.require(has_free == has_free_environment(document));
    bool requires_customer = document.require_customer == true;
    if (has_customer_rules) io(document.default_plan, requires_customer);
    io.require(!has_default_owners || !requires_customer);
    io.derive(document.require_customer,
              has_default_owners ? std::nullopt : std::optional(requires_customer));
    io.require(has_customer_rules == document.has_customer_rules());
    io.derive(document.locale, is_spanish ? Locale::es : Locale::en);
    if (limits_scopes) io(document.resource_scopes);
    io.require(!limits_scopes || !document.resource_scopes.empty());
    if (has_token_places) io(document.token_from);
    io.require(!has_token_places || !document.token_from.empty());
    io(document.errors);
    const auto [has_portal, limits_keys, limits_tokens, has_token_key, has_plans, suspends_unused,
                has_portal_options, limits_staleness] =
        io.flags(document.portal.has_value(), document.max_key_lifetime.has_value(),
                 document.max_token_lifetime.has_value(), workspace.token_key != Digest{},
                 !workspace.plans.all().empty(), document.suspend_unused_after.has_value(),
                 document.portal && document.portal->has_options(), document.stale_for.has_value());
    if (limits_staleness) io(io.present(document.stale_for));
    if (has_token_key) io(workspace.token_key);
    if (suspends_unused) io(io.present(document.suspend_unused_after));
    if (limits_tokens) io(io.present(document.max_token_lifetime));
    if (limits_keys) io(io.present(document.max_key_lifetime));
    if (has_portal) portal_fields(io, io.present(document.portal), has_portal_options);
    if (has_portal_options) io.require(has_portal && document.portal->has_options());
    io.require(has_portal || !sets_statements);
    if (has_portal && sets_statements) io(io.present(document.portal->statements));
    if (has_plans) io(workspace.plans);
    io.require(has_meters == has_meter_terms(workspace));
    io(workspace.revision, workspace.seq, workspace.created_at, workspace.changed_at);
}

}  // namespace

void fields(FieldWriter& out, const WorkspaceState& workspace) {
    workspace_fields(out, workspace);
}

void fields(FieldReader& in, WorkspaceState& workspace) {
    workspace_fields(in, workspace);
}

void append_setting(std::string& out, const std::string& text) {
    FieldWriter{out}(text);
}

void append_setting(std::string& out, Timestamp time) {
    FieldWriter{out}(time);
}

void append_setting(std::string& out, const RateLimit& rate) {
    FieldWriter{out}(rate);
}

// The flags of the key's record say which parts follow the limit.
void append_setting(std::string& out, const QuotaLimit& quota) {
    append_varint(out, quota.limit);
    if (quota.window) FieldWriter{out}(quota.window->count());
    if (quota.overdraft != 0) append_varint(out, quota.overdraft);
    if (!quota.is_calendar()) return;
    append_varint(out, static_cast<std::uint64_t>(quota.unit) - 1 + calendar_units * quota.anchor);
    FieldWriter{out}(quota.time_zone);
}

void append_setting(std::string& out, const QuotaOverride& own) {
    const auto& [limit, window, lease, unit, time_zone, anchor, overdraft, overage] = own.values;
    for (const std::uint64_t number :
         {std::uint64_t{own.parts}, limit, std::uint64_t{lease}, static_cast<std::uint64_t>(unit),
          std::uint64_t{anchor}, overdraft})
        append_varint(out, number);
    FieldWriter{out}(window.value_or(Duration{}).count(), time_zone);
    if (own.has(QuotaPart::overage)) append_varint(out, overage);
}

void append_setting(std::string& out, const std::vector<OwnLimit>& limits) {
    FieldWriter{out}(encode_fields(limits));
}

void append_setting(std::string& out, const MeterAmounts& amounts) {
    FieldWriter{out}(encode_fields(amounts));
}

void append_setting(std::string& out, const AddressRange& range) {
    out.append(reinterpret_cast<const char*>(range.base.bytes.data()), range.base.bytes.size());
    append_varint(out, range.prefix_bits);
}

void append_setting(std::string& out, const Resource& resource) {
    FieldWriter{out}(resource.kind, resource.id);
}

void append_setting(std::string& out, const ImportedHash& hash) {
    FieldWriter{out}(hash.recipe, hash.stand_in);
}

void append_setting(std::string& out, const KeyPast& past) {
    append_varint(out, (past.created_at ? 1U : 0U) | (past.last_used_at ? 2U : 0U) |
                           (past.was_never_used ? 4U : 0U));
    append_setting(out, past.created_at);
    append_setting(out, past.last_used_at);
    append_setting(out, past.hint);
}

void append_setting(std::string& out, const KeyId& id) {
    out.append(id.uuid.begin(), id.uuid.end());
}

void append_setting(std::string& out, const ClaimRule& rule) {
    FieldWriter{out}(rule.name, rule.value, rule.is_literal);
}

void append_setting(std::string& out, const WorkloadTrust& trust) {
    FieldWriter{out}(trust.issuer, trust.audience);
    append_setting(out, trust.claims);
    FieldWriter{out}(trust.session_lifetime.count());
}

void append_facts(std::string& out, const KeyState& key) {
    FieldWriter write(out);
    write(key.id, key.workspace, key.environment, key.settings.expires_at, key.settings.rate_limit);
    const auto& quota = key.settings.quota;
    append_varint(out, !quota ? 0 : quota->lease ? 2 : 1);
    if (quota) write(quota->limit, quota->window.value_or(Duration{}));
    append_setting(out, key.settings.allowed_ranges);
    append_setting(out, key.scopes);
    append_varint(out, key.settings.resource ? 1 : 0);
    append_setting(out, key.settings.resource);
    write(key.settings.not_before, key.created_at, key.rotated_at, key.suspended_at,
          key.revoked_at);
    append_varint(out, static_cast<std::uint64_t>(key.origin));
    write(key.secrets, key.revision, key.created_seq, key.seq, key.head);
    append_newer_facts(out, key.settings);
    if (key.imported_hash) append_setting(out += 'h', *key.imported_hash);
    if (key.past) append_setting(out += 'p', *key.past);
}

}}  // namespace keyledger::projections
