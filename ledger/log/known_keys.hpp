#pragma once
// Which event created which key, as far as anybody has asked: uses are stored with that event's seq
// in place of a key's id (stored/packed_uses.hpp).

#include "ledger/values/identifiers.hpp"

#include <boost/unordered/unordered_flat_map.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <optional>
#include <span>
#include <utility>
#include <vector>

namespace keyledger { inline namespace ledger {

// Forgets what nobody has asked for lately. In parts, each with a lock of its own, so that nobody
// waits long while one grows. Any thread.
template <class Value>
class RecentValues {
public:
    std::optional<Value> find(std::uint64_t key) {
        Part& part = part_of(key);
        const std::lock_guard lock(part.mutex);
        return part.find(key);
    }
    // Several times as fast as `find` for each: with no lock between them, the processor waits for
    // the cache misses of many look-ups at once.
    std::vector<std::optional<Value>> find_all(std::span<const std::uint64_t> keys) {
        std::vector<std::optional<Value>> values(keys.size());
        std::vector<std::size_t> places;
        places.reserve(keys.size());
        for (Part& part : parts_) {
            places.clear();
            for (std::size_t i = 0; i < keys.size(); ++i)
                if (&part_of(keys[i]) == &part) places.push_back(i);
            if (places.empty()) continue;
            const std::lock_guard lock(part.mutex);
            for (const std::size_t i : places) values[i] = part.find(keys[i]);
        }
        return values;
    }
    void put(std::uint64_t key, const Value& value) {
        Part& part = part_of(key);
        const std::lock_guard lock(part.mutex);
        part.put(key, value);
    }
    // Takes no other's place.
    void put_if_room(std::uint64_t key, const Value& value) {
        Part& part = part_of(key);
        const std::lock_guard lock(part.mutex);
        if (part.older.empty() && part.newer.size() < newer_max) part.put(key, value);
    }

private:
    static constexpr std::size_t parts_count = 8;
    // The most that the map holds before it doubles to 122,880 places.
    static constexpr std::size_t newer_max = 53'760;

    using Values = boost::unordered_flat_map<std::uint64_t, Value>;
    struct Part {
        std::mutex mutex;
        Values newer, older;

        std::optional<Value> find(std::uint64_t key) {
            if (const auto found = newer.find(key); found != newer.end()) return found->second;
            const auto found = older.find(key);
            if (found == older.end()) return {};
            const Value value = found->second;
            put(key, value);
            return value;
        }
        void put(std::uint64_t key, const Value& value) {
            if (newer.size() >= newer_max) {
                std::swap(newer, older);
                newer.clear();
            }
            newer.insert_or_assign(key, value);
        }
    };

    Part& part_of(std::uint64_t key) { return parts_[key % parts_count]; }

    std::array<Part, parts_count> parts_;
};

// The latest 430,000 keys at least, in at most 42 MB; few keys take little.
class KnownKeys {
public:
    std::optional<KeyId> created_by(std::uint64_t seq) { return keys_.find(seq); }
    // May be that of another key whose id ends alike: whoever packs compares what comes back.
    std::optional<std::uint64_t> creation_of(const KeyId& key) {
        return creations_.find(half(key.uuid, 1));
    }
    std::vector<std::optional<KeyId>> created_by_all(std::span<const std::uint64_t> seqs) {
        return keys_.find_all(seqs);
    }
    std::vector<std::optional<std::uint64_t>> creation_of_all(std::span<const KeyId> keys) {
        std::vector<std::uint64_t> halves;
        halves.reserve(keys.size());
        for (const KeyId& key : keys) halves.push_back(half(key.uuid, 1));
        return creations_.find_all(halves);
    }
    void add(std::uint64_t seq, const KeyId& key) {
        keys_.put(seq, key);
        creations_.put(half(key.uuid, 1), seq);
    }
    // A key that nobody has asked for.
    void add_if_room(std::uint64_t seq, const KeyId& key) {
        keys_.put_if_room(seq, key);
        creations_.put_if_room(half(key.uuid, 1), seq);
    }

private:
    RecentValues<KeyId> keys_;               // by the seq of their creation
    RecentValues<std::uint64_t> creations_;  // by the random half of the key's id
};

}}  // namespace keyledger::ledger
