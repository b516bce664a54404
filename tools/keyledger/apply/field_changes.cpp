#include "tools/keyledger/apply/field_changes.hpp"

#include "http/text/json_build.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/sha256.hpp"

#include <algorithm>

namespace keyledger { inline namespace tools {

namespace {

// Turns a list of objects with distinct names into an object, and any other value into null.
JsonValue keyed_by_name(const JsonValue& list) {
    if (list.kind != JsonKind::array) return {};
    JsonValue keyed = json_object();
    for (const JsonValue& item : list.items) {
        const std::string name = text_at(item, "name");
        if (name.empty() || keyed.find(name)) return {};
        add_member(keyed, name, without_fields(item, {"name"}));
    }
    return keyed;
}

JsonValue shared_names(const JsonValue& object, const JsonValue& other) {
    std::vector<std::string> names;
    for (const JsonValue& member : object.items)
        if (other.find(member.name)) names.push_back(member.name);
    return json_array(names);
}

// A logo would bury the other changes under pages of base64.
void shorten_logos(JsonValue& value) {
    for (JsonValue& item : value.items) shorten_logos(item);
    if ((value.name != "logo" && value.name != "darkLogo") || !value.text.starts_with("data:"))
        return;
    value.text = "image " + to_hex(ledger::view_of(sha256(value.text))).substr(0, 16);
}

struct FieldChangeList {
    std::vector<std::string> lines;

    void add_members(const std::string& start, const char* end, const JsonValue& before,
                     const JsonValue& after) {
        for (const JsonValue& member : after.items) {
            const std::string path = start + member.name + end;
            if (const JsonValue* old = before.find(member.name))
                add(path, *old, member);
            else
                lines.push_back("+ " + path + ": " + to_json(member));
        }
        for (const JsonValue& old : before.items)
            if (!after.find(old.name))
                lines.push_back("- " + start + old.name + end + ": " + to_json(old));
    }

    void add(const std::string& path, const JsonValue& before, const JsonValue& after) {
        if (is_same_json(before, after)) return;
        if (before.kind == JsonKind::object && after.kind == JsonKind::object)
            return add_members(path + ".", "", before, after);
        const JsonValue old = keyed_by_name(before), now = keyed_by_name(after);
        if (old.kind == JsonKind::null || now.kind == JsonKind::null)
            return lines.push_back("~ " + path + ": " + to_json(before) + " -> " + to_json(after));
        add_members(path + "[", "]", old, now);
        add("order of " + path, shared_names(old, now), shared_names(now, old));
    }
};

}  // namespace

bool is_same_json(const JsonValue& left, const JsonValue& right) {
    if (left.kind != right.kind || left.truth != right.truth || left.text != right.text ||
        left.items.size() != right.items.size())
        return false;
    if (left.kind != JsonKind::object)
        return std::ranges::equal(left.items, right.items, is_same_json);
    return std::ranges::all_of(left.items, [&](const JsonValue& member) {
        const JsonValue* other = right.find(member.name);
        return other && is_same_json(member, *other);
    });
}

JsonValue without_fields(JsonValue object, std::initializer_list<std::string_view> names) {
    std::erase_if(object.items, [&](const JsonValue& member) {
        return std::ranges::count(names, member.name) > 0;
    });
    return object;
}

std::vector<std::string> field_changes(const JsonValue& before, const JsonValue& after) {
    FieldChangeList list;
    JsonValue old = before, now = after;
    shorten_logos(old);
    shorten_logos(now);
    list.add_members("", "", old, now);
    return list.lines;
}

JsonValue patch_between(const JsonValue& before, const JsonValue& after) {
    if (before.kind != JsonKind::object || after.kind != JsonKind::object) return after;
    JsonValue patch = json_object();
    for (const JsonValue& member : after.items) {
        const JsonValue* old = before.find(member.name);
        if (!old || !is_same_json(*old, member))
            add_member(patch, member.name, old ? patch_between(*old, member) : member);
    }
    for (const JsonValue& old : before.items)
        if (!after.find(old.name)) add_member(patch, old.name, {});
    return patch;
}

}}  // namespace keyledger::tools
