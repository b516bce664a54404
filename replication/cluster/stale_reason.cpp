#include "replication/cluster/stale_reason.hpp"

namespace keyledger { inline namespace replication {

std::string_view to_text(StaleReason reason) {
    switch (reason) {
        case StaleReason::not_a_member:
            return "not_a_member";
        case StaleReason::disk_stalled:
            return "disk_stalled";
        case StaleReason::clock_off:
            return "clock_off";
        case StaleReason::cut_off:
            return "cut_off";
        case StaleReason::no_majority:
            return "no_majority";
        case StaleReason::no_leader:
            return "no_leader";
        case StaleReason::leader_unreachable:
            return "leader_unreachable";
        case StaleReason::old_format:
            return "old_format";
        case StaleReason::too_slow:
            return "too_slow";
        case StaleReason::catching_up:
            return "catching_up";
    }
    return "";
}

StaleReason stale_reason(const Standing& standing) {
    if (!standing.is_member) return StaleReason::not_a_member;
    if (standing.is_silent) return StaleReason::disk_stalled;
    if (!standing.votes && standing.voters_reached == 0) return StaleReason::cut_off;
    if (2 * standing.voters_reached <= standing.voters) return StaleReason::no_majority;
    // Said by a leader that may be gone since; one that is there says it again.
    if (standing.is_clock_off) return StaleReason::clock_off;
    if (!standing.knows_leader) return StaleReason::no_leader;
    if (!standing.reaches_leader) return StaleReason::leader_unreachable;
    if (standing.has_old_format) return StaleReason::old_format;
    return standing.is_slow ? StaleReason::too_slow : StaleReason::catching_up;
}

}}  // namespace keyledger::replication
