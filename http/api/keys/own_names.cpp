#include "http/api/keys/own_names.hpp"

#include "ledger/rules/key_fields.hpp"
#include "ledger/values/identifiers.hpp"

#include <algorithm>
#include <array>

namespace keyledger { inline namespace http {
namespace {

constexpr std::string_view scopes_name = "scopes", resource_name = "resource";
constexpr std::string_view bound_to = "resource.";
constexpr std::array<std::string_view, 4> reserved_body_members{"environment", "scopes", "reason",
                                                                "force"};

JsonValue text_member(std::string_view name, std::string_view text) {
    JsonValue value;
    value.kind = JsonKind::string;
    value.name = name;
    value.text = text;
    return value;
}

// "agent_123" becomes {"kind": "agent", "id": "agent_123"}.
void bind(JsonValue& id, std::string_view kind) {
    JsonValue resource;
    resource.kind = JsonKind::object;
    id.name = "id";
    resource.items = {text_member("kind", kind), std::move(id)};
    id = std::move(resource);
}

}  // namespace

bool is_named_member(std::string_view text) {
    return text == scopes_name ||
           (text.starts_with(bound_to) && is_name(text.substr(bound_to.size())));
}

bool is_free_name(std::string_view text) {
    // The names of extensions stay free, since a workspace may have taken one before it existed.
    for (const FieldFacts& field : field_facts)
        if (field.name == text && !field.is_in(extension_settings)) return false;
    return is_name(text) &&
           std::ranges::find(reserved_body_members, text) == reserved_body_members.end();
}

OwnNames::OwnNames(const WorkspaceDocument& workspace) {
    if (!workspace.errors) return;
    for (const auto& name : workspace.errors->names)
        if (is_named_member(name.first)) names_.push_back(name);
    if (!names_.empty()) environment_ = workspace.environments.front().name;
}

void OwnNames::to_ours(JsonValue& body) {
    if (names_.empty() || body.kind != JsonKind::object) return;
    for (const auto& [ours, theirs] : names_) {
        const bool is_resource = ours != scopes_name;
        const std::string_view name = is_resource ? resource_name : scopes_name;
        const auto member = std::ranges::find(body.items, theirs, &JsonValue::name);
        if (member == body.items.end() || body.find(name)) continue;
        const bool is_bound = is_resource && member->kind != JsonKind::null;
        if (is_bound) bind(*member, std::string_view(ours).substr(bound_to.size()));
        member->name = name;
        moved_.emplace_back(is_bound ? "/resource/id" : "/" + std::string(name), "/" + theirs);
    }
    if (!body.find("environment")) body.items.push_back(text_member("environment", environment_));
}

std::string OwnNames::to_theirs(std::string pointer) const {
    for (const auto& [ours, theirs] : moved_) {
        const bool is_there = pointer.starts_with(ours) &&
                              (pointer.size() == ours.size() || pointer[ours.size()] == '/');
        if (is_there) return pointer.replace(0, ours.size(), theirs);
    }
    return pointer;
}

FaultList OwnNames::to_theirs(const std::vector<FieldFault>& faults) const {
    FaultList list;
    for (const FieldFault& fault : faults)
        list.add(to_theirs(fault.pointer), fault.problem, fault.arguments, fault.place);
    return list;
}

}}  // namespace keyledger::http
