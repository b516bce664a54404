#include "tools/keyledger/doctor/doctor_checks.hpp"

#include "replication/disk/disk_guard.hpp"
#include "tools/keyledger/commands/cluster_view.hpp"
#include "tools/keyledger/datadir/directory_access.hpp"
#include "tools/keyledger/settings/file_limit.hpp"
#include "tools/keyledger/terminal/progress.hpp"

#include <fcntl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <filesystem>
#include <optional>
#include <utility>

namespace keyledger { inline namespace tools {

namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;

constexpr microseconds sync_slow{20'000}, sync_too_slow{250'000};
constexpr int syncs_measured = 9;
constexpr std::chrono::days filling_soon{30};
constexpr milliseconds clock_off{2'000}, clock_far_off{60'000};

std::string in_milliseconds(microseconds length) {
    std::array<char, 32> text{};
    std::snprintf(text.data(), text.size(), "%.1f ms", static_cast<double>(length.count()) / 1000);
    return text.data();
}

// Writes and syncs a block some times over, in a file that has no name any more.
std::optional<microseconds> median_sync(const std::string& directory, std::string& problem) {
    std::string name = directory + "/doctor-XXXXXX";
    const int file = ::mkostemp(name.data(), O_CLOEXEC);
    if (file < 0) {
        problem = std::strerror(errno);
        return std::nullopt;
    }
    ::unlink(name.c_str());
    const std::array<char, 4096> block{};
    std::vector<microseconds> times;
    for (int i = 0; i < syncs_measured && problem.empty(); ++i) {
        const auto begin = std::chrono::steady_clock::now();
        const bool written =
            ::write(file, block.data(), block.size()) == static_cast<ssize_t>(block.size()) &&
            ::fdatasync(file) == 0;
        if (!written) problem = std::strerror(errno);
        times.push_back(
            std::chrono::duration_cast<microseconds>(std::chrono::steady_clock::now() - begin));
    }
    ::close(file);
    if (!problem.empty()) return std::nullopt;
    std::nth_element(times.begin(), times.begin() + syncs_measured / 2, times.end());
    return times[syncs_measured / 2];
}

Finding look_at_sync(const std::string& data) {
    if (auto why = why_no_access(data, Access::write))
        return {Health::fail, "disk sync", std::move(*why), {}};
    std::string problem;
    const std::optional<microseconds> median = median_sync(data, problem);
    if (median) return judge_sync(*median);
    return {Health::fail, "disk sync", "can't write in " + data + ": " + problem, "check the disk"};
}

Finding look_at_room(const Settings& settings) {
    struct statvfs room {};
    if (::statvfs(settings.data.c_str(), &room) != 0) {
        return {Health::warn, "disk room", std::strerror(errno), "check the disk"};
    }
    const DiskLimits limits =
        disk_limits({.low_bytes = settings.disk.low, .reserve_bytes = settings.disk.reserve},
                    std::uint64_t{room.f_blocks} * room.f_frsize);
    return judge_room(std::uint64_t{room.f_bavail} * room.f_frsize, limits.low_bytes);
}

Finding look_at_mode(const std::string& data) {
    struct stat status {};
    if (::stat(data.c_str(), &status) != 0) {
        return {Health::fail, "permissions", std::strerror(errno), "check " + data};
    }
    if (auto why = why_not_for_owner(data))
        return {Health::fail, "permissions", std::move(*why), {}};
    if ((status.st_mode & (S_IRWXG | S_IRWXO)) == 0) {
        return {
            Health::ok, "permissions", "the data directory is accessible only to its owner", {}};
    }
    return {Health::warn, "permissions", "other users can access the data directory",
            "chmod 700 " + data};
}

// A file that was written later than now: the clock was ahead then, or is behind now.
Finding look_at_times(const std::string& data) {
    struct timespec newest {};
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator(data + "/ledger", error)) {
        struct stat status {};
        if (::stat(entry.path().c_str(), &status) != 0) continue;
        if (status.st_mtim.tv_sec > newest.tv_sec) newest = status.st_mtim;
    }
    const std::time_t now = std::time(nullptr);
    const auto ahead = std::chrono::seconds(std::max<std::time_t>(newest.tv_sec - now, 0));
    return judge_clock("clock, files", ahead);
}

}  // namespace

std::string_view to_text(Health health) {
    switch (health) {
        case Health::ok:
            return "ok";
        case Health::warn:
            return "warn";
        case Health::fail:
            return "fail";
    }
    return "";
}

Finding judge_sync(microseconds median) {
    Finding finding{Health::ok,
                    "disk sync",
                    in_milliseconds(median) + ", median of " + std::to_string(syncs_measured),
                    {}};
    if (median < sync_slow) return finding;
    finding.health = median < sync_too_slow ? Health::warn : Health::fail;
    finding.advice = "every change waits for the disk; move the data directory to a faster one";
    return finding;
}

// Warns while there is still time to do something about it.
Finding judge_room(std::uint64_t bytes_free, std::uint64_t low_bytes) {
    Finding finding{Health::ok, "disk room", room_text(bytes_free) + " free", {}};
    if (bytes_free >= 2 * low_bytes) return finding;
    const bool is_low = bytes_free < low_bytes;
    finding.health = is_low ? Health::fail : Health::warn;
    finding.advice = "free some space, or enlarge the disk: no new keys can be created " +
                     (is_low ? std::string("until there is more")
                             : "when less than " + room_text(low_bytes) + " is free");
    return finding;
}

Finding judge_filling(std::uint64_t bytes_free, std::chrono::seconds full_in) {
    const auto days = std::chrono::floor<std::chrono::days>(full_in);
    const std::string when = days.count() > 1
                                 ? grouped(static_cast<std::uint64_t>(days.count())) + " days"
                                 : length_text(full_in);
    Finding finding{Health::ok,
                    "disk, server",
                    room_text(bytes_free) + " free; full in " + when + " at the present rate",
                    {}};
    if (days >= filling_soon) return finding;
    finding.health = days < std::chrono::days(1) ? Health::fail : Health::warn;
    finding.advice =
        "enlarge the disk, keep the details of checks for a shorter time (`keyledger retention "
        "set`), or record identical checks together (usage.flush_interval = \"10s\")";
    return finding;
}

Finding judge_file_limit(std::uint64_t files_max, std::uint64_t connections_max) {
    Finding finding{Health::ok, "file limit", grouped(files_max) + " files", {}};
    const std::uint64_t needed = std::max(files_min, files_needed(connections_max));
    if (files_max >= needed) return finding;
    finding.health = files_max < files_min ? Health::fail : Health::warn;
    finding.advice = "raise it to " + grouped(needed) + " (ulimit -n, LimitNOFILE=)";
    if (finding.health == Health::warn) finding.advice += ", or lower limits.connections_max";
    return finding;
}

Finding judge_clock(std::string subject, milliseconds difference) {
    const milliseconds size = std::chrono::abs(difference);
    Finding finding{Health::ok, std::move(subject), "correct", {}};
    if (size < clock_off) return finding;
    finding.health = size < clock_far_off ? Health::warn : Health::fail;
    finding.what =
        "this clock is " + length_text(size) + (difference.count() > 0 ? " behind" : " ahead");
    finding.advice =
        "synchronize the clocks with NTP; a server's clock that is ahead expires keys early, and "
        "while it is behind the ledger, limits and expiry dates pause";
    return finding;
}

Finding judge_ledger_fault(std::string what, bool is_damage, const std::string& data) {
    Finding finding{Health::fail, "ledger", std::move(what), {}};
    if (finding.what.find("newer version") != std::string::npos)
        finding.advice = "the disk is fine; start the server with the newer version again";
    else if (is_damage && finding.what.contains(".log: "))
        finding.advice =
            "check the disk. If the other nodes of the cluster are running, start again with an "
            "empty directory and `serve --join`, as after a lost disk; otherwise `keyledger "
            "recover --before-damage --data " +
            data + "` keeps everything before the damage, and lists what is lost";
    else if (is_damage)
        finding.advice =
            "check the disk. If the other nodes of the cluster are running, start again with an "
            "empty directory and `serve --join`, as after a lost disk; otherwise `keyledger audit "
            "verify --data " +
            data + "` shows how much of it is intact, and `keyledger restore` restores a backup";
    else
        finding.advice = "check the disk and the file permissions";
    return finding;
}

std::vector<Finding> look_at_directory(const Settings& settings) {
    const std::string& data = settings.data;
    if (const auto found = require_ledger(data, Access::read); !found) {
        std::string advice;
        if (is_ledger_missing(data)) advice = how_to_begin(settings);
        return {{Health::fail, "directory", found.error().what, std::move(advice)}};
    }
    return {look_at_sync(data), look_at_room(settings), look_at_mode(data), look_at_times(data)};
}

std::vector<Finding> look_at_edge_directory(const Settings& settings) {
    if (settings.data.empty()) return {};
    std::error_code error;
    const std::uint64_t free = std::filesystem::space(settings.data, error).available;
    if (error == std::errc::no_such_file_or_directory)
        return {{Health::ok, "directory", "the light edge creates it at its first start", {}}};
    if (error) return {{Health::fail, "directory", error.message(), "check " + settings.data}};
    Finding room{Health::ok, "disk room", room_text(free) + " free", {}};
    if (free < settings.usage.spool_bytes_max) {
        room.health = Health::warn;
        room.advice = "free some space: unsent reports may take up to usage.spool_bytes_max";
    }
    return {look_at_sync(settings.data), std::move(room), look_at_mode(settings.data)};
}

// A start raises its limit as far as it may.
Finding look_at_file_limit(std::uint64_t connections_max) {
    rlimit limit{};
    ::getrlimit(RLIMIT_NOFILE, &limit);
    return judge_file_limit(limit.rlim_max, connections_max);
}

}}  // namespace keyledger::tools
