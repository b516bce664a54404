#include "http/verify/key_document.hpp"

#include "ledger/rules/key_scopes.hpp"
#include "ledger/rules/meter_quota.hpp"
#include "ledger/rules/quota.hpp"
#include "ledger/values/old_hash.hpp"
#include "ledger/values/roles.hpp"
#include "projections/export/value_json.hpp"

#include <algorithm>
#include <cstddef>
#include <optional>

namespace keyledger { inline namespace http {
namespace {

// What ends older secrets states others again, with a new version: a token is shown once, with all
// that happened to it.
void write_secret(JsonWriter& writer, const KeyState& key, const Secret& newest,
                  const SecretTimes& times) {
    std::optional<Timestamp> created_at, last_used_at;
    for (std::size_t i = 0; i < key.secrets.size(); ++i) {
        if (key.secrets[i].digest != newest.digest) continue;
        if (!created_at) created_at = key.secrets[i].created_at;
        if (i < times.size()) last_used_at = std::max(last_used_at, times[i]);
    }
    writer.begin_object().field("version", newest.version);
    write_text_or_null(writer.key("hint"), newest.hint);
    writer.field("createdAt", created_at)
        .field("validUntil", newest.valid_until)
        .field("lastUsedAt", last_used_at)
        .end_object();
}

void write_secrets(JsonWriter& writer, const KeyState& key, const SecretTimes& times) {
    writer.begin_array();
    for (const Secret& secret : key.secrets)
        if (key.has_token() && find_secret(key, secret.digest) == &secret)
            write_secret(writer, key, secret, times);
    writer.end_array();
}

MeterAmounts credits_by_meter(const KeyUse& use) {
    MeterAmounts credits;
    for (const MeterBalance& balance : use.meters.all())
        if (balance.credits > 0) credits.push_back({balance.meter, balance.credits});
    return credits;
}

void write_limit_in_force(JsonWriter& writer, const NamedLimit& limit, const KeyUse& use,
                          Timestamp now) {
    write_limit_members(writer.begin_object(), limit,
                        all_limit_parts & ~static_cast<unsigned>(LimitPart::overage));
    if (limit.is_main && limit.overage > 0)
        write_overage(writer.key("overage"), limit.overage_in_force);
    if (limit.is_quota()) {
        const QuotaStanding standing = standing_of(limit, use, now);
        writer.field("used", standing.used).field("remaining", standing.remaining(limit));
        writer.field("credits", standing.credits)
            .field("overageUsed", standing.overage_used(limit));
        writer.field("resetsAt", quota_resets_at(limit.allowance, standing.window, now));
    }
    writer.end_object();
}

void write_limits(JsonWriter& writer, const KeyState& key, const KeyUse& use, Timestamp now,
                  KeyReader reader) {
    const KeySettings& own = key.settings;
    const bool only_own = reader == KeyReader::administrator;
    write_rate_limit(writer.key("rateLimit"), only_own ? own.rate_limit : key.rate_limit());
    if (only_own && !own.quota)
        writer.field("quota", nullptr);
    else
        write_quota_state(writer.key("quota"), key, use, now);
    const bool has_meters = !own.named_limits.empty() || !credits_by_meter(use).empty();
    if (own.plan.empty() && !own.quota_override && !has_meters) return;
    const auto source = [](const auto& of_key, const auto& of_plan) {
        return of_key ? "key" : of_plan ? "plan" : "";
    };
    writer.key("limits").begin_object();
    write_rate_limit(writer.key("rateLimit"), key.rate_limit());
    write_text_or_null(writer.key("rateLimitFrom"), source(own.rate_limit, key.plan.rate_limit));
    write_quota_state(writer.key("quota"), key, use, now);
    const bool has_own_quota = own.quota || (own.quota_override && key.quota());
    write_text_or_null(writer.key("quotaFrom"), source(has_own_quota, key.plan.quota));
    if (const auto& each = key.plan.key_rate_limit)
        write_rate_limit(writer.key("keyRateLimit"), each);
    write_named_terms(writer, key, use, now);
    writer.field("planRevision", key.plan.revision).end_object();
}

}  // namespace

void append_key(std::string& out, const KeyState& key, const KeyUse& use, Timestamp now,
                const SecretTimes& secrets, KeyReader reader) {
    JsonWriter writer(out);
    writer.begin_object();
    write_key_members(writer, key, use, now, secrets, reader);
    writer.end_object();
}

void write_key_members(JsonWriter& writer, const KeyState& key, const KeyUse& use, Timestamp now,
                       const SecretTimes& secrets, KeyReader reader, std::string_view status) {
    constexpr std::uint32_t for_customers = settings_where(
        [](const FieldFacts& field) { return field.customer != CustomerAccess::none; });
    const std::uint32_t visible = reader != KeyReader::customer ? all_settings : for_customers;
    const auto show = [&](Setting setting) {
        write_settings(writer, key.settings, visible & bit_of(setting));
    };
    writer.field("id", to_text(key.id)).field("workspace", key.workspace);
    show(Setting::name);
    writer.field("environment", key.environment);
    write_text_or_null(writer.key("hint"), key.secrets.empty() ? "" : key.secrets.back().hint);
    write_texts(writer.key("scopes"), key.scopes);
    for (const auto setting : {Setting::resource, Setting::owner, Setting::metadata}) show(setting);
    if (status.empty()) status = to_text(status_of(key, now));
    writer.field("status", status).field("createdAt", key.created_at);
    show(Setting::not_before);
    show(Setting::expires_at);
    writer.field("rotatedAt", token_rotated_at(key))
        .field("suspendedAt", key.suspended_at)
        .field("revokedAt", key.revoked_at)
        .field("lastUsedAt", use.last_used_at);
    if (key.is_suspended_as_unused) writer.field("suspendedFor", "unused");
    write_limits(writer, key, use, now, reader);
    show(Setting::allowed_ranges);
    write_settings(writer, key.settings,
                   visible & extension_settings & present_settings(key.settings));
    if (!key.has_token()) writer.field("origin", to_text(key.origin));
    if (key.is_identity()) {
        const AdminRole* role = role_with_scopes(key.scopes);
        write_text_or_null(writer.key("role"), role ? role->name : "");
    }
    if (reader != KeyReader::customer && has_old_hash(key, now))
        writer.field("oldHash", scheme_in_recipe(key.imported_hash->recipe));
    write_past(writer, key.past);
    const bool is_told = secrets.empty() && key.secrets.size() == 1;
    write_secrets(writer.key("secrets"), key, is_told ? SecretTimes{use.last_used_at} : secrets);
    writer.field("revision", key.revision).field("seq", key.seq);
}

void write_quota_state(JsonWriter& writer, const KeyState& key, const KeyUse& use, Timestamp now) {
    const std::optional<QuotaLimit>& quota = key.quota();
    if (!quota) {
        writer.value(nullptr);
        return;
    }
    write_quota_state(writer, *quota, key.overage_in_force(), quota_balance(*quota, use, now),
                      quota_resets_at(*quota, use.quota_window, now));
}

void write_quota_state(JsonWriter& writer, const QuotaLimit& quota, std::uint64_t overage,
                       QuotaBalance balance, const std::optional<Timestamp>& resets_at) {
    write_quota_members(writer.begin_object(), quota);
    if (quota.overage > 0) {
        const QuotaStanding standing{.balance = balance.remaining};
        write_overage(writer.key("overage"), overage);
        writer.field("overageUsed", standing.overage_used());
        balance.remaining = standing.remaining(overage);
        // The credits may have been read before the check whose balance this is.
        balance.credits = std::min(std::max<std::int64_t>(balance.credits, 0), balance.remaining);
    }
    writer.field("remaining", balance.remaining).field("resetsAt", resets_at);
    if (balance.credits != 0) writer.field("credits", balance.credits);
    if (quota.lease) writer.field("lease", true);
    writer.end_object();
}

void write_named_terms(JsonWriter& writer, const KeyState& key, const KeyUse& use, Timestamp now) {
    if (!key.named_limits().empty()) {
        writer.key("namedLimits").begin_object();
        for (const NamedLimit& limit : key.named_limits())
            write_limit_in_force(writer.key(limit.name), limit, use, now);
        writer.end_object();
    }
    if (const MeterAmounts credits = credits_by_meter(use); !credits.empty())
        write_meter_amounts(writer.key("meterCredits"), credits);
    if (key.plan.scopes) write_texts(writer.key("scopes"), *key.plan.scopes.get());
}

void write_scope_limit(JsonWriter& writer, const KeyState& key,
                       const WorkspaceDocument& workspace) {
    if (exceeds_scope_limits(key, workspace))
        write_texts(writer.key("limitedTo"), scopes_in_force(key, workspace));
}

void write_account_standing(JsonWriter& writer, const AccountStanding& standing, Timestamp now) {
    if (standing.closed_at) writer.field("accountClosedAt", standing.closed_at);
    if (standing.suspended_at) writer.field("accountSuspendedAt", standing.suspended_at);
    if (standing.has_expired(now)) writer.field("accountExpiredAt", standing.expires_at);
}

}}  // namespace keyledger::http
