#include "projections/tables/owner_index.hpp"

#include "ledger/base/keyed_hash.hpp"
#include "ledger/base/unicode.hpp"
#include "projections/tables/tables.hpp"

#include <algorithm>
#include <iterator>
#include <limits>
#include <string>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

// With a million keys, each bucket has some 250: few enough to insert into the middle.
constexpr unsigned bucket_bits = 12;
constexpr std::uint64_t place_max = std::numeric_limits<std::uint32_t>::max();

std::uint64_t hash_of_owner(const WorkspaceEntry& workspace, std::string_view owner) {
    constexpr std::uint64_t spread = 0x9e37'79b9'7f4a'7c15;  // 2^64 over the golden ratio
    return keyed_hash(owner) + workspace.number * spread;
}

std::size_t bucket_of(std::uint64_t hash) {
    return hash >> (64 - bucket_bits);
}

// Orders by hash, then by place. The bucket stands for the hash's upper bits.
std::uint64_t item_of(std::uint64_t hash, std::uint64_t place) {
    return hash << 32 | std::min(place, place_max);
}

std::string owner_of(const KeyEntry& key) {
    return tidied(key.record().owner());
}

// Keys stand in the order of their creation.
std::size_t place_of(const KeyEntry& key) {
    const auto& keys = key.workspace.keys;
    const std::uint64_t created = key.state().created_seq;
    std::size_t low = 0, high = keys.size();
    while (low < high) {
        const std::size_t middle = low + (high - low) / 2;
        if (keys[middle]->state().created_seq < created)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

}  // namespace

void OwnerIndex::insert(std::uint64_t hash, std::size_t place) {
    Bucket& bucket = buckets_[bucket_of(hash)];
    const std::uint64_t item = item_of(hash, place);
    const auto at = std::ranges::lower_bound(bucket, item);
    if (at == bucket.end() || *at != item) bucket.insert(at, item);
}

// From the first call on, `note_change` adds what changes while keys are read here.
bool OwnerIndex::read_on(const WorkspaceEntry& workspace, std::size_t keys_max) {
    std::size_t begin = 0;
    {
        const std::scoped_lock lock(mutex_);
        buckets_.resize(std::size_t{1} << bucket_bits);
        begin = read_[workspace.number];
    }
    const std::size_t total = workspace.keys.size();
    const std::size_t end = begin + std::min(total - begin, keys_max);
    std::vector<std::pair<std::uint64_t, std::size_t>> found;
    for (std::size_t place = begin; place < end; ++place) {
        const std::string owner = owner_of(*workspace.keys[place]);
        if (!owner.empty()) found.emplace_back(hash_of_owner(workspace, owner), place);
    }
    const std::scoped_lock lock(mutex_);
    for (const auto& [hash, place] : found) insert(hash, place);
    std::size_t& read = read_[workspace.number];
    read = std::max(read, end);
    return end == total;
}

std::vector<std::size_t> OwnerIndex::places(const WorkspaceEntry& workspace, std::string_view owner,
                                            KeyOrder order, std::size_t position,
                                            std::size_t count) const {
    const std::uint64_t hash = hash_of_owner(workspace, owner);
    const std::uint64_t first = item_of(hash, 0), last = item_of(hash, place_max);
    std::vector<std::size_t> places;
    const auto take = [&](std::uint64_t item) {
        const bool fits = item >= first && item <= last && places.size() < count;
        if (fits) places.push_back(item & place_max);
        return fits;
    };
    {
        const std::scoped_lock lock(mutex_);
        if (buckets_.empty()) return places;
        const Bucket& bucket = buckets_[bucket_of(hash)];
        auto at = std::ranges::lower_bound(bucket, item_of(hash, position));
        if (order == KeyOrder::oldest)
            while (at != bucket.end() && take(*at)) ++at;
        else
            while (at != bucket.begin() && take(*std::prev(at))) --at;
    }
    // Another workspace's owner may have the same hash.
    std::erase_if(places, [&](std::size_t place) { return place >= workspace.keys.size(); });
    return places;
}

void OwnerIndex::note_change(const KeyEntry& key) {
    {
        const std::scoped_lock lock(mutex_);
        if (!read_.contains(key.workspace.number)) return;
    }
    const std::string owner = owner_of(key);
    if (owner.empty()) return;
    const std::size_t place = place_of(key);
    const std::scoped_lock lock(mutex_);
    insert(hash_of_owner(key.workspace, owner), place);
}

}}  // namespace keyledger::projections
