#pragma once
// The reverse of notice_reader.hpp.

#include "ledger/rules/event.hpp"

#include <ledger/stored/event.capnp.h>

namespace keyledger { inline namespace ledger {

void write(const WebhookSet& fact, stored::WebhookSet::Builder out);
void write(const NoticeRaised& fact, stored::NoticeRaised::Builder out);
void write(const DeliveriesStated& fact, stored::DeliveriesStated::Builder out);

}}  // namespace keyledger::ledger
