#include "http/api/sso/sign_on_limit.hpp"

#include <algorithm>

namespace keyledger { inline namespace http {
namespace {

constexpr std::chrono::minutes sign_on_window{1};
constexpr unsigned sign_on_requests_max = 1200, rejection_weight = 20;
constexpr std::size_t sign_on_senders_max = 20'000;

}  // namespace

std::string SignOnLimit::sender(const std::optional<Address>& address, std::string_view workload) {
    static const AddressRange ipv6 = *parse_range("::/0");
    Address network = address.value_or(Address());
    // One IPv6 host can use any address of its /64.
    if (contains(ipv6, network)) std::fill(network.bytes.begin() + 8, network.bytes.end(), 0);
    return std::string(network.bytes.begin(), network.bytes.end()).append(workload);
}

std::optional<std::chrono::seconds> SignOnLimit::count_request(const std::string& sender,
                                                               Timestamp now) {
    const std::scoped_lock lock(mutex_);
    if (std::chrono::abs(now - window_start_) >= sign_on_window) {
        window_start_ = now;
        used_.clear();
    }
    unsigned& used = used_by(sender);
    if (used >= sign_on_requests_max)
        return std::chrono::ceil<std::chrono::seconds>(window_start_ + sign_on_window - now);
    ++used;
    return {};
}

void SignOnLimit::count_rejection(const std::string& sender) {
    const std::scoped_lock lock(mutex_);
    used_by(sender) += rejection_weight - 1;
}

// Once the table is full, all further senders share one count.
unsigned& SignOnLimit::used_by(const std::string& sender) {
    const bool has_room = used_.size() < sign_on_senders_max || used_.contains(sender);
    return used_[has_room ? sender : std::string()];
}

}}  // namespace keyledger::http
