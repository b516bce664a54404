#pragma once
// Takes one signed message to a URL, by an address that may be called.

#include "http/client/guarded_client.hpp"
#include "http/notices/attempt.hpp"
#include "http/notices/signature.hpp"
#include "ledger/base/clock.hpp"

#include <string>

namespace keyledger { inline namespace http {

struct Parcel {
    std::string url;  // as in WebhookSet
    WebhookCredentials credentials;
    std::string id, body;
};

// Lives on the sender's thread. All outlive it.
class Courier {
public:
    // The webhooks of a trial copy belong to the real ledger, so none is called.
    Courier(Connector& connector, const Clock& clock, CallRules rules, bool is_trial_copy)
        : client_(connector, std::move(rules)), clock_(clock), is_trial_copy_(is_trial_copy) {}

    boost::asio::awaitable<Attempt> send(Parcel parcel);
    // Ends all attempts, and fails those to come.
    void cancel() { client_.cancel(); }

private:
    boost::asio::awaitable<Connector::Outcome> deliver(const Parcel& parcel);

    GuardedClient client_;
    const Clock& clock_;
    const bool is_trial_copy_;
};

}}  // namespace keyledger::http
