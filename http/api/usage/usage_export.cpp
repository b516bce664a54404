#include "http/api/usage/usage_export.hpp"

#include "http/api/usage/usage_request.hpp"
#include "http/wire/body_stream.hpp"
#include "ledger/base/sha256.hpp"
#include "projections/export/value_json.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

// Finds the first UsageGap events that touch a period.
class GapSearch {
public:
    GapSearch(const AdminDoor& door, const UsageSelection& selection)
        : history_(door.history()),
          events_(door.tables().event_index()),
          since_(selection.period.since),
          until_(selection.period.until),
          left_{0, selection.seq} {
        events_.add({.events = class_of(UsageGap{})});
    }

    bool is_finished() const { return left_.from >= left_.until || gaps_.size() == gaps_max; }
    // False if an event can't be read.
    bool go_on() {
        // A gap is recorded after its end.
        if (left_.from == 0)
            left_.from = history_.seq_at(since_ - Duration(1), left_.until - 1).value_or(0);
        for (int count = 0; count < events_per_step && events_.seek(left_.from, left_.until);
             ++count, ++left_.from) {
            const std::optional<PastEvent> past = history_.event(left_.from);
            if (!past) return false;
            const auto* gap = get_if<UsageGap>(&past->event.body);
            if (gap && gap->from < until_ && gap->until >= since_)
                gaps_.emplace_back(left_.from, *gap);
        }
        return true;
    }

    void write(JsonWriter& writer) const {
        writer.key("gaps").begin_array();
        for (const auto& [seq, gap] : gaps_) {
            writer.begin_object().field("seq", seq);
            writer.field("from", gap.from).field("until", gap.until).end_object();
        }
        writer.end_array();
    }

private:
    static constexpr std::size_t gaps_max = 100;
    static constexpr int events_per_step = 128;

    const History& history_;
    IndexCursor events_;
    Timestamp since_, until_;
    SeqRange left_;
    std::vector<std::pair<std::uint64_t, UsageGap>> gaps_;
};

// What the IDs of a period's rows are hashed from, beside the subject. Billing services recognize
// a repeat by its ID, so this must never change. Filters count, because they change the sums.
std::string row_id_prefix(const std::string& ledger_id, const UsageSelection& selection) {
    std::string prefix;
    JsonWriter writer(prefix);
    writer.begin_array().value(ledger_id).value(selection.workspace->slug);
    writer.value(subject_member(selection.by));
    for (const Timestamp end : {selection.period.since, selection.period.until}) {
        if (is_start_of_day(end))
            writer.value(day_number_of(end));
        else
            writer.value(to_rfc3339(end));
    }
    writer.value(selection.environment);
    // A filter on the subject itself only picks rows.
    if (selection.by != UsageSubject::key) {
        if (selection.by == UsageSubject::account && selection.owner)
            writer.begin_array().value(*selection.owner).end_array();
        if (selection.by == UsageSubject::owner && selection.account)
            writer.begin_array().value(to_text(*selection.account)).end_array();
        if (selection.keys)
            for (const KeyId& key : *selection.keys) writer.value(to_text(key));
    }
    if (selection.only_excess) writer.value("excess");
    writer.end_array();
    return prefix;
}

// Holds one period at a time, at a few bytes a row, so a slow client costs little memory.
class UsageStream final : public BodyStream {
public:
    UsageStream(const AdminDoor& door, const UsageRequest& request, bool is_daily, Authority reader)
        : door_(door),
          index_(*request.index),
          request_(request),
          is_daily_(is_daily),
          reader_(std::move(reader)),
          left_(request.selection.period),
          gaps_(door, request.selection) {}

    boost::asio::awaitable<std::string> next() override {
        const auto quiet_until = std::chrono::steady_clock::now() + std::chrono::seconds(10);
        std::string piece;
        const auto turn = [&] {
            is_cut_ = !go_on(piece);
            if (piece.empty() && std::chrono::steady_clock::now() > quiet_until) piece = "\n";
            return piece.empty() && !is_cut_;
        };
        if (is_finished_) co_return piece;
        is_cut_ = !door_.authenticator().still_holds(reader_, "keys:read");
        if (!is_cut_) co_await door_.history_thread().run(turn);
        if (is_cut_) piece.clear();
        co_return piece;
    }

    bool is_cut() const override { return is_cut_; }

private:
    // False if something can't be read.
    bool go_on(std::string& piece) {
        if (ledger_id_.empty()) return begin();
        // An owner who is erased during a long export must not appear in its rest.
        const UsageIndex::Reading reading = index_.read_on();
        if (reading != UsageIndex::Reading::complete)
            return reading == UsageIndex::Reading::unfinished;
        if (unwritten_) return write_rows(piece);
        if (!left_.is_empty()) return sum_period();
        if (!gaps_.is_finished()) return gaps_.go_on();
        write_totals(piece);
        is_finished_ = true;
        return true;
    }

    bool begin() {
        const std::optional<PastEvent> first = door_.history().event(0);
        if (!first) return false;
        ledger_id_ = ledger::to_text(first->event.envelope.id);
        const DayRange used = index_.extent().days;
        if (is_daily_)
            left_ = {std::max(left_.since, start_of_day(used.since)),
                     std::min(left_.until, start_of_day(used.until))};
        return true;
    }

    bool sum_period() {
        part_ = for_period(request_.selection,
                           is_daily_ ? left_.on(day_number_of(left_.since)) : left_);
        left_.since = part_.period.until;
        id_prefix_ = row_id_prefix(ledger_id_, part_);
        packed_ = {};
        const bool is_read = index_.sum(part_, [&](std::span<const SubjectUsage> subjects) {
            for (const SubjectUsage& row : subjects) {
                if (row.subject == 0)
                    nameless_.add(row.sums);
                else
                    packed_.append(row.place, row.sums);
            }
        });
        unwritten_.emplace(packed_);
        return is_read;
    }

    bool write_rows(std::string& piece) {
        constexpr std::size_t bytes_wanted = std::size_t{128} * 1024;
        std::uint64_t place = 0;
        for (UsageSums sums; unwritten_->next(place, sums);) {
            const auto subject = subject_text(index_, part_, static_cast<std::uint32_t>(place));
            if (!subject) return false;
            if (subject->empty())
                nameless_.add(sums);
            else
                write_row(piece, *subject, sums);
            if (piece.size() >= bytes_wanted) return true;
        }
        if (!nameless_.is_zero()) write_row(piece, {}, std::exchange(nameless_, {}));
        unwritten_.reset();
        return true;
    }

    void write_row(std::string& piece, const std::string& subject, const UsageSums& sums) {
        const Digest id = sha256({std::string_view(id_prefix_), std::string_view(subject)});
        JsonWriter writer(piece);
        writer.begin_object().field("id", "usage_" + to_hex(view_of(id).substr(0, 16)));
        writer.field("start", part_.period.since);
        writer.field("end", part_.period.until);
        write_text_or_null(writer.key(subject_member(part_.by)), subject);
        write_usage_sums(writer, sums);
        writer.end_object();
        piece += '\n';
        ++rows_;
        total_.add(sums);
    }

    void write_totals(std::string& piece) const {
        JsonWriter writer(piece);
        write_usage_period(writer.begin_object().field("rows", rows_), request_);
        write_usage_sums(writer, total_);
        writer.field("seq", request_.selection.seq - 1).field("ledger", ledger_id_);
        gaps_.write(writer);
        writer.end_object();
        piece += '\n';
    }

    const AdminDoor& door_;
    UsageIndex& index_;
    const UsageRequest request_;
    const bool is_daily_;
    const Authority reader_;
    UsagePeriod left_;
    GapSearch gaps_;
    std::string ledger_id_;
    std::uint64_t rows_ = 0;
    UsageSums total_;
    bool is_finished_ = false, is_cut_ = false;

    UsageSelection part_;
    std::string id_prefix_;
    PackedSums packed_;
    std::optional<PackedSums::Reader> unwritten_;
    UsageSums nameless_;
};

}  // namespace

boost::asio::awaitable<Handled> export_usage(AdminDoor& door, Exchange& exchange,
                                             const Caller& caller) {
    QueryReader query(exchange.request.query, {"by", "since", "until", "environment", "owner",
                                               "account", "keys", "bucket", "units"});
    UsageRequest request{read_usage_selection(
        query, door.tables().workspace(exchange.captures.front()), door.now())};
    const bool is_daily = query.word("bucket", {"total", "1d"}) == 1U;
    if (query.has_faults()) co_return query.faults();
    std::optional<Handled> error = co_await prepare_usage(door, request);
    if (error) co_return *std::move(error);
    Response& response = exchange.response;
    response.content_type = "application/x-ndjson";
    append_header(response.headers, "Cache-Control", "no-store");
    response.stream = std::make_shared<UsageStream>(door, request, is_daily, caller.authority);
    co_return Responded{};
}

}}  // namespace keyledger::http
