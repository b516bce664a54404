#pragma once
// Up to which format each node reads the ledger, and up to which events may be written, as the
// events tell of it (ledger_format.hpp has what the formats are).

#include "ledger/rules/event.hpp"
#include "ledger/rules/member_node.hpp"
#include "ledger/rules/retention.hpp"
#include "ledger/values/ledger_format.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <vector>

namespace keyledger { inline namespace ledger {

struct NodeFormats {
    // The ledger's format. It never goes back, since what was written by it stays: who can't read
    // it has no place in the cluster any more.
    std::uint32_t agreed = ledger_format_oldest;
    std::map<std::uint64_t, std::uint32_t> said;  // by node, at its newest start
    // The event that moved the ledger to audit_trail_format. Its seq is 0 if there is none yet, and
    // 1 if the ledger was created in that format or a later one, since its start is event 0.
    struct Since {
        std::uint64_t seq = 0;
        Timestamp time{};
        friend bool operator==(const Since&, const Since&) = default;
    } requests_since{};

    bool records_requests() const { return agreed >= audit_trail_format; }
    // The oldest, of one that has not started yet: an older program may be what starts there.
    std::uint32_t of(std::uint64_t node) const;
    friend bool operator==(const NodeFormats&, const NodeFormats&) = default;
};

// The least that all members, voters and edges, read now, or the one node that has no others beside
// it. It goes back where one is started with an older program, as long as the ledger's own format
// lets it.
std::uint32_t read_by_all(const NodeFormats& formats, const MemberNodes& members);

// Who holds the ledger: all members, or the one node that has no others beside it.
std::vector<std::uint64_t> nodes_with_ledger(const NodeFormats& formats,
                                             const MemberNodes& members);

// The format that a ledger has from this event on, at least.
std::uint32_t format_of(const EventBody& body);
template <class Fact, class = decltype(Fact::event_kind)>
std::uint32_t format_of(const Fact&) {
    // These exist only with a WebhookSet or a DetailsRemoved, which raises the format.
    if (OneOf<Fact, NoticeRaised, DeliveriesStated, EventRemoved>) return ledger_format_oldest;
    return Fact::event_kind.format;
}
// For these it depends on the content.
std::uint32_t format_of(const FormatRaised& raised);
std::uint32_t format_of(const KeyCreated& created);
std::uint32_t format_of(const KeysUsed& used);
std::uint32_t format_of(const UsageSummarized& summarized);
std::uint32_t format_of(const StatementsPosted& posted);
std::uint32_t format_of(const ValuesErased& erased);
std::uint32_t format_of(const KeyChanged& changed);
std::uint32_t format_of(const KeyCredited& credited);
std::uint32_t format_of(const KeySuspended& suspended);
std::uint32_t format_of(const NoticeRaised& raised);
std::uint32_t format_of(const WebhookSet& set);
std::uint32_t format_of(const ReviewDecided& decided);
std::uint32_t format_of(const ReviewClosed& closed);
std::uint32_t format_of(const PlanSet& set);
std::uint32_t format_of(const WorkspaceCreated& created);
std::uint32_t format_of(const WorkspaceChanged& changed);

// `members` are those after the event.
void evolve(NodeFormats& formats, const LedgerStarted& started, const MemberNodes& members);
void evolve(NodeFormats& formats, const NodeRemoved& removed, const MemberNodes& members);
void evolve(NodeFormats& formats, const Event& event, const MemberNodes& members);
template <class Fact>
void evolve(NodeFormats& formats, const Fact& fact, const MemberNodes&) {
    formats.agreed = std::max(formats.agreed, format_of(fact));
}

}}  // namespace keyledger::ledger
