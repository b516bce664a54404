#pragma once
// The questions that one command asks about past usage, and their answers. Another thread reads
// them, and the ledger's thread adds only the events that have come since.

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "ledger/rules/units.hpp"
#include "projections/tables/tables.hpp"
#include "projections/usage/units_reading.hpp"

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>

namespace keyledger { inline namespace replication {

// Any thread, but one at a time.
class Readings {
public:
    // Null if the event can't be read. The result must last until the next call.
    using EventAt = std::function<const Event*(std::uint64_t seq)>;

    // `kept` has the answers of earlier commands, and outlives this. Only `ask` looks at it.
    explicit Readings(Readings* kept = nullptr) : kept_(kept) {}
    Readings* kept() const { return kept_; }

    // Nothing if the question still has to be read. This thread's ReadWatch sees a failed read.
    std::optional<UnitsAnswer> ask(const UnitsQuestion& question);
    // Whether a question has gone unanswered since the last read. Then the decision is void.
    bool has_missed() const { return has_missed_; }

    // Answers the open questions from the events before `end`.
    void read(const EventLog& log, const Tables& tables, std::uint64_t end,
              const std::atomic<bool>& is_cancelled = false);
    // Adds the events before `end` to the answers. One that can't take them is open again.
    void catch_up(std::uint64_t end, const EventAt& event_at);
    // Does both, up to the newest applied event. For other threads than the ledger's.
    void fetch(const EventLog& log, const Tables& tables, const std::atomic<bool>& is_cancelled);

    // Takes the answers of a command that is decided, and holds them for a few seconds. Otherwise
    // each refund of a run would read all the earlier ones.
    void keep(Readings& decided, Timestamp now);
    // Forgets the kept answers that are old, or that aren't as of the events before `end`.
    void forget_stale(std::uint64_t end, Timestamp now);

private:
    // It serves all questions that differ only in `enough` and `filter.until`.
    struct Entry {
        std::uint64_t enough = 0;            // the most that was asked for
        Timestamp until = Timestamp::max();  // the earliest
        std::unique_ptr<UnitsReading> reading{};
        Result<void, LogFault> status{};
        std::uint64_t end = 0;       // the first event that `reading` lacks
        std::uint64_t asked_at = 0;  // `end` at its last answer
        Timestamp kept_at{};

        void add(const Event& event);
    };

    Readings* kept_;
    std::map<UnitsQuestion, Entry> entries_;
    bool has_missed_ = false;
};

std::optional<Event> logged_event(const EventLog& log, std::uint64_t seq);

}}  // namespace keyledger::replication
