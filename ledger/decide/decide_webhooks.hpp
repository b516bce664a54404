#pragma once
// The rules for webhooks and their notices.

#include "ledger/decide/circumstances.hpp"

namespace keyledger { inline namespace ledger {

Result<Decision> create_webhook(const Circumstances& given, const CreateWebhook& command);
Result<Decision> change_webhook(const Circumstances& given, const ChangeWebhook& command);
Result<Decision> remove_webhook(const Circumstances& given, const RemoveWebhook& command);
Result<Decision> raise_notices(const Circumstances& given, const RaiseNotices& command);
Result<Decision> state_deliveries(const Circumstances& given, const StateDeliveries& command);

}}  // namespace keyledger::ledger
