#pragma once
// A workspace whose own API makes keys with other member names can have them understood here. They
// stand among the `names` of its error dialect:
//
//   "scopes": "permissions"         the list of scopes
//   "resource.agent": "agentId"     the id of the agent that a key is bound to; null for none
//
// In such a workspace `environment` may be left out, and is the first one.

#include "http/json/field_fault.hpp"
#include "http/json/json_document.hpp"
#include "ledger/rules/workspace.hpp"

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {

// "scopes", or "resource." and a kind.
bool is_named_member(std::string_view text);
// What such a member can be called: a name that no member of a key has already.
bool is_free_name(std::string_view text);

// Of one request.
class OwnNames {
public:
    OwnNames() = default;
    explicit OwnNames(const WorkspaceDocument& workspace);

    bool empty() const { return names_.empty(); }

    // Gives the members of `body` the names that they have here. One that is there by both names
    // stays as it is.
    void to_ours(JsonValue& body);
    // Where something stands in the body as it was sent, of where it stands now.
    std::string to_theirs(std::string pointer) const;
    FaultList to_theirs(const std::vector<FieldFault>& faults) const;

private:
    std::vector<std::pair<std::string, std::string>> names_;  // ours, theirs
    std::string environment_;
    std::vector<std::pair<std::string, std::string>> moved_;  // pointers: ours, theirs
};

}}  // namespace keyledger::http
