#pragma once
// Since when a ledger records admin requests.

#include "http/api/audit/event_query.hpp"

#include <cstdint>
#include <string>

namespace keyledger { inline namespace http {

// These functions read events, so they belong on the history thread.

// Returns the value of X-Ledger-Requests-Since for a search from the event `begin` on. It is empty
// unless the filter asks for records that the ledger's format lacked during that time.
std::string requests_since_text(const AdminDoor& door, const EventFilter& filter,
                                std::uint64_t begin);

}}  // namespace keyledger::http
