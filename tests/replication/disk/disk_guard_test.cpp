// The levels of a disk, with a disk that a test fills and empties.

#include "replication/disk/disk_guard.hpp"

#include "replication/cluster/node_report.hpp"
#include "replication/disk/disk_watch.hpp"
#include "tests/support/randomness.hpp"

#include <catch2/catch.hpp>
#include <spdlog/sinks/null_sink.h>
#include <spdlog/spdlog.h>

#include <array>
#include <memory>
#include <optional>
#include <thread>
#include <vector>

namespace keyledger::disk_guard_test { namespace {

using Reserve = DiskGuard::Reserve;

constexpr std::uint64_t mib = 1024 * 1024, gib = 1024 * mib;
constexpr DiskLimits limits{.low_bytes = 64 * mib, .reserve_bytes = 8 * mib};

class FakeDisk final : public LedgerDisk {
public:
    std::uint64_t size = 200 * mib, used = 0, reserve = 0;
    bool is_known = true, may_make = true;
    int attempts = 0;

    std::optional<Space> space() const override {
        if (!is_known) return {};
        return Space{.free_bytes = size - used - reserve, .size_bytes = size};
    }
    std::uint64_t reserve_bytes() const override { return reserve; }
    Result<void, LogFault> make_reserve(std::uint64_t bytes) override {
        ++attempts;
        if (!may_make) return LogFault{"allocate reserve: not supported"};
        reserve = bytes;
        return {};
    }
    Result<void, LogFault> delete_reserve() override {
        reserve = 0;
        return {};
    }
    void leave(std::uint64_t free) { used = size - reserve - free; }
};

struct Watched {
    FakeDisk disk;
    spdlog::logger logger{"test", std::make_shared<spdlog::sinks::null_sink_mt>()};
    DiskWatch watch{disk, limits, logger};
    std::chrono::steady_clock::time_point now{std::chrono::hours(1)};

    DiskLevel level_at(std::uint64_t free) {
        disk.leave(free);
        watch.look(now);
        return watch.space().level;
    }
};

TEST_CASE("a disk has a level for each amount of free space, and keeps it until there is more") {
    Watched watched;
    CHECK(watched.level_at(100 * mib) == DiskLevel::ok);
    CHECK(watched.disk.reserve == 8 * mib);
    CHECK(watched.level_at(64 * mib) == DiskLevel::ok);
    CHECK(watched.level_at(64 * mib - 1) == DiskLevel::low);
    CHECK(watched.level_at(70 * mib) == DiskLevel::low);
    CHECK(watched.level_at(71 * mib) == DiskLevel::ok);

    CHECK(watched.level_at(8 * mib) == DiskLevel::low);
    CHECK(watched.level_at(8 * mib - 1) == DiskLevel::critical);
    CHECK(watched.disk.reserve == 0);
    CHECK(watched.watch.space().free_bytes == 16 * mib - 1);
    CHECK(watched.level_at(8 * mib) == DiskLevel::critical);
    CHECK(watched.level_at(8 * mib - 1) == DiskLevel::exhausted);
    CHECK(watched.level_at(63 * mib) == DiskLevel::critical);
    CHECK(watched.level_at(64 * mib) == DiskLevel::low);
    // The reserve has to fit, too.
    CHECK(watched.level_at(78 * mib) == DiskLevel::low);
    CHECK(watched.disk.reserve == 0);
    CHECK(watched.level_at(79 * mib) == DiskLevel::ok);
    CHECK(watched.disk.reserve == 8 * mib);
}

TEST_CASE("no level ends or begins because of what happens to the reserve") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    SeededRandom random(seed);
    Watched watched;
    for (int step = 0; step < 10'000; ++step) {
        std::array<std::uint8_t, 2> drawn{};
        random.fill(drawn);
        const std::uint64_t free = (drawn[0] * 256ULL + drawn[1]) * 2048;  // up to 128 MiB
        const DiskLevel level = watched.level_at(free);
        watched.watch.look(watched.now);
        REQUIRE(watched.watch.space().level == level);
        REQUIRE((watched.disk.reserve == 0 || level < DiskLevel::critical));
        REQUIRE((watched.disk.reserve != 0 || level != DiskLevel::ok));
    }
}

TEST_CASE("a start on a full disk deletes the reserve before anything else, and makes none") {
    Watched watched;
    watched.disk.reserve = 8 * mib;
    watched.disk.leave(0);
    watched.watch.prepare();
    CHECK(watched.disk.reserve == 0);
    CHECK(watched.watch.space() == DiskSpace{DiskLevel::critical, 8 * mib, 200 * mib});

    Watched of_another_size;
    of_another_size.disk.reserve = 20 * mib;
    of_another_size.watch.prepare();
    CHECK(of_another_size.disk.reserve == 0);
    CHECK(of_another_size.disk.attempts == 0);
    of_another_size.watch.look(of_another_size.now);
    CHECK(of_another_size.disk.reserve == 8 * mib);
}

TEST_CASE("the levels work without a reserve, which is tried again after a while") {
    Watched watched;
    watched.disk.may_make = false;
    CHECK(watched.level_at(100 * mib) == DiskLevel::ok);
    CHECK(watched.level_at(100 * mib) == DiskLevel::ok);
    CHECK(watched.disk.attempts == 1);
    watched.now += std::chrono::minutes(1);
    CHECK(watched.level_at(16 * mib - 1) == DiskLevel::critical);
    CHECK(watched.level_at(100 * mib) == DiskLevel::ok);
    CHECK(watched.disk.attempts == 2);
    watched.disk.is_known = false;
    CHECK(watched.level_at(0) == DiskLevel::ok);
}

TEST_CASE("any thread may ask for the free space and how long it lasts, during a look") {
    Watched watched;
    watched.disk.reserve = 8 * mib;
    watched.level_at(150 * mib);
    watched.now += std::chrono::hours(1);
    // A thread for each call, so that one call's lock can't hide a race in the other.
    std::optional<std::chrono::seconds> full_in;
    std::uint64_t free_bytes = 0;
    std::thread forecast_reader([&] { full_in = watched.watch.full_in(); });
    std::thread space_reader([&] { free_bytes = watched.watch.space().free_bytes; });
    watched.level_at(100 * mib);
    forecast_reader.join();
    space_reader.join();
    const std::chrono::seconds two_hours = std::chrono::hours(2);
    CHECK(full_in.value_or(two_hours) == two_hours);
    CHECK((free_bytes == 150 * mib || free_bytes == 100 * mib));
    CHECK(watched.watch.full_in().value_or(std::chrono::seconds(0)) == two_hours);
}

TEST_CASE("limits follow from the size of the disk, as far as they are not set") {
    const auto of = [](DiskLimits asked, std::uint64_t size) { return disk_limits(asked, size); };
    CHECK(of({}, 40 * gib) == DiskLimits{2 * gib, gib});
    CHECK(of({}, 10 * gib) == DiskLimits{gib / 2, gib / 4});
    CHECK(of({}, 4096 * gib) == DiskLimits{10 * gib, gib});
    CHECK(of({.low_bytes = 64 * mib}, 40 * gib) == DiskLimits{64 * mib, 32 * mib});
    CHECK(of({.reserve_bytes = 4 * gib}, 40 * gib) == DiskLimits{8 * gib, 4 * gib});
    CHECK(of(limits, 40 * gib) == limits);
    DiskGuard none(DiskLimits{});
    CHECK(none.look(0, false) == Reserve::keep);
    CHECK(none.level() == DiskLevel::ok);
}

TEST_CASE("a cluster goes by the fullest disk that a majority needs") {
    const auto level = [](const std::vector<DiskLevel>& levels, std::size_t voters) {
        std::vector<DiskSpace> disks;
        disks.reserve(levels.size());
        for (const DiskLevel one : levels) disks.push_back({.level = one});
        return fullest_needed(std::move(disks), voters).level;
    };
    using enum DiskLevel;
    CHECK(level({low}, 1) == low);
    CHECK(level({ok, low}, 2) == low);
    CHECK(level({critical, ok, ok}, 3) == ok);
    CHECK(level({critical, ok, low}, 3) == low);
    CHECK(level({low, ok, critical, ok, ok}, 5) == ok);
    // A voter is down, so both others are needed.
    CHECK(level({ok, low}, 3) == low);
    CHECK(level({ok}, 3) == ok);
    CHECK(level({}, 3) == ok);
}

TEST_CASE("a report survives its way, and what a later version adds is ignored") {
    const NodeReport report{.disk = {DiskLevel::critical, 5, 100},
                            .version = "0.3.0",
                            .certificate_ends = Timestamp(std::chrono::days(20'000)),
                            .newest_backup = {}};
    const std::string bytes = encode_report(report);
    CHECK(decode_report(bytes) == report);
    CHECK(decode_report(bytes + "more") == report);
    for (std::size_t size = 0; size < bytes.size(); ++size)
        CHECK_FALSE(decode_report(std::string_view(bytes).substr(0, size)));
    std::string later = bytes;
    later.front() = 9;
    CHECK(decode_report(later)->disk.level == DiskLevel::exhausted);
    CHECK_FALSE(decode_report(bytes.substr(0, bytes.size() - 1) + "\xff"));
    CHECK(decode_report(encode_report({})) == NodeReport{});
    NodeReport stalled = report;
    stalled.disk.oldest_write = std::chrono::seconds(12);
    CHECK(encode_report(stalled).starts_with(bytes));
    CHECK(decode_report(encode_report(stalled)) == stalled);
}

}}  // namespace keyledger::disk_guard_test
