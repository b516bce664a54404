#include "projections/integrity/erasures.hpp"

#include "ledger/stored/erased_value.hpp"
#include "ledger/stored/event_codec.hpp"
#include "ledger/stored/personal.hpp"

#include <algorithm>

namespace keyledger { inline namespace projections {

bool Erasures::add_lossy(std::string_view leaf, std::string_view personal, const LeafLinks& links) {
    const std::optional<Event> event = decode(leaf, personal);
    if (!event) return false;
    events_ += 1;
    each_erased(*event, [&](std::string_view name, std::uint32_t row) {
        const ErasableValue value = erasable_value(links, name, row).value_or(ErasableValue{});
        unexplained_[value.key].push_back({single_value(links, name, row), value.stated});
    });
    return true;
}

void Erasures::add(const LeafLinks& links) {
    for (const ErasedValue& value : links.erased_values)
        if (value.seq < links.seq) erased_singly_.insert(value);
    for (const ErasedKey& erased : links.erased) {
        const auto found = unexplained_.find(erased.key);
        if (found == unexplained_.end() || erased.key == KeyId{}) continue;
        std::erase_if(found->second, [&](const Missing& missing) {
            return takes(erased, missing.value.seq, missing.stated);
        });
        if (found->second.empty()) unexplained_.erase(found);
    }
}

std::optional<std::uint64_t> Erasures::first_unexplained() const {
    std::optional<std::uint64_t> first;
    for (const auto& key : unexplained_)
        for (const Missing& missing : key.second)
            if (!erased_singly_.contains(missing.value))
                first = std::min(first.value_or(missing.value.seq), missing.value.seq);
    return first;
}

}}  // namespace keyledger::projections
