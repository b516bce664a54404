#include "http/api/statements/statement_handlers.hpp"

#include "http/api/statements/statement_writer.hpp"
#include "http/wire/body_stream.hpp"
#include "replication/async/poll_until.hpp"

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <chrono>
#include <memory>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

class StatementStream final : public BodyStream {
public:
    StatementStream(const AdminDoor& door, StatementQuestion question, Authority reader)
        : door_(door),
          question_(std::move(question)),
          reader_(std::move(reader)),
          writer_(door.workspace_now(question_.workspace)->document),
          piece_(StatementWriter::head()) {}

    // Waits for the books, and for statements that are due. False if the books are still behind.
    boost::asio::awaitable<bool> begin() {
        const auto deadline = Steady::now() + std::chrono::seconds(5);
        const auto look = [&](const OpenBooks::View& books) {
            if (has_due_statement(books, question_) && Steady::now() < deadline) return;
            search_.emplace(door_.history().log(), door_.tables(), question_, books);
            seq_ = books.end - 1;
            write_more(books);
        };
        const auto turn = [&] { return !view(look, deadline) && !is_cut_; };
        boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor);
        for (;;) {
            co_await door_.history_thread().run(turn);
            if (search_ || is_cut_) co_return !is_cut_;
            timer.expires_after(std::chrono::milliseconds(20));
            co_await timer.async_wait(boost::asio::use_awaitable);
        }
    }

    boost::asio::awaitable<std::string> next() override {
        if (piece_.empty() && !search_->is_finished()) {
            const auto deadline = Steady::now() + std::chrono::seconds(10);
            const auto turn = [&] {
                view([this](const OpenBooks::View& books) { write_more(books); }, deadline);
                return piece_.empty() && !is_cut_ && !search_->is_finished();
            };
            is_cut_ = !door_.authenticator().still_holds(reader_, "keys:read");
            if (!is_cut_) co_await door_.history_thread().run(turn);
        }
        co_return std::exchange(piece_, {});
    }

    bool is_cut() const override { return is_cut_; }

private:
    using Steady = std::chrono::steady_clock;

    // Returns whether the books were complete, so that it has called `look`.
    bool view(const std::function<void(const OpenBooks::View&)>& look,
              Steady::time_point deadline) {
        const OpenBooks::Reading reading = door_.history().books()->view(question_.workspace, look);
        if (reading == OpenBooks::Reading::complete) return true;
        is_cut_ = reading == OpenBooks::Reading::damaged || Steady::now() > deadline;
        return false;
    }

    void write_more(const OpenBooks::View& books) {
        is_cut_ = !search_->go_on(books);
        if (is_cut_) return;
        constexpr std::size_t usual_statement_bytes = 900;
        piece_.reserve(search_->found().size() * usual_statement_bytes);
        for (const FoundStatement& found : search_->found()) writer_.add(piece_, found);
        if (!search_->is_finished()) return;
        const bool has_cursor = question_.kind == StatementQuestion::Kind::ended_after;
        writer_.finish(piece_, seq_,
                       has_cursor ? std::optional(search_->ended_until()) : std::nullopt);
    }

    const AdminDoor& door_;
    const StatementQuestion question_;
    const Authority reader_;
    StatementWriter writer_;
    std::string piece_;
    std::optional<StatementSearch> search_;
    std::uint64_t seq_ = 0;
    bool is_cut_ = false;
};

void read_statement_period(QueryReader& query, StatementQuestion& question) {
    using Kind = StatementQuestion::Kind;
    const std::optional<std::string> period = query.text("period", query_word_bytes_max);
    if (const auto after = query.time("endedAfter", question.now, TimeRole::past)) {
        if (period) query.add_fault("period", FieldProblem::both_fields, {"period, endedAfter"});
        question.kind = Kind::ended_after;
        question.time = *after;
    } else if (!period || *period == "last") {
        question.kind = !period && question.customer ? Kind::all : Kind::last;
    } else if (*period == "current") {
        question.kind = Kind::at_time;
        question.time = question.now;
    } else if (const auto time = query.time("period", question.now, TimeRole::past)) {
        // Only a date has an end that differs from its start.
        const bool is_date = parse_time(*period, question.now, TimeRole::range_end) != time;
        question.kind = is_date ? Kind::on_date : Kind::at_time;
        question.time = *time;
    }
}

// Lets open statements include the checks that this node has just answered. A node that can't
// write answers without them.
boost::asio::awaitable<void> flush_for_statements(Sequencer& sequencer) {
    const std::function<bool()> is_over = sequencer.hurry_uses();
    co_await poll_until(is_over, std::chrono::seconds(1));
}

boost::asio::awaitable<Handled> answer_statements(AdminDoor& door, Exchange& exchange,
                                                  const Caller& caller, QueryReader query,
                                                  std::optional<KeyId> customer) {
    StatementQuestion question{
        .workspace = exchange.captures.front(), .customer = customer, .now = door.now()};
    read_statement_period(query, question);
    if (query.has_faults()) co_return query.faults();
    if (!door.history().books()) co_return ApiError::unavailable;
    if (question.kind != StatementQuestion::Kind::ended_after)
        co_await flush_for_statements(door.sequencer());
    const auto stream =
        std::make_shared<StatementStream>(door, std::move(question), caller.authority);
    const bool has_begun = co_await stream->begin();
    if (!has_begun) co_return ApiError::unavailable;
    Response& response = exchange.response;
    response.content_type = "application/json";
    append_header(response.headers, "Cache-Control", "no-store");
    response.stream = stream;
    co_return Responded{};
}

}  // namespace

boost::asio::awaitable<Handled> list_statements(AdminDoor& door, Exchange& exchange,
                                                const Caller& caller) {
    QueryReader query(exchange.request.query, {"period", "endedAfter"});
    return answer_statements(door, exchange, caller, std::move(query), {});
}

boost::asio::awaitable<Handled> list_customer_statements(AdminDoor& door, Exchange& exchange,
                                                         const Caller& caller, KeyId customer) {
    QueryReader query(exchange.request.query, {"period", "endedAfter"});
    return answer_statements(door, exchange, caller, std::move(query), customer);
}

}}  // namespace keyledger::http
