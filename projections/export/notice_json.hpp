#pragma once
// The JSON members of the events of notice_facts.hpp.

#include "ledger/base/json_writer.hpp"
#include "ledger/rules/webhook.hpp"

namespace keyledger { inline namespace projections {

void write_webhook_members(JsonWriter& writer, const WebhookSet& set);
void write_notice_members(JsonWriter& writer, const NoticeRaised& raised);
void write_delivery_members(JsonWriter& writer, const DeliveriesStated& stated);

// What a raised notice is about, as its event and its message both say it.
void write_subject_members(JsonWriter& writer, const NoticeRaised& raised);

}}  // namespace keyledger::projections
