#include "projections/tables/grants.hpp"

#include "ledger/base/keyed_hash.hpp"

namespace keyledger { inline namespace projections {

std::size_t Grants::keep(std::string_view grant) {
    if (grant.size() > grant_bytes_max) return 0;
    const std::uint64_t hash = keyed_hash(grant);
    std::size_t number = 0;
    const std::string* known = by_bytes_.find(hash, [&](std::uint32_t place) {
        number = place + 1;
        return grants_[place] == grant ? &grants_[place] : nullptr;
    });
    if (known) return number;
    if (size() == grants_max) return 0;
    grants_.emplace_back(grant);
    by_bytes_.insert(hash, size() - 1);
    return size();
}

}}  // namespace keyledger::projections
