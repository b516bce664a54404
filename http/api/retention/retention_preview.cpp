#include "http/api/retention/retention_preview.hpp"

#include "ledger/base/json_writer.hpp"
#include "replication/retention/retention_plan.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {
namespace {

Duration read_kept_parameter(QueryReader& query, std::string_view name) {
    const auto text = query.text(name, query_word_bytes_max);
    const auto kept = parse_duration(text.value_or(""));
    if (text && !kept) query.add_fault(name, FieldProblem::not_a_duration);
    if (kept && *kept < details_kept_min) {
        query.add_fault(name, FieldProblem::duration_out_of_range,
                        {ledger::to_text(details_kept_min), ledger::to_text(duration_max)});
    }
    return kept.value_or(Duration{});
}

// Counts the events of one kind that the rule would remove, a segment of the index at a time.
class RemovalCount {
public:
    RemovalCount(const AdminDoor& door, const RetentionState& state, Details details)
        : index_(door.tables().event_index()) {
        if (state.kept(details) == Duration{}) return;
        removal_ = removal_before(state, details, midnight_of(door.now() - state.kept(details)),
                                  event_times(door.history(), door.tables().applied()));
        if (!removal_ || index_.end() < removal_->until) return;
        events_ = 0;
        for (const EventClass kind :
             {class_of(KeysUsed{}), EventClass::leases, EventClass::reads}) {
            if (details_of(kind) == details)
                left_.emplace_back(kind, SeqRange{state.removal(details).until, removal_->until});
        }
    }

    bool step() {
        if (left_.empty()) return false;
        auto& [kind, range] = left_.back();
        const ListedEvents listed = index_.first_of({.events = kind}, range);
        for (const std::uint64_t seq : listed.seqs)
            if (seq >= range.from && seq < range.until) ++*events_;
        range.from = listed.covered.until;
        if (range.from >= range.until) left_.pop_back();
        return true;
    }

    void write(JsonWriter& writer) const {
        if (!removal_) {
            writer.value(nullptr);
            return;
        }
        writer.begin_object().field("before", removal_->before).field("until", removal_->until);
        writer.field("events", events_).end_object();
    }

private:
    const EventIndex& index_;
    std::optional<DetailsRemoved> removal_;
    std::optional<std::uint64_t> events_;  // unknown while the index is being built
    std::vector<std::pair<EventClass, SeqRange>> left_;
};

}  // namespace

boost::asio::awaitable<Handled> preview_retention(AdminDoor& door, Exchange& exchange) {
    QueryReader query(exchange.request.query, {"details", "reads", "archive"});
    RetentionState state = *door.tables().retention();
    state.rule.uses = read_kept_parameter(query, "details");
    state.rule.reads = read_kept_parameter(query, "reads");
    state.rule.needs_archive = query.word("archive", {"optional", "required"}) == 1U;
    if (query.has_faults()) co_return query.faults();
    std::optional<RemovalCount> uses, reads;
    const auto count = [&] {
        if (!uses) uses.emplace(door, state, Details::uses);
        if (!reads) reads.emplace(door, state, Details::reads);
        return uses->step() || reads->step();
    };
    co_await door.history_thread().run(count);
    std::string body;
    JsonWriter writer(body);
    uses->write(writer.begin_object().key("details"));
    reads->write(writer.key("reads"));
    writer.end_object();
    co_return answer_json(exchange, 200, std::move(body));
}

}}  // namespace keyledger::http
