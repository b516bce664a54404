#include "http/verify_batch.hpp"

#include "http/verify/check_headers.hpp"
#include "http/verify/verify_batch_body.hpp"
#include "http/wire/body_stream.hpp"
#include "http/wire/idempotency_key.hpp"
#include "http/wire/media_type.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/base/result.hpp"
#include "ledger/base/sha256.hpp"
#include "ledger/base/text.hpp"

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
#include <exception>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {
namespace {

namespace asio = boost::asio;

constexpr std::string_view result_lines_type = "application/x-ndjson";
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
    VerifyBatch(const Request& request, const std::optional<std::string>& key)
        : peer_(request.peer), key_prefix_(key ? to_hex(view_of(sha256(*key))) + "-" : "") {
        for (const Header& field : request.headers) {
            const auto is_named = [&](std::string_view name) {
                return equal_ignoring_case(field.name, name);
            };
            if (std::ranges::none_of(item_header_names, is_named)) headers_.push_back(field);
            if (is_named(paid_header) || is_named(receipt_header)) defaults_.push_back(field);
        }
    }

    // Appends a line for each check that is answered at once. The others begin with `start`.
    void ask(Service& service, const std::vector<std::string_view>& items, std::string& lines) {
        std::unique_ptr<BatchedCheck> check;
        for (std::size_t index = 0; index < items.size(); ++index) {
            if (!check) check = std::make_unique<BatchedCheck>(*this);
            const auto prepared = prepare(*check, index, items[index]);
            if (!prepared) {
                Exchange exchange = check->exchange();
                const FieldFault fault = prepared.error();
                answer_problem(exchange, std::span(&fault, 1));
            } else {
                check->later = service.answer(check->request, check->response);
            }
            if (check->later)
                waiting_.push_back(std::exchange(check, nullptr));
            else
                append_check_result(lines, index, check->response, false);
        }
        open_ = waiting_.size();
    }

    // If the batch is refused, each of its checks that needs a commit gets 503.
    void admit(const CheckBudget& budget) {
        admission_ = budget.admit(open_);
        for (const auto& check : waiting_) check->is_admitted = static_cast<bool>(admission_);
    }

    bool has_open_checks() const { return open_ > 0; }

    // All run at once, so that those which need a commit share it.
    void start(const asio::any_io_executor& executor) {
        wakeup_.emplace(executor, asio::steady_timer::time_point::max());
        for (const auto& check : waiting_) {
            auto finish = [self = shared_from_this(),
                           finished = check.get()](const std::exception_ptr& failure) {
                finished->is_finished = true;
                if (finished->is_admitted) self->admission_.release(1);
                if (!self->failure_) self->failure_ = failure;
                self->finished_.push_back(finished);
                self->wakeup_->cancel();
            };
            asio::co_spawn(
                executor, std::move(*check->later),
                asio::bind_cancellation_slot(check->cancelled.slot(), std::move(finish)));
        }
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
        for (BatchedCheck* check : finished_) {
            if (check->charge && has_left) {
                check->response.clear();
                Exchange exchange = check->exchange();
                answer_unavailable(exchange, ApiError::unavailable);
            } else {
                check->charge.keep();
            }
            check->charge = {};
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
    bool is_cut() const override { return has_open_checks(); }
    bool is_brief() const override { return true; }

    // Cancels the checks, waits for their end, and refunds those whose results were not taken.
    asio::awaitable<void> abandon() override {
        is_abandoned_ = true;
        for (const auto& check : waiting_)
            if (!check->is_finished) check->cancelled.emit(asio::cancellation_type::terminal);
        while (finished_.size() < open_)
            co_await wakeup_->async_wait(asio::as_tuple(asio::use_awaitable));
        for (BatchedCheck* check : finished_) check->charge = {};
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

        Exchange exchange() {
            return {.request = request,
                    .response = response,
                    .request_id = request_id_of(request),
                    .captures = {}};
        }

        VerifyBatch& batch;
        std::size_t index = 0;
        VerifyItem item;
        std::vector<Header> headers;
        Request request;
        Response response;
        asio::cancellation_signal cancelled;
        Service::Later later;
        bool is_finished = false;
    };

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
        return parsed;
    }

    const Peer peer_;
    bool is_abandoned_ = false;
    const std::string key_prefix_;
    std::string lines_;  // that the stream has not yielded yet
    std::vector<Header> headers_;
    std::vector<Header> defaults_;  // for the items that lack the corresponding member
    std::vector<std::unique_ptr<BatchedCheck>> waiting_;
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

bool answer_verify_batch(Service& service, const DataPlane& data, Exchange& exchange,
                         Service::Later& later) {
    const Request& request = exchange.request;
    Response& response = exchange.response;
    if (!has_body_type(request, json_content_type) || !data.may_check(request)) return false;
    const std::vector<std::string_view> items = split_verify_batch(request.body);
    const auto field = header(request, idempotency_key_header);
    const std::optional<std::string> key = field ? parse_idempotency_key(*field) : std::nullopt;
    if (items.empty() || header_count(request, idempotency_key_header) != (key ? 1U : 0U))
        return false;
    if (CheckRequest any; !read_requirement(request, any)) return false;

    const auto batch = std::make_shared<VerifyBatch>(request, key);
    batch->ask(service, items, response.body);
    if (batch->has_open_checks()) batch->admit(data.check_budget());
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
