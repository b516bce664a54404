// Changes to a key whose request gives at most a reason.

#include "http/admin/key_handlers.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

template <class KeyCommand>
asio::awaitable<void> KeyHandlers::act(Exchange& exchange) {
    const std::optional<Caller> caller = co_await door_.require("keys:write", exchange);
    if (!caller) co_return;
    const std::optional<KeyId> key = door_.key_in_path(exchange, *caller);
    if (!key) co_return;
    Command command = KeyCommand{*key};
    const auto receipt = co_await submit_simple(exchange, std::move(command), *caller);
    if (receipt) answer_key_after(exchange, *key, *receipt);
}

asio::awaitable<void> KeyHandlers::retire(Exchange& exchange) {
    return act<RetireSecrets>(exchange);
}

asio::awaitable<void> KeyHandlers::suspend(Exchange& exchange) {
    return act<SuspendKey>(exchange);
}

asio::awaitable<void> KeyHandlers::resume(Exchange& exchange) {
    return act<ResumeKey>(exchange);
}

}}  // namespace keyledger::http
