#include "http/api/sso/provider_thread.hpp"

#include "ledger/base/thread_pace.hpp"

#include <boost/asio/post.hpp>

#include <utility>

namespace keyledger { inline namespace http {

ProviderThread::ProviderThread(std::unique_ptr<Connector> connector, CallRules rules,
                               ReadClientSecret read_secret, IssuerCache::OnFailure on_failed_fetch)
    : guard_(context_.get_executor()),
      connector_(std::move(connector)),
      client_(*connector_, std::move(rules)),
      issuers_(context_, client_, std::move(on_failed_fetch)),
      party_(client_, issuers_, std::move(read_secret)),
      thread_([this] {
          begin_thread("identity", Pace::busy);
          context_.run();
      }) {}

// NOLINTNEXTLINE(bugprone-exception-escape): a thread that can't be stopped must end the process
ProviderThread::~ProviderThread() {
    cancel();
    guard_.reset();
    thread_.join();
}

void ProviderThread::cancel() {
    boost::asio::post(context_, [this] { client_.cancel(); });
}

}}  // namespace keyledger::http
