#pragma once
// What was last announced about each key, and how far each webhook has come: rows of `meta`.
//
// They are not in the tables or in a derived family, because a retention rule may remove the events
// that they come from.
//
//   "notice." key id, type:u8                       ->  moment, level, limit
//   "notice." key id, type:u8, "seq"                ->  the event; older programs don't write it
//   "webhook.exists." id                            ->  1, or 0 once it is removed
//   "webhook.cursor." id                            ->  start seq, cursor, seqs set aside
//   "webhook.given_up." id, start seq, seq          ->  nothing
//
// All numbers are u64be. For a named quota, ":NAME:METER:" follows the type.

#include "ledger/log/event_log.hpp"
#include "ledger/rules/webhook.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace keyledger { inline namespace projections {

void append_notice_rows(std::vector<Row>& rows, const Event& event);

// Of the newest notice with the same type, key and limit, unless it is older than event `since`.
std::optional<NoticeSubject> announced(const EventLog& log, const NoticeRaised& notice,
                                       std::uint64_t since = 0);

// For tools that have not loaded the tables.
bool has_webhooks(const EventLog& log);

// As last stated, or as the webhook starts. Without `given_up`.
DeliveriesStated stated_deliveries(const EventLog& log, const Webhook& webhook);

// The newest `limit` notices that were given up since the webhook last started, oldest first.
std::vector<std::uint64_t> given_up_notices(const EventLog& log, const Webhook& webhook,
                                            std::size_t limit);

}}  // namespace keyledger::projections
