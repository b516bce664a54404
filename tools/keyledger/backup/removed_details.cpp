#include "tools/keyledger/backup/removed_details.hpp"

#include "ledger/stored/leaf_links.hpp"
#include "projections/indexes/index_rows.hpp"
#include "replication/retention/retention_plan.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"

#include <algorithm>
#include <memory>

namespace keyledger { inline namespace tools {
namespace {

const Removal& removal_of(const RemovalsByDetails& removals, Details details) {
    return removals[static_cast<std::size_t>(details)];
}

// An event, and when it was.
struct FoundEvent {
    std::uint64_t seq = 0;
    Timestamp time{};
};

// The first event from `begin` on for which `is_it` holds.
template <class IsIt>
std::optional<FoundEvent> first_event(const EventLog& log, std::uint64_t begin, std::uint64_t end,
                                      const IsIt& is_it) {
    LeafLinks links;
    const std::unique_ptr<EventCursor> cursor = log.scan(begin);
    while (const auto item = cursor->next()) {
        if (item->seq >= end || !read_links(item->leaf, links)) break;
        if (is_it(links)) return FoundEvent{item->seq, links.time};
    }
    return {};
}

// The end of the first whole summary that states all removed checks.
std::optional<FoundEvent> first_summary(const EventLog& log, const Removal& uses) {
    bool has_begun = false;
    return first_event(log, uses.end, log.next_seq(), [&](const LeafLinks& links) {
        if (!links.summary) return false;
        has_begun = has_begun || (links.summary->begins && states_until(uses.before, links.time));
        return has_begun && links.summary->ends;
    });
}

std::string kept_text(Duration kept) {
    return kept == Duration{} ? "kept forever" : "kept for " + ledger::to_text(kept);
}

}  // namespace

Result<void, Failure> check_long_enough(const EventLog& log, const RemovalsByDetails& removals,
                                        std::uint64_t end) {
    const auto is_removed = [](const LeafLinks& links) { return links.is_removed; };
    const Removal& uses = removal_of(removals, Details::uses);
    const Removal& reads = removal_of(removals, Details::reads);
    std::optional<FoundEvent> earliest;
    if (uses.events > 0) earliest = first_summary(log, uses);
    // Whole entry bundles are removed, so that a copy has none with gaps.
    if (reads.events > 0 && (!earliest || earliest->seq < reads.until))
        earliest = first_event(log, reads.until, log.next_seq(), [](const auto&) { return true; });
    if (!earliest || end > earliest->seq || !first_event(log, 0, end, is_removed)) return {};
    return Failure{
        "--until can't go back that far, because the retention rule has removed details; the "
        "earliest event for --until is " +
            std::to_string(earliest->seq) + ", at " + to_rfc3339(earliest->time),
        ExitCode::conflict};
}

std::vector<DetailsRemoved> unsaid_removals(const RemovalsByDetails& removals, std::uint64_t end) {
    std::vector<DetailsRemoved> unsaid;
    for (const Details details : {Details::uses, Details::reads}) {
        const Removal& removal = removal_of(removals, details);
        if (removal.events > 0 && removal.until <= end && end <= removal.seq)
            unsaid.push_back(
                {.details = details, .until = removal.until, .before = removal.before});
    }
    return unsaid;
}

std::string told_of_retention(const std::string& data) {
    const OpenedLedger ledger = open_ledger_to_read(data, {});
    if (!ledger.log) return {};
    const auto rule = stated_retention(*ledger.log);
    if (!rule) return "its retention rule: everything is kept\n";
    return "its retention rule: details of checks are " + kept_text(rule->uses) +
           ", records of reads " + kept_text(rule->reads) + "\n";
}

}}  // namespace keyledger::tools
