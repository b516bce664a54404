#pragma once
// Keys over HTTP: their life, one by one and many at once.

#include "http/admin/admin_door.hpp"

#include <set>
#include <vector>

namespace keyledger { inline namespace http {

class KeyHandlers {
public:
    explicit KeyHandlers(AdminDoor& door) : door_(door) {}

    boost::asio::awaitable<void> create(Exchange& exchange);
    boost::asio::awaitable<void> import(Exchange& exchange);
    boost::asio::awaitable<void> get(Exchange& exchange);
    boost::asio::awaitable<void> change(Exchange& exchange);
    boost::asio::awaitable<void> set_scopes(Exchange& exchange);
    boost::asio::awaitable<void> rotate(Exchange& exchange);
    boost::asio::awaitable<void> revoke(Exchange& exchange);
    boost::asio::awaitable<void> retire(Exchange& exchange);
    boost::asio::awaitable<void> suspend(Exchange& exchange);
    boost::asio::awaitable<void> resume(Exchange& exchange);
    boost::asio::awaitable<void> revoke_many(Exchange& exchange);
    boost::asio::awaitable<void> revoke_tokens(Exchange& exchange);
    // In limit_handlers.cpp.
    boost::asio::awaitable<void> create_account(Exchange& exchange);
    boost::asio::awaitable<void> charge(Exchange& exchange);
    boost::asio::awaitable<void> credit(Exchange& exchange);

    // What became of each digest; again, where the request is a repeat.
    std::vector<DigestResult> results_of(const std::vector<Digest>& digests, const Caller& caller,
                                         const Receipt& receipt) const;

private:
    // A command on the key in the path, whose body holds nothing but remarks.
    boost::asio::awaitable<std::optional<Receipt>> submit_simple(Exchange& exchange,
                                                                 Command command,
                                                                 const Caller& caller);
    // The whole answer to such a request.
    template <class KeyCommand>
    boost::asio::awaitable<void> act(Exchange& exchange);
    // As it is at that time: what had begun, and what had expired.
    void answer_key(Exchange& exchange, int status, const PastKey& key, const SecretTimes& secrets,
                    Timestamp at);
    // Whether a key may do everything because its list of scopes is empty, which nobody may notice.
    enum class Access : std::uint8_t { by_scopes, full };
    // {"key", "token"}, and "fullAccess": true where it is so. A token that is null was shown
    // before.
    void answer_key_and_token(Exchange& exchange, int status, const PastKey& key,
                              const SecretTimes& secrets, const std::string_view* token,
                              Access access = Access::by_scopes);
    // When each secret of the key was last used, as of a change that was made to it.
    SecretTimes secrets_after(const PastKey& key, const Receipt& receipt) const;
    std::vector<KeyId> keys_of(const Receipt& receipt) const;
    DigestResult result_again(const Digest& digest, const Caller& caller, const Receipt& receipt,
                              std::set<KeyId>& revoked) const;
    bool answer_key_after(Exchange& exchange, const KeyId& key, const Receipt& receipt);

    AdminDoor& door_;
};

}}  // namespace keyledger::http
