#pragma once
// What the program says when the system refuses it memory.

#include <exception>

namespace keyledger { inline namespace tools {

// From now on, a failed allocation throws an exception that explains itself, so a server still
// fails only the request that needed it. If no code catches it, on any thread, the program prints
// the explanation and exits with code 1. Call this before the first thread starts.
void explain_lack_of_memory();

// Prints the explanation if the exception means that memory ran out. Allocates nothing.
bool report_lack_of_memory(const std::exception& error);

// The same after a command has failed, if any allocation was refused: its own message may only name
// the consequence.
void report_refused_allocation();

}}  // namespace keyledger::tools
