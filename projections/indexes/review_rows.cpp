#include "projections/indexes/review_rows.hpp"

#include "projections/indexes/index_rows.hpp"

#include <algorithm>

namespace keyledger { inline namespace projections {
namespace {

std::string review_event_row(const ReviewId& id, std::uint64_t seq) {
    std::string key = std::string("#e").append(id.uuid.begin(), id.uuid.end());
    append_u64(key, seq);
    return key;
}

std::string review_opening_row(std::uint64_t seq) {
    std::string key = "#o";
    append_u64(key, seq);
    return key;
}

std::uint64_t seq_of_review_row(std::string_view key) {
    return load_u64(key.substr(key.size() - u64_bytes));
}

}  // namespace

void append_review_rows(std::vector<Row>& rows, const Event& event) {
    const Envelope& envelope = event.envelope;
    const ReviewId* id = review_of(event.body);
    if (!id) return;
    rows.push_back({Family::access, review_event_row(*id, envelope.seq), {}});
    if (!holds_alternative<ReviewOpened>(event.body)) return;
    rows.push_back({Family::access, review_opening_row(envelope.seq),
                    std::string(id->uuid.begin(), id->uuid.end()) + envelope.workspace});
}

std::vector<std::uint64_t> review_seqs(const EventLog& log, const ReviewId& id, std::size_t limit) {
    std::vector<std::uint64_t> seqs;
    log.rows(Family::access, review_event_row(id, 0), review_event_row(id, no_end),
             [&](std::string_view key, std::string_view) {
                 seqs.push_back(seq_of_review_row(key));
                 return seqs.size() < limit;
             });
    return seqs;
}

std::optional<std::uint64_t> last_review_seq(const EventLog& log, const ReviewId& id) {
    std::optional<std::uint64_t> seq;
    log.rows_backward(Family::access, review_event_row(id, 0), review_event_row(id, no_end),
                      [&](std::string_view key, std::string_view) {
                          seq = seq_of_review_row(key);
                          return false;
                      });
    return seq;
}

std::optional<IndexedReview> review_opened_before(const EventLog& log, std::uint64_t end) {
    std::optional<IndexedReview> found;
    log.rows_backward(Family::access, review_opening_row(0), review_opening_row(end),
                      [&](std::string_view key, std::string_view value) {
                          const std::string_view id = value.substr(0, sizeof(Uuid));
                          found = {.opened_seq = seq_of_review_row(key),
                                   .workspace = std::string(value.substr(id.size()))};
                          std::ranges::copy(id, found->id.uuid.begin());
                          return false;
                      });
    return found;
}

}}  // namespace keyledger::projections
