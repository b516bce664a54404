#pragma once
// Which of the values beside a stored event an erasure takes.

#include "ledger/rules/erasure.hpp"
#include "ledger/stored/leaf_links.hpp"

#include <cstdint>
#include <optional>
#include <string_view>

namespace keyledger { inline namespace ledger {

// A value that goes with a key's owner.
struct ErasableValue {
    KeyId key;
    StatedValue stated = StatedValue::now;
};

// `links` are those of the event's leaf; `name` and `row` are as PersonalValue has them. Nothing
// for a value that no erasure takes: the address of an administrator, or what is of no key. Any
// thread.
std::optional<ErasableValue> erasable_value(const LeafLinks& links, std::string_view name,
                                            std::uint32_t row);

}}  // namespace keyledger::ledger
