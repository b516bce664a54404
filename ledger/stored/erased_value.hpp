#pragma once
// Which of the values beside a stored event an erasure takes.

#include "ledger/rules/erasure.hpp"
#include "ledger/stored/leaf_links.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>

namespace keyledger { inline namespace ledger {

// A value that goes with a key's owner.
struct ErasableValue {
    KeyId key;
    StatedValue stated = StatedValue::now;
};

// `links` are those of the event's leaf; `name` and `row` are as PersonalValue has them. Nothing
// for a value that is only ever erased singly: the address of an administrator, or what is of no
// key. Any thread.
std::optional<ErasableValue> erasable_value(const LeafLinks& links, std::string_view name,
                                            std::uint32_t row);

// How an erasure names this value alone.
ErasedValue single_value(const LeafLinks& links, std::string_view name, std::uint32_t row);

// What several erasures take together.
class ErasedSet {
public:
    // An `until` of 0 means that the time has no end yet.
    void add(ErasedKey time);
    void add(const ValuesErased& erased);

    bool contains(const LeafLinks& links, std::string_view name, std::uint32_t row) const;
    bool contains(const ErasableValue& value, std::uint64_t seq) const;
    bool empty() const { return times_.empty() && values_.empty(); }

private:
    std::multimap<KeyId, ErasedKey> times_;
    std::set<ErasedValue> values_;
};

}}  // namespace keyledger::ledger
