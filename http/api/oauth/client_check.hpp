#pragma once
// Checks the key that asks for a derived token, and decides what the token will say.

#include "http/api/oauth/token_form.hpp"
#include "http/door/admin_door.hpp"
#include "ledger/values/derived_token.hpp"

#include <boost/asio/awaitable.hpp>

#include <optional>

namespace keyledger { inline namespace http {

// Counts as a check with cost 0. Returns the claims without issuer and ID, or answers the refusal.
boost::asio::awaitable<std::optional<DerivedClaims>> check_client(const AdminDoor& door,
                                                                  Exchange& exchange,
                                                                  const TokenRequest& form);

}}  // namespace keyledger::http
