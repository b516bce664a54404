#pragma once
// The rules for edge groups, and for the start and end of a light edge's run.

#include "ledger/decide/circumstances.hpp"

namespace keyledger { inline namespace ledger {

Result<Decision> decision_on(const Circumstances& given, const CreateEdgeGroup& command);
Result<Decision> decision_on(const Circumstances& given, const ChangeEdgeGroup& command);
Result<Decision> decision_on(const Circumstances& given, const RemoveEdgeGroup& command);
Result<Decision> decision_on(const Circumstances& given, const StartEdge& command);
Result<Decision> decision_on(const Circumstances& given, const StopEdge& command);
Result<Decision> decision_on(const Circumstances& given, const ForgetEdge& command);

}}  // namespace keyledger::ledger
