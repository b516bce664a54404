#include "http/reports/unknown_reader.hpp"

#include "projections/integrity/loss_finder.hpp"

#include <utility>

namespace keyledger { inline namespace http {
namespace {

// An edge that has sent none of the newest reports counts as silent since its start.
constexpr std::size_t edge_reports_read_max = 10'000;
// There may be very many of these events, and edges can lose only checks.
constexpr const char* types_of_edges =
    ",EdgeGroupSet,EdgeStarted,EdgeStopped,WorkspaceCreated,WorkspaceChanged";

class UnknownReader {
public:
    explicit UnknownReader(ReportRun& run)
        : api_(run.api),
          source_(run.source),
          unknown_(run.unknown),
          end_(run.source.checkpoint.checkpoint.tree.size) {}

    Called<> read(unsigned wanted) {
        unknown_ = UnknownPeriods(source_.seq);
        HttpAnswer page = api_.get("/v1/events?type=UsageReported&limit=1");
        // Servers from before light edges refuse the types of their events, and lists of types.
        const bool knows_edges = page.status != 400;
        if (!knows_edges) page = api_.get("/v1/events?type=KeysUsed&limit=1");
        const std::uint64_t checks_from = TRY(details_from(page));
        std::uint64_t reads_from = 0;
        if ((wanted & (lacks_reads | lacks_requests)) != 0) {
            Parameters first{{"type", "HistoryRead"}, {"limit", "1"}};
            if (source_.since) first.emplace_back("since", to_rfc3339(*source_.since));
            reads_from = TRY(details_from(api_.get("/v1/events" + query_text(first))));
        }
        if (knows_edges) {
            TRY(read_events("UsageGap,LedgerStarted,LogKeyRotated" +
                            std::string((wanted & lacks_checks) != 0 ? types_of_edges : "")));
        } else {
            for (const char* type : {"UsageGap", "LedgerStarted", "LogKeyRotated"})
                TRY(read_events(type));
        }
        if (checks_from > 0 || reads_from > 0) TRY(read_events("DetailsRemoved"));
        const ArchivedPart& archived = source_.caller.archived;
        unknown_.add_removal(lacks_checks, checks_from, archived.end, archived.until);
        unknown_.add_removal(lacks_reads | lacks_requests, reads_from, archived.end,
                             archived.until);
        for (const JsonValue& rotation : rotations_) TRY(read_unrecorded_loss(rotation));
        if ((wanted & lacks_checks) != 0) TRY(read_edge_reports());
        if (source_.caller.bound_workspace) {
            unknown_.add(
                {.cause = UnknownCause::not_visible,
                 .detail =
                     "a key that is bound to a workspace can't see restores, crashes or edges"});
        } else if ((wanted & lacks_requests) != 0) {
            TRY(read_first_request());
        }
        unknown_.finish(source_.time, source_.workspace);
        return {};
    }

private:
    Called<std::uint64_t> details_from(const HttpAnswer& page) const {
        if (page.status != 200) return api_.refusal(page);
        return decimal_number(page.header("X-Ledger-Details-From")).value_or(0);
    }

    std::uint64_t requests_from() const {
        return source_.seq < source_.caller.archived.end ? 0 : api_.details_from();
    }

    Called<> read_events(const std::string& types) {
        const Parameters parameters{{"type", types}};
        return api_.each_page("/v1/events", parameters, [&](const std::vector<JsonValue>& events) {
            for (const JsonValue& event : events) {
                if (number_at(event, "seq") >= end_) return ListStep::stop;
                if (text_at(event, "type") == "LogKeyRotated") rotations_.push_back(event);
                unknown_.take(event);
            }
            return ListStep::go_on;
        });
    }

    // Finds what a LossFinder would, without reading all events.
    Called<> read_unrecorded_loss(const JsonValue& rotation) {
        const std::string before = cell_text(member_at(rotation, "data.before")),
                          after = cell_text(member_at(rotation, "data.after"));
        const std::uint64_t seq = number_at(rotation, "seq").value_or(0);
        if (!rotation_shows_loss(before, after, text_at(rotation, "requestId")) ||
            unknown_.follows_loss(seq))
            return {};
        UnknownPeriod period{
            .cause = before == after ? UnknownCause::recovery : UnknownCause::restore,
            .until = time_at(rotation, "time").value_or(Timestamp::max()),
            .seq = seq,
            .detail = "event " + std::to_string(seq) +
                      " shows a restore or recovery that has no record of its own"};
        std::uint64_t kept = seq;
        for (; kept > 0; --kept) {
            HttpCall call = api_.get_call("/v1/ledger/entries/" + std::to_string(kept - 1));
            call.headers.push_back({"Accept", "application/json"});
            const HttpAnswer answer = api_.ask_patiently(call);
            if (answer.status == 403) break;
            // Of an event whose details were removed, the time is left.
            if (answer.status != 200 && answer.status != 410) return api_.refusal(answer);
            const JsonValue event = parse_answer(answer.body).value_or(JsonValue{});
            const std::string type = text_at(event, "type");
            if (type == "NodeRemoved") period.cause = UnknownCause::recovery;
            if (is_written_by_restores(type, text_at(event, "requestId"))) continue;
            period.from = time_at(event, "time").value_or(Timestamp::min());
            break;
        }
        period.kept = kept;
        unknown_.add(std::move(period));
        return {};
    }

    Called<> read_edge_reports() {
        std::set<std::string> awaited = unknown_.running_edges();
        if (awaited.empty()) return {};
        const Parameters newest{{"type", "UsageReported"},
                                {"order", "newest"},
                                {"until", to_rfc3339(source_.time + Duration(1))}};
        std::size_t left = edge_reports_read_max;
        return api_.each_page("/v1/events", newest, [&](const std::vector<JsonValue>& events) {
            for (const JsonValue& event : events) {
                const JsonValue* data = event.find("data");
                if (!data || number_at(event, "seq") > source_.seq) continue;
                for (const JsonValue& report : items_at(*data, "reports")) {
                    const std::string edge = text_at(report, "edge");
                    const std::optional<Timestamp> until = time_at(report, "until");
                    if (awaited.erase(edge) > 0 && until) unknown_.hear_edge(edge, *until);
                }
                if (awaited.empty() || --left == 0) return ListStep::stop;
            }
            return ListStep::go_on;
        });
    }

    Called<> read_first_request() {
        UnknownPeriod period{.cause = UnknownCause::not_recorded,
                             .missing = lacks_requests,
                             .detail = "a ledger records requests only from format 5 on"};
        bool was_always_recorded = false;  // no server has run on the ledger in an older format
        std::size_t starts = 0;
        std::uint64_t after_start = 0;
        const auto take = [&](const std::vector<JsonValue>& events) {
            for (const JsonValue& event : events) {
                const std::uint64_t seq = number_at(event, "seq").value_or(0);
                const std::string type = text_at(event, "type");
                if (seq >= end_) return ListStep::stop;
                if (type == "LedgerStarted") {
                    // The first start is that of `init`, and the second that of the first server.
                    if (++starts <= 2) after_start = seq + 1;
                    continue;
                }
                if (!period.seq) {
                    period.seq = seq;
                    period.until = time_at(event, "time").value_or(period.until);
                    // Some releases left the move to the first start.
                    const bool is_of_first_start =
                        seq == after_start && text_at(event, "requestId").empty() &&
                        cell_text(member_at(event, "actor.kind")) == "system";
                    was_always_recorded =
                        type == "FormatRaised" && (starts == 1 || is_of_first_start);
                }
                if (seq < requests_from()) continue;
                if (seq <= source_.seq) unknown_.requests_since = time_at(event, "time");
                unknown_.has_all_requests = was_always_recorded && seq == period.seq;
                return ListStep::stop;
            }
            return ListStep::go_on;
        };
        const Parameters types{{"type", "LedgerStarted,FormatRaised,RequestAnswered"}};
        TRY(api_.each_page("/v1/events", types, take));
        unknown_.has_removed_requests = requests_from() > 0;
        if (!was_always_recorded) unknown_.add(std::move(period));
        return {};
    }

    ApiCalls& api_;
    const ReportSource& source_;
    UnknownPeriods& unknown_;
    std::uint64_t end_;
    std::vector<JsonValue> rotations_;
};

}  // namespace

Called<> read_unknown_periods(ReportRun& run, unsigned wanted) {
    return UnknownReader(run).read(wanted);
}

}}  // namespace keyledger::http
