// What the members of a cluster tell each other of their clocks, and what follows from it.

#include "ledger/base/bytes.hpp"
#include "ledger/base/clock.hpp"
#include "replication/cluster/cluster_member.hpp"
#include "replication/cluster/way_back.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

constexpr std::size_t reading_bytes = 16, agreed_reading_bytes = 32;
constexpr std::chrono::seconds clock_told_after{1};

void append_milliseconds(std::string& bytes, Duration time) {
    append_u64(bytes, static_cast<std::uint64_t>(time.count()));
}

Duration load_milliseconds(std::string_view bytes) {
    return Duration(static_cast<std::int64_t>(load_u64(bytes)));
}

//   wall:u64 boot:u64 [agreed_wall:u64 agreed_age:u64 rest]
//
// In milliseconds; `rest` is what later programs may add, and is passed over.
std::string encode_reading(const ClockReading& reading) {
    std::string bytes;
    append_milliseconds(bytes, reading.wall.time_since_epoch());
    append_milliseconds(bytes, reading.boot);
    if (!reading.agreed) return bytes;
    append_milliseconds(bytes, reading.agreed->wall.time_since_epoch());
    append_milliseconds(bytes, reading.agreed->age);
    return bytes;
}

std::optional<ClockReading> decode_reading(std::string_view bytes) {
    if (bytes.size() < reading_bytes) return {};
    ClockReading reading{.wall = Timestamp(load_milliseconds(bytes)),
                         .boot = load_milliseconds(bytes.substr(8))};
    if (bytes.size() < agreed_reading_bytes) return reading;
    reading.agreed = ClockReading::Agreed{.wall = Timestamp(load_milliseconds(bytes.substr(16))),
                                          .age = load_milliseconds(bytes.substr(24))};
    return reading;
}

}  // namespace

void ClusterMember::tell_clocks(NodeId to) {
    network_->say(to, PeerSubject::clocks, encode_reading(clocks_.reading()));
}

// Whoever votes, to all others: each judges its own clock by theirs.
void ClusterMember::tell_clocks_if_due() {
    const auto now = std::chrono::steady_clock::now();
    const std::vector<NodeId>& voters = replica_.members().voters;
    const bool votes = std::ranges::binary_search(voters, NodeId{settings_.self.node});
    if (!network_ || !votes || now < clocks_told_ + clocks_.told_every()) return;
    clocks_told_ = now;
    for (const auto& [id, node] : *seen_nodes_)
        if (!node.removed && id != settings_.self.node) tell_clocks(NodeId{id});
}

void ClusterMember::hear_clocks(NodeId from, std::string_view told) {
    if (const auto reading = decode_reading(told)) clocks_.heard(from, *reading);
}

// Of another node, by the clock of this one, where that is right and this one leads. A node whose
// clock is off would take keys for ended that are not, or let in those that are.
bool ClusterMember::is_clock_off(NodeId node) {
    const Duration ahead = clocks_.ahead(node).value_or(Duration(0));
    const bool is_judge = replica_.engine().status().role == RaftRole::leader &&
                          clocks_.verdict(NodeId{settings_.self.node}) == ClockVerdict::good;
    const bool is_off = is_judge && std::chrono::abs(ahead) > clocks_apart_max;
    if (std::exchange(known_[node].is_clock_off, is_off) != is_off) {
        logger_.log(is_off ? spdlog::level::warn : spdlog::level::info, "{} node={} ahead_ms={}",
                    is_off ? "clock_skew_detected" : "clock_skew_resolved",
                    static_cast<std::uint64_t>(node), ahead.count());
    }
    return is_off;
}

// Who leads decides by its clock, and so only while that is right.
bool ClusterMember::decides(const RaftStatus& status) {
    const bool may = clocks_.stepped();
    commit_log_.hold(status.role == RaftRole::leader && !may);
    if (clocks_.is_off()) commit_log_.put_in();  // it may hand over
    return may && status.applied_own_term;
}

// Once it has lasted: at a start the first that is heard may be the one whose clock is off.
void ClusterMember::tell_own_clock() {
    const auto now = std::chrono::steady_clock::now();
    if (std::exchange(is_own_clock_off_, clocks_.is_off()) != clocks_.is_off()) own_clock_at_ = now;
    if (is_own_clock_off_ == told_own_clock_off_ || now - own_clock_at_ < clock_told_after) return;
    told_own_clock_off_ = is_own_clock_off_;
    if (told_own_clock_off_)
        logger_.error(
            "own_clock_skew_detected ahead_ms={} what=\"the clock of this node differs from those "
            "of most voters: until it is corrected, this node does not lead, and answers no "
            "checks\"",
            clocks_.off_by().value_or(Duration(0)).count());
    else
        logger_.info("own_clock_skew_resolved");
}

// A clock that ran ahead, here or elsewhere, was set right again. While this node's own clock is
// off, or not judged yet, nothing can be said of the ledger's time.
void ClusterMember::tell_if_ledger_is_ahead() {
    const auto since = std::chrono::steady_clock::now();
    if (clocks_.is_off() || clocks_.verdict(NodeId{settings_.self.node}) != ClockVerdict::good) {
        clock_good_at_ = since;
        return;
    }
    if (since - clock_good_at_ < clock_told_after) return;
    const Timestamp now = system_clock().now();
    const Duration ahead = tables_.ledger_time() - now;
    const bool is_ahead = ahead > ledger_ahead_told;
    if (std::exchange(is_ledger_ahead_, is_ahead) == is_ahead) return;
    if (is_ahead)
        logger_.error("clock_behind_ledger seconds={} what=\"{}\"",
                      std::chrono::floor<std::chrono::seconds>(ahead).count(), way_back(now));
    else
        logger_.info("clock_caught_up");
}

}}  // namespace keyledger::replication
