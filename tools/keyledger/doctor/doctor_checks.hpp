#pragma once
// What `keyledger doctor` looks at on its own machine, thing by thing. Thresholds have their names
// in the .cpp.

#include "tools/keyledger/settings/settings.hpp"

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace tools {

enum class Health : std::uint8_t { ok, warn, fail };

struct Finding {
    Health health = Health::ok;
    std::string subject;  // "disk sync"
    std::string what;     // what was seen
    std::string advice;   // what to do; empty where all is well
};

std::string_view to_text(Health health);

// From what was measured: pure.
Finding judge_sync(std::chrono::microseconds median);
Finding judge_room(std::uint64_t bytes_free, std::uint64_t low_bytes);
// How long the free space of a server's disk lasts.
Finding judge_filling(std::uint64_t bytes_free, std::chrono::seconds full_in);
Finding judge_file_limit(std::uint64_t files_max, std::uint64_t connections_max);
// `difference` is the server's clock less this one.
Finding judge_clock(std::string subject, std::chrono::milliseconds difference);
// Why a stopped ledger can't be read; `is_damage`: the system refused nothing.
Finding judge_ledger_fault(std::string what, bool is_damage, const std::string& data);

// These look. A data directory that holds no ledger is one finding, that fails.
std::vector<Finding> look_at_directory(const Settings& settings);
std::vector<Finding> look_at_edge_directory(const Settings& settings);
Finding look_at_file_limit(std::uint64_t connections_max);

}}  // namespace keyledger::tools
