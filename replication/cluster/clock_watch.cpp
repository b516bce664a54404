#include "replication/cluster/clock_watch.hpp"

#include <algorithm>
#include <functional>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

// Longer than any message is in flight: a machine was rebooted, or a wall clock set.
constexpr Duration delay_max = std::chrono::seconds(10);
// Boot clocks run apart, though by far less than this part of the time.
constexpr int drift_part = 1000;

}  // namespace

Duration ClockWatch::Heard::clock() const {
    return wall_at_boot + std::ranges::max(boot_ahead);
}

void ClockWatch::heard(NodeId node, const ClockReading& theirs, BootTime now) {
    const Heard& heard = hear(node, theirs, now);
    if (!theirs.agreed) return;
    // One that is hardly newer is this node's own, told back.
    const BootTime at = now - theirs.agreed->age;
    if (agreed_ && at <= agreed_->at + presence_) return;
    agreed_ = Agreed{.clock = heard.clock() + (theirs.agreed->wall - theirs.wall), .at = at};
}

ClockWatch::Heard& ClockWatch::hear(NodeId node, const ClockReading& theirs, BootTime now) {
    Heard& heard = heard_[node];
    const Duration ahead = theirs.boot - since_boot(now);
    std::vector<Duration>& kept = heard.boot_ahead;
    if (!kept.empty() && std::chrono::abs(ahead - std::ranges::max(kept)) > delay_max) kept.clear();
    if (kept.size() == kept_max) kept.erase(kept.begin());
    kept.push_back(ahead);
    heard.wall_at_boot = theirs.wall.time_since_epoch() - theirs.boot;
    heard.at = now;
    return heard;
}

bool ClockWatch::is_silent(NodeId node, BootTime now) const {
    const auto found = heard_.find(node);
    return found != heard_.end() && now - found->second.at > presence_;
}

std::optional<ClockReading::Agreed> ClockWatch::agreed(BootTime now) const {
    if (!agreed_) return std::nullopt;
    return ClockReading::Agreed{.wall = Timestamp(agreed_->clock + since_boot(now)),
                                .age = std::chrono::floor<Duration>(now - agreed_->at)};
}

// Of the voters that are there, the furthest ahead first.
std::vector<Duration> ClockWatch::present_clocks(const std::vector<NodeId>& voters,
                                                 BootTime now) const {
    std::vector<Duration> clocks;
    for (const NodeId voter : voters) {
        const auto found = heard_.find(voter);
        if (voter == self_)
            clocks.push_back(own_);
        else if (found != heard_.end() && now - found->second.at <= presence_)
            clocks.push_back(found->second.clock());
    }
    std::ranges::sort(clocks, std::greater());
    return clocks;
}

void ClockWatch::look(const std::vector<NodeId>& voters, Timestamp wall, BootTime now) {
    own_ = wall.time_since_epoch() - since_boot(now);
    const std::vector<Duration> clocks = present_clocks(voters, now);
    const std::size_t majority = voters.size() / 2 + 1;
    reference_.reset();
    if (clocks.size() >= majority) {
        // The furthest ahead that a majority is not behind.
        reference_ = clocks[majority - 1];
        const auto agrees = [this](Duration clock) {
            return std::chrono::abs(clock - *reference_) <= clocks_apart_max;
        };
        if (std::cmp_greater_equal(std::ranges::count_if(clocks, agrees), majority))
            agreed_ = Agreed{.clock = *reference_, .at = now};
    }
    Duration apart_max = clocks_apart_max;
    if (agreed_) {
        reference_ = agreed_->clock;
        apart_max += std::chrono::floor<Duration>(now - agreed_->at) / drift_part;
    }
    if (!reference_) return;
    latest_ = *reference_ + apart_max;
    // Where all that may lead are behind, the one that is least so does.
    const auto best = std::ranges::find_if(clocks, [this](Duration c) { return c <= latest_; });
    earliest_ = (best == clocks.end() ? *reference_ : std::min(*best, *reference_)) - apart_max;
}

std::optional<Duration> ClockWatch::clock_of(NodeId node) const {
    if (node == self_) return own_;
    const auto found = heard_.find(node);
    return found == heard_.end() ? std::nullopt : std::optional(found->second.clock());
}

ClockVerdict ClockWatch::verdict(NodeId node) const {
    const std::optional<Duration> clock = clock_of(node);
    if (!reference_ || !clock) return ClockVerdict::unknown;
    if (*clock > latest_) return ClockVerdict::ahead;
    return *clock < earliest_ ? ClockVerdict::behind : ClockVerdict::good;
}

std::optional<Duration> ClockWatch::off_by() const {
    return reference_ ? std::optional(own_ - *reference_) : std::nullopt;
}

std::optional<Duration> ClockWatch::ahead(NodeId node) const {
    const std::optional<Duration> clock = clock_of(node);
    return clock ? std::optional(*clock - own_) : std::nullopt;
}

}}  // namespace keyledger::replication
