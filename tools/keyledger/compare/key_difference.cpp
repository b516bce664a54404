// The part of differences.hpp that compares keys and accounts.

#include "http/text/key_members.hpp"
#include "tools/keyledger/compare/differences.hpp"
#include "tools/keyledger/compare/narrowing.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

// The API takes a grace period and not its end, so a repeated one ends only about the same time.
constexpr Duration grace_end_slack = std::chrono::minutes(1);

// Scripts know `missing` in this order.
constexpr std::string_view missing_order[] = {
    "suspended", "rotated", "scopes",     "notBefore",      "expiresAt", "quota",
    "rateLimit", "account", "allowedIps", "allowedOrigins", "resource"};

using LedgerCopy = JsonValue InBothCopies::*;

class KeyComparer {
public:
    KeyComparer(const JsonValue& here, const LostKey& lost, const KeySurroundings& around)
        : here_(here), lost_(lost), around_(around) {}

    Difference run() {
        compare_suspension();
        if (!lost_.rotations.empty()) compare_tokens();
        compare_limit("rateLimit");
        compare_limit("quota");
        for (const JsonValue& there : lost_.after.items) {
            const JsonValue& ours = value_at(here_, there.name);
            if (is_same_setting(ours, there)) continue;
            // An adoption that was repeated has another time.
            if (there.name == "customerSince" && here_.find("customerSince")) continue;
            if (there.name == "scopes")
                compare_scopes(ours, there);
            else if (there.name == "overageCaps")
                compare_setting(Setting::overage_caps, ours, there);
            else if (const KeyMember* member = find_key_member(there.name))
                compare_setting(member->setting, ours, there);
            else
                found_.leave(there.name, there);
        }
        std::ranges::stable_sort(found_.missing, {}, [](std::string_view name) {
            return std::ranges::find(missing_order, name);
        });
        return std::move(found_);
    }

private:
    bool is_person() const { return text_at(here_, "origin") == "person"; }
    // Only a sign-in changes the scopes and the workspace of a person who wasn't invited.
    bool has_role() const { return is_person() && !value_at(here_, "metadata").find("invited"); }
    bool is_suspended() const { return !text_at(here_, "suspendedAt").empty(); }

    void compare_suspension() {
        if (!lost_.suspended) return;
        // The suspension of an unused key is weaker: it doesn't block the owner in the portal.
        const bool is_too_weak = *lost_.suspended && here_.find("suspendedFor");
        if (*lost_.suspended == is_suspended() && !is_too_weak) return;
        if (!*lost_.suspended) return found_.lose("resumed", json_truth(true));
        found_.miss("suspended", json_truth(true));
        found_.repair.suspends = true;
    }

    // When a token ends there; nothing if it doesn't, or if it was created here after the restore.
    std::optional<Timestamp> end_there(const JsonValue& secret) const {
        const auto created = time_at(secret, "createdAt");
        const auto older = std::ranges::count_if(
            items_at(here_, "secrets"),
            [&](const JsonValue& other) { return time_at(other, "createdAt") < created; });
        const LostRotation& first = lost_.rotations.front();
        bool is_known = created <= first.time && std::cmp_less(older + 1, first.version);
        std::optional<Timestamp> end;
        // To end single tokens, the server ends all, and rotates to those that stay.
        for (const LostRotation& rotation : lost_.rotations) {
            const bool is_this = rotation.hint == text_at(secret, "hint");
            is_known |= is_this;
            if (is_this)
                end.reset();
            else if (!end || rotation.older_valid_until < *end)
                end = rotation.older_valid_until;
        }
        return is_known ? end : std::nullopt;
    }

    void compare_tokens() {
        Repair& repair = found_.repair;
        const std::string& newest = lost_.rotations.back().hint;
        bool has_newest = false;
        for (const JsonValue& secret : items_at(here_, "secrets")) {
            has_newest |= text_at(secret, "hint") == newest;
            repair.end_token(secret, end_there(secret), around_.now);
        }
        if (!has_newest) found_.lose("token", json_text(newest));
        if (!repair.current_token_end && repair.ended_versions.empty()) return;
        // Nobody gets the token of a repeated rotation, so the caller would be locked out.
        if (around_.is_caller && std::exchange(repair.current_token_end, std::nullopt))
            found_.leave("rotated", json_truth(true));
        else
            found_.miss("rotated", json_truth(true));
    }

    // The limit in force in one copy: the record's own, else its plan's, else its environment's.
    JsonValue applied_limit(const std::string& name, const JsonValue& key, LedgerCopy copy) const {
        JsonValue limit = value_at(key, name);
        if (limit.kind == JsonKind::null)
            limit = value_at(around_.plan(text_at(key, "plan")).*copy, name);
        if (limit.kind != JsonKind::null || text_at(key, "origin") == "account")
            return bare_limit(limit);
        const JsonValue& environments = value_at(around_.workspace.*copy, "environments");
        return bare_limit(value_at(item_named(environments, text_at(key, "environment")), name));
    }
    JsonValue limit_here(const std::string& name, const JsonValue& key) const {
        return applied_limit(name, key, &InBothCopies::here);
    }
    JsonValue limit_there(const std::string& name, const JsonValue& key) const {
        return applied_limit(name, key, &InBothCopies::there);
    }

    // To leave an account could give a key more units, so only one without an account can join.
    bool can_join() const {
        // A key joins a customer only by getting their owner.
        return !here_.find("account") && !around_.other_account.here.find("customerSince") &&
               around_.other_account.here.kind != JsonKind::null;
    }

    // A key that can't join its account gets that account's limits as its own.
    JsonValue limit_from_account(const std::string& name) const {
        if (can_join() || text_at(lost_.after, "account") == text_at(here_, "account")) return {};
        const JsonValue ours = limit_here(name, around_.account.here);
        JsonValue theirs = limit_there(name, around_.other_account.there);
        if (is_same_setting(narrower_limit(ours, theirs), ours)) return {};
        return theirs;
    }

    // No quota applies to a key in a free environment, and the server refuses to set one.
    bool is_free(LedgerCopy copy) const {
        const JsonValue& environments = value_at(around_.workspace.*copy, "environments");
        return text_at(here_, "origin") != "account" &&
               true_at(item_named(environments, text_at(here_, "environment")), "free");
    }

    void compare_limit(const std::string& name) {
        const JsonValue* const stated = lost_.after.find(name);
        JsonValue own = bare_limit(value_at(here_, name));
        JsonValue theirs = limit_from_account(name);
        if (stated && !is_same_setting(own, *stated))
            theirs = narrower_limit(limit_there(name, with_lost_changes(here_, lost_)), theirs);
        JsonValue ours = limit_here(name, here_);
        // The server raises a shared account of the portal to a key's new limit.
        if (value_at(around_.account.here, "resource").kind != JsonKind::null)
            ours = narrower_limit(ours, limit_here(name, around_.account.here));
        JsonValue both = narrower_limit(ours, theirs);
        if (name == "quota" && is_free(&InBothCopies::here)) {
            if (!is_same_setting(both, ours) && !is_free(&InBothCopies::there))
                found_.leave(name, theirs);
        } else if (!is_same_setting(both, ours)) {
            found_.miss(name, theirs);
            own = both;
            put_member(found_.repair.patch, name, limit_patch(limit_here(name, here_), both));
        }
        if (stated && !is_same_setting(own, *stated)) found_.lose(name, *stated);
    }

    void compare_scopes(const JsonValue& ours, const JsonValue& there) {
        const auto empty_grants_all = [](const JsonValue& workspace) {
            return text_at(workspace, "emptyScopes") == "all";
        };
        const auto granted = [&](const JsonValue& scopes, const JsonValue& workspace) {
            return scopes.items.empty() && empty_grants_all(workspace) ? json_array({"*"}) : scopes;
        };
        const JsonValue granted_here = granted(ours, around_.workspace.here);
        JsonValue both =
            common_items(granted_here, granted(there, around_.workspace.there), covers_scope);
        if (is_same_setting(both, granted_here)) return found_.lose("scopes", there);
        if (has_role() || (both.items.empty() && empty_grants_all(around_.workspace.here)))
            return settle(ours, there, std::nullopt);
        std::ranges::sort(both.items, {}, &JsonValue::text);
        found_.miss("scopes", there);
        if (!is_same_setting(both, there)) found_.lose("scopes", there);
        found_.repair.scopes = std::move(both);
    }

    void compare_caps(const JsonValue& ours, const JsonValue& there) {
        Repair& repair = found_.repair;
        repair.owner = text_at(here_, "owner");
        if (repair.owner.empty() || !here_.find("customerSince"))
            return found_.leave(there.name, there);
        JsonValue both = ours.kind == JsonKind::object ? ours : json_object();
        for (const JsonValue& cap : there.items) {
            const auto own = number_at(ours, cap.name);
            if (own && own <= number_at(there, cap.name)) continue;
            put_member(both, cap.name, cap);
            put_member(repair.caps, cap.name, cap);
        }
        if (!repair.caps.items.empty()) found_.miss(there.name, there);
        if (!is_same_setting(both, there)) found_.lose(there.name, there);
    }

    // Without `both`, no request is allowed in both copies, which only a suspension can express.
    void settle(const JsonValue& ours, const JsonValue& there,
                const std::optional<JsonValue>& both) {
        if (both) return found_.narrow(ours, there, *both);
        found_.lose(there.name, there);
        if (is_suspended()) return;
        found_.miss(there.name, there);
        if (!std::exchange(found_.repair.suspends, true)) found_.repair.conflict = there.name;
    }

    void compare_setting(Setting setting, const JsonValue& ours, const JsonValue& there) {
        // The other copy has lifted the restriction, or cleared the text.
        const bool is_lifted = is_same_setting(there, {});
        const bool is_new = is_same_setting(ours, {});
        const auto time = parse_rfc3339(ours.text), time_there = parse_rfc3339(there.text);
        switch (setting) {
            case Setting::name:
            case Setting::metadata:
                return found_.lose(there.name, there);
            case Setting::owner:
                // In the portal, the old owner would lose the key, but the new one would gain it.
                if (is_new || is_lifted || is_person()) return found_.lose(there.name, there);
                return found_.leave(there.name, there);
            case Setting::expires_at:
                return settle(ours, there, is_lifted || (time && time < time_there) ? ours : there);
            case Setting::not_before: {
                const bool is_later = !time_there || time < time_there;
                return settle(ours, there, !is_lifted && is_later ? there : ours);
            }
            case Setting::allowed_ranges:
                return settle(ours, there, narrower_list(ours, there, covers_range));
            case Setting::allowed_origins:
                return settle(ours, there, narrower_list(ours, there, covers_origin));
            case Setting::resource:
                if ((!is_new || is_person()) && !is_lifted)
                    return settle(ours, there, std::nullopt);
                return settle(ours, there, is_new ? there : ours);
            case Setting::customer_since:
            case Setting::closed_at:
            case Setting::plan:
            case Setting::next_plan:
            case Setting::quota_override:
            case Setting::named_limits:
                // The plan itself may differ in the other copy, or be missing here.
                return found_.leave(there.name, there);
            case Setting::overage_caps:
                return compare_caps(ours, there);
            case Setting::billing_anchor:
            case Setting::next_plan_at:
                return found_.lose(there.name, there);
            case Setting::trust:
                return settle(ours, there, std::nullopt);
            case Setting::account:
                if (!can_join() && around_.is_other_account_suspended)
                    return settle(ours, there, std::nullopt);
                return settle(ours, there, can_join() ? there : ours);
            case Setting::rate_limit:
            case Setting::quota:
                return;  // see compare_limit
        }
    }

    const JsonValue& here_;
    const LostKey& lost_;
    const KeySurroundings& around_;
    Difference found_;
};

}  // namespace

void Repair::end_token(const JsonValue& secret, const std::optional<Timestamp>& theirs,
                       Timestamp now) {
    const auto ours = time_at(secret, "validUntil");
    if (ours && *ours <= now) return;
    if (!ours)
        current_token_end = theirs;
    else if (theirs && (*theirs <= now || *theirs + grace_end_slack < *ours))
        ended_versions.push_back(number_at(secret, "version").value_or(0));
    else
        keeps_older_token = true;
}

Difference key_difference(const JsonValue& here, const LostKey& lost,
                          const KeySurroundings& around) {
    if (text_at(here, "status") == "revoked") return {};
    Difference difference;
    const JsonValue* const closed = lost.after.find("closedAt");
    const bool is_closed_there = closed && closed->kind != JsonKind::null;
    if (here.find("closedAt")) {
        if (closed && !is_closed_there) difference.lose("closedAt", *closed);
        return difference;
    }
    if (is_closed_there) {
        difference.miss("closedAt", *closed);
        difference.repair.closes = true;
        return difference;
    }
    if (!lost.revoked) return KeyComparer(here, lost, around).run();
    difference.miss("revoked", json_truth(true));
    difference.repair.ends = true;
    return difference;
}

}}  // namespace keyledger::tools
