#include "http/reports/event_reports.hpp"

#include "http/text/json_build.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

constexpr std::string_view system_workspace = "system";
constexpr std::string_view actor_name_place = "/actor/identity/name";

const JsonValue& data_of(const JsonValue& event) {
    static const JsonValue none;
    const JsonValue* const data = event.find("data");
    return data ? *data : none;
}

std::uint64_t whole_ms(Duration duration) {
    return static_cast<std::uint64_t>(std::max(duration, Duration::zero()).count());
}

JsonValue after_by(const std::optional<Timestamp>& time, Timestamp revoked) {
    return time ? json_number(whole_ms(*time - revoked)) : JsonValue{};
}

// Compares an event's JSON, place by place.
class Agreement {
public:
    Agreement(const JsonValue& proved, const JsonValue& shown, const JsonValue& undisclosed) {
        for (const JsonValue& place : items_at(undisclosed, "erased")) erasable_.insert(place.text);
        for (const JsonValue& place : items_at(shown, "erased")) erased_.insert(place.text);
        for (const JsonValue& place : items_at(proved, "erased")) unknown_.insert(place.text);
    }

    bool holds(const JsonValue& proved, const JsonValue& shown, const std::string& place) const {
        // The name belongs to another key, so shown_without_proof() lists it.
        if (place == actor_name_place) return true;
        if (place == "/erased" || unknown_.contains(place)) return true;
        if (shown.kind == JsonKind::null && erased_.contains(place) && erasable_.contains(place))
            return true;
        const bool is_nested = proved.kind == JsonKind::object || proved.kind == JsonKind::array;
        if (!is_nested || proved.kind != shown.kind) return same(proved, shown);
        if (proved.items.size() != shown.items.size()) return false;
        for (std::size_t i = 0; i < proved.items.size(); ++i) {
            const JsonValue& left = proved.items[i];
            const bool is_list = proved.kind == JsonKind::array;
            const std::string name = is_list ? std::to_string(i) : left.name;
            if (left.name != shown.items[i].name) return false;
            if (!holds(left, shown.items[i], place + "/" + name)) return false;
        }
        return true;
    }

private:
    static bool same(const JsonValue& left, const JsonValue& right) {
        return left.kind == right.kind && left.text == right.text && left.truth == right.truth;
    }

    std::set<std::string> unknown_, erasable_, erased_;
};

}  // namespace

std::set<std::string> tokens_ended_by(const JsonValue& rotation, const JsonValue& key) {
    const std::optional<Timestamp> time = time_at(rotation, "time");
    std::set<std::string> hints;
    for (const JsonValue& secret : items_at(key, "secrets")) {
        const std::string hint = text_at(secret, "hint");
        if (hint == text_at(data_of(rotation), "hint") && time_at(secret, "createdAt") == time)
            return {};
        if (time_at(secret, "validUntil") == time) hints.insert(hint);
    }
    return hints;
}

RevocationFold::RevocationFold(JsonValue event, OldTokens old_tokens)
    : event_(std::move(event)),
      revoked_(time_at(event_, "time").value_or(Timestamp{})),
      old_tokens_(std::move(old_tokens)) {}

void RevocationFold::doubt(UnknownReasons refused, UnknownReasons accepted) {
    refused_.unknown.merge(refused);
    accepted_.unknown.merge(accepted);
}

std::string RevocationFold::key() const {
    return text_at(data_of(event_), "keyId");
}

std::uint64_t RevocationFold::seq() const {
    return number_at(event_, "seq").value_or(0);
}

void RevocationFold::take_row(After& after, Timestamp from, Timestamp first, Timestamp last,
                              std::uint64_t count) {
    if (last < from) return;
    const bool begins_after = first >= from;
    const Timestamp begin = begins_after ? first : last;
    after.count += begins_after ? count : 1;
    after.is_folded |= !begins_after && count > 2;
    after.first = std::min(after.first.value_or(begin), begin);
    after.last = std::max(after.last.value_or(last), last);
}

bool RevocationFold::take(const JsonValue& uses, const std::string& session) {
    const std::string id = session.empty() ? key() : session;
    for (const JsonValue& row : items_at(data_of(uses), "rows")) {
        if (text_at(row, "keyId") != id) continue;
        const std::uint64_t version = number_at(row, "secretVersion").value_or(0);
        if (!old_tokens_.empty() && !old_tokens_.contains(version)) continue;
        const std::optional<Timestamp> first = time_at(row, "first");
        const std::optional<Timestamp> last = time_at(row, "last");
        const std::optional<std::uint64_t> count = number_at(row, "count");
        if (!first || !last || !count) return false;
        if (*count == 0) continue;  // a charge, which a revoked key can get too
        const std::string outcome = text_at(row, "outcome");
        // In the revocation's own millisecond, the outcome tells which came first.
        if (outcome == "valid") take_row(accepted_, revoked_ + Duration(1), *first, *last, *count);
        if (outcome == "revoked") take_row(refused_, revoked_, *first, *last, *count);
    }
    return data_of(uses).find("rows") != nullptr;
}

JsonValue RevocationFold::item(const JsonValue& key) const {
    JsonValue item = json_object();
    copy_members(item, event_, {"seq", "time"});
    copy_members(item, data_of(event_), {"keyId"});
    copy_members(item, event_, {"workspace"});
    copy_members(item, key, {"owner", "name"});
    copy_members(item, event_, {"actor", "reason", "requestId"});
    copy_members(item, key, {"lastUsedAt"});
    const auto add_known = [&](std::string_view name, bool is_known, JsonValue value) {
        add_member(item, name, is_known ? std::move(value) : JsonValue{});
    };
    const bool has_accepted = accepted_.unknown.empty();
    // A gap long after the revocation is only named, or one crash would void all earlier rows.
    const bool has_refusals = has_accepted && !refused_.is_folded;
    add_known("refusedAfter", has_refusals, json_number(refused_.count));
    add_known("firstRefusedAt", has_refusals, json_time(refused_.first));
    add_member(item, "lastRefusedAt", json_time(refused_.last));
    add_known("firstRefusalMs", has_refusals, after_by(refused_.first, revoked_));
    add_known("acceptedAfter", has_accepted && !accepted_.is_folded, json_number(accepted_.count));
    add_known("acceptedAfterMs", has_accepted, after_by(accepted_.last, revoked_));
    std::set<std::string> hints;
    for (const auto& [version, hint] : old_tokens_) hints.insert(hint.empty() ? "imported" : hint);
    if (!hints.empty())
        add_member(item, "oldTokens", json_array(std::vector(hints.begin(), hints.end())));
    UnknownReasons unknown = refused_.unknown;
    unknown.insert(accepted_.unknown.begin(), accepted_.unknown.end());
    if (refused_.is_folded || accepted_.is_folded) unknown.insert("checks_folded");
    if (unknown.empty()) return item;
    add_member(item, "refusedAtLeast", json_number(refused_.count));
    add_member(item, "acceptedAtLeast", json_number(accepted_.count));
    add_member(item, "unknown", unknown_json(unknown));
    return item;
}

std::optional<JsonValue> access_log_item(const JsonValue& event, std::string_view workspace) {
    const JsonValue& data = data_of(event);
    const std::string of = text_at(data, "workspace");
    if (!workspace.empty() && !of.empty() && of != workspace) return {};
    JsonValue item = json_object();
    copy_members(item, event, {"seq", "time", "actor"});
    copy_members(item, data,
                 {"route", "workspace", "keyId", "filter", "from", "until", "events", "count",
                  "first", "last"});
    return item;
}

std::optional<JsonValue> privileged_item(const JsonValue& access, const std::string& workspace,
                                         bool was_asked_for) {
    const std::string scope = text_at(access, "scope");
    std::string why;
    if (was_asked_for) {
        why = "asked";
    } else if (scope.empty()) {
        why = "empty list";
    } else if (scope == "*" || scope.ends_with(":*")) {
        why = "wildcard";
    } else if (workspace == system_workspace) {
        why = "administers";
    } else if (access.find("heldScope")) {
        why = why_limited;
    } else {
        return {};
    }
    const bool is_pending = access.find("notBefore") != nullptr;
    JsonValue item = json_object();
    copy_members(item, access, {"keyId"});
    add_member(item, "workspace", json_text(workspace));
    copy_members(item, access, {"owner", "scope"});
    add_member(item, "why", json_text(is_pending ? why_pending : why));
    copy_members(item, access, {"sinceSeq", "since", "actor"});
    if (is_pending) copy_members(item, access, {"notBefore"});
    return item;
}

bool agrees(const JsonValue& proved, const JsonValue& shown, const JsonValue& undisclosed) {
    return Agreement(proved, shown, undisclosed).holds(proved, shown, "");
}

std::vector<std::string> shown_without_proof(const JsonValue& proved, const JsonValue& shown) {
    std::set<std::string> erased;
    for (const JsonValue& place : items_at(shown, "erased")) erased.insert(place.text);
    std::vector<std::string> places;
    for (const JsonValue& place : items_at(proved, "erased"))
        if (!erased.contains(place.text)) places.push_back(place.text);
    const JsonValue* actor = shown.find("actor");
    const JsonValue* identity = actor ? actor->find("identity") : nullptr;
    if (identity && !text_at(*identity, "name").empty()) places.emplace_back(actor_name_place);
    return places;
}

}}  // namespace keyledger::http
