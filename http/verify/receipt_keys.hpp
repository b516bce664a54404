#pragma once
// Where a node gets the key for its receipts. A voter derives it from the signing key, a light edge
// gets it with each lease, and a full edge asks the leader when a check needs it.

#include "http/verify/check_receipt.hpp"
#include "ledger/base/shared_value.hpp"
#include "replication/commit/log_keys.hpp"

#include <boost/asio/awaitable.hpp>

#include <atomic>
#include <chrono>
#include <memory>
#include <string_view>

namespace keyledger { inline namespace replication {
class Cluster;
}}  // namespace keyledger::replication

namespace keyledger { inline namespace http {

// In the response to a light edge's request for a lease.
inline constexpr std::string_view receipt_key_header = "X-Edge-Receipt-Key";

// Any thread may use it.
class ReceiptKeys {
public:
    // A node with a ledger calls this before its first check. The keys outlive this object.
    void derive_from(const LogKeys& keys) { log_keys_ = &keys; }
    // Ignores a text that is not a key.
    void take(std::string_view text);

    // Null if this node has no key that the leader would accept. The key lasts until this thread's
    // next call.
    const ReceiptKey* current(Timestamp now);

    // Whether a check that wants a receipt must await `fetch` first.
    bool must_fetch();
    boost::asio::awaitable<void> fetch(Cluster& cluster);

private:
    using Steady = std::chrono::steady_clock;
    struct Held {
        ReceiptKey key;
        std::weak_ptr<const SigningKeys> source{};  // from which it was derived
    };

    std::shared_ptr<const Held> load(Timestamp now);

    const LogKeys* log_keys_ = nullptr;
    SharedValue<Held> held_;
    std::atomic<Steady::time_point> next_fetch_{Steady::time_point::min()};
};

}}  // namespace keyledger::http
