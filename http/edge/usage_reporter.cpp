#include "http/edge/usage_reporter.hpp"

#include "http/requests/field_reader.hpp"
#include "ledger/base/log_value.hpp"
#include "ledger/base/thread_pace.hpp"
#include "replication/async/ledger_coroutines.hpp"
#include "replication/async/run_on.hpp"
#include "replication/edges/usage_report.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <spdlog/logger.h>

#include <algorithm>
#include <limits>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

// The deadline doubles after each timeout, so that a large request gets through a narrow link.
constexpr Duration report_deadline_min = std::chrono::seconds(2);
constexpr Duration report_deadline_max = std::chrono::seconds(32);
constexpr Duration report_pause_min = std::chrono::milliseconds(50);
constexpr Duration report_pause_max = std::chrono::seconds(1);
// After a refusal, bodies are halved down to this size. Large ones are tried again later.
constexpr std::size_t report_body_bytes_min = 512;
constexpr Duration small_bodies_time = std::chrono::minutes(10);
constexpr Duration run_recorded_within = std::chrono::seconds(30);

}  // namespace

UsageReporter::UsageReporter(Upstream& upstream, UseBatcher& uses, const EdgeIdentity& identity,
                             const Clock& clock, Random& random, spdlog::logger& logger,
                             ReportSettings settings, BalanceFollower* balances)
    : upstream_(upstream),
      uses_(uses),
      identity_(identity),
      clock_(clock),
      random_(random),
      logger_(logger),
      settings_(settings),
      balances_(balances),
      spool_(identity, logger, settings.spool_bytes_max),
      reported_until_(clock.now()),
      interval_(upstream.executor()),
      pause_(upstream.executor()),
      deadline_(upstream.executor()) {}

void UsageReporter::start() {
    if (balances_ && balances_->is_in_use())
        read_spooled_rows(identity_, [this](auto rows) { balances_->recover(rows); });
    reported_until_ = clock_.now();  // a start from disk has set the clock
    is_started_ = is_reporting_ = true;
    boost::asio::co_spawn(upstream_.executor(), report_regularly(), rethrow);
}

boost::asio::awaitable<bool> UsageReporter::stop(bool waits_for_delivery) {
    if (!is_started_) co_return uses_.checks_counted() == 0;
    is_stopping_ = true;
    interval_.cancel();
    pause_.cancel();
    deadline_.expires_after(waits_for_delivery ? settings_.stop_within : Duration::zero());
    while (is_reporting_ || is_delivering_) {
        const auto woken = co_await deadline_.async_wait(as_tuple);
        if (std::get<0>(woken)) continue;
        deadline_.expires_at(std::chrono::steady_clock::time_point::max());
        cancel_.cancel();
        pause_.cancel();
    }
    // The worker is idle now.
    if (spool_.is_empty()) co_return true;
    logger_.warn("reports_left checks={}", unreported_checks());
    co_return false;
}

std::uint64_t UsageReporter::unreported_checks() const {
    // In this order, no check is settled that wasn't counted.
    const std::uint64_t settled = spool_.settled_checks();
    return uses_.checks_counted() - settled;
}

std::function<bool()> UsageReporter::hurry_uses() {
    return [this, counted = uses_.checks_counted()] {
        if (static_cast<std::int64_t>(spool_.settled_checks() - counted) >= 0) return true;
        // One at a time, so that an edge which is cut off doesn't fill its spool with tiny reports.
        boost::asio::post(upstream_.executor(), [this] {
            if (!is_delivering_) interval_.cancel();
        });
        return false;
    };
}

boost::asio::awaitable<bool> UsageReporter::has_reports_of(std::uint64_t boot) {
    bool has_reports = false;
    const std::function<void()> look = [&] { has_reports = spool_.has_reports_of(boot); };
    co_await on_worker(look);
    co_return has_reports;
}

boost::asio::awaitable<void> UsageReporter::on_worker(const std::function<void()>& work) {
    auto working = await_reply_from(worker_.get_executor(), [&work](const Reply<>& done) {
        work();
        done();
    });
    co_await std::move(working);
}

boost::asio::awaitable<void> UsageReporter::report_regularly() {
    const std::function<void()> open = [this] {
        begin_thread("reports", Pace::busy);
        spool_.open();
    };
    co_await on_worker(open);
    bool is_first = true, is_last = false;
    bool has_reports = false;
    const std::function<void()> report = [&] {
        // The first pass only delivers what earlier runs left: no interval has ended yet.
        const bool is_due = !std::exchange(is_first, false);
        // Without room, checks go on folding in memory, which grows only with the number of keys.
        if ((is_due && spool_.save() && !spool_.is_full()) || is_last) make_reports();
        has_reports = !spool_.is_empty();
        if (!has_reports) recorded_until_ = reported_until_;
    };
    while (!is_last) {
        is_last = is_stopping_;
        interval_.expires_after(settings_.interval);
        co_await on_worker(report);
        if (has_reports && !std::exchange(is_delivering_, true))
            boost::asio::co_spawn(upstream_.executor(), deliver(), rethrow);
        if (!is_stopping_) co_await interval_.async_wait(as_tuple);
    }
    is_reporting_ = false;
    deadline_.cancel();
}

void UsageReporter::make_reports() {
    // The clock is read first, so that the rows hold every check that was counted before `until`.
    const Timestamp until = clock_.now();
    Timestamp from = std::exchange(reported_until_, until);
    if (from > until) from = until - settings_.interval;  // the clock was set back
    // A later UsageGap begins at a report's `until`, so only the last one closes the period.
    ReportHeader header{.edge = identity_.edge,
                        .boot = identity_.boot,
                        .number = next_number_,
                        .from = from,
                        .until = from};
    std::string reports;
    settle_overdrafts();
    const bool seals = !uses_.overdrafts().is_sealed();
    const RowSink encode = [&](std::span<const UseRow> rows) {
        for (const UseRow& row : rows) spooled_checks_ += row.count;
        if (seals) sealed_checks_ = spooled_checks_;
        reports += encode_reports(rows, header, identity_.key, random_);
    };
    const std::vector<UseRow> last_rows = uses_.take(encode);
    if (seals) sealed_checks_ = spooled_checks_;
    // The ledger learns of a lost report from the number of the next one, even an empty one.
    if (last_rows.empty() && !spool_.has_untold_loss()) return;
    header.until = until;
    encode(last_rows);
    spool_.add(std::move(reports));
    next_number_ = header.number;
}

// A report leaves the spool only when the balances show it.
void UsageReporter::settle_overdrafts() {
    if (balances_ && uses_.overdrafts().is_sealed() &&
        static_cast<std::int64_t>(spool_.settled_checks()) >= sealed_checks_)
        balances_->settle();
}

// Runs until the spool is empty.
boost::asio::awaitable<void> UsageReporter::deliver() {
    Shipment shipment;
    bool is_empty = false;
    const std::function<void()> prepare = [&] {
        shipment = spool_.next(body_bytes_max_);
        if (spool_.has_untold_loss()) make_reports();
        is_empty = spool_.is_empty();
    };
    Duration pause = report_pause_min;
    Duration deadline = report_deadline_min;
    while (!cancel_.is_cancelled) {
        if (std::chrono::steady_clock::now() - narrowed_at_ > small_bodies_time)
            body_bytes_max_ = usage_request_bytes_max;
        co_await on_worker(prepare);
        if (is_empty) break;
        const auto began = std::chrono::steady_clock::now();
        bool is_settled = false;
        if (!shipment.body.empty()) is_settled = co_await send(shipment, deadline);
        if (is_settled || cancel_.is_cancelled) {
            pause = report_pause_min;
            continue;
        }
        if (std::chrono::steady_clock::now() - began >= deadline)
            deadline = std::min(2 * deadline, report_deadline_max);
        pause_.expires_after(std::exchange(pause, std::min(2 * pause, report_pause_max)));
        co_await pause_.async_wait(as_tuple);
    }
    is_delivering_ = false;
    deadline_.cancel();
}

boost::asio::awaitable<HttpAnswer> UsageReporter::post(std::string_view reports,
                                                       Duration deadline) {
    const std::size_t step = body_bytes_max_ - report_piece_header_max;
    const bool fits = reports.size() <= body_bytes_max_;
    for (std::size_t offset = 0;; offset += step) {
        const ReportPiece piece{offset, reports.size(), reports.substr(offset, step)};
        HttpCall request{.method = "POST",
                         .target = "/v1/edge/usage",
                         .headers = {},
                         .body = fits ? std::string(reports) : encode_report_piece(piece),
                         .may_repeat = true};
        request.headers.push_back({"Content-Type", "application/octet-stream"});
        auto calling = upstream_.call(std::move(request), deadline, &cancel_);
        HttpAnswer answer = co_await std::move(calling);
        if (answer.body != report_piece_kept || offset + step >= reports.size()) co_return answer;
    }
}

void UsageReporter::note_failure(const HttpAnswer& answer, std::size_t bytes) {
    // After a start from disk, a run's reports may arrive before the ledger has recorded the run.
    const bool is_run_unknown =
        answer.status == 409 && answer.body.find("edge_run_ended") != std::string::npos;
    if (is_run_unknown) {
        const auto now = std::chrono::steady_clock::now();
        if (!run_unknown_since_) run_unknown_since_ = now;
        if (now - *run_unknown_since_ < run_recorded_within) return;
    }
    if (!std::exchange(is_failing_, true))
        logger_.warn("reports_delayed what={} bytes={}", log_value(upstream_problem(answer)),
                     bytes);
    if (is_run_unknown) return;
    // Not every firewall says 413. If no size helps, the cause was another, so start over.
    if (answer.status / 100 != 4 || answer.status == 401 || answer.status == 429) return;
    body_bytes_max_ = bytes / 2 < report_body_bytes_min ? usage_request_bytes_max : bytes / 2;
    narrowed_at_ = std::chrono::steady_clock::now();
}

boost::asio::awaitable<bool> UsageReporter::send(const Shipment& shipment, Duration deadline) {
    auto calling = post(shipment.body, deadline);
    const HttpAnswer answer = co_await std::move(calling);
    // A 200 alone could come from a proxy's maintenance page.
    const bool is_abandoned = answer.body == reports_abandoned;
    if (answer.status != 200 || (answer.body != reports_recorded && !is_abandoned)) {
        if (!answer.interrupted)
            note_failure(answer, std::min(shipment.body.size(), body_bytes_max_));
        co_return false;
    }
    run_unknown_since_.reset();
    if (std::exchange(is_failing_, false))
        logger_.info("reports_resumed bytes_max={}", body_bytes_max_);
    if (is_abandoned) logger_.error("reports_abandoned boot={}", shipment.boot);
    if (balances_ && balances_->is_in_use()) {
        const auto seq = parse_whole_number(answer.header("X-Ledger-Seq"));
        // If a proxy has dropped the header, the next list has to do.
        const bool is_shown = co_await balances_->reach(seq.value_or(1), cancel_);
        if (!is_shown) co_return false;
    }
    const std::uint64_t last =
        is_abandoned ? std::numeric_limits<std::uint64_t>::max() : shipment.last_number;
    const std::function<void()> settle = [&] {
        spool_.settle(shipment.boot, last);
        settle_overdrafts();
        // A busy edge never finds its spool empty.
        if (shipment.boot == identity_.boot) recorded_until_ = shipment.until;
    };
    co_await on_worker(settle);
    co_return true;
}

}}  // namespace keyledger::http
