#pragma once
// Finds the addresses of hosts. getaddrinfo blocks, so each name gets a thread while it is looked
// up, and a slow name server delays only the callers that need that name.

#include "ledger/values/address.hpp"

#include <boost/asio/awaitable.hpp>
#include <boost/system/error_code.hpp>

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace http {

struct HostAddresses {
    std::vector<Address> all{};
    std::uint32_t scope = 0;  // the interface of the link-local ones
    // Why there are none; operation_aborted if the wait ended before the look-up.
    boost::system::error_code error{};
};

// Blocks until the system has answered.
HostAddresses look_up_name(const std::string& host);

// Lives on one thread. Its look-ups can't be interrupted and may outlive it, so they borrow
// nothing.
class HostResolver {
public:
    using Time = std::chrono::steady_clock::time_point;
    using LookUpName = std::function<HostAddresses(const std::string& host)>;

    // Nobody waits for a look-up that has run for longer than `patience`.
    explicit HostResolver(std::optional<std::chrono::milliseconds> patience = {},
                          LookUpName look_up = look_up_name)
        : patience_(patience), look_up_(std::move(look_up)) {}

    // `host` is a name, or an address in any spelling. If the caller has to wait, `stop` is set to
    // a function that ends this one wait, and that is harmless afterwards.
    boost::asio::awaitable<HostAddresses> resolve(const std::string& host,
                                                  Time deadline = Time::max(),
                                                  std::function<void()>* stop = nullptr);
    // Ends all waits, and fails the look-ups to come.
    void cancel();

private:
    class LookUp;
    std::shared_ptr<LookUp> join_or_start(const std::string& host);

    std::optional<std::chrono::milliseconds> patience_;
    LookUpName look_up_;
    std::map<std::string, std::shared_ptr<LookUp>> look_ups_;
    bool is_cancelled_ = false;
};

}}  // namespace keyledger::http
