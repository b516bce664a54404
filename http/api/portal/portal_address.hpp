#pragma once
// The start of a portal session's link, if the setting `portal_url` doesn't give it.

#include "http/wire/message.hpp"

#include <string>

namespace keyledger { inline namespace http {

// The URL of this server as the sender of the request knows it, without a final slash. A proxy
// strips its prefix, so only headers can tell. They needn't be trusted: only the sender gets the
// link.
std::string address_asked(const Request& request);

}}  // namespace keyledger::http
