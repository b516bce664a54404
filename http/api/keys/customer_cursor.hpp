#pragma once
// The cursor in a portal customer's list of keys.
//
// A place in the workspace would tell customers how many keys there are, and a count of their own
// keys shifts when one changes its owner. So the cursor names the last key that was shown.

#include "projections/history/history.hpp"
#include "projections/tables/tables.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

inline constexpr std::size_t customer_cursor_bytes = 32;

// Both calls read the log.
struct CustomerCursors {
    const Tables& tables;
    const History& history;
    const WorkspaceEntry& workspace;
    std::string_view owner;

    // Nothing if the log can't be read.
    std::optional<std::string> text_of(std::size_t place) const;
    // Nothing unless text_of() made the text, for the same workspace and owner.
    std::optional<std::size_t> place_of(std::string_view text) const;
};

}}  // namespace keyledger::http
