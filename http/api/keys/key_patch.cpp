#include "http/api/keys/key_patch.hpp"

#include "http/api/keys/key_settings.hpp"
#include "http/requests/read_only.hpp"
#include "http/verify/key_document.hpp"
#include "ledger/values/calendar.hpp"
#include "projections/export/value_json.hpp"

#include <algorithm>
#include <array>

namespace keyledger { inline namespace http {
namespace {

constexpr std::string_view by_patch = "PATCH /v1/keys/{id}";
constexpr std::string_view by_customer_patch = "PATCH /v1/workspaces/{workspace}/customers/{owner}";
constexpr std::string_view by_scopes = "PUT /v1/keys/{id}/scopes";
constexpr std::string_view by_rotation = "POST /v1/keys/{id}:rotate";
constexpr std::string_view by_credit = "POST /v1/keys/{id}:credit";
constexpr std::string_view by_status = "POST /v1/keys/{id}:suspend, :resume or :revoke";

constexpr ReadOnlyMember scopes_member{"scopes", FieldProblem::changed_elsewhere, by_scopes};

// Those that neither PATCH nor PUT changes.
constexpr std::array<ReadOnlyMember, 22> fixed_members{{
    {"id"},
    {"origin"},
    {"role", FieldProblem::changed_elsewhere, by_scopes},
    {"workspace", FieldProblem::fixed_at_creation},
    {"environment", FieldProblem::fixed_at_creation},
    {"status", FieldProblem::changed_elsewhere, by_status},
    {"suspendedAt", FieldProblem::changed_elsewhere, by_status},
    {"revokedAt", FieldProblem::changed_elsewhere, by_status},
    {"secrets", FieldProblem::changed_elsewhere, by_rotation},
    {"hint", FieldProblem::changed_elsewhere, by_rotation},
    {"rotatedAt", FieldProblem::changed_elsewhere, by_rotation},
    {"createdAt"},
    {"beforeImport"},
    {"customerSince"},
    {"closedAt"},
    {"quotaOverride"},
    {"namedLimits", FieldProblem::changed_elsewhere, by_customer_patch},
    {"overageCaps", FieldProblem::changed_elsewhere, by_customer_patch},
    {"nextPlan"},
    {"nextPlanAt"},
    {"lastUsedAt"},
    {"seq"},
}};

constexpr auto settings_members = [] {
    std::array<ReadOnlyMember, settings_count> members{};
    for (std::size_t i = 0; i < settings_count; ++i)
        members[i] = {field_facts[i].name, FieldProblem::changed_elsewhere, by_patch};
    return members;
}();

constexpr std::array<ReadOnlyMember, 3> quota_members{
    {{"remaining"}, {"resetsAt"}, {"credits", FieldProblem::changed_elsewhere, by_credit}}};

JsonValue* member_of(JsonValue& object, std::string_view name) {
    const auto found = std::ranges::find(object.items, name, &JsonValue::name);
    return found == object.items.end() ? nullptr : &*found;
}

JsonValue document_of(const PastKey& key, Timestamp now) {
    std::string text;
    append_key(text, key.state, key.use, now);
    FaultList none;
    return parse_json(text, none).value_or(JsonValue{});
}

// Uses and time move some members on without a new revision: where a body has read the key before
// its last use, or in an earlier window, `current` is made to say what the body says of them.
void accept_earlier_uses(const JsonValue& body, const PastKey& key, JsonValue& current) {
    const std::optional<Timestamp>& used = key.use.last_used_at;
    const JsonValue* const last_used = body.find("lastUsedAt");
    const auto time = last_used ? parse_rfc3339(last_used->text) : std::nullopt;
    const bool was_unused = last_used && last_used->kind == JsonKind::null;
    const bool is_earlier = used && (was_unused || (time && *time < *used));
    if (is_earlier) member_of(current, "lastUsedAt")->text = last_used->text;
    if (is_earlier) member_of(current, "lastUsedAt")->kind = last_used->kind;
    const JsonValue* const quota = body.find("quota");
    JsonValue* const now = member_of(current, "quota");
    const JsonValue* const resets = quota ? quota->find("resetsAt") : nullptr;
    const JsonValue* const remaining = quota ? quota->find("remaining") : nullptr;
    if (!resets || !remaining || now->kind != JsonKind::object) return;
    // Charges, and the checks of an account's keys, take units without setting lastUsedAt.
    const bool may_be_charged = key.state.is_account() || key.is_last_charged;
    if (!is_earlier && !may_be_charged && says_the_same(*resets, *now->find("resetsAt"))) return;
    std::erase_if(now->items, [](const JsonValue& item) { return item.name == "credits"; });
    if (const JsonValue* credits = quota->find("credits")) now->items.push_back(*credits);
    *member_of(*now, "resetsAt") = *resets;
    *member_of(*now, "remaining") = *remaining;
}

// They move on with each use, and no change can set them.
void forget_uses_of_secrets(JsonValue& document) {
    JsonValue* const secrets = member_of(document, "secrets");
    if (!secrets) return;
    for (JsonValue& secret : secrets->items)
        std::erase_if(secret.items,
                      [](const JsonValue& item) { return item.name == "lastUsedAt"; });
}

// Most bodies name only what they change.
bool names_any(const JsonValue& body, std::span<const ReadOnlyMember> members) {
    return std::ranges::any_of(
        members, [&](const ReadOnlyMember& member) { return body.find(member.name) != nullptr; });
}

// Leaves what can be changed in `body`. Returns the revision that it is for.
std::optional<std::uint64_t> take_what_was_read(JsonValue& body, const PastKey& key, Timestamp now,
                                                std::span<const ReadOnlyMember> more,
                                                FaultList& faults) {
    const auto revision = take_revision(body, faults);
    // A record that is sent back has `limits`, which change with the plan and with each use.
    if (revision || body.find("id"))
        std::erase_if(body.items, [](const JsonValue& item) { return item.name == "limits"; });
    const JsonValue* const limit = body.find("quota");
    const bool was_read = names_any(body, fixed_members) || names_any(body, more) ||
                          (limit && names_any(*limit, quota_members));
    if (!was_read) return revision;
    // These change without a new revision of the key.
    std::erase_if(body.items, [](const JsonValue& item) {
        return item.name == "accountSuspendedAt" || item.name == "accountExpiredAt" ||
               item.name == "accountClosedAt" || item.name == "limitedTo" ||
               item.name == "health" || item.name == "expiryRenews";
    });
    JsonValue current = document_of(key, now);
    if (revision) accept_earlier_uses(body, key, current);
    forget_uses_of_secrets(body);
    forget_uses_of_secrets(current);
    // Where the key has moved on, the answer is that, whatever else differs.
    const bool is_stale = revision && *revision != key.state.revision;
    FaultList dropped;
    const JsonField root(body, is_stale ? dropped : faults);
    take_read_only(body, current, fixed_members, root);
    take_read_only(body, current, more, root);
    if (JsonValue* const quota = member_of(body, "quota"))
        take_read_only(*quota, *current.find("quota"), quota_members, root.member("quota"));
    return revision;
}

// What a patch names, merged with the current value as RFC 7396 says. `merged` becomes true where
// the current one had a part in it.
class KeyPatch {
public:
    KeyPatch(const JsonValue& patch, const KeyState& current) : patch_(patch), current_(current) {}

    std::uint32_t changed() const {
        return settings_where([&](const FieldFacts& field) { return patch_.find(field.name); });
    }

    JsonValue merged(bool& depends_on_current) const {
        JsonValue result = patch_;
        for (JsonValue& member : result.items) {
            if (member.kind != JsonKind::object) continue;
            const bool is_quota = member.name == "quota";
            const JsonValue old =
                is_quota ? current_quota() : object_in(current_.settings, member.name);
            JsonValue target = old;
            depends_on_current |= target.kind == JsonKind::object;
            target.name = member.name;
            merge_patch(target, member);
            if (is_quota) drop_unused_calendar_parts(target, member, old);
            member = std::move(target);
        }
        return result;
    }

private:
    // An exception to a plan keeps the billing period and the overdraft. Otherwise, a patch of the
    // limit alone would turn a monthly quota into one that never refills, and fails in an outage.
    JsonValue current_quota() const {
        const KeySettings& own = current_.settings;
        if (own.quota || !keeps("plan", own.plan) || !keeps("billingAnchor", own.billing_anchor))
            return object_in(own, "quota");
        KeySettings planned;
        planned.quota = current_.quota();
        JsonValue period = object_in(planned, "quota");
        std::erase_if(period.items, [](const JsonValue& item) {
            return item.name == "limit" || item.name == "lease";
        });
        return period;
    }

    bool keeps(std::string_view name, std::string_view text) const {
        const JsonValue* value = patch_.find(name);
        return !value || (value->kind == JsonKind::null ? text.empty() : value->text == text);
    }

    // The field's value if that is an object, else null.
    static JsonValue object_in(const KeySettings& from, std::string_view name) {
        std::string text;
        JsonWriter writer(text);
        write_settings(writer.begin_object(), from,
                       settings_where([&](const FieldFacts& field) { return field.name == name; }));
        writer.end_object();
        FaultList none;
        const JsonValue settings = parse_json(text, none).value_or(JsonValue{});
        const JsonValue* value = settings.find(name);
        return value && value->kind == JsonKind::object ? *value : JsonValue{};
    }

    const JsonValue& patch_;
    const KeyState& current_;
};

// A time zone may stay even if this node lacks it. True if it was replaced by UTC.
bool hide_kept_zone(JsonValue& merged, const KeySettings& current) {
    JsonValue* const quota = member_of(merged, "quota");
    JsonValue* const zone = quota ? member_of(*quota, "timeZone") : nullptr;
    const bool is_kept = zone && current.quota && current.quota->is_calendar() &&
                         zone->text == current.quota->time_zone && !is_known_zone(zone->text);
    if (is_kept) zone->text = utc_zone;
    return is_kept;
}

// Says which members the ledger takes from the plan, which the same patch may change.
void name_quota_override(const JsonField& quota, const KeyState& key, bool is_record,
                         ChangeKey& command) {
    auto& own = command.settings.quota_override;
    own.reset();
    if (!quota || !quota.faults().empty()) return;
    // A customer's record shows `quota` as null, and sending it back must clear nothing.
    if (is_record && quota.is(JsonKind::null)) return;
    const auto& read = command.settings.quota;
    const bool lacks_window = read && !window_text(*read) && !quota->find("window");
    if (key.is_customer() || (!key.settings.quota && lacks_window))
        own = read_quota_override(quota, key.settings.quota_override);
    else
        keep_default_anchor(quota, command.settings);
    if (own || key.is_customer()) command.changed |= bit_of(Setting::quota_override);
}

std::string read_name_change(const JsonField& name, const KeySettings& current) {
    // A name that was erased is sent back as null.
    if (name.is(JsonKind::null) && !current.name.empty()) name.refuse(FieldProblem::cannot_be_null);
    return name.unless_null().text(name_characters_max);
}

}  // namespace

Parsed<ChangeKeyBody> parse_change_key(std::string_view body, const PastKey& current,
                                       Timestamp now) {
    const auto read = [&](JsonValue& json, FaultList& faults, ChangeKeyBody& into) {
        if (!faults.empty()) return;  // what names a member twice can't be merged
        const KeySettings& settings = current.state.settings;
        const bool is_record = json.find("quotaOverride") != nullptr;
        into.revision = take_what_was_read(json, current, now, {&scopes_member, 1}, faults);
        const KeyPatch patch(json, current.state);
        JsonValue merged = patch.merged(into.merged);
        if (current.state.is_customer())
            std::erase_if(merged.items, [](const JsonValue& item) { return item.name == "quota"; });
        const bool keeps_zone = hide_kept_zone(merged, settings);
        into.command.changed = patch.changed();
        read_members({merged, faults}, [&](Members& members) {
            into.command.settings.name = read_name_change(members.given("name"), settings);
            read_settings(members, all_settings, now, into.command.settings);
            read_remarks(members, into.remarks);
        });
        const JsonField root(json, faults);
        name_quota_override(root.member("quota"), current.state, is_record, into.command);
        auto& quota = into.command.settings.quota;
        if (keeps_zone && quota) quota->time_zone = settings.quota->time_zone;
    };
    return read_body_tree<ChangeKeyBody>(body, read);
}

Parsed<ScopesBody> parse_scopes(std::string_view body, const PastKey& current, Timestamp now) {
    const auto read = [&](JsonValue& json, FaultList& faults, ScopesBody& into) {
        into.revision = take_what_was_read(json, current, now, settings_members, faults);
        read_members({json, faults}, [&](Members& members) {
            into.scopes = read_scopes(members.required("scopes"));
            into.all = members.optional("all").boolean();
            read_remarks(members, into.remarks);
        });
    };
    return read_body_tree<ScopesBody>(body, read);
}

}}  // namespace keyledger::http
