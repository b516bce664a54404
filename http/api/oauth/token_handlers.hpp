#pragma once
// Issues derived tokens, and publishes what OAuth clients and JWT libraries need to use them.

#include "http/api/oauth/token_form.hpp"
#include "http/door/admin_door.hpp"
#include "ledger/base/shared_value.hpp"
#include "replication/commit/log_keys.hpp"

#include <boost/asio/awaitable.hpp>

#include <string>

namespace keyledger { inline namespace http {

class TokenHandlers {
public:
    TokenHandlers(AdminDoor& door, const LogKeys& keys) : door_(door), keys_(keys) {}

    // Call it before the server starts.
    void set_tls(bool has_tls) { has_tls_ = has_tls; }

    // The grant client_credentials. It runs on the leader.
    boost::asio::awaitable<void> grant(Exchange& exchange, const TokenRequest& form);
    void show_metadata(Exchange& exchange);
    void show_key_set(Exchange& exchange);

private:
    std::string issuer(const Request& request) const;
    Digest stated_key() const;
    boost::asio::awaitable<OrProblem<void>> announce(Exchange& exchange, const SetTokenKey& key);

    AdminDoor& door_;
    const LogKeys& keys_;
    bool has_tls_ = false;
    SharedValue<Digest> announced_;
};

}}  // namespace keyledger::http
