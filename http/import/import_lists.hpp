#pragma once
// Lists in a cell, and the permissions of other systems as scopes.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

// Reads a list as JSON has it, as PostgreSQL does ({a,"b c"}), or with commas, semicolons or
// blanks.
// {"files": ["read"]} is the list files:read. Returns nothing for any other JSON.
std::optional<std::vector<std::string>> list_in_cell(std::string_view cell);

// Makes RESOURCE:NAME of a permission that isn't a scope already. Returns nothing if that would
// change its meaning.
std::optional<std::string> scope_of_permission(std::string name, const std::string& resource);

}}  // namespace keyledger::http
