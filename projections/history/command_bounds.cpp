#include "projections/history/command_bounds.hpp"

#include <string_view>
#include <vector>

namespace keyledger { inline namespace projections {
namespace {

// The events of a command have the same request ID, apart from prefixes that end with a colon.
std::string_view bare_request_id(const PastEvent& past) {
    const std::string_view id = past.event.envelope.request_id;
    return id.substr(id.rfind(':') + 1);
}

}  // namespace

bool CommandBounds::are_of_one_command(std::uint64_t earlier, std::uint64_t later) {
    const std::optional<PastEvent> first = read(earlier);
    if (!first) return false;
    std::vector<std::uint64_t> passed;
    std::uint64_t seq = later;
    while (seq > earlier) {
        if (const auto known = continues_.find(seq); known != continues_.end()) {
            seq = known->second;
            continue;
        }
        const std::optional<PastEvent> past = read(seq);
        if (!past || past->event.envelope.command_events > 0) break;
        // Callers can repeat a request ID, so it only saves reading a long command to its start.
        if (bare_request_id(*past) != bare_request_id(*first)) break;
        passed.push_back(seq--);
    }
    for (const std::uint64_t one : passed) continues_[one] = seq;
    return seq <= earlier;
}

std::optional<PastEvent> CommandBounds::read(std::uint64_t seq) {
    ++events_read_;
    return history_.event(seq);
}

}}  // namespace keyledger::projections
