#pragma once
// What the completion scripts of all shells are made of, from the tables of commands and settings.

#include "tools/keyledger/cli/command_line.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace tools {

struct CompletedWord {
    std::string word;
    std::string help;  // empty for the first word of several commands
};
// The words that may come next after `before` ("" at the start, "config" after that), in order.
std::vector<CompletedWord> words_after(CommandTable table, std::string_view before);
// The first words of commands of two, in order.
std::vector<std::string> command_groups(CommandTable table);

struct CompletedFlag {
    std::string name;  // without its dashes
    char letter = 0;
    std::string value;  // what help calls the value; empty for a switch
    std::string help;
    std::vector<std::string> words;  // what the value may be; empty: anything
    std::string_view names{};        // "workspaces" or "plans", if the server knows the values
};
// All that a command takes, and --help.
std::vector<CompletedFlag> completed_flags(const CommandRow& row);
// Like CompletedFlag::names, for the command's argument.
std::string_view argument_names(const CommandRow& row);
// Whether files are what the value may be.
bool names_file(const CompletedFlag& flag);

}}  // namespace keyledger::tools
