#pragma once
// The members `health` of a key and `counts` of a page.

#include "http/door/admin_door.hpp"
#include "projections/lists/list_counts.hpp"

namespace keyledger { inline namespace http {

// Lets the reader learn the recent refusals, on the history thread.
boost::asio::awaitable<void> prepare_health(const AdminDoor& door, HealthReader& health,
                                            bool of_accounts);

// Needs a ReadGuard.
void write_key_health(JsonWriter& writer, const HealthReader& source, const ListedKey& key,
                      KeyReader reader);
void write_list_counts(JsonWriter& writer, const ListCounts& counts, bool knows_refusals);

}}  // namespace keyledger::http
