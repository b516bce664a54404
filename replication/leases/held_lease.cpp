#include "replication/leases/held_lease.hpp"

#include <algorithm>
#include <array>
#include <cstring>

namespace keyledger { inline namespace replication {
namespace {

// Another start of this node must not know these nonces.
std::uint64_t drawn_from(Random& random) {
    std::uint64_t number = 0;
    std::array<std::uint8_t, sizeof number> bytes{};
    random.fill(bytes);
    std::memcpy(&number, bytes.data(), sizeof number);
    return number;
}

BootTime end_of(ReadLease lease) {
    return BootTime(BootTime::duration(static_cast<std::int64_t>(lease)));
}

}  // namespace

HeldLease::HeldLease(const BootClock& clock, Random& random, const LeaseSettings& settings)
    : clock_(clock), settings_(settings), nonce_(drawn_from(random)) {}

BootTime HeldLease::next_ask() const {
    if (is_given_up_ || end_.load() >= alone_from) return BootTime::max();
    if (asked_at_ == never) return never;
    const bool is_behind = !asks_.empty() && asks_.back().index;
    return is_behind ? BootTime::max() : asked_at_ + settings_.renewed_after();
}

std::uint64_t HeldLease::ask() {
    asked_at_ = clock_.now();
    if (asks_.size() == asks_max) asks_.pop_front();
    asks_.push_back({.nonce = ++nonce_, .at = asked_at_, .index = std::nullopt});
    return nonce_;
}

void HeldLease::granted(std::uint64_t nonce, std::uint64_t index, std::optional<Duration> length) {
    const auto has_nonce = [nonce](const Ask& ask) { return ask.nonce == nonce; };
    const auto ask = std::ranges::find_if(asks_, has_nonce);
    if (ask == asks_.end() || ask->index) return;
    ask->index = index;
    ask->length = length ? *length : settings_.length();
    take_what_is_reached();
}

void HeldLease::applied(std::uint64_t index) {
    applied_ = std::max(applied_, index);
    take_what_is_reached();
}

void HeldLease::take_what_is_reached() {
    const auto is_reached = [this](const Ask& ask) { return ask.index && *ask.index <= applied_; };
    const auto newest = std::find_if(asks_.rbegin(), asks_.rend(), is_reached);
    if (is_given_up_ || newest == asks_.rend()) return;
    const BootTime end = newest->at + newest->length;
    length_ = newest->length;
    // Older ones would end earlier.
    asks_.erase(asks_.begin(), newest.base());
    // Pairs with the acquire in `read_lease`: whoever sees this end sees the tables as they are
    // now, or newer.
    if (end > end_.load()) end_.store(end, std::memory_order_release);
}

void HeldLease::hold_alone() {
    if (is_given_up_ || end_.load() >= alone_from) return;
    asks_.clear();
    end_.store(next_alone_, std::memory_order_release);
    next_alone_ -= BootTime::duration(1);
}

void HeldLease::hold_no_longer_alone() {
    if (end_.load() < alone_from) return;
    end_.store(clock_.now() + settings_.length(), std::memory_order_release);
}

void HeldLease::expire() {
    end_.store(std::min(end_.load(), clock_.now()), std::memory_order_release);
}

std::uint64_t HeldLease::give_up() {
    is_given_up_ = true;
    end_.store(never, std::memory_order_release);
    return nonce_;
}

ReadLease HeldLease::read_lease() const {
    return ReadLease{end_.load(std::memory_order_acquire).time_since_epoch().count()};
}

bool HeldLease::is_current(ReadLease lease) const {
    const BootTime end = end_of(lease);
    if (end >= alone_from) return end_.load() == end;
    return clock_.now() < end;
}

bool HeldLease::is_overdue(ReadLease lease) const {
    return clock_.now() + length_.load() / 2 >= end_of(lease);
}

std::optional<Duration> HeldLease::age(ReadLease lease) const {
    const BootTime end = end_of(lease);
    if (end == never) return std::nullopt;
    if (end >= alone_from) return Duration(0);
    const BootTime asked_at = end - length_.load();
    return std::chrono::ceil<Duration>(clock_.now() - asked_at);
}

}}  // namespace keyledger::replication
