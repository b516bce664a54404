#pragma once
// An answer that is no success: what the program ends with, and what it says.

#include "http/calls/call_failure.hpp"
#include "tools/keyledger/cli/command_line.hpp"
#include "tools/keyledger/terminal/exit_codes.hpp"

#include <string>
#include <string_view>

namespace keyledger { inline namespace tools {

ExitCode exit_code_of(FailureKind kind);
// 0 is no answer at all.
ExitCode exit_code_of(int status);

// The flag that a member, a parameter or a header came from: "--rate-limit (/rateLimit/window)" for
// "/rateLimit/window", "--as-of" for "asOf", "--if-match" for "If-Match". `place` as it is where
// the command was not given such a flag.
std::string flag_at(const CommandLine& line, std::string_view place);

// For a command that creates something from flags alone: the flag or argument that supplies the
// member at `place`, even if it was left out. Otherwise `place` as it is.
std::string source_of_member(const CommandLine& line, std::string_view place);

// What a server says to who writes a body, to who writes flags: `"force": true` is --force, where
// the command has that.
std::string said_by_flags(const CommandLine& line, std::string text);

}}  // namespace keyledger::tools
