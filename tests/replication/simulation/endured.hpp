#pragma once
// The summary of a simulation: its simulated time, and its faults.

#include "tests/replication/simulation/simulated_time.hpp"

#include <cstdint>
#include <iomanip>
#include <map>
#include <ostream>
#include <string_view>

namespace keyledger {

struct Endured {
    Millis time{0};                                    // on the simulated clock
    std::map<std::string_view, std::uint64_t> faults;  // how often, by kind

    void add(const Endured& life) {
        time += life.time;
        for (const auto& [kind, count] : life.faults) faults[kind] += count;
    }
};

inline std::ostream& operator<<(std::ostream& out, const Endured& endured) {
    const std::chrono::duration<double, std::ratio<3600>> hours = endured.time;
    out << std::fixed << std::setprecision(2) << hours.count() << " simulated hours; faults:";
    for (const char* separator = " "; const auto& [kind, count] : endured.faults) {
        out << separator << count << " " << kind;
        separator = ", ";
    }
    return out;
}

}  // namespace keyledger
