#pragma once
// Checks without a quota, and those paid from a lease, are recorded after their response. A refund
// for failed work can overtake them, and would then find nothing to give back.

#include "http/door/admin_door.hpp"

namespace keyledger { inline namespace http {

// Waits until the recorded usage of such a key covers the refund, but at most for 1.5 seconds.
boost::asio::awaitable<void> wait_for_late_checks(const AdminDoor& door, RefundKey refund);

}}  // namespace keyledger::http
