#pragma once
// Which cells of a report's row are personal, and where the ledger commits to their values.

#include "http/text/json_build.hpp"
#include "ledger/rules/event.hpp"

#include <functional>

namespace keyledger { inline namespace tools {

struct PersonalCell {
    std::string_view cell;     // such as "actor.address"
    std::string_view name;     // as in PersonalValue
    std::optional<KeyId> key;  // whose setting it is; otherwise it is in the event's envelope
    std::uint64_t seq = 0;     // of the row's event
    std::uint64_t as_of = UINT64_MAX;  // if the row shows the key before the report's moment
};

inline constexpr std::string_view actor_name_cell = "actor.identity.name";

// Also visits those that are null, with an empty value.
void each_personal_cell(
    std::span<const MemberRef> item,
    const std::function<void(const PersonalCell& cell, const std::string& value)>& visit);

// What is certain to be left of a value after a CSV file and a spreadsheet have held it.
std::string as_saved_cell(std::string_view value);

}}  // namespace keyledger::tools
