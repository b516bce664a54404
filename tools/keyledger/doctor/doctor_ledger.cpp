#include "tools/keyledger/doctor/doctor_ledger.hpp"

#include "tools/keyledger/datadir/data_directory.hpp"
#include "tools/keyledger/datadir/directory_in_use.hpp"
#include "tools/keyledger/datadir/torn_write.hpp"
#include "tools/keyledger/terminal/progress.hpp"

#include <chrono>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

using Steady = std::chrono::steady_clock;

// For the newest events, and the same again for the snapshot.
constexpr std::chrono::milliseconds reading_time{500};
constexpr std::uint64_t events_read_max = 10'000;

// The first fault that a read met; RocksDB may tell of it on any thread.
class FirstFault {
public:
    void note(const LogFault& fault) {
        const std::lock_guard lock(mutex_);
        if (!what_) what_ = fault.what;
    }
    std::optional<std::string> what() const {
        const std::lock_guard lock(mutex_);
        return what_;
    }

private:
    mutable std::mutex mutex_;
    std::optional<std::string> what_;
};

// What a start reads first.
void read_newest(const EventLog& log) {
    const std::uint64_t end = log.next_seq();
    const std::unique_ptr<EventCursor> cursor =
        log.scan(end > events_read_max ? end - events_read_max : 0);
    for (const auto until = Steady::now() + reading_time; Steady::now() < until;)
        if (!cursor->next()) break;
    const auto until = Steady::now() + reading_time;
    log.rows_backward(Family::snapshots, "", "\xff", [until](std::string_view, std::string_view) {
        return Steady::now() < until;
    });
}

}  // namespace

std::vector<Finding> look_at_ledger(const Settings& settings) {
    const std::string& data = settings.data;
    if (!require_ledger(data, Access::read)) return {};
    if (auto irregular = irregular_in(data))
        return {judge_ledger_fault(std::move(*irregular), true, data)};
    if (const auto process = process_using(ledger_path(data)))
        return {{Health::ok, "ledger", "process " + std::to_string(*process) + " serves it", {}}};
    FirstFault fault;
    const OpenedLedger ledger =
        open_ledger_to_read(data, [&fault](const LogFault& found) { fault.note(found); });
    if (!ledger.log)
        return {judge_ledger_fault(ledger.problem, ledger.exit_code == ExitCode::integrity, data)};
    read_newest(*ledger.log);
    if (auto what = fault.what()) return {judge_ledger_fault(std::move(*what), true, data)};
    const std::string events = grouped(ledger.log->next_seq());
    if (droppable_torn_write(data))
        return {{Health::warn, "ledger", "its last write ends in zeros, as after a power cut",
                 "start the server, which drops that write and records a possible loss"}};
    return {
        {Health::ok, "ledger", "no server has it open; it can be read, up to event " + events, {}}};
}

}}  // namespace keyledger::tools
