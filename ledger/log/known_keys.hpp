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
#include <utility>

namespace keyledger { inline namespace ledger {

// Forgets what nobody has asked for lately. In parts, each with a lock of its own, so that nobody
// waits long while one grows. Any thread.
template <class Value>
class RecentValues {
public:
    std::optional<Value> find(std::uint64_t key) {
        Part& part = part_of(key);
        const std::lock_guard lock(part.mutex);
        if (const auto found = part.newer.find(key); found != part.newer.end())
            return found->second;
        const auto found = part.older.find(key);
        if (found == part.older.end()) return {};
        const Value value = found->second;
        part.put(key, value);
        return value;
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
    static constexpr std::size_t parts_count = 64;
    // The most that the map holds before it doubles to 15,360 places.
    static constexpr std::size_t newer_max = 6'720;

    using Values = boost::unordered_flat_map<std::uint64_t, Value>;
    struct Part {
        std::mutex mutex;
        Values newer, older;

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
