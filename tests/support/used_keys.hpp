#pragma once
// An event that tells of many keys' uses, as a busy server writes it, and numbers for those keys.

#include "ledger/rules/event.hpp"
#include "ledger/stored/packed_uses.hpp"
#include "tests/support/randomness.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <random>
#include <vector>

namespace keyledger {

// In the order of their ids.
inline std::vector<KeyId> draw_keys(std::mt19937_64& engine, std::size_t count) {
    SeededRandom random(engine());
    std::vector<KeyId> keys(count);
    std::int64_t created = 1'700'000'000'000;
    for (KeyId& key : keys) {
        created += draw<int>(engine, 0, 50);
        key.uuid = mint_uuid7(Timestamp(Duration(created)), random);
    }
    std::ranges::sort(keys);
    return keys;
}

// One row a key, but now and then a second one, of denials.
inline Event uses_of(std::mt19937_64& engine, const std::vector<KeyId>& keys, std::uint64_t seq) {
    Event event;
    event.envelope.seq = seq;
    event.envelope.time = Timestamp(Duration(1'800'000'000'000 + draw<int>(engine, 0, 1'000'000)));
    event.envelope.workspace = "system";
    event.envelope.stream.kind = StreamKind::uses;
    KeysUsed used{.flush = {.node = 1, .boot = engine(), .number = seq}, .rows = {}};
    for (const KeyId& key : keys) {
        UseRow row;
        row.key = key;
        row.secret_version = 1;
        row.scope = "leads:read";
        row.count = row.spent = draw<std::uint32_t>(engine, 1, 3);
        row.last = event.envelope.time - Duration(draw<int>(engine, 0, 500));
        row.first = row.last - Duration(row.count > 1 ? draw<int>(engine, 0, 100) : 0);
        row.total = draw<std::uint64_t>(engine, row.count, 5000);
        row.prev_seq = seq - draw<std::uint64_t>(engine, 1, std::min<std::uint64_t>(seq, 300));
        used.rows.push_back(row);
        if (draw<int>(engine, 0, 20) > 0) continue;
        row.outcome = Outcome::insufficient_scope;
        row.scope = "leads:write";
        row.spent = 0;
        row.total += row.count;
        used.rows.push_back(row);
    }
    event.body = std::move(used);
    return event;
}

class ListedNumbers final : public KeyNumbers {
public:
    void list(const KeyId& key, std::uint64_t number) {
        numbers_[key] = number;
        keys_[number] = key;
    }
    std::optional<std::uint64_t> number_of(const KeyId& key) const {
        const auto found = numbers_.find(key);
        return found == numbers_.end() ? std::nullopt : std::optional(found->second);
    }
    std::vector<std::optional<std::uint64_t>> numbers_of(std::span<const KeyId> keys) override {
        std::vector<std::optional<std::uint64_t>> numbers;
        for (const KeyId& key : keys) numbers.push_back(number_of(key));
        return numbers;
    }
    std::optional<std::vector<KeyId>> keys_of(std::span<const std::uint64_t> numbers) override {
        std::vector<KeyId> keys;
        for (const std::uint64_t number : numbers) {
            if (!keys_.contains(number)) return {};
            keys.push_back(keys_.at(number));
        }
        return keys;
    }

private:
    std::map<KeyId, std::uint64_t> numbers_;
    std::map<std::uint64_t, KeyId> keys_;
};

}  // namespace keyledger
