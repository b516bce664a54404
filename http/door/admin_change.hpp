#pragma once
// The path of a change: a handler reads the request into an AdminChange, and submit_change does
// the rest.

#include "http/door/admin_door.hpp"
#include "ledger/base/result.hpp"

#include <functional>
#include <optional>
#include <type_traits>
#include <utility>

namespace keyledger { inline namespace http {

// Answers a committed change, with a function that takes the receipt and returns Handled or an
// awaitable of it. Without a function, the response is 204.
struct ChangeAnswer {
    ChangeAnswer() = default;
    template <std::invocable<const Receipt&> Function>
    ChangeAnswer(Function function) {
        if constexpr (std::is_invocable_r_v<Handled, Function, const Receipt&>)
            now = std::move(function);
        else
            later = std::move(function);
    }

    std::function<Handled(const Receipt&)> now;
    std::function<boost::asio::awaitable<Handled>(const Receipt&)> later;
};

// What happens if the record has changed since the handler read it.
enum class IfStale : std::uint8_t {
    refuse,                   // 412
    merge_again,              // the handler runs again, for up to five seconds; then 503
    merge_again_then_refuse,  // the same, but it ends with 412
};

// Its functions run after the handler has returned, so they must capture its locals by value.
struct AdminChange {
    Command command;
    Remarks remarks;
    std::optional<std::uint64_t> revision{};  // that the record must have
    // Chooses among several revisions in If-Match. The door looks up those of keys and workspaces.
    std::optional<std::uint64_t> current_revision{};
    IfStale if_stale = IfStale::refuse;
    std::function<boost::asio::awaitable<void>()> prepare{};  // runs before the submission
    std::function<void(Command&)> amend{};                    // adds what `prepare` has found
    ChangeAnswer answer{};
};

using ChangeOrProblem = OrProblem<AdminChange>;

// Whether the client has named a revision, in the body or in If-Match.
bool is_conditional(const Request& request, std::optional<std::uint64_t> revision_in_body);
// The revision that the change is held to, before the door compares it with If-Match.
std::optional<std::uint64_t> required_revision(const Request& request, const AdminChange& change);

// Submits the change that `handler` returns.
boost::asio::awaitable<Handled> submit_change(AdminDoor& door, Exchange& exchange,
                                              const Caller& caller,
                                              std::function<ChangeOrProblem()> handler);

}}  // namespace keyledger::http
