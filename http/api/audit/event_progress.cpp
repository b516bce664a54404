#include "http/api/audit/event_progress.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/json_writer.hpp"

#include <algorithm>

namespace keyledger { inline namespace http {

void EventProgress::add_lines(std::string& piece, const SearchedSlice& slice,
                              const History& history) {
    has_unreported_events_ = has_unreported_events_ || !piece.empty();
    if (!next_ || slice.details_from != details_from_) {
        details_from_ = slice.details_from;
        has_unreported_events_ = !piece.empty();
        piece.insert(0, line(slice.begin, history));
    }
    const auto now = std::chrono::steady_clock::now();
    const bool ends_batch = slice.is_caught_up && has_unreported_events_ && now >= batch_due_;
    if (!(ends_batch || now >= due_) || slice.is_past_until || slice.end == next_) return;
    piece += line(slice.end, history);
    has_unreported_events_ = false;
    // Each line costs a forwarder a round trip, so one for each commit would leave it behind.
    constexpr std::chrono::milliseconds batch_interval{250};
    batch_due_ = now + batch_interval;
}

std::chrono::milliseconds EventProgress::longest_wait() const {
    using std::chrono::milliseconds;
    if (!has_unreported_events_) return milliseconds::max();
    const auto left = batch_due_ - std::chrono::steady_clock::now();
    return std::max(std::chrono::ceil<milliseconds>(left), milliseconds(1));
}

std::string EventProgress::line(std::uint64_t next, const History& history) {
    // Readers write each line to disk, so skipped events alone are seldom reported.
    constexpr std::chrono::seconds interval{10};
    next_ = next;
    due_ = std::chrono::steady_clock::now() + interval;
    const std::optional<PastEvent> previous = next > 0 ? history.event(next - 1) : std::nullopt;
    std::string text;
    JsonWriter writer(text);
    writer.begin_object().key("progress").begin_object();
    writer.field("next", next)
        .field("previousHash", previous ? to_base64(view_of(previous->leaf)) : std::string())
        .field("detailsFrom", details_from_);
    writer.end_object().end_object();
    return text + "\n";
}

}}  // namespace keyledger::http
