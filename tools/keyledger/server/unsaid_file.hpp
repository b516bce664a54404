#pragma once
// DIR/unsaid: what a node had to say when it stopped and nobody could be told, such as its last
// uses.
//
//   (size:u32 command)*        replication/cluster/passed_command.hpp has the form of a command

#include "ledger/rules/command.hpp"

#include <spdlog/fwd.h>

#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

// On the disk when it returns. Where there is nothing, there is no file.
void write_unsaid_file(const std::string& data, const std::vector<Submission>& unsaid,
                       spdlog::logger& logger);

// What it holds. It may have been said all the same: whoever decides it knows a repeat.
std::vector<Submission> read_unsaid_file(const std::string& data, spdlog::logger& logger);

// All of it is in the ledger by now.
void remove_unsaid_file(const std::string& data);

}}  // namespace keyledger::tools
