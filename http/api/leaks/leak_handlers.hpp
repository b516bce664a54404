#pragma once
// The routes by which leaked tokens are reported: by scanners, by GitHub, and by their holders.

#include "http/api/leaks/github_keys.hpp"
#include "http/door/admin_door.hpp"
#include "http/server/body_budget.hpp"
#include "http/server/service.hpp"

#include <spdlog/fwd.h>

#include <atomic>
#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

// Of a form with one token.
inline constexpr std::size_t revocation_form_bytes_max = 8 * 1024;

// A follower can still pass this on to the leader in one message.
inline constexpr std::size_t github_report_bytes_max = std::size_t{48} * 1024 * 1024;

// One for all HTTP threads.
class LeakHandlers {
public:
    explicit LeakHandlers(AdminDoor& door) : door_(door) {}

    // Before the server starts. Without a file, no report of GitHub is accepted. `logger` outlives
    // it.
    void set_github_keys(const std::string& file, spdlog::logger& logger);

    boost::asio::awaitable<Handled> report(Exchange& exchange, const Caller& caller);
    // RFC 7009.
    boost::asio::awaitable<void> revoke_own(Exchange& exchange);

    // GitHub signs the body, so it has to be read before the sender is known. Large ones take
    // turns, or strangers could fill the memory.
    BodyAllowance allow_github_body(const Request& request);
    // False if the report was refused. Each node checks it, so that none forwards a stranger's.
    boost::asio::awaitable<bool> admit_github(Exchange& exchange);
    boost::asio::awaitable<Handled> report_from_github(Exchange& exchange);

private:
    bool names_github_key(const Request& request) const;
    void warn_of_refusal(std::string_view why);

    AdminDoor& door_;
    spdlog::logger* logger_ = nullptr;
    std::unique_ptr<GithubKeyFile> github_keys_;
    std::atomic<std::chrono::steady_clock::time_point> next_warning_{};
    BodyBudget large_bodies_{2 * github_report_bytes_max};
};

}}  // namespace keyledger::http
