#include "http/api/sso/provider_thread.hpp"

#include "ledger/base/thread_pace.hpp"

#include <boost/asio/post.hpp>

#include <utility>

namespace keyledger { inline namespace http {

ProviderThread::ProviderThread(std::unique_ptr<Connector> connector, CourierRules rules,
                               ReadClientSecret read_secret, IssuerCache::OnFailure on_failed_fetch)
    : guard_(context_.get_executor()),
      resolver_(make_system_resolver(context_)),
      connector_(std::move(connector)),
      courier_(*resolver_, *connector_, system_clock(), std::move(rules)),
      issuers_(context_, courier_, std::move(on_failed_fetch)),
      party_(courier_, issuers_, std::move(read_secret)),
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
    boost::asio::post(context_, [this] { courier_.cancel(); });
}

}}  // namespace keyledger::http
