// JSON Merge Patch, RFC 7396 (declared in json_document.hpp).

#include "http/json/json_document.hpp"

#include <unordered_map>
#include <utility>

namespace keyledger { inline namespace http {

void merge_patch(JsonValue& target, const JsonValue& patch) {
    if (patch.kind != JsonKind::object) {
        std::string name = std::move(target.name);
        target = patch;
        target.name = std::move(name);
        return;
    }
    if (target.kind != JsonKind::object) {
        target = JsonValue{.kind = JsonKind::object,
                           .truth = false,
                           .text = {},
                           .name = std::move(target.name),
                           .items = {}};
    }
    std::unordered_map<std::string_view, const JsonValue*> changes;
    for (const JsonValue& member : patch.items) changes.emplace(member.name, &member);
    std::vector<JsonValue> kept;
    kept.reserve(target.items.size());
    for (JsonValue& member : target.items) {
        const auto change = changes.find(member.name);
        if (change != changes.end()) {
            const JsonValue& value = *change->second;
            changes.erase(change);
            if (value.kind == JsonKind::null) continue;
            merge_patch(member, value);
        }
        kept.push_back(std::move(member));
    }
    target.items = std::move(kept);
    for (const JsonValue& member : patch.items) {
        if (member.kind == JsonKind::null || !changes.contains(member.name)) continue;
        JsonValue& added = target.items.emplace_back();
        added.name = member.name;
        merge_patch(added, member);
    }
}

}}  // namespace keyledger::http
