#pragma once
// What the document of GET /v1/cluster says to people, and to a command that waits. Pure.

#include "http/json/json_document.hpp"
#include "tools/keyledger/terminal/exit_codes.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace tools {

// Whoever lags for longer has not caught up.
inline constexpr std::chrono::milliseconds lag_small{1'000};

// A line on the whole, and one for each node.
std::string cluster_text(const JsonValue& cluster, const JsonValue& program = {});

// Whether the node that was asked belongs to it still.
bool has_member(const JsonValue& cluster);
// Whether a node is known not to have caught up.
bool has_lag(const JsonValue& node);

// How far a node's clock is ahead, or behind if negative, if it is so much that the node gets no
// read lease, and answers no checks.
std::optional<std::chrono::milliseconds> clock_skew(const JsonValue& node);

// "12 GiB", "340 MiB".
std::string room_text(std::uint64_t bytes);
// What is wrong with a node's disk, such as "nearly full (340 MiB free): no new keys can be
// created"; empty if it has enough room, or this is unknown.
std::string disk_problem(const JsonValue& node);
bool is_disk_stalled(const JsonValue& node);

// The node of that id; null if it is no member.
const JsonValue* member_of(const JsonValue& cluster, std::string_view node);
bool leads(const JsonValue& cluster, std::string_view node);
// Whether one leads, and all others are live.
bool is_whole(const JsonValue& cluster);
// Whether one that votes could lead in that one's place.
bool has_other_voter(const JsonValue& cluster, std::string_view node);

// Whether a node can stand in for another by now.
struct Replacement {
    enum class State : std::uint8_t { ready, not_yet, never } state = State::ready;
    std::string why;                         // what is waited for, or what is in the way
    ExitCode exit_code = ExitCode::success;  // of never
};
Replacement judge_replacement(const JsonValue& cluster, std::string_view old_node,
                              std::string_view new_node);

}}  // namespace keyledger::tools
