#pragma once
// Splits a backlog of uses into several flushes. A flush is one Raft entry, which has a maximum
// size, and the ledger thread sends no heartbeats while it works on one.

#include "ledger/rules/event.hpp"

#include <cstddef>
#include <optional>
#include <vector>

namespace keyledger { inline namespace replication {

struct FlushLimits {
    std::size_t rows_wanted = 32'768;  // some 30 ms of the ledger thread
    // Leaves room in an entry for the commands that share the batch.
    std::size_t bytes_max = std::size_t{32} * 1024 * 1024;
};

struct FlushPart {
    std::vector<UseRow> rows;
    std::size_t bytes = 0;
};

// Rows that begin earlier come in earlier parts; within a part, rows keep their order. After a
// crash, `UsageGap` begins before the latest `first` of the recorded rows, so it covers all parts
// that are missing.
class FlushParts {
public:
    // The rows may be in any order.
    void add(std::vector<UseRow> rows);
    // For rows in the order of their checks. It doesn't read them, so their number costs nothing.
    void add_in_order(std::vector<UseRow> rows);

    bool empty() const { return sources_.empty(); }
    // Returns at least one row. There must be one.
    FlushPart take(const FlushLimits& limits);

private:
    struct Source {
        std::vector<UseRow> rows;
        bool needs_sorting = false;
        std::vector<std::size_t> order{};  // oldest first; empty if that is the order of `rows`
        std::size_t taken = 0;

        std::size_t next() const { return order.empty() ? taken : order[taken]; }
        bool is_done() const { return taken == rows.size(); }
        void sort();
    };

    std::optional<FlushPart> take_whole(const FlushLimits& limits);
    Source* oldest();

    std::vector<Source> sources_;
};

}}  // namespace keyledger::replication
