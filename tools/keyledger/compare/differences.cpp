#include "tools/keyledger/compare/differences.hpp"

#include "tools/keyledger/compare/narrowing.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

bool is_same_item(const JsonValue& one, const JsonValue& other) {
    return one == other;
}

// An environment that was added here stays.
JsonValue narrower_environments(const JsonValue& here, const LostRecord& lost) {
    JsonValue both = json_array({});
    for (JsonValue environment : here.items) {
        const std::string name = text_at(environment, "name");
        const JsonValue& before = item_named(value_at(lost.before, "environments"), name);
        const JsonValue& after = item_named(value_at(lost.after, "environments"), name);
        if (after.kind == JsonKind::null && before.kind != JsonKind::null) continue;
        JsonValue rate =
            narrower_limit(value_at(environment, "rateLimit"), value_at(after, "rateLimit"));
        put_member(environment, "rateLimit", std::move(rate));
        if (after.kind != JsonKind::null && !after.find("free"))
            std::erase_if(environment.items, [](const auto& one) { return one.name == "free"; });
        both.items.push_back(std::move(environment));
    }
    return both;
}

// A patch that leaves `free` out would keep it.
void state_paid_environments(JsonValue& patched, const JsonValue& here) {
    for (JsonValue& environment : patched.items) {
        const bool was_free = item_named(here, text_at(environment, "name")).find("free");
        if (was_free && !environment.find("free"))
            put_member(environment, "free", json_truth(false));
    }
}

JsonValue narrower_portal(JsonValue here, const JsonValue& there) {
    if (here.kind == JsonKind::null) return here;
    put_member(here, "origins",
               common_items(value_at(here, "origins"), value_at(there, "origins"), covers_origin));
    // A missing maximum allows no grace period, and compares as the shortest.
    if (parse_duration(text_at(there, "maxGrace")) < parse_duration(text_at(here, "maxGrace")))
        put_member(here, "maxGrace", value_at(there, "maxGrace"));
    // The default lies between false and true.
    const JsonValue shows = value_at(there, "statements");
    if (value_at(here, "statements").truth || (shows.kind == JsonKind::boolean && !shows.truth))
        put_member(here, "statements", shows);
    return here;
}

std::optional<JsonValue> narrower_resource_scopes(JsonValue here, const JsonValue& there) {
    for (const JsonValue& limit : there.items) {
        const auto both = narrower_list(value_at(here, limit.name), limit, covers_scope);
        if (!both) return {};
        here.kind = JsonKind::object;
        put_member(here, limit.name, *both);
    }
    return here;
}

// Returns nothing if no value says what both copies allow, or if the member is unknown.
std::optional<JsonValue> narrower_in_workspace(const JsonValue& here, const JsonValue& there,
                                               const LostRecord& lost) {
    const std::string& name = there.name;
    if (name == "name" || name == "prefix" || name == "locale" || name == "errors") return here;
    if (name == "emptyScopes") return there.text == "all" ? here : there;
    // Unstated, it is stricter than false.
    if (name == "requireCustomer")
        return there.truth || (here.kind == JsonKind::boolean && !here.truth) ? there : here;
    if (name == "onStale") return there.text == "serve" ? here : there;
    if (name == "environments") return narrower_environments(here, lost);
    if (name == "resourceScopes") return narrower_resource_scopes(here, there);
    if (name == "tokenFrom") return common_items(here, there, is_same_setting);
    if (name == "meters" && there.kind == JsonKind::null) return here;
    if (name == "portal") return narrower_portal(here, there);
    if (name == "scopes") {
        return narrower_list(here, there, [](const JsonValue& outer, const JsonValue& inner) {
            return text_at(outer, "name") == text_at(inner, "name");
        });
    }
    if (name == "derivedTokens") {
        // A missing lifetime, which turns them off, compares as the shortest.
        const bool is_shorter_here = parse_duration(text_at(here, "maxLifetime")) <=
                                     parse_duration(text_at(there, "maxLifetime"));
        return is_shorter_here ? here : there;
    }
    if (name != "maxKeyLifetime" && name != "suspendUnusedAfter" && name != "staleFor") return {};
    const auto ours = parse_duration(here.text), theirs = parse_duration(there.text);
    return there.kind == JsonKind::null || (ours && ours <= theirs) ? here : there;
}

// When a group's token ends. That is in the past if the group doesn't have the token.
Timestamp end_of_group_token(const JsonValue& group, const std::string& id) {
    if (text_at(group, "tokenId") == id) return Timestamp::max();
    const JsonValue& older = value_at(group, "olderToken");
    if (text_at(older, "id") != id) return {};
    return time_at(older, "validUntil").value_or(Timestamp{});
}

bool is_within_all_environments(const JsonValue& rate, const JsonValue& workspace) {
    return std::ranges::all_of(items_at(workspace, "environments"), [&](const JsonValue& one) {
        return is_same_setting(narrower_limit(rate, value_at(one, "rateLimit")), rate);
    });
}

// Returns nothing if no value says what both copies allow, or if the member is unknown.
std::optional<JsonValue> narrower_in_plan(const JsonValue& here, const JsonValue& there,
                                          const InBothCopies& workspace) {
    if (there.name == "name" || there.name == "deleted") return here;
    if (there.name == "namedLimits" && there.kind == JsonKind::null) return here;
    if (there.name == "quota") return narrower_limit(here, there);
    if (there.name == "keyRateLimit" && here.kind == there.kind) return narrower_limit(here, there);
    if (there.name != "rateLimit") return {};
    // Without a plan's rate limit, keys have their environment's, and accounts have none.
    if (here.kind == JsonKind::null && !is_within_all_environments(there, workspace.here))
        return {};
    if (there.kind == JsonKind::null && !is_within_all_environments(here, workspace.there))
        return {};
    return narrower_limit(here, there);
}

// Unlike other lists, an empty one differs from none: it allows nothing.
void compare_plan_scopes(Difference& difference, const JsonValue& here, const JsonValue& there) {
    const auto allowed = [](const JsonValue& cap) {
        return cap.kind == JsonKind::null ? json_array({"*"}) : cap;
    };
    JsonValue both = common_items(allowed(here), allowed(there), covers_scope);
    std::ranges::sort(both.items, {}, &JsonValue::text);
    if (!is_same_setting(allowed(here), allowed(there)))
        difference.narrow(allowed(here), there, both);
}

}  // namespace

void Difference::miss(const std::string& name, const JsonValue& value) {
    missing.push_back(name);
    put_member(there, name, value);
}

void Difference::leave(const std::string& name, const JsonValue& value) {
    miss(name, value);
    manual.push_back(name);
}

void Difference::lose(const std::string& name, const JsonValue& value) {
    lost.push_back(name);
    put_member(there, name, value);
}

void Difference::narrow(const JsonValue& here, const JsonValue& member_there,
                        const JsonValue& both) {
    if (!is_same_setting(both, here)) {
        miss(member_there.name, member_there);
        put_member(repair.patch, member_there.name, both);
    }
    if (!is_same_setting(both, member_there)) lose(member_there.name, member_there);
}

Difference workspace_difference(const JsonValue& here, const LostRecord& lost) {
    Difference difference;
    for (const JsonValue& there : lost.after.items) {
        const JsonValue& ours = value_at(here, there.name);
        if (is_same_setting(ours, there)) continue;
        if (const auto both = narrower_in_workspace(ours, there, lost))
            difference.narrow(ours, there, *both);
        else
            difference.leave(there.name, there);
    }
    for (JsonValue& field : difference.repair.patch.items)
        if (field.name == "environments")
            state_paid_environments(field, value_at(here, field.name));
    return difference;
}

Difference plan_difference(const JsonValue& here, const JsonValue& changed,
                           const InBothCopies& workspace) {
    Difference difference;
    for (const JsonValue& there : changed.items) {
        const JsonValue& ours = value_at(here, there.name);
        if (there.name == "scopes" || is_same_setting(ours, there)) continue;
        if (const auto both = narrower_in_plan(ours, there, workspace))
            difference.narrow(ours, there, *both);
        else
            difference.leave(there.name, there);
    }
    for (JsonValue& limit : difference.repair.patch.items)
        limit = limit_patch(value_at(here, limit.name), limit);
    if (const JsonValue* scopes = changed.find("scopes"))
        compare_plan_scopes(difference, value_at(here, "scopes"), *scopes);
    return difference;
}

Difference webhook_difference(const JsonValue& here, const LostRecord& lost,
                              bool has_replaced_secret) {
    Difference difference;
    if (value_at(lost.after, "removed").truth) {
        difference.miss("removed", json_truth(true));
        difference.repair.ends = true;
        return difference;
    }
    const JsonValue& types = value_at(here, "types");
    const JsonValue& types_there = value_at(lost.after, "types");
    const JsonValue both = common_items(types, types_there, is_same_item);
    if (both.items.empty())
        difference.leave("types", types_there);
    else
        difference.narrow(types, types_there, both);
    // Events show only the origin of a URL, and the receiver needs to be told a new secret.
    if (text_at(here, "url") != text_at(lost.after, "url"))
        difference.leave("url", value_at(lost.after, "url"));
    if (has_replaced_secret) difference.leave("secret", json_truth(true));
    if (text_at(here, "name") != text_at(lost.after, "name"))
        difference.lose("name", value_at(lost.after, "name"));
    // A new path or new headers can't be seen at all.
    difference.lose("changed", lost.after);
    return difference;
}

Difference edge_group_difference(const JsonValue& here, const JsonValue& there,
                                 const JsonValue& shared, Timestamp now) {
    Difference difference;
    if (value_at(there, "removed").truth) {
        difference.miss("removed", json_truth(true));
        difference.repair.ends = true;
        return difference;
    }
    for (const std::string name : {"workspaces", "disclose"}) {
        const JsonValue &ours = value_at(here, name), &theirs = value_at(there, name);
        if (is_same_setting(theirs, value_at(shared, name))) continue;
        const JsonValue both = common_items(ours, theirs, is_same_item);
        if (both.items.empty() && name == "workspaces")
            difference.leave(name, theirs);
        else
            difference.narrow(ours, theirs, both);
    }
    const auto outlasts = [&](const std::string& id) {
        return end_of_group_token(here, id) > std::max(now, end_of_group_token(there, id));
    };
    // A rotation can't be repeated automatically, because the edges need the new token.
    if (outlasts(text_at(shared, "tokenId")) ||
        outlasts(text_at(value_at(shared, "olderToken"), "id")))
        difference.leave("token", json_truth(true));
    if (text_at(here, "name") != text_at(there, "name"))
        difference.lose("name", value_at(there, "name"));
    return difference;
}

const JsonValue& item_named(const JsonValue& list, const std::string& name) {
    static const JsonValue null;
    const auto found = std::ranges::find(
        list.items, name, [](const JsonValue& item) { return text_at(item, "name"); });
    return found == list.items.end() ? null : *found;
}

}}  // namespace keyledger::tools
