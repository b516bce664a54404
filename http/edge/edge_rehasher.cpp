#include "http/edge/edge_rehasher.hpp"

#include "http/api/edges/rehash_handler.hpp"
#include "replication/async/ledger_coroutines.hpp"

#include <boost/asio/co_spawn.hpp>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

void EdgeRehasher::request(const KeyRehashed& rehashed, std::string_view token) {
    constexpr std::size_t waiting_max = 10'000;
    const KeyEntry* const key = tables_.find_key(rehashed.key);
    const std::scoped_lock lock(mutex_);
    if (!key || waiting_.size() >= waiting_max) return;
    waiting_.try_emplace(rehashed.key, key->workspace.slug + " " + to_base64(token) + "\n");
    if (!std::exchange(is_sending_, true))
        asio::co_spawn(upstream_.executor(), send_all(), rethrow);
}

std::string EdgeRehasher::next_body() {
    const std::scoped_lock lock(mutex_);
    std::string body;
    for (std::size_t i = 0; i < rehashed_tokens_max && !waiting_.empty(); ++i)
        body += waiting_.extract(waiting_.begin()).mapped();
    is_sending_ = !body.empty();
    return body;
}

asio::awaitable<void> EdgeRehasher::send_all() {
    for (;;) {
        HttpCall call{"POST", "/v1/edge/rehash", {}, next_body(), true};
        if (call.body.empty()) break;
        co_await upstream_.call(std::move(call), std::chrono::seconds(10), &cancel_);
    }
    sent_.cancel();
}

asio::awaitable<void> EdgeRehasher::stop() {
    cancel_.cancel();
    sent_.expires_at(asio::steady_timer::time_point::max());
    if (is_sending_) co_await sent_.async_wait(as_tuple);
}

}}  // namespace keyledger::http
