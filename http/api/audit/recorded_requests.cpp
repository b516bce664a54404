#include "http/api/audit/recorded_requests.hpp"

#include <algorithm>
#include <optional>
#include <variant>

namespace keyledger { inline namespace http {
namespace {

bool asks_for_audit_trail(const EventFilter& filter) {
    if (filter.types.empty()) return filter.actor || filter.address;
    return std::ranges::any_of(filter.types, [](const std::string& type) {
        return type == RequestAnswered::event_kind.name || type == SettingsStated::event_kind.name;
    });
}

// Whether no server answered a request before the move at `seq`. Some releases left the move to the
// first start, and a ledger that they never started is moved right after the stop of its `init`.
bool is_before_first_request(const History& history, std::uint64_t seq) {
    if (seq <= 1) return true;
    const auto first = history.event(0), before = history.event(seq - 1), move = history.event(seq);
    if (!first || !before || !move || !holds_alternative<FormatRaised>(move->event.body))
        return false;
    const auto* init = get_if<LedgerStarted>(&first->event.body);
    if (const auto* stop = get_if<LedgerStopped>(&before->event.body))
        return init != nullptr && stop->node == init->node && stop->boot == init->boot;
    const Envelope& envelope = move->event.envelope;
    return holds_alternative<LedgerStarted>(before->event.body) &&
           envelope.actor.kind == ActorKind::system && envelope.request_id.empty();
}

}  // namespace

std::string requests_since_text(const AdminDoor& door, const EventFilter& filter,
                                std::uint64_t begin) {
    if (!asks_for_audit_trail(filter)) return {};
    const auto formats = door.tables().formats();
    if (!formats->records_requests()) return "never";
    const auto& since = formats->requests_since;
    // Unrecorded requests may lie between `filter.since` and the first event after it.
    const bool begins_later = filter.since ? *filter.since >= since.time : begin >= since.seq;
    if (begins_later || is_before_first_request(door.history(), since.seq)) return {};
    return to_rfc3339(since.time);
}

}}  // namespace keyledger::http
