#include "projections/tables/status_tree.hpp"

#include "ledger/rules/sign_in.hpp"
#include "projections/tables/tables.hpp"

#include <algorithm>
#include <array>
#include <chrono>

namespace keyledger { inline namespace projections {
namespace {

constexpr Duration expires_soon = std::chrono::days(7);
constexpr std::size_t fan_out_bits = 4;

// In the order of KeyStatus.
constexpr std::array counts_by_status{&KeyCounts::active, &KeyCounts::suspended,
                                      &KeyCounts::expired, &KeyCounts::revoked,
                                      &KeyCounts::pending};

void add_key_counts(KeyCounts& sum, const KeyCounts& other) {
    for (const auto count : counts_by_status) sum.*count += other.*count;
    sum.expiring += other.expiring;
    sum.unused += other.unused;
}

// A key's class is its status, followed by three flags. A set of classes has a bit for each.
constexpr unsigned account_class = 1, session_class = 2, old_hash_class = 4, classes_per_status = 8;

constexpr std::uint64_t classes_with(KeyStatus status) {
    return std::uint64_t{0xff} << static_cast<unsigned>(status) * classes_per_status;
}

std::uint8_t class_of(const KeyState& key, Timestamp at) {
    return static_cast<std::uint8_t>(
        static_cast<unsigned>(status_of(key, at)) * classes_per_status +
        (key.is_account() ? account_class : 0) + (is_sign_in(key) ? session_class : 0) +
        (has_old_hash(key, at) ? old_hash_class : 0));
}

// The classes of any status whose flag is as wanted.
template <unsigned Flag>
std::uint64_t classes_where(std::optional<bool> wanted) {
    constexpr std::uint64_t flagged = [] {
        std::uint64_t classes = 0;
        for (unsigned number = 0; number < counts_by_status.size() * classes_per_status; ++number)
            if ((number & Flag) != 0) classes |= std::uint64_t{1} << number;
        return classes;
    }();
    if (!wanted) return ~std::uint64_t{0};
    return *wanted ? flagged : ~flagged;
}

std::uint64_t classes_by_status(const StatusFilter& filter) {
    std::uint64_t classes = filter.statuses.empty() ? ~std::uint64_t{0} : 0;
    for (const KeyStatus status : filter.statuses) classes |= classes_with(status);
    return classes;
}

std::uint64_t classes_by_kind(const StatusFilter& filter) {
    return classes_where<account_class>(filter.is_account) &
           classes_where<session_class>(filter.is_session);
}

std::uint64_t classes_of(const StatusFilter& filter) {
    return classes_by_status(filter) & classes_by_kind(filter) &
           classes_where<old_hash_class>(filter.has_old_hash);
}

// The classes that a matching key can have at another time.
std::uint64_t classes_at_any_time(const StatusFilter& filter) {
    constexpr std::uint64_t by_clock = classes_with(KeyStatus::pending) |
                                       classes_with(KeyStatus::active) |
                                       classes_with(KeyStatus::expired);
    const std::uint64_t classes = classes_by_status(filter);
    return ((classes & by_clock) != 0 ? classes | by_clock : classes) & classes_by_kind(filter);
}

// The same after any changes. An account stays an account, and a revocation is final.
std::uint64_t classes_after_changes(const StatusFilter& filter) {
    constexpr std::uint64_t revoked = classes_with(KeyStatus::revoked);
    return classes_where<account_class>(filter.is_account) &
           (classes_by_status(filter) == revoked ? revoked : ~std::uint64_t{0});
}

struct ValidPeriod {
    Timestamp from = Timestamp::min(), until = Timestamp::max();

    bool contains(Timestamp time) const { return from <= time && time < until; }
    // Keeps the side of `edge` that `now` is on.
    void cut(Timestamp edge, Timestamp now) {
        narrow(edge <= now ? ValidPeriod{.from = edge} : ValidPeriod{.until = edge});
    }
    void narrow(const ValidPeriod& other) {
        from = std::max(from, other.from);
        until = std::min(until, other.until);
    }
};

// The earliest times among some keys. Checks don't update `used`, which stays a lower bound.
struct EarliestTimes {
    Timestamp used = Timestamp::max(), expires = Timestamp::max(), rotated = Timestamp::max();

    // A new key has had no time to be used or rotated, so its creation counts as both.
    static EarliestTimes of(const KeyState& key, const KeyUse& use) {
        return {.used = listed_unused_since(key, use),
                .expires = key.settings.expires_at.value_or(Timestamp::max()),
                .rotated = listed_token_time(key)};
    }
    void add(const EarliestTimes& other) {
        used = std::min(used, other.used);
        expires = std::min(expires, other.expires);
        rotated = std::min(rotated, other.rotated);
    }
    bool pass(const StatusFilter& filter) const {
        return (!filter.unused_since || used < *filter.unused_since) &&
               (!filter.expires_before || expires < *filter.expires_before) &&
               (!filter.rotated_before || rotated < *filter.rotated_before);
    }
};

}  // namespace

bool StatusFilter::matches(const KeyState& key, const KeyUse& use, Timestamp at) const {
    return (classes_of(*this) >> class_of(key, at) & 1) != 0 &&
           EarliestTimes::of(key, use).pass(*this);
}

struct StatusTree::Summary {
    std::uint64_t classes = 0;
    std::uint64_t changed_seq = 0;  // of the newest change to a key, not counting its creation
    // Kept apart, because keys that ended long ago would hide the times of the active ones.
    EarliestTimes active, inactive;
    Timestamp first_revoked = Timestamp::max(), last_start = Timestamp::min();
    KeyCounts counts;
    ValidPeriod classes_hold, counts_hold;
    bool may_hide_limited = false;  // a key was counted as unused without asking LastLimited

    bool can_count(const Tally& tally) const {
        return classes_hold.contains(tally.now) && counts_hold.contains(tally.now) &&
               !(may_hide_limited && tally.last_limited);
    }

    void add(const Summary& other) {
        classes |= other.classes;
        may_hide_limited |= other.may_hide_limited;
        changed_seq = std::max(changed_seq, other.changed_seq);
        first_revoked = std::min(first_revoked, other.first_revoked);
        last_start = std::max(last_start, other.last_start);
        active.add(other.active);
        inactive.add(other.inactive);
        add_key_counts(counts, other.counts);
        classes_hold.narrow(other.classes_hold);
        counts_hold.narrow(other.counts_hold);
    }

    void add(const KeyState& key, const KeyUse& use, Timestamp now,
             const LastLimited& last_limited) {
        const KeyStatus status = status_of(key, now);
        const EarliestTimes times = EarliestTimes::of(key, use);
        classes |= std::uint64_t{1} << class_of(key, now);
        if (key.seq != key.created_seq) changed_seq = std::max(changed_seq, key.seq);
        (status == KeyStatus::active ? active : inactive).add(times);
        first_revoked = std::min(first_revoked, key.revoked_at.value_or(Timestamp::max()));
        last_start = std::max(last_start, key.settings.not_before.value_or(Timestamp::min()));
        classes_hold.cut(key.settings.not_before.value_or(Timestamp::min()), now);
        classes_hold.cut(times.expires, now);
        classes_hold.cut(old_hash_end(key), now);
        if (key.is_account() || is_sign_in(key)) return;
        ++(counts.*counts_by_status.at(static_cast<std::size_t>(status)));
        if (status != KeyStatus::active) return;
        const auto count_after = [&](Timestamp time, std::uint32_t& count) {
            if (now > time) ++count;
            counts_hold.cut(time + Duration(1), now);
        };
        count_after(times.expires - expires_soon, counts.expiring);
        Timestamp used = times.used;
        if (use.total > 0 && now > used + unused_for_long) {
            may_hide_limited |= !last_limited;
            if (last_limited) used = last_limited(key.id, use).value_or(used);
        }
        count_after(used + unused_for_long, counts.unused);
    }
};

// Decides which classes of keys under a summary are candidates for a search.
class StatusTree::Sieve {
public:
    Sieve(const StatusFilter* filter, const Moment& moment)
        : filter_(filter),
          moment_(moment),
          exact_(filter ? classes_of(*filter) : 0),
          widened_(filter ? classes_at_any_time(*filter) : 0),
          changed_(filter ? classes_after_changes(*filter) : ~std::uint64_t{0}) {}

    std::uint64_t classes_in(const Summary& summary) const {
        if (!summary.classes_hold.contains(moment_.now)) return ~std::uint64_t{0};
        const bool dates_are_known = summary.changed_seq <= moment_.redated_known_until;
        if (filter_ && dates_are_known && !dates_fit(summary)) return 0;
        if (summary.changed_seq > moment_.seq) return summary.classes & changed_;
        std::uint64_t classes =
            summary.classes & (summary.classes_hold.contains(moment_.at) ? exact_ : widened_);
        if (classes == 0 || !filter_) return 0;
        if (!summary.active.pass(*filter_)) classes &= ~classes_with(KeyStatus::active);
        if (!summary.inactive.pass(*filter_)) classes &= classes_with(KeyStatus::active);
        return classes;
    }

private:
    // Dates outlast other changes, so they also rule out keys whose past class is unknown.
    bool dates_fit(const Summary& summary) const {
        const Timestamp expires = std::min(summary.active.expires, summary.inactive.expires);
        if (filter_->expires_before && expires >= *filter_->expires_before) return false;
        std::uint64_t possible = exact_;
        if (summary.first_revoked > moment_.at) possible &= ~classes_with(KeyStatus::revoked);
        if (expires > moment_.at) possible &= ~classes_with(KeyStatus::expired);
        if (summary.last_start <= moment_.at) possible &= ~classes_with(KeyStatus::pending);
        return possible != 0;
    }

    const StatusFilter* filter_;
    Moment moment_;
    std::uint64_t exact_, widened_, changed_;
};

StatusTree::StatusTree(const WorkspaceEntry& workspace) : workspace_(workspace) {}
StatusTree::~StatusTree() = default;

void StatusTree::note_change(const KeyEntry& key) {
    if (unused_before_.load() == Timestamp::min()) return;
    const std::size_t block = place_of_key(key) / keys_per_block;
    const std::scoped_lock lock(changes_mutex_);
    changed_blocks_.insert(block);
}

// Nearly all uses leave the summaries true. The exceptions are a check of a key that was counted as
// unused, perhaps on an old system's word, and a first use that a slow clock has dated before the
// key's creation.
void StatusTree::note_use(const KeyEntry& key, std::optional<Timestamp> used_before) {
    const Timestamp unused_before = unused_before_.load();
    if (unused_before == Timestamp::min()) return;
    const Timestamp before = used_before ? *used_before : key.record().creation(key.id).time;
    if (before < unused_before || (!used_before && key.record().has_past()) ||
        (!used_before && key.use().last_used_at.value_or(before) < before))
        note_change(key);
}

// The store comes before any key is read, and the ledger thread loads it after it has changed one.
// So a change is either seen by the reader or noted by the writer.
void StatusTree::take_changes(Timestamp now) {
    unused_before_.store(std::max(unused_before_.load(), now - unused_for_long));
    std::set<std::size_t> changed;
    {
        const std::scoped_lock lock(changes_mutex_);
        changed.swap(changed_blocks_);
    }
    if (const std::size_t known = classes_.size(), keys = workspace_.keys.size(); known < keys) {
        classes_.resize(keys);
        const std::size_t last = (keys - 1) / keys_per_block;
        for (std::size_t level = 0; level == 0 || levels_[level - 1].size() > 1; ++level) {
            if (level == levels_.size()) levels_.emplace_back();
            levels_[level].resize((last >> level * fan_out_bits) + 1);
        }
        // A new level also has a summary above the old root, which the first block leads to.
        if (levels_.back().front().classes == 0) outdate(0);
        for (std::size_t block = known / keys_per_block; block <= last; ++block) outdate(block);
    }
    for (const std::size_t block : changed) outdate(block);
}

void StatusTree::outdate(std::size_t block) {
    for (std::size_t level = 0; level < levels_.size(); ++level)
        levels_[level][block >> level * fan_out_bits].classes_hold.until = Timestamp::min();
}

void StatusTree::read_block(std::size_t block, Timestamp now, const LastLimited& last_limited) {
    Summary& summary = levels_[0][block] = {};
    const std::size_t end = std::min(classes_.size(), (block + 1) * keys_per_block);
    KeyState key;
    for (std::size_t place = block * keys_per_block; place < end; ++place) {
        workspace_.keys[place]->read(key);
        summary.add(key, workspace_.keys[place]->use(), now, last_limited);
        classes_[place] = class_of(key, now);
    }
    for (std::size_t level = 1; level < levels_.size(); ++level) {
        const std::vector<Summary>& below = levels_[level - 1];
        const std::size_t number = block >> level * fan_out_bits;
        Summary& parent = levels_[level][number] = {};
        const std::size_t children_end = std::min(below.size(), (number + 1) << fan_out_bits);
        for (std::size_t i = number << fan_out_bits; i < children_end; ++i) parent.add(below[i]);
    }
}

// The count never goes back, so it ends however quickly keys change.
bool StatusTree::count_on(Tally& tally, std::size_t keys_max) {
    const std::scoped_lock lock(mutex_);
    take_changes(tally.now);
    std::size_t& block = tally.next_block;
    for (std::size_t read = 0; block * keys_per_block < classes_.size();) {
        if (!levels_[0][block].can_count(tally)) {
            if (read >= keys_max) return false;
            read_block(block, tally.now, tally.last_limited);
            read += keys_per_block;
        }
        // Take the largest summary that begins here and still holds.
        for (std::size_t level = levels_.size(); level-- > 0;) {
            const std::size_t width = std::size_t{1} << level * fan_out_bits;
            const Summary& summary = levels_[level][block / width];
            if (block % width != 0 || !summary.can_count(tally)) continue;
            add_key_counts(tally.counts, summary.counts);
            block += width;
            break;
        }
    }
    return true;
}

std::optional<KeyBlock> StatusTree::next(const StatusFilter* filter, const Moment& moment,
                                         KeyOrder order, std::size_t from) {
    const Sieve sieve(filter, moment);
    const std::scoped_lock lock(mutex_);
    take_changes(moment.now);
    if (from * keys_per_block >= classes_.size()) return {};
    std::size_t block = from;
    // Go down where there may be candidates, sideways where not, and up after the last sibling.
    for (std::size_t height = levels_.size(); height > 0;) {
        const std::vector<Summary>& level = levels_[height - 1];
        const std::size_t shift = (height - 1) * fan_out_bits, number = block >> shift;
        if (sieve.classes_in(level[number]) != 0) {
            --height;
            continue;
        }
        if (number == (order == KeyOrder::oldest ? level.size() - 1 : 0)) return {};
        block = order == KeyOrder::oldest ? (number + 1) << shift : (number << shift) - 1;
        if (block >> shift >> fan_out_bits != number >> fan_out_bits) height = levels_.size();
    }
    // Reading also raises the block's time of last use, so that the next such search may skip it.
    if (!levels_[0][block].classes_hold.contains(moment.now) || (filter && filter->unused_since))
        read_block(block, moment.now);
    const std::uint64_t classes = sieve.classes_in(levels_[0][block]);
    KeyBlock found{.number = block};
    const std::size_t end = std::min(classes_.size(), (block + 1) * keys_per_block);
    for (std::size_t place = block * keys_per_block; place < end; ++place)
        found.keys |= (classes >> classes_[place] & 1) << place % keys_per_block;
    return found;
}

}}  // namespace keyledger::projections
