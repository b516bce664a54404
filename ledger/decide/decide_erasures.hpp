#pragma once
// The erasure of a person's data: which values go, and which nodes have deleted them.

#include "ledger/decide/circumstances.hpp"

namespace keyledger { inline namespace ledger {

Result<Decision> erase_values(const Circumstances& given, const EraseValues& command);
// Nothing happens where that is known.
Result<Decision> finish_erasure(const Circumstances& given, const FinishErasure& command);

}}  // namespace keyledger::ledger
