#pragma once
// Runs another program without a shell, because the container image has none.

#include "ledger/base/result.hpp"
#include "tools/keyledger/terminal/failure.hpp"

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace tools {

// Splits at blanks, with a shell's quotes and backslashes. Returns nothing if a quote stays open.
std::optional<std::vector<std::string>> split_command(std::string_view command);

// Returns the standard output of a program that succeeds within both limits. The program shares
// our standard error, and gets no input and none of the variables KEYLEDGER_*.
Result<std::string, Failure> program_output(std::vector<std::string> words, std::size_t bytes_max,
                                            std::chrono::seconds time);

}}  // namespace keyledger::tools
