#include "http/reports/unknown_text.hpp"

#include "http/text/wording.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

constexpr std::size_t like_periods_named_max = 5;

std::string unknown_cause_name(UnknownCause cause) {
    switch (cause) {
        case UnknownCause::restore:
            return "restore";
        case UnknownCause::recovery:
            return "recovery";
        case UnknownCause::not_visible:
            return "not_visible";
        case UnknownCause::crash:
            return "crash";
        case UnknownCause::edge_gap:
            return "edge_gap";
        case UnknownCause::edge_silent:
            return "edge_silent";
        case UnknownCause::retention:
            return "retention";
        case UnknownCause::not_recorded:
            return "not_recorded";
    }
    return {};
}

std::vector<std::string> missing_names(unsigned missing) {
    std::vector<std::string> names;
    if ((missing & lacks_changes) != 0) names.emplace_back("changes");
    if ((missing & lacks_checks) != 0) names.emplace_back("checks");
    if ((missing & lacks_requests) != 0) names.emplace_back("requests");
    if ((missing & lacks_reads) != 0) names.emplace_back("reads");
    return names;
}

std::string unknown_period_text(const UnknownPeriod& period, std::size_t merged) {
    std::string text = unknown_cause_name(period.cause);
    if (merged > 1)
        text += " (" + std::to_string(merged) + " periods)";
    else if (period.seq)
        text += " (event " + std::to_string(*period.seq) + ")";
    const std::string what = joined(missing_names(period.missing), ", ");
    text += period.has_minimums ? ": counts of " + what + " are minimums"
                                : ": " + what + " may be missing";
    text += " from " + (period.from == Timestamp::min() ? "the start" : to_rfc3339(period.from));
    text += " until " + (period.until == Timestamp::max() ? "now" : to_rfc3339(period.until));
    if (period.cause == UnknownCause::not_visible) text += ", because " + period.detail;
    return text;
}

// Joins a restore or recovery with the gaps that it caused, so that it is named once.
std::vector<UnknownPeriod> with_whole_losses(const std::vector<UnknownPeriod>& periods) {
    std::vector<UnknownPeriod> wholes;
    std::map<std::optional<std::uint64_t>, std::size_t> place_by_seq;
    for (const UnknownPeriod& period : periods) {
        if (period.cause > UnknownCause::recovery ||
            place_by_seq.emplace(period.seq, wholes.size()).second) {
            wholes.push_back(period);
            continue;
        }
        UnknownPeriod& whole = wholes[place_by_seq.at(period.seq)];
        whole.missing |= period.missing;
        whole.from = std::min(whole.from, period.from);
        whole.until = std::max(whole.until, period.until);
        whole.has_minimums = whole.has_minimums && period.has_minimums;
    }
    return wholes;
}

// Which of the facts that the period lacks could change the report.
unsigned facts_in_question(const UnknownPeriod& period, const UnknownPeriods& unknown,
                           const ReportSource& source, Report report) {
    const unsigned facts = period.missing & facts_behind(report);
    const bool is_before = source.since && period.until < *source.since;
    const bool is_after = source.until && period.from >= *source.until;
    const bool is_removal = period.cause == UnknownCause::retention;
    switch (report) {
        case Report::inventory:
        case Report::no_expiry:
        case Report::dormant:
            // Retention keeps each key's last use, but not the one as of a removed event.
            if (is_removal && !unknown.lacks_details(source.seq)) return 0;
            if (report == Report::dormant && period.until < source.unused_since)
                return facts & lacks_changes;
            break;
        case Report::revocations:  // counts checks after the end of its period too
            if (is_before) return 0;
            return is_after ? facts & lacks_checks : facts;
        case Report::access:
        case Report::access_log:
        case Report::requests:
        case Report::unknown:
            return is_before || is_after ? 0 : facts;
        case Report::statements:  // a billing period can reach beyond both ends
            return is_removal ? 0 : facts;
        case Report::over_age:
        case Report::over_lifetime:
        case Report::privileged:
        case Report::integrity:
        case Report::key_history:
        case Report::review:
            break;
    }
    return facts;
}

// Released programs compare these texts.
std::string released_remark(const UnknownPeriods& unknown, const ReportSource& source,
                            Report report) {
    if (report == Report::access_log && unknown.reads_from() > 0 &&
        source.seq >= source.caller.archived.end) {
        return "reads from before event " + std::to_string(unknown.reads_from()) +
               " were removed by the retention rule, and are missing here";
    }
    if ((report == Report::dormant || report == Report::revocations) &&
        source.caller.bound_workspace) {
        return "whether checks are missing is unknown: a key that is bound to a workspace can't "
               "see usage gaps or edges";
    }
    const std::optional<Timestamp>& since = unknown.requests_since;
    if (report != Report::requests || unknown.has_all_requests || (since && source.since >= since))
        return {};
    return "requests " + (since ? "before " + to_rfc3339(*since) : "of this period") +
           " are unknown: " +
           (unknown.has_removed_requests ? "the retention rule has removed records, and " : "") +
           "a ledger records requests only from format 5 on";
}

}  // namespace

unsigned facts_behind(Report report) {
    switch (report) {
        case Report::over_age:
        case Report::over_lifetime:
        case Report::privileged:
        case Report::access:
        case Report::integrity:
        case Report::review:
            return lacks_changes;
        case Report::inventory:
        case Report::dormant:
        case Report::no_expiry:
        case Report::revocations:
        case Report::key_history:
        case Report::statements:
            return lacks_changes | lacks_checks;
        case Report::access_log:
            return lacks_reads;
        case Report::requests:
            return lacks_requests;
        case Report::unknown:
            break;
    }
    return lacks_anything;
}

std::vector<UnknownPeriod> periods_touching(const UnknownPeriods& unknown,
                                            const ReportSource& source, Report report,
                                            Timestamp begin) {
    std::vector<UnknownPeriod> periods;
    for (const UnknownPeriod& period : unknown.all()) {
        // `integrity` is about the whole checkpoint, whatever it is as of.
        const bool is_later = period.from > source.time && report != Report::integrity;
        if (is_later || period.until < begin) continue;
        if (const unsigned facts = facts_in_question(period, unknown, source, report); facts != 0)
            periods.emplace_back(period).missing = facts;
    }
    return periods;
}

std::string unknown_text(const std::vector<UnknownPeriod>& periods) {
    const std::vector<UnknownPeriod> wholes = with_whole_losses(periods);
    std::map<std::pair<UnknownCause, unsigned>, std::vector<const UnknownPeriod*>> groups;
    for (const UnknownPeriod& period : wholes)
        groups[{period.cause, period.missing}].push_back(&period);
    std::vector<std::string> texts;
    for (const auto& [kind, group] : groups) {
        const std::size_t merged =
            group.size() - std::min(group.size(), like_periods_named_max) + 1;
        UnknownPeriod oldest = *group.front();
        for (std::size_t i = 1; i < merged; ++i)
            oldest.until = std::max(oldest.until, group[i]->until);
        texts.push_back(unknown_period_text(oldest, merged));
        for (std::size_t i = merged; i < group.size(); ++i)
            texts.push_back(unknown_period_text(*group[i], 1));
    }
    return joined(texts, "; ");
}

JsonValue unknown_item(const UnknownPeriod& period) {
    JsonValue item = json_object();
    add_member(item, "cause", json_text(unknown_cause_name(period.cause)));
    add_member(item, "from",
               period.from == Timestamp::min() ? JsonValue{} : json_time(period.from));
    add_member(item, "until",
               period.until == Timestamp::max() ? JsonValue{} : json_time(period.until));
    add_member(item, "seq", period.seq ? json_number(*period.seq) : JsonValue{});
    add_member(item, "missing", json_array(missing_names(period.missing)));
    add_member(item, "node", json_text_or_null(period.node));
    add_member(item, "detail", json_text(period.detail));
    return item;
}

bool may_repeat_revocations(const UnknownPeriods& unknown, const ReportSource& source) {
    return std::ranges::any_of(unknown.all(), [&](const UnknownPeriod& period) {
        return period.kept && period.from <= source.time;
    });
}

void name_unknown_periods(JsonValue& head, const UnknownPeriods& unknown,
                          const ReportSource& source, Report report, Timestamp begin) {
    if (report == Report::unknown) return;
    const std::string periods = unknown_text(periods_touching(unknown, source, report, begin));
    for (JsonValue& member : head.items) {
        if (member.name != "title") continue;
        if (report == Report::revocations && may_repeat_revocations(unknown, source))
            member.text.append(". ") += repeat_warning;
        if (report == Report::statements && unknown.lacks_details(source.caller.archived.end))
            member.text += ". Rows marked checksRemoved may need an archive to be proved";
        if (!periods.empty()) member.text.append(unknown_mark) += periods;
    }
    if (report == Report::requests) {
        add_member(head, "recordedSince", json_time(unknown.requests_since));
        add_member(head, "counts",
                   json_text("may be too low for the last hour before asOf.time: "
                             "nodes record the repeats of a request later"));
    }
    if (const std::string remark = released_remark(unknown, source, report); !remark.empty())
        add_member(head, "remark", json_text(remark));
}

}}  // namespace keyledger::http
