#pragma once
// How far an import is, in a small file, so that another run can go on.

#include "http/import/import_journal.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace tools {

// Where the state of an import of `file` stands: beside the file, or, where nothing can be written
// there, among the states that programs keep for this user. Empty if there is no such place.
std::string import_state_file(const std::string& file);

std::string to_text(const ImportState& state);
// Nothing for what to_text did not write.
std::optional<ImportState> parse_import_state(std::string_view text);

// Replaces `file` in one step, so that a crash leaves the old one or the new one. Durable when it
// returns. An empty text is good, else why it failed.
std::string write_import_state(const std::string& file, const ImportState& state);

}}  // namespace keyledger::tools
