#include "http/edge/run_registrar.hpp"

#include "ledger/base/log_value.hpp"
#include "replication/async/ledger_coroutines.hpp"
#include "replication/edges/usage_report.hpp"

#include <boost/asio/co_spawn.hpp>
#include <spdlog/logger.h>

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

constexpr Duration late_run_deadline = std::chrono::seconds(5);
constexpr Duration late_run_pause{250}, late_reports_poll{20};
constexpr Duration registrar_idle = std::chrono::hours(1);

}  // namespace

RunRegistrar::RunRegistrar(Upstream& upstream, UsageReporter& reporter,
                           const EdgeIdentity& identity, const Clock& clock, spdlog::logger& logger)
    : upstream_(upstream),
      reporter_(reporter),
      identity_(identity),
      clock_(clock),
      logger_(logger),
      pause_(upstream.executor()),
      ended_(upstream.executor(), Steady::time_point::max()) {}

void RunRegistrar::start(bool is_early, RegistrarHooks hooks) {
    hooks_ = std::move(hooks);
    began_ = Steady::now();
    own_ = {.boot = identity_.boot, .began = began()};
    is_running_ = true;
    asio::co_spawn(upstream_.executor(), run(is_early), rethrow);
}

// The first lease may have corrected the clock since.
Timestamp RunRegistrar::began() const {
    return clock_.now() - std::chrono::ceil<Duration>(Steady::now() - began_);
}

void RunRegistrar::proceed() {
    may_proceed_ = true;
    pause_.cancel();
}

void RunRegistrar::recorded(std::uint64_t seq) {
    own_.recorded_seq = seq;
    own_.began = began();
    pause_.cancel();
}

asio::awaitable<void> RunRegistrar::stop() {
    cancel_.cancel();
    pause_.cancel();
    if (is_running_) co_await ended_.async_wait(as_tuple);
}

asio::awaitable<void> RunRegistrar::note_stop() {
    own_.last_report = reporter_.last_number();
    if (is_noted_) co_await write(own_);
}

asio::awaitable<void> RunRegistrar::sleep(Duration length) {
    pause_.expires_after(length);
    if (!cancel_.is_cancelled) co_await pause_.async_wait(as_tuple);
}

asio::awaitable<bool> RunRegistrar::write(RunNote note) {
    Result<void, LogFault> written;
    const std::function<void()> work = [&] { written = write_run_note(identity_.directory, note); };
    co_await reporter_.on_worker(work);
    if (!written) logger_.error("run_not_noted what={}", log_value(written.error().what));
    co_return written.has_value();
}

asio::awaitable<void> RunRegistrar::run(bool is_early) {
    std::vector<RunNote> notes;
    const std::function<void()> read = [&] { notes = read_run_notes(identity_.directory); };
    co_await reporter_.on_worker(read);
    if (is_early) is_noted_ = co_await write(own_);
    if (is_noted_) hooks_.noted();
    while (!may_proceed_ && !cancel_.is_cancelled) co_await sleep(registrar_idle);

    for (const RunNote& note : notes)
        if (note.boot < own_.boot && !cancel_.is_cancelled) co_await settle(note);
    if (is_noted_) co_await tell(own_, false);
    if (!cancel_.is_cancelled) hooks_.done();

    while (own_.recorded_seq == 0 && !cancel_.is_cancelled) co_await sleep(registrar_idle);
    if (own_.recorded_seq != 0) is_noted_ = co_await write(own_);
    is_running_ = false;
    ended_.cancel();
}

asio::awaitable<void> RunRegistrar::settle(RunNote note) {
    bool has_reports = co_await reporter_.has_reports_of(note.boot);
    const bool was_idle = note.last_report == std::uint64_t{0};
    const bool may_be_unknown = note.recorded_seq == 0 || note.began == Timestamp{};
    bool is_known = true;
    if (has_reports || (may_be_unknown && !was_idle)) is_known = co_await tell(note, false);
    if (is_known && has_reports && note.recorded_seq == 0) {
        note.recorded_seq = 1;
        co_await write(note);
    }
    while (is_known && has_reports && !cancel_.is_cancelled &&
           Steady::now() - answered_since_ < hooks_.patience()) {
        co_await sleep(late_reports_poll);
        has_reports = co_await reporter_.has_reports_of(note.boot);
    }
    if (has_reports) co_return;
    if (note.last_report && hooks_.may_stop_cleanly()) co_await tell(note, true);
    const std::function<void()> remove = [&] { remove_run_note(identity_.directory, note.boot); };
    if (!cancel_.is_cancelled) co_await reporter_.on_worker(remove);
}

// Asks until a leader answers, and returns whether the ledger knows the run.
asio::awaitable<bool> RunRegistrar::tell(RunNote note, bool is_stop) {
    LateRun late{.boot = note.boot, .began = note.began, .recorded_seq = note.recorded_seq};
    late.name = identity_.name;
    late.version = hooks_.version();
    if (is_stop) late.last_report = note.last_report;
    while (!cancel_.is_cancelled) {
        late.sent = clock_.now();
        HttpCall request;
        request.method = "POST";
        request.target = "/v1/edge/lease";
        request.headers.push_back({"Content-Type", "application/octet-stream"});
        request.body = encode_late_run(late);
        request.may_repeat = true;
        auto calling = upstream_.call(std::move(request), late_run_deadline, &cancel_);
        const HttpAnswer answer = co_await std::move(calling);
        const bool is_known = answer.status == 200 && answer.body == reports_recorded;
        // A request that the voter refuses as malformed would never succeed.
        if (is_known || answer.body == reports_abandoned || answer.status == 400) {
            answered_since_ = std::min(answered_since_, Steady::now());
            co_return is_known;
        }
        if (answer.interrupted) break;
        if (!std::exchange(is_failing_, true))
            logger_.warn("run_not_recorded what={}", log_value(upstream_problem(answer)));
        answered_since_ = Steady::time_point::max();
        if (answer.status != 0) upstream_.leave_server_of(cancel_);
        co_await sleep(late_run_pause);
    }
    co_return false;
}

}}  // namespace keyledger::http
