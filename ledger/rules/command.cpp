#include "ledger/rules/command.hpp"

#include "ledger/rules/overloaded.hpp"

#include <algorithm>

namespace keyledger { inline namespace ledger {

template class WideVariant<AnyCommand>;

bool may_take_away(const Command& command) {
    return visit(Overloaded{
                     [](const ScopeKey&) { return true; },
                     [](const ChangeKey&) { return true; },
                     [](const RotateKey&) { return true; },
                     [](const RetireSecrets&) { return true; },
                     [](const SuspendKey&) { return true; },
                     [](const RevokeKey&) { return true; },
                     [](const RevokeKeys&) { return true; },
                     [](const UpdateKeys&) { return true; },
                     [](const Offboard&) { return true; },
                     [](const SetCustomer&) { return true; },
                     [](const CloseAccount&) { return true; },
                     [](const AdoptCustomers& c) { return !c.is_dry_run; },
                     [](const RevokeDigests&) { return true; },
                     [](const ChangeWorkspace&) { return true; },
                     [](const ChangePlan&) { return true; },
                     [](const ChangeEdgeGroup&) { return true; },
                     [](const RemoveEdgeGroup&) { return true; },
                     [](const SetIdentity&) { return true; },
                     [](const EraseValues& c) {
                         return c.living == ErasedKeys::revoked ||
                                std::ranges::any_of(c.keys, &OwnedKey::is_person);
                     },
                     [](const DecideReview& c) {
                         return std::ranges::any_of(c.items, &KeyDecision::revokes);
                     },
                     [](const auto&) { return false; },
                 },
                 command);
}

}}  // namespace keyledger::ledger
