#include "ledger/rules/erasure.hpp"

namespace keyledger { inline namespace ledger {

bool takes(const ErasedKey& erased, std::uint64_t seq, StatedValue value) {
    const auto& [key, from, until, lost] = erased;
    if (value == StatedValue::now) return from <= seq && seq < until;
    return from == until ? seq == until : from < seq && seq <= until;
}

void evolve(KeySettings& settings, const ErasedKey& erased) {
    assign_settings(settings, {}, erased.lost & personal_settings);
}

}}  // namespace keyledger::ledger
