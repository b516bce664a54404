#include "http/verify_batch.hpp"

#include "http/responses/check_counts.hpp"
#include "http/verify/check_headers.hpp"
#include "http/verify/verify_batch_body.hpp"
#include "http/wire/body_stream.hpp"
#include "http/wire/idempotency_key.hpp"
#include "http/wire/media_type.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/base/prefetch.hpp"
#include "ledger/base/result.hpp"
#include "ledger/base/sha256.hpp"
#include "ledger/base/text.hpp"
#include "ledger/values/secret.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/system/system_error.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <exception>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {
namespace {

namespace asio = boost::asio;

constexpr std::string_view result_lines_type = "application/x-ndjson";
constexpr std::size_t usual_answer_bytes = 1000;
constexpr std::string_view traceparent_name = "traceparent";
// Each check has its own, in members of its item.
constexpr std::array<std::string_view, 4> item_header_names{
    idempotency_key_header, traceparent_name, paid_header, receipt_header};
constexpr std::array<std::string_view, 4> result_header_names{"Idempotent-Replayed", "Retry-After",
                                                              "WWW-Authenticate", "X-Ledger-Stale"};

bool accepts_result_lines(const Request& request) {
    return equal_ignoring_case(header(request, "Accept").value_or(""), result_lines_type);
}

// Only a check that has waited can reflect more than the batch's own X-Ledger-Seq.
void append_result_headers(std::string& out, std::string_view lines, bool has_waited) {
    std::optional<JsonWriter> writer;
    while (!lines.empty()) {
        const std::size_t colon = lines.find(':'), end = lines.find('\r', colon);
        const std::string_view name = lines.substr(0, colon);
        if (std::ranges::count(result_header_names, name) > 0 ||
            (has_waited && name == "X-Ledger-Seq")) {
            if (!writer) writer.emplace(out += R"(,"headers":)").begin_object();
            writer->field(name, lines.substr(colon + 2, end - colon - 2));
        }
        lines.remove_prefix(end + 2);
    }
    if (writer) writer->end_object();
}

// A result is one line, because all JSON that the server writes or stores is compact.
void append_check_result(std::string& out, std::size_t index, const Response& response,
                         bool has_waited) {
    append_all(out, R"({"index":)", Digits(index), R"(,"status":)",
               Digits(static_cast<std::uint64_t>(response.status)));
    append_result_headers(out, response.headers, has_waited);
    append_all(out, R"(,"body":)", response.body, "}\n");
}

// The checks of one request, on its connection's thread. The session lasts until all have ended,
// unless the thread's io_context is destroyed; so each running check shares in its ownership.
class VerifyBatch final : public BodyStream, public std::enable_shared_from_this<VerifyBatch> {
public:
    // `key` is the request's own Idempotency-Key.
    VerifyBatch(CheckService& service, const Request& request,
                const std::optional<std::string>& key)
        : service_(service),
          peer_(request.peer),
          key_prefix_(key ? to_hex(view_of(sha256(*key))) + "-" : "") {
        for (const Header& field : request.headers) {
            const auto is_named = [&](std::string_view name) {
                return equal_ignoring_case(field.name, name);
            };
            if (std::ranges::none_of(item_header_names, is_named)) headers_.push_back(field);
            if (is_named(paid_header) || is_named(receipt_header)) defaults_.push_back(field);
        }
    }

    // Appends a line for each check that is answered at once. The others begin with `start`.
    void ask(const std::vector<std::string_view>& items, std::string& lines) {
        expect_keys(items);
        std::unique_ptr<BatchedCheck> check;
        for (std::size_t index = 0; index < items.size(); ++index) {
            if (!check) check = std::make_unique<BatchedCheck>(*this);
            const auto prepared = prepare(*check, index, items[index]);
            OpenRequest& open = *check->open;
            if (!prepared) {
                const FieldFault fault = prepared.error();
                answer_problem(open.exchange, std::span(&fault, 1));
            } else if (answer_now(open)) {
                service_.finish(open);
            } else {
                waiting_.push_back(std::exchange(check, nullptr));
                continue;
            }
            append_check_result(lines, index, check->response, false);
        }
        open_ = waiting_.size();
        // If the batch is refused, each of its checks that needs a commit gets 503.
        admission_ = service_.data().committer().check_budget().admit(open_);
        for (const auto& one : waiting_) one->is_admitted = static_cast<bool>(admission_);
    }

    bool has_open_checks() const { return open_ > 0; }

    void start(const asio::any_io_executor& executor) {
        wakeup_.emplace(executor, asio::steady_timer::time_point::max());
        std::vector<UseKey> uses;
        uses.reserve(waiting_.size());
        for (const auto& check : waiting_) {
            if (!check->is_admitted || !check->open->progress.due) {
                answer_alone(*check);
                continue;
            }
            uses.push_back(std::move(check->open->progress.due->use));
            listed_.push_back(check.get());
        }
        if (uses.empty()) return;
        list_ = service_.data().committer().commit(std::move(uses));
        asio::co_spawn(executor, answer_listed(),
                       [self = shared_from_this()](const std::exception_ptr& failure) {
                           for (BatchedCheck* check : self->listed_)
                               if (check) self->note_end(*check, failure);
                       });
    }

    // Waits for one result, or for all. Returns false if the session has given up on its caller.
    asio::awaitable<bool> wait(bool for_all) {
        while (finished_.size() < (for_all ? open_ : 1)) {
            co_await wakeup_->async_wait(asio::as_tuple(asio::use_awaitable));
            const asio::cancellation_state state = co_await asio::this_coro::cancellation_state;
            if (state.cancelled() == asio::cancellation_type::none) continue;
            co_await asio::this_coro::reset_cancellation_state(asio::disable_cancellation());
            co_return false;
        }
        if (failure_) std::rethrow_exception(failure_);
        co_return true;
    }

    // Call it just before the lines are sent: a check keeps its cost only if they can arrive.
    void take_results(std::string& lines) {
        const bool has_left = caller_may_have_left();
        lines.reserve(lines.size() + finished_.size() * usual_answer_bytes);
        for (BatchedCheck* check : finished_) {
            PendingCharge charge = std::move(check->open->progress.charge);
            if (charge && has_left) {
                check->response.clear();
                answer_unavailable(check->open->exchange, ApiError::unavailable);
            } else {
                charge.keep();
            }
            append_check_result(lines, check->index, check->response, true);
        }
        open_ -= finished_.size();
        finished_.clear();
    }

    // As a stream, it yields these lines, and then the other results as they become known.
    void begin_stream_with(std::string lines) { lines_ = std::move(lines); }

    asio::awaitable<std::string> next() override {
        if (lines_.empty() && has_open_checks()) {
            const bool is_wanted = co_await wait(false);
            if (is_wanted) take_results(lines_);
        }
        co_return std::exchange(lines_, {});
    }
    bool is_finished() const override { return !has_open_checks(); }
    bool is_cut() const override { return has_open_checks(); }
    bool is_brief() const override { return true; }

    // Cancels the checks, waits for their end, and refunds those whose results were not taken.
    asio::awaitable<void> abandon() override {
        is_abandoned_ = true;
        if (list_) list_->abandon();
        for (const auto& check : waiting_)
            if (!check->is_finished) check->cancelled.emit(asio::cancellation_type::terminal);
        while (finished_.size() < open_)
            co_await wakeup_->async_wait(asio::as_tuple(asio::use_awaitable));
        for (BatchedCheck* check : finished_) check->open->progress.charge = {};
    }

private:
    // A response that has begun can't probe the connection as a single check does. So a caller that
    // has stopped sending counts as gone, and gets 503 for whatever it wasn't charged for.
    struct BatchedCheck final : DelayedDelivery {
        explicit BatchedCheck(VerifyBatch& owner) : batch(owner), headers(owner.headers_) {
            request.method = Method::post;
            request.method_text = "POST";
            request.target = request.path = "/v1/verify";
            request.peer = owner.peer_;
            request.peer.line = this;
        }

        bool may_have_left() override { return batch.caller_may_have_left(); }
        asio::awaitable<bool> has_left() override { co_return true; }

        VerifyBatch& batch;
        std::size_t index = 0;
        VerifyItem item;
        std::vector<Header> headers;
        Request request;
        Response response;
        std::optional<OpenRequest> open;
        asio::cancellation_signal cancelled;  // of a check that waits alone
        bool is_finished = false;
    };

    void expect_keys(const std::vector<std::string_view>& items) const {
        std::vector<Digest> digests;
        digests.reserve(items.size());
        for (const std::string_view item : items)
            digests.push_back(digest_of_token(probable_token(item)));
        service_.data().expect_checks(digests);
    }

    // A caller's key that has no limits is judged for the first check only, and counted for each.
    bool answer_now(OpenRequest& open) {
        RequestTrail& trail = open.exchange.trail;
        if (caller_trail_.held) {
            open.progress.caller = caller_;
            trail = caller_trail_;
            return service_.answer_now(open);
        }
        const bool is_answered = service_.answer_now(open);
        if (open.progress.caller.key == CallerKey::shown && trail.held && !trail.held->has_limits) {
            caller_ = open.progress.caller;
            caller_trail_ = trail;
            caller_trail_.cause.clear();
        }
        return is_answered;
    }

    // For the few checks that wait for more than a commit: a slow hash, a light edge's limits, the
    // record of a denial.
    void answer_alone(BatchedCheck& check) {
        auto finish = [self = shared_from_this(), &check](const std::exception_ptr& failure) {
            self->note_end(check, failure);
        };
        asio::co_spawn(wakeup_->get_executor(), service_.answer_later(*check.open),
                       asio::bind_cancellation_slot(check.cancelled.slot(), std::move(finish)));
    }

    // An answer is written as soon as its verdict arrives, because its receipt states that time.
    // Each group of verdicts then waits for this node by itself, or the waits would add up.
    asio::awaitable<void> answer_listed() {
        const auto began = std::chrono::steady_clock::now();
        for (std::size_t missing = listed_.size(); missing > 0;) {
            std::vector<CommittedUse> verdicts = co_await list_->take();
            missing -= verdicts.size();
            const std::vector<BatchedCheck*> answered = answer_committed(verdicts);
            check_counts.count_if_late(began, verdicts.size() - answered.size());
            if (answered.empty()) continue;
            auto end = [self = shared_from_this(), answered,
                        began](const std::exception_ptr& failure) {
                check_counts.count_if_late(began, answered.size());
                for (BatchedCheck* check : answered) self->note_end(*check, failure);
            };
            asio::co_spawn(wakeup_->get_executor(), finish_when_shown(answered), std::move(end));
        }
    }

    // Takes the checks off the list, and returns those that have their answer.
    std::vector<BatchedCheck*> answer_committed(std::vector<CommittedUse>& verdicts) {
        for (const CommittedUse& committed : verdicts)
            prefetch_object(*listed_[committed.position]);
        std::vector<Digest> digests;
        digests.reserve(verdicts.size());
        for (const CommittedUse& committed : verdicts)
            digests.push_back(listed_[committed.position]->open->progress.due->digest);
        service_.data().expect_checks(digests);
        std::vector<std::size_t> positions;
        positions.reserve(verdicts.size());
        for (CommittedUse& committed : verdicts) {
            const std::size_t position = committed.position;
            OpenRequest& open = *listed_[position]->open;
            open.exchange.response.body.reserve(usual_answer_bytes);
            const bool is_answered = service_.data().answer_committed(
                DataRoute::verify, {}, open.exchange, open.progress, std::move(committed));
            if (is_answered || is_abandoned_)
                positions.push_back(position);
            else
                answer_alone(*std::exchange(listed_[position], nullptr));
        }
        // After an exception, `start` ends the checks that are still listed.
        std::vector<BatchedCheck*> answered;
        answered.reserve(positions.size());
        for (const std::size_t position : positions)
            answered.push_back(std::exchange(listed_[position], nullptr));
        return answered;
    }

    asio::awaitable<void> finish_when_shown(std::vector<BatchedCheck*> checks) {
        std::uint64_t seq = 0;
        for (const BatchedCheck* check : checks) seq = std::max(seq, check->open->exchange.seq);
        if (!is_abandoned_) co_await service_.wait_until_shown(seq);
        for (BatchedCheck* check : checks) service_.finish(*check->open);
    }

    void note_end(BatchedCheck& check, const std::exception_ptr& failure) {
        check.is_finished = true;
        check.open->counted.reset();
        if (check.is_admitted) admission_.release(1);
        if (!failure_) failure_ = failure;
        finished_.push_back(&check);
        wakeup_->cancel();
    }

    bool caller_may_have_left() const {
        return is_abandoned_ || (peer_.line && peer_.line->may_have_left());
    }

    Result<void, FieldFault> prepare(BatchedCheck& check, std::size_t index,
                                     std::string_view text) const {
        VerifyItem& item = check.item;
        auto parsed = read_verify_item(text, item);
        if (!item.idempotency_key && !key_prefix_.empty())
            item.idempotency_key = key_prefix_ + std::to_string(index);
        check.headers.resize(headers_.size());
        if (item.idempotency_key)
            check.headers.push_back({idempotency_key_header, *item.idempotency_key});
        if (item.traceparent) check.headers.push_back({traceparent_name, *item.traceparent});
        if (item.paid) check.headers.push_back({paid_header, *item.paid});
        if (item.receipt) check.headers.push_back({receipt_header, *item.receipt});
        for (const Header& field : defaults_) {
            const bool is_paid = equal_ignoring_case(field.name, paid_header);
            if (!(is_paid ? item.paid : item.receipt)) check.headers.push_back(field);
        }
        const std::size_t size = item.body.size();
        item.body.append(body_slack, '\0');
        check.index = index;
        check.request.headers = check.headers;
        check.request.body = {item.body.data(), size};
        check.response.clear();
        check.open.emplace(
            OpenRequest{verify_route_, service_.exchange(check.request, check.response)});
        return parsed;
    }

    // A light edge's may end as soon as no check is running.
    CheckService& service_;
    const Routed verify_route_ = route(Method::post, "/v1/verify");
    const Peer peer_;
    bool is_abandoned_ = false;
    const std::string key_prefix_;
    std::string lines_;  // that the stream has not yielded yet
    std::vector<Header> headers_;
    std::vector<Header> defaults_;  // for the items that lack the corresponding member
    Admitted caller_;
    RequestTrail caller_trail_;  // holds a use once `caller_` is valid for all checks
    std::vector<std::unique_ptr<BatchedCheck>> waiting_;
    std::shared_ptr<CheckList> list_;
    std::vector<BatchedCheck*> listed_;    // by position in `list_`; null once it has left the list
    std::vector<BatchedCheck*> finished_;  // whose results have not been taken
    std::size_t open_ = 0;                 // running or finished, but not taken
    CheckBudget::Admission admission_;     // of those that are running
    std::exception_ptr failure_;
    std::optional<asio::steady_timer> wakeup_;
};

// Turns the lines of all results into one document, in the order of the checks.
void order_results(std::string& body, std::size_t count) {
    constexpr std::size_t before_index = std::string_view(R"({"index":)").size();
    std::vector<std::string_view> results(count);
    for (std::string_view rest = body; !rest.empty();) {
        const std::string_view line = rest.substr(0, rest.find('\n'));
        std::size_t index = 0;
        std::from_chars(line.data() + before_index, line.data() + line.size(), index);
        results.at(index) = line;
        rest.remove_prefix(line.size() + 1);
    }
    std::string document = R"({"results":[)";
    for (const std::string_view result : results) append_all(document, result, ",");
    document.back() = ']';
    body = std::move(document += '}');
}

asio::awaitable<void> start_batch(VerifyBatch& batch) {
    const asio::any_io_executor executor = co_await asio::this_coro::executor;
    batch.start(executor);
}

asio::awaitable<void> answer_whole_batch(std::shared_ptr<VerifyBatch> batch, Response& response,
                                         std::size_t count) {
    co_await start_batch(*batch);
    const bool is_wanted = co_await batch->wait(true);
    if (!is_wanted) {
        co_await batch->abandon();
        throw boost::system::system_error(asio::error::operation_aborted);
    }
    batch->take_results(response.body);
    order_results(response.body, count);
}

}  // namespace

bool answer_verify_batch(CheckService& service, Exchange& exchange, Service::Later& later) {
    const Request& request = exchange.request;
    Response& response = exchange.response;
    if (!has_body_type(request, json_content_type) || !service.data().may_check(request))
        return false;
    const std::vector<std::string_view> items = split_verify_batch(request.body);
    const auto field = header(request, idempotency_key_header);
    const std::optional<std::string> key = field ? parse_idempotency_key(*field) : std::nullopt;
    if (items.empty() || header_count(request, idempotency_key_header) != (key ? 1U : 0U))
        return false;
    if (CheckRequest any; !read_requirement(request, any)) return false;

    const auto batch = std::make_shared<VerifyBatch>(service, request, key);
    batch->ask(items, response.body);
    const bool wants_lines = accepts_result_lines(request);
    response.content_type = wants_lines ? result_lines_type : json_content_type;
    if (!batch->has_open_checks()) {
        if (!wants_lines) order_results(response.body, items.size());
    } else if (wants_lines) {
        batch->begin_stream_with(std::exchange(response.body, {}));
        response.stream = batch;
        later = start_batch(*batch);
    } else {
        later = answer_whole_batch(batch, response, items.size());
    }
    return true;
}

}}  // namespace keyledger::http
