#include "replication/cluster/clock_exchange.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/base/fields.hpp"
#include "replication/cluster/way_back.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <string>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

constexpr std::chrono::seconds clock_told_after{1};

}  // namespace

//   wall:u64 boot:u64 [agreed_wall:u64 agreed_age:u64 rest]
//
// In milliseconds; `rest` is what later programs may add, and is passed over.
void fields(auto& io, MaybeConst<ClockReading> auto& reading) {
    io(reading.wall, reading.boot);
    if (!io.has_more(2 * u64_bytes, reading.agreed.has_value())) return;
    auto& agreed = io.present(reading.agreed);
    io(agreed.wall, agreed.age);
}

void ClockExchange::tick(const MemberNodes& nodes, Timestamp ledger_time) {
    tell_clocks_if_due(nodes);
    send_probes();
    tell_own_clock();
    log_held_jump();
    tell_if_ledger_is_ahead(ledger_time);
}

void ClockExchange::tell_clocks(NodeId to) {
    network_->say(to, PeerSubject::clocks, encode_fields(clocks_.reading(), fixed_integers));
}

// Whoever votes, to all others: each judges its own clock by theirs.
void ClockExchange::tell_clocks_if_due(const MemberNodes& nodes) {
    const auto now = std::chrono::steady_clock::now();
    const std::vector<NodeId>& voters = replica_.members().voters;
    const bool votes = std::ranges::binary_search(voters, self_);
    if (!network_ || !votes || now < clocks_told_ + clocks_.told_every()) return;
    clocks_told_ = now;
    for (const auto& [id, node] : nodes)
        if (!node.removed && NodeId{id} != self_) tell_clocks(NodeId{id});
}

void ClockExchange::hear_clocks(NodeId from, std::string_view told) {
    if (const auto reading = decode_leading_fields<ClockReading>(told, fixed_integers))
        clocks_.heard(from, *reading);
    trips_.heard(from, system_boot_clock().now());
}

//   sent:u64, in ticks of the sender's boot clock
void ClockExchange::send_probes() {
    const BootTime now = system_boot_clock().now();
    std::string probe;
    append_u64(probe, static_cast<std::uint64_t>(now.time_since_epoch().count()));
    for (const NodeId node : trips_.probe(now)) network_->say(node, PeerSubject::probe, probe);
}

void ClockExchange::hear_echo(NodeId from, std::string_view echo) {
    if (echo.size() != u64_bytes) return;
    const BootTime sent(BootTime::duration(static_cast<std::int64_t>(load_u64(echo))));
    trips_.echoed(from, sent, system_boot_clock().now());
}

bool ClockExchange::explains(NodeId node, Duration seems_behind) const {
    const Duration delay = trips_.to(node).value_or(RoundTrips::patience);
    return seems_behind > clocks_apart_max && seems_behind - delay <= clocks_apart_max;
}

bool ClockExchange::is_in_doubt(NodeId node) const {
    if (node != self_) return explains(node, -clocks_.ahead(node).value_or(Duration::zero()));
    const Duration ahead = clocks_.off_by().value_or(Duration::zero());
    return std::ranges::any_of(replica_.members().voters,
                               [&](NodeId voter) { return explains(voter, ahead); });
}

// Once it has lasted: at a start the first that is heard may be the one whose clock is off.
void ClockExchange::tell_own_clock() {
    const auto now = std::chrono::steady_clock::now();
    const bool is_off = clocks_.is_off() && !is_in_doubt(self_);
    if (std::exchange(is_own_clock_off_, is_off) != is_off) own_clock_at_ = now;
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

void ClockExchange::log_held_jump() {
    const Duration jump = clocks_.jumps().held;
    const bool is_held = jump > Duration::zero();
    if (std::exchange(is_jump_logged_, is_held) == is_held) return;
    if (is_held)
        logger_.error("clock_jump_held seconds={} what=\"{}\"",
                      std::chrono::round<std::chrono::seconds>(jump).count(), held_jump_advice);
    else
        logger_.info("clock_jump_ended");
}

// A clock that ran ahead, here or elsewhere, was set right again. While this node's own clock is
// off, or not judged yet, nothing can be said of the ledger's time.
void ClockExchange::tell_if_ledger_is_ahead(Timestamp ledger_time) {
    const auto since = std::chrono::steady_clock::now();
    if (clocks_.is_off() || clocks_.verdict(self_) != ClockVerdict::good) {
        clock_good_at_ = since;
        return;
    }
    if (since - clock_good_at_ < clock_told_after) return;
    const Timestamp now = system_clock().now();
    const Duration ahead = ledger_time - now;
    const bool is_ahead = ahead > ledger_ahead_told;
    if (std::exchange(is_ledger_ahead_, is_ahead) == is_ahead) return;
    if (is_ahead)
        logger_.error("clock_behind_ledger seconds={} what=\"{}\"",
                      std::chrono::floor<std::chrono::seconds>(ahead).count(), way_back(now));
    else
        logger_.info("clock_caught_up");
}

}}  // namespace keyledger::replication
