#include "ledger/rules/erasure.hpp"

namespace keyledger { inline namespace ledger {

bool takes(const ErasedKey& erased, std::uint64_t seq, StatedValue value) {
    const auto& [key, from, until, lost] = erased;
    if (value == StatedValue::now) return from <= seq && seq < until;
    return from == until ? seq == until : from < seq && seq <= until;
}

void evolve(KeySettings& settings, const ErasedKey& erased) {
    const auto lost = [&](Setting setting) {
        return (erased.lost >> static_cast<unsigned>(setting)) & 1U;
    };
    if (lost(Setting::name)) settings.name.clear();
    if (lost(Setting::owner)) settings.owner.clear();
    if (lost(Setting::metadata)) settings.metadata.clear();
}

}}  // namespace keyledger::ledger
