#include "http/reports/key_reports.hpp"

#include "http/text/json_build.hpp"
#include "http/text/key_members.hpp"
#include "ledger/values/key_past.hpp"

#include <algorithm>
#include <chrono>

namespace keyledger { inline namespace http {

namespace {

// The status that the key's account imposes, or null. Readers of a report take `active` for a key
// that worked.
const JsonValue* imposed_status(const JsonValue& key) {
    static const JsonValue revoked = json_text("revoked"), expired = json_text("expired"),
                           suspended = json_text("suspended");
    const std::string own = text_at(key, "status");
    if (key.find("accountClosedAt")) return &revoked;
    if (own == "revoked" || own == "expired" || own == "suspended") return nullptr;
    if (key.find("accountSuspendedAt")) return &suspended;
    return key.find("accountExpiredAt") ? &expired : nullptr;
}

bool may_work(const JsonValue& key) {
    const JsonValue* imposed = imposed_status(key);
    const std::string status = imposed ? imposed->text : text_at(key, "status");
    return status != "revoked" && status != "expired";
}

std::uint64_t days_between(Timestamp from, Timestamp to) {
    if (to <= from) return 0;
    return static_cast<std::uint64_t>(std::chrono::floor<std::chrono::days>(to - from).count());
}

// A secret without an end, or one whose grace was not over.
std::uint64_t working_secrets(const JsonValue& key, Timestamp at) {
    if (!may_work(key)) return 0;
    const auto works = [at](const JsonValue& secret) {
        const std::optional<Timestamp> until = time_at(secret, "validUntil");
        return !until || *until > at;
    };
    const auto& secrets = items_at(key, "secrets");
    return static_cast<std::uint64_t>(std::count_if(secrets.begin(), secrets.end(), works));
}

KeyPast past_of(const JsonValue& key) {
    const JsonValue* const past = key.find("beforeImport");
    if (!past) return {};
    const JsonValue* const never = past->find("neverUsed");
    return {time_at(*past, "createdAt"), time_at(*past, "lastUsedAt"), never && never->truth};
}

// `told` is the old system's time, which stands in for `created` until the ledger has `seen` one.
std::optional<JsonValue> aged_item(const JsonValue& key, std::optional<Timestamp> seen,
                                   std::optional<Timestamp> told, const std::string& age,
                                   Timestamp cutoff, Timestamp at) {
    const std::optional<Timestamp> created = time_at(key, "createdAt");
    if (!created || !may_work(key)) return {};
    const Timestamp since = seen ? std::max(*seen, *created) : told.value_or(*created);
    if (since >= cutoff) return {};
    JsonValue item = inventory_item(key, at);
    add_member(item, age + "Since", json_time(since));
    add_member(item, age + "Days", json_number(days_between(since, at)));
    if (!seen && told) add_member(item, "accordingTo", json_text("old_system"));
    return item;
}

// New fields come last, so that the columns of a CSV report keep their positions.
std::vector<std::string_view> inventory_names() {
    std::vector<std::string_view> names = with_other_fields(
        {"id", "workspace", "name", "owner", "environment", "hint", "status", "scopes", "resource",
         "createdAt", "notBefore", "lastUsedAt", "rotatedAt", "expiresAt", "suspendedAt",
         "revokedAt", "rateLimit", "quota", "allowedIps", "allowedOrigins", "account", "secrets",
         "revision", "seq"});
    std::erase(names, "metadata");
    return names;
}

}  // namespace

InventoryView::InventoryView(const JsonValue& key, Timestamp at)
    : secrets_(json_number(working_secrets(key, at))) {
    static const std::vector<std::string_view> names = inventory_names();
    const JsonValue* const imposed = imposed_status(key);
    members_.reserve(names.size());
    const JsonValue* const in_force = key.find("limits");
    for (const std::string_view name : names) {
        // There, `scopes` are the most that the plan allows, which the key may not have.
        const JsonValue* value = in_force && name != "scopes" ? in_force->find(name) : nullptr;
        if (!value) value = name == "secrets" ? &secrets_ : key.find(name);
        if (name == "status" && imposed) value = imposed;
        // An empty list could be taken for full access.
        if (name == "scopes" && !items_at(key, "limitedTo").empty()) value = key.find("limitedTo");
        members_.push_back({name, value ? value : &null_});
    }
    if (const JsonValue* const usable = key.find("limitedTo")) {
        // An empty list is only limited where it grants everything.
        static const JsonValue everything = json_array(std::vector<std::string>{"*"});
        const bool is_empty = items_at(key, "scopes").empty();
        members_.push_back({"heldScopes", is_empty ? &everything : key.find("scopes")});
        members_.push_back({"usableScopes", usable});
    }
    if (const JsonValue* const past = key.find("beforeImport")) {
        static const JsonValue never = json_text("never");
        const auto told = [&](std::string_view name) {
            const JsonValue* const value = past->find(name);
            return value ? value : &null_;
        };
        members_.push_back({"oldSystemCreatedAt", told("createdAt")});
        members_.push_back(
            {"oldSystemLastUsedAt", told("neverUsed")->truth ? &never : told("lastUsedAt")});
        members_.push_back({"oldSystemHint", told("hint")});
    }
}

JsonValue inventory_item(const JsonValue& key, Timestamp at) {
    return json_object(InventoryView(key, at).members());
}

std::optional<JsonValue> dormant_item(const JsonValue& key, Timestamp cutoff, Timestamp at) {
    return aged_item(key, time_at(key, "lastUsedAt"), past_of(key).unused_since(), "idle", cutoff,
                     at);
}

std::optional<JsonValue> over_age_item(const JsonValue& key, Timestamp cutoff, Timestamp at) {
    return aged_item(key, time_at(key, "rotatedAt"), past_of(key).created_at, "secret", cutoff, at);
}

std::optional<JsonValue> unending_item(const JsonValue& key, Timestamp at) {
    const JsonValue* const expires = key.find("expiresAt");
    const bool ends = expires && expires->kind != JsonKind::null;
    if (ends || !may_work(key)) return {};
    return inventory_item(key, at);
}

std::optional<JsonValue> over_lifetime_item(const JsonValue& key, Duration lifetime, Timestamp at) {
    const std::optional<Timestamp> created = time_at(key, "createdAt");
    if (!created || !may_work(key)) return {};
    const Timestamp latest = time_at(key, "rotatedAt").value_or(*created) + lifetime;
    const std::optional<Timestamp> expires = time_at(key, "expiresAt");
    if (expires && *expires <= latest) return {};
    JsonValue item = inventory_item(key, at);
    add_member(item, "maxKeyLifetime", json_text(ledger::to_text(lifetime)));
    add_member(item, "latestExpiry", json_time(latest));
    return item;
}

}}  // namespace keyledger::http
