#include "ledger/stored/erased_value.hpp"

#include "ledger/stored/personal.hpp"

#include <algorithm>
#include <limits>

namespace keyledger { inline namespace ledger {
namespace {

constexpr std::string_view administrator_address_name = "actorAddress", before_suffix = "Before";

}  // namespace

std::optional<ErasableValue> erasable_value(const LeafLinks& links, std::string_view name,
                                            std::uint32_t row) {
    if (name == administrator_address_name) return {};
    if (links.stream.kind == StreamKind::key)
        return ErasableValue{links.stream.key, name.ends_with(before_suffix) ? StatedValue::before
                                                                             : StatedValue::now};
    if (row >= links.uses.size()) return {};
    return ErasableValue{links.uses[row].key};
}

ErasedValue single_value(const LeafLinks& links, std::string_view name, std::uint32_t row) {
    return {.seq = links.seq, .time = links.time, .ordinal = personal_ordinal(name), .row = row};
}

void ErasedSet::add(ErasedKey time) {
    if (time.until == 0) time.until = std::numeric_limits<std::uint64_t>::max();
    times_.emplace(time.key, time);
}

void ErasedSet::add(const ValuesErased& erased) {
    for (const ErasedKey& time : erased.keys) times_.emplace(time.key, time);
    values_.insert(erased.values.begin(), erased.values.end());
}

bool ErasedSet::contains(const LeafLinks& links, std::string_view name, std::uint32_t row) const {
    const auto of_key = erasable_value(links, name, row);
    return (of_key && contains(*of_key, links.seq)) ||
           values_.contains(single_value(links, name, row));
}

bool ErasedSet::contains(const ErasableValue& value, std::uint64_t seq) const {
    const auto [first, last] = times_.equal_range(value.key);
    return std::any_of(first, last,
                       [&](const auto& time) { return takes(time.second, seq, value.stated); });
}

}}  // namespace keyledger::ledger
