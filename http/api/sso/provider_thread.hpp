#pragma once
// The thread that calls identity providers and verifies their tokens, so that checks never wait.

#include "http/api/sso/relying_party.hpp"
#include "replication/async/run_on.hpp"

#include <boost/asio/executor_work_guard.hpp>

#include <memory>
#include <thread>

namespace keyledger { inline namespace http {

class ProviderThread {
public:
    ProviderThread(std::unique_ptr<Connector> connector, CallRules rules,
                   ReadClientSecret read_secret, IssuerCache::OnFailure on_failed_fetch);
    ~ProviderThread();
    ProviderThread(const ProviderThread&) = delete;
    ProviderThread& operator=(const ProviderThread&) = delete;

    // Runs a method of the RelyingParty on this thread, and resumes on the caller's.
    template <class Method, class... Arguments>
    auto run(Method method, const Arguments&... arguments) {
        return run_on(context_.get_executor(), (party_.*method)(arguments...));
    }

    // Fails all calls to providers, including later ones.
    void cancel();

private:
    boost::asio::io_context context_{1};
    boost::asio::executor_work_guard<boost::asio::io_context::executor_type> guard_;
    std::unique_ptr<Connector> connector_;
    GuardedClient client_;
    IssuerCache issuers_;
    RelyingParty party_;
    std::thread thread_;
};

}}  // namespace keyledger::http
