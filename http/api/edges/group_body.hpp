#pragma once
// The request bodies that create and change an edge group.

#include "http/json/field_fault.hpp"
#include "http/requests/bodies.hpp"
#include "ledger/rules/command.hpp"

#include <cstdint>
#include <optional>
#include <string_view>

namespace keyledger { inline namespace http {

struct GroupBody {
    ChangeEdgeGroup stated{};  // without the group's id and token
    std::optional<std::uint64_t> revision{};
    Remarks remarks{};
};

Parsed<GroupBody> parse_new_group(std::string_view body);
// Read-only members are ignored, so that a client can send back the document that it got.
Parsed<GroupBody> parse_group_patch(std::string_view body);
Parsed<GroupBody> parse_group_rotation(std::string_view body);

}}  // namespace keyledger::http
