#pragma once
// Every command of the program. Parsing, dispatch, help and completion all come from this table.

#include "tools/keyledger/cli/command_line.hpp"

#include <algorithm>
#include <array>
#include <span>

namespace keyledger { inline namespace tools {

// A command is NOUN VERB [ID], or one word. Collections are plural, and their verbs are list, get,
// create, update and delete; `set` creates or changes, and any other verb names an action.
CommandTable commands_table();

// The parts of the table follow. Each has its own file and namespace, because many of their flags
// have the same names.

// Commands that ask a running server: what is about keys, and the others.
std::span<const CommandRow> key_command_rows();
std::span<const CommandRow> client_command_rows();
// `keyledger accounts`, and the commands of `keys` that concern a quota's balance.
std::span<const CommandRow> limit_command_rows();
// `keyledger customers` and `keyledger statements`.
std::span<const CommandRow> customer_command_rows();
// `keyledger usage`.
std::span<const CommandRow> usage_command_rows();
// `keyledger plans`.
std::span<const CommandRow> plan_command_rows();
// Those of `keyledger cluster`.
std::span<const CommandRow> cluster_command_rows();
// `keyledger edges`.
std::span<const CommandRow> edge_command_rows();
std::span<const CommandRow> review_command_rows();
// `keyledger retention` and `keyledger archive`.
std::span<const CommandRow> retention_command_rows();
// `keyledger erase` and `keyledger erasures`.
std::span<const CommandRow> erasure_command_rows();
// `keyledger webhooks` and `keyledger leaks`.
std::span<const CommandRow> webhook_command_rows();
// `keyledger login`, `people`, `workloads` and `identity`.
std::span<const CommandRow> identity_command_rows();
// `keyledger apply`.
std::span<const CommandRow> apply_command_rows();
// Those of `keyledger audit`.
std::span<const CommandRow> audit_command_rows();
// `keyledger backups` and `keyledger restore`.
std::span<const CommandRow> backup_command_rows();

template <std::size_t First, std::size_t Second, std::size_t Third>
constexpr auto concatenated(const CommandFlag (&first)[First], const CommandFlag (&second)[Second],
                            const CommandFlag (&third)[Third]) {
    std::array<CommandFlag, First + Second + Third> all{};
    std::ranges::copy(first, all.begin());
    std::ranges::copy(second, all.begin() + First);
    std::ranges::copy(third, all.begin() + First + Second);
    return all;
}

// For a list that isn't paged. Those with ClientUse::lists have CSV anyway.
inline constexpr std::string_view csv_output[] = {"csv"};

// For commands that print text in a pipe too, because existing scripts read it.
inline constexpr CommandFlag text_output_flag = {
    .name = "output", .value = "FORMAT", .help = "json, ndjson or table [table]", .letter = 'o'};
inline constexpr CommandFlag denied_checks_flag = {"denied", "", "Only denied checks"};
inline constexpr CommandFlag checks_since_flag = {"since", "TIME",
                                                  "Only from this time on, such as -1h"};
inline constexpr CommandFlag checks_limit_flag = {
    "limit", "NUMBER", "Maximum number of lines [50, or all with --since]"};
inline constexpr CommandFlag no_wait_flag = {"no-wait", "",
                                             "Return before all nodes and edges have the change"};
inline constexpr CommandFlag as_of_flag = {"as-of", "SEQ|TIME",
                                           "As of this event or time, instead of now"};
inline constexpr CommandFlag time_zone_flag = {
    "time-zone", "ZONE", "Time zone of a calendar quota, such as Europe/Madrid [UTC]"};
inline constexpr CommandFlag anchor_flag = {
    "anchor", "DAY", "Day on which the quota's month, week or year starts: 17, sunday or 03-17"};
inline constexpr CommandFlag meter_units_flag =
    repeatable({"meter", "METER=UNITS", "Units of a meter, such as emails=3; repeatable"});
inline constexpr CommandFlag credited_meter_flag =
    only_once({"meter", "METER", "The customer's meter that gets the credits [cost]"});
inline constexpr CommandFlag named_limit_flag = repeatable(
    {"named-limit", "NAME:FIELDS", "Such as daily:limit=100; 'daily:' removes it; repeatable"});
constexpr CommandFlag cost_flag(std::string_view help) {
    return {.name = "cost", .value = "NUMBER", .help = help, .is_needed = true, .unless = "meter"};
}
inline constexpr CommandFlag overage_flag = {
    "overage", "N|unlimited", "Units that a customer may use beyond the quota, to be billed [0]"};
inline constexpr CommandFlag overdraft_flag = {
    "overdraft", "N|N%", "Units of the quota that each node may allow without asking [0]"};
inline constexpr CommandFlag quota_lease_flag = {
    "quota-lease", "BOOL", "With true, each node reserves up to 1% of the quota [false]"};
inline constexpr CommandFlag fields_file_flag = {
    "file", "FILE", "JSON file with these fields, named as in the API; - reads standard input"};

}}  // namespace keyledger::tools
