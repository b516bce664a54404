// How a backlog of uses is split into flushes.

#include "replication/sequencer/flush_parts.hpp"

#include "replication/cluster/passed_command.hpp"
#include "replication/raft/raft_engine.hpp"
#include "replication/sequencer/sequencer.hpp"
#include "tests/support/given.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <chrono>
#include <random>
#include <vector>

namespace keyledger {
namespace {

using FlushedCounts = std::vector<std::vector<std::uint32_t>>;

// Its count identifies it.
UseRow backlog_row(std::uint32_t count, int first_second, int last_second) {
    UseRow row;
    row.key = key_id(1);
    row.count = count;
    row.first = noon + std::chrono::seconds(first_second);
    row.last = noon + std::chrono::seconds(last_second);
    return row;
}

std::vector<std::vector<UseRow>> flush_parts(const std::vector<UseRow>& rows,
                                             const FlushLimits& limits) {
    FlushParts backlog;
    backlog.add(rows);
    std::vector<std::vector<UseRow>> parts;
    while (!backlog.empty()) parts.push_back(backlog.take(limits).rows);
    return parts;
}

// Commits 30 full flushes, and returns the CPU time that the next one would take.
Duration paced_work(FlushPace& pace, std::size_t bytes_per_millisecond, Duration latency) {
    const auto work = [&] { return Duration(pace.bytes() / bytes_per_millisecond); };
    for (int i = 0; i < 30; ++i) pace.committed(pace.bytes(), latency + work());
    return work();
}

FlushedCounts counts_by_part(const std::vector<UseRow>& rows, const FlushLimits& limits) {
    FlushedCounts counts;
    for (const auto& part : flush_parts(rows, limits)) {
        counts.emplace_back();
        for (const UseRow& row : part) counts.back().push_back(row.count);
    }
    return counts;
}

}  // namespace

TEST_CASE("flushes grow and shrink with the free CPU time, however slow the link is") {
    const Duration latency(GENERATE(0, 300));
    FlushPace pace(Duration(50));
    for (const std::size_t speed : {300'000U, 10'000U, 300'000U}) {
        const Duration work = paced_work(pace, speed, latency);
        CHECK(work >= Duration(40));
        CHECK(work <= Duration(70));
    }
    for (int i = 0; i < 30; ++i) pace.committed(1000, latency);
    CHECK(pace.bytes() == FlushPace::bytes_min);
}

TEST_CASE("the rows of several threads are flushed oldest first") {
    FlushParts backlog;
    backlog.add({backlog_row(6, 6, 7), backlog_row(3, 3, 9)});
    backlog.add_in_order({backlog_row(1, 1, 1), backlog_row(5, 5, 5)});
    backlog.add_in_order({backlog_row(2, 2, 2), backlog_row(4, 4, 4)});
    std::vector<std::uint32_t> counts;
    while (!backlog.empty()) counts.push_back(backlog.take({.bytes_max = 1}).rows.at(0).count);
    CHECK(counts == std::vector<std::uint32_t>{1, 2, 3, 4, 5, 6});
}

TEST_CASE("few uses are one flush, and none are no flush") {
    CHECK(counts_by_part({}, {}).empty());
    CHECK(counts_by_part({backlog_row(1, 9, 9), backlog_row(2, 0, 0)}, {.rows_wanted = 2}) ==
          FlushedCounts{{1, 2}});
}

TEST_CASE("a backlog is flushed oldest first, and rows keep their order within a flush") {
    const std::vector rows{backlog_row(1, 40, 40), backlog_row(2, 10, 10), backlog_row(3, 30, 30),
                           backlog_row(4, 0, 0), backlog_row(5, 20, 20)};
    CHECK(counts_by_part(rows, {.rows_wanted = 2}) == FlushedCounts{{2, 4}, {3, 5}, {1}});
}

TEST_CASE("a backlog is split also if the clock stood still") {
    const std::vector rows{backlog_row(1, 0, 0), backlog_row(2, 0, 0), backlog_row(3, 0, 0)};
    CHECK(counts_by_part(rows, {.rows_wanted = 2}) == FlushedCounts{{1, 2}, {3}});
}

TEST_CASE("rows that cover the same long time are split by their number and their size") {
    const std::vector rows{backlog_row(1, 0, 60), backlog_row(2, 0, 61), backlog_row(3, 0, 62),
                           backlog_row(4, 70, 70)};
    CHECK(counts_by_part(rows, {.rows_wanted = 3}) == FlushedCounts{{1, 2, 3}, {4}});
    const std::size_t one = encoded_bytes_max(rows[0]);
    CHECK(counts_by_part(rows, {.rows_wanted = 9, .bytes_max = 2 * one}) ==
          FlushedCounts{{1, 2}, {3, 4}});
    CHECK(counts_by_part(rows, {.bytes_max = 1}) == FlushedCounts{{1}, {2}, {3}, {4}});
}

TEST_CASE("after a crash between two flushes of a backlog, the gap covers every missing use") {
    std::mt19937 random(GENERATE(range(0U, 50U)));
    std::vector<UseRow> rows;
    for (std::uint32_t count = 1; count <= 200; ++count) {
        const auto first = static_cast<int>(random() % 300);
        rows.push_back(backlog_row(count, first, first + static_cast<int>(random() % 300)));
    }
    const FlushLimits limits{.rows_wanted = 1 + random() % 40,
                             .bytes_max = random() % 40 * encoded_bytes_max(rows[0])};
    const auto parts = flush_parts(rows, limits);
    REQUIRE(parts.size() > 1);
    std::vector<UseRow> recorded;
    for (const auto& part : parts) {
        REQUIRE_FALSE(part.empty());
        if (!recorded.empty()) {
            const Timestamp newest = std::ranges::max(recorded, {}, &UseRow::first).first;
            CHECK(std::ranges::min(part, {}, &UseRow::first).first >= newest);
        }
        recorded.insert(recorded.end(), part.begin(), part.end());
    }
    std::ranges::sort(recorded, {}, &UseRow::count);
    CHECK(recorded == rows);
}

TEST_CASE("the largest flush fits into a Raft entry behind a full batch") {
    CHECK(FlushLimits{}.bytes_max + SequencerSettings{}.batch_bytes_max <
          RaftSettings{}.entry_bytes_max);
}

}  // namespace keyledger
