#include "http/reports/unknown_periods.hpp"

#include "http/text/json_build.hpp"
#include "http/text/json_view.hpp"
#include "ledger/rules/event.hpp"
#include "ledger/rules/lost_history.hpp"

#include <algorithm>
#include <chrono>

namespace keyledger { inline namespace http {
namespace {

// Longer than any read lease.
constexpr Duration change_spreads_within = std::chrono::minutes(1);
constexpr Duration stale_without_limit = std::chrono::days(36'500);
// A node counts repeated requests and reads for an hour, and records them with its next flush.
constexpr Duration repeats_wait_max = std::chrono::minutes(61);
// Every edge reports a little late, which is no loss.
constexpr Duration edge_is_silent_after = std::chrono::minutes(1);
constexpr std::string_view node_of_lost_history = "0";

}  // namespace

JsonValue unknown_json(const UnknownReasons& reasons) {
    std::string text;
    for (const std::string_view reason : reasons) text.append(text.empty() ? "" : ", ") += reason;
    return json_text(text);
}

void UnknownPeriods::take(const JsonValue& event) {
    const JsonValue* data = event.find("data");
    if (!data) return;
    const std::string type = text_at(event, "type");
    const std::uint64_t seq = number_at(event, "seq").value_or(0);
    const Timestamp time = time_at(event, "time").value_or(Timestamp{});
    if (type == "UsageGap") {
        take_gap(event, *data);
    } else if (type == "LedgerStarted") {
        starts_[seq] = time;
        start_of_run_[{text_at(*data, "node"), text_at(*data, "boot")}] = seq;
    } else if (type == "DetailsRemoved") {
        removals_.push_back({seq, number_at(*data, "until").value_or(0),
                             text_at(*data, "details") == "uses",
                             time_at(*data, "before").value_or(time)});
    } else if (seq > as_of_) {
        return;
    } else if (type == "EdgeGroupSet") {
        for (const JsonValue& slug : items_at(*data, "workspaces"))
            groups_[text_at(*data, "groupId")].insert(slug.text);
    } else if (type.starts_with("Workspace")) {
        take_workspace(text_at(event, "workspace"), *data);
    } else if (type == "EdgeStarted" || type == "EdgeStopped") {
        const std::string id = text_at(*data, "edge");
        Edge& edge = edges_[id];
        edge.heard = time;
        edge.is_running = type == "EdgeStarted";
        if (edge.is_running) edge.groups.insert(text_at(*data, "groupId"));
        unsettled_.insert(id);
        if (true_at(*data, "clean")) unsettled_.erase(id);
    }
}

void UnknownPeriods::take_gap(const JsonValue& event, const JsonValue& data) {
    Gap gap{number_at(event, "seq").value_or(0), text_at(data, "node"), text_at(data, "boot"),
            time_at(data, "from").value_or(Timestamp{}),
            time_at(data, "until").value_or(Timestamp::max())};
    gap.latest = gaps_.empty() ? gap.until : std::max(gap.until, gaps_.back().latest);
    gaps_.push_back(gap);
    if (gap.node != node_of_lost_history) return;
    // The request ID has the cause.
    Event record;
    record.envelope.seq = gap.seq;
    record.envelope.request_id = text_at(event, "requestId");
    record.body = UsageGap{.from = gap.from, .until = gap.until};
    const LostHistory lost = lost_history_in(record).value_or(LostHistory{});
    // The detail leaves out the record's own times, because finish() may extend the period.
    const std::string told = to_text(lost);
    add({.cause = lost.cause == LossCause::restore ? UnknownCause::restore : UnknownCause::recovery,
         .from = gap.from,
         .until = gap.until,
         .seq = gap.seq,
         .detail = told.substr(0, told.find(';')),
         .kept = lost.kept});
}

void UnknownPeriods::take_workspace(const std::string& slug, const JsonValue& data) {
    Staleness& stale = staleness_[slug];
    const JsonValue* changed = data.find("after");
    const JsonValue& stated = changed ? *changed : data;
    if (stated.find("onStale")) stale.serves = text_at(stated, "onStale") == "serve";
    if (stated.find("staleFor") || member_at(data, "before.staleFor"))
        stale.limit = parse_duration(text_at(stated, "staleFor"));
    if (stale.serves)
        stale.longest = std::max(stale.longest, stale.limit.value_or(stale_without_limit));
}

void UnknownPeriods::add_removal(unsigned missing, std::uint64_t until, std::uint64_t first,
                                 Timestamp from) {
    if (until == 0) return;
    first_removed_ = first;
    const bool is_of_checks = missing == lacks_checks;
    (is_of_checks ? checks_from_ : reads_from_) = until;
    UnknownPeriod period{
        .cause = UnknownCause::retention,
        .missing = missing,
        .from = from,
        .detail = "the retention rule has removed details before event " + std::to_string(until)};
    const auto removal = std::ranges::find_if(removals_, [&](const Removal& one) {
        return one.is_of_checks == is_of_checks && one.until >= until;
    });
    if (removal != removals_.end()) {
        period.until = removal->before - Duration(1);
        period.seq = removal->seq;
    }
    add(std::move(period));
}

std::set<std::string> UnknownPeriods::running_edges() const {
    std::set<std::string> ids = unsettled_;
    std::erase_if(ids, [&](const std::string& id) { return !edges_.at(id).is_running; });
    return ids;
}

bool UnknownPeriods::follows_loss(std::uint64_t seq) const {
    return std::ranges::any_of(periods_, [&](const UnknownPeriod& period) {
        return period.kept && *period.kept <= seq &&
               starts_.lower_bound(*period.kept) == starts_.upper_bound(seq);
    });
}

void UnknownPeriods::finish(Timestamp now, const std::optional<std::string>& workspace) {
    std::vector<UnknownPeriod> losses;
    for (UnknownPeriod& period : periods_) {
        if (!period.kept) continue;
        // The old server may have gone on until the restored one took over.
        const auto start = starts_.lower_bound(*period.kept);
        period.until =
            start == starts_.end() ? Timestamp::max() : std::max(period.until, start->second);
        losses.push_back(period);
    }
    const auto matters = [&](const std::string& id) {
        return !workspace || !edges_.contains(id) || serves(edges_.at(id), *workspace);
    };
    for (const Gap& gap : gaps_) {
        if (gap.node == node_of_lost_history) continue;
        const auto run = start_of_run_.find({gap.node, gap.boot});
        if (run != start_of_run_.end()) {
            add_node_gap(gap, run->second, losses);
        } else if (matters(gap.node)) {
            add({.cause = UnknownCause::edge_gap,
                 .missing = lacks_checks,
                 .from = gap.from,
                 .until = gap.until,
                 .seq = gap.seq,
                 .node = gap.node,
                 .detail = "a light edge may have answered checks that it never reported"});
        }
    }
    add_silences(now, workspace);
    std::ranges::stable_sort(periods_, {}, &UnknownPeriod::from);
}

void UnknownPeriods::add_node_gap(const Gap& gap, std::uint64_t start,
                                  const std::vector<UnknownPeriod>& losses) {
    UnknownPeriod period{.cause = UnknownCause::crash,
                         .missing = lacks_checks,
                         .from = gap.from,
                         .until = gap.until,
                         .seq = gap.seq,
                         .node = gap.node,
                         .detail = "the node's last checks may not have been recorded"};
    // The run in which a backup was made has no end in that backup, though it didn't crash.
    std::string part_of;
    for (const UnknownPeriod& loss : losses) {
        if (start < loss.kept && loss.kept <= gap.seq && gap.from <= loss.until) {
            period.cause = loss.cause;
            period.seq = loss.seq;
            part_of = "part of the loss of event " + std::to_string(loss.seq.value_or(0)) + ": ";
        }
    }
    period.detail.insert(0, part_of);
    add(period);
    period.missing = lacks_requests | lacks_reads;
    period.from = std::clamp(starts_.at(start), gap.from - repeats_wait_max, gap.from);
    period.has_minimums = true;
    period.detail = part_of +
                    "counts are minimums: the node's last requests and reads, and up to an hour of "
                    "their repeats, may not have been recorded";
    add(std::move(period));
}

// An idle edge sends no reports, so it looks like one that is cut off. That matters only if it may
// answer without a lease: any other edge stops answering, and gets a gap when it is dropped.
void UnknownPeriods::add_silences(Timestamp now, const std::optional<std::string>& workspace) {
    std::map<std::string, Duration> stale_by_group;
    for (const auto& [group, slugs] : groups_) {
        Duration& stale = stale_by_group[group];
        for (const std::string& slug : slugs)
            if (!workspace || slug == *workspace) stale = std::max(stale, staleness_[slug].longest);
    }
    for (const std::string& id : unsettled_) {
        const Edge& edge = edges_.at(id);
        Duration stale{};
        for (const std::string& group : edge.groups) {
            (edge.is_running ? running_ : dropped_)[group].insert(edge.heard);
            stale = std::max(stale, stale_by_group[group]);
        }
        if (stale == Duration{} || (edge.is_running && now - edge.heard < edge_is_silent_after))
            continue;
        const bool goes_on = edge.is_running || edge.heard + stale > now;
        add({.cause = UnknownCause::edge_silent,
             .missing = lacks_checks,
             .from = edge.heard,
             .until = goes_on ? Timestamp::max() : edge.heard + stale,
             .node = id,
             .detail = edge.is_running
                           ? "a light edge hasn't reported since; it is idle or cut off"
                           : "a light edge that was dropped could still answer checks"});
    }
}

bool UnknownPeriods::serves(const std::string& group, const std::string& workspace) const {
    const auto found = groups_.find(group);
    return found != groups_.end() && found->second.contains(workspace);
}

bool UnknownPeriods::serves(const Edge& edge, const std::string& workspace) const {
    return std::ranges::any_of(edge.groups,
                               [&](const std::string& group) { return serves(group, workspace); });
}

UnknownReasons UnknownPeriods::find(const std::string& workspace, Timestamp since,
                                    bool only_spreading) const {
    const auto known = staleness_.find(workspace);
    const Duration stale = known == staleness_.end() ? Duration{} : known->second.longest;
    UnknownReasons reasons;
    const auto hides_checks = [&](const Gap& gap) {
        if (gap.seq > as_of_ || gap.until <= since) return false;
        if (only_spreading && gap.from > since + change_spreads_within + stale) return false;
        if (const auto edge = edges_.find(gap.node); edge != edges_.end())
            return serves(edge->second, workspace);
        // A node's gap begins at its last contact. Only an edge's may begin while it is cut off.
        return !only_spreading || gap.from <= since + change_spreads_within;
    };
    // This runs for every row, so it must not visit all gaps and edges that there ever were.
    const auto first = std::ranges::upper_bound(gaps_, since, {}, &Gap::latest);
    if (std::any_of(first, gaps_.end(), hides_checks)) reasons.insert("usage_gap");
    for (const auto& [group, heard] : running_)
        if (*heard.begin() <= since && serves(group, workspace)) reasons.insert("edge_silent");
    // An edge that was dropped may still answer from its old keys.
    for (const auto& [group, heard] : dropped_) {
        if (heard.upper_bound(since - stale) != heard.upper_bound(since) &&
            serves(group, workspace))
            reasons.insert("edge_silent");
    }
    return reasons;
}

UnknownReasons UnknownPeriods::after(const std::string& workspace, Timestamp since) const {
    return find(workspace, since, false);
}

UnknownReasons UnknownPeriods::while_spreading(const std::string& workspace,
                                               Timestamp change) const {
    return find(workspace, change, true);
}

}}  // namespace keyledger::http
