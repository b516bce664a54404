#include "projections/integrity/report_check.hpp"

#include "ledger/decide/decide_reports.hpp"
#include "ledger/stored/event_codec.hpp"

#include <utility>

namespace keyledger { inline namespace projections {
namespace {

constexpr const char* lacks_report = "follows checks of an edge that have no signed report";

}  // namespace

const char* ReportCheck::add(std::string_view leaf, const LeafLinks& links) {
    if (links.is_removed && links.stream.kind == StreamKind::uses) {
        last_removed_ = links.seq;
        pending_ = {.lacks_rows = true};
        return nullptr;
    }
    if (links.flush.number != 0 && runs_.contains({links.flush.node, links.flush.boot}))
        return add_rows(links);
    if (!links.concerns_reports) return add_unrelated();

    const std::optional<Event> event = decode(leaf, {});
    if (!event) return "is damaged";
    if (const auto* gap = get_if<UsageGap>(&event->body)) {
        pending_.gap = EdgeRunId{gap->node, gap->boot};
        return nullptr;
    }
    if (const auto* started = get_if<EdgeStarted>(&event->body))
        runs_[{started->edge, started->boot}] = {.key = started->public_key, .seq = links.seq};
    if (const auto* reported = get_if<UsageReported>(&event->body)) {
        for (const ReportHeader& report : reported->reports)
            if (const char* wrong = add_report(links.seq, report)) return wrong;
    }
    return add_unrelated();
}

const char* ReportCheck::add_rows(const LeafLinks& links) {
    if (pending_.flush && *pending_.flush != links.flush) return lacks_report;
    pending_.flush = links.flush;
    for (const UseLink& use : links.uses) pending_.checks += use.is_account_part ? 0 : use.count;
    return nullptr;
}

const char* ReportCheck::add_report(std::uint64_t seq, const ReportHeader& report) {
    const Pending before = std::exchange(pending_, {});
    const auto found = runs_.find({report.edge, report.boot});
    if (found == runs_.end()) return "has a report of an edge that never started";
    Run& run = found->second;
    if (!is_signed_by(report, run.key)) return "has a report that its edge did not sign";
    if (before.flush && *before.flush != FlushTag{report.edge, report.boot, report.number})
        return lacks_report;

    const bool has_gap = before.gap == found->first;
    if (report.number <= run.last_report) return "repeats a report of an edge";
    if (report.number != run.last_report + 1 && !has_gap && last_removed_ < run.seq)
        return "skips a report of an edge";
    if (before.checks > report.checks) return "counts more checks than the edge reported";
    if (before.checks < report.checks && !has_gap && !before.lacks_rows)
        return "counts fewer checks than the edge reported";
    run.last_report = report.number;
    run.seq = seq;
    return nullptr;
}

const char* ReportCheck::add_unrelated() {
    return std::exchange(pending_, {}).flush ? lacks_report : nullptr;
}

}}  // namespace keyledger::projections
