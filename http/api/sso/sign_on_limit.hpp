#pragma once
// Limits how often callers without a credential may try to sign in. Any thread may use it.

#include "ledger/base/time.hpp"
#include "ledger/values/address.hpp"

#include <chrono>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

class SignOnLimit {
public:
    // Each workload counts separately, so that a broken job doesn't lock out its neighbors.
    static std::string sender(const std::optional<Address>& address, std::string_view workload);

    // Counts a request. Returns how long to wait if the sender is over the limit.
    std::optional<std::chrono::seconds> count_request(const std::string& sender, Timestamp now);
    // A rejected token counts for much more, because a whole office may share one address.
    void count_rejection(const std::string& sender);

private:
    unsigned& used_by(const std::string& sender);

    std::mutex mutex_;
    Timestamp window_start_{};
    std::map<std::string, unsigned> used_;
};

}}  // namespace keyledger::http
