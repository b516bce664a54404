// POST /v1/workspaces/{workspace}/keys:import (declared in key_handlers.hpp).

#include "http/admin/imported_keys.hpp"
#include "http/admin/key_handlers.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <future>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

asio::awaitable<void> KeyHandlers::import(Exchange& exchange) {
    const std::optional<Caller> caller = co_await door_.require("keys:write", exchange);
    if (!caller || !door_.workspace_in_path(exchange, *caller)) co_return;
    if (!door_.has_type(exchange, BodyType::json)) co_return;
    std::optional<Parsed<ImportBody>> body;
    ImportKeys import{.workspace = exchange.captures.front(), .keys = {}};
    std::vector<ImportedKey> made;
    std::optional<Idempotency> idempotency;
    const auto read = [&] {
        // Hashing a long body takes about as long as parsing it, so both run at once.
        const bool is_long = exchange.request.body.size() >= AdminDoor::long_body;
        auto hashed =
            std::async(is_long ? std::launch::async | std::launch::deferred : std::launch::deferred,
                       [&] { return door_.idempotency_of(exchange.request, *caller); });
        body = parse_import(exchange.request.body, door_.now());
        if (!*body) return;
        import.keys = std::move((*body)->items);
        made = name_keys(import, door_.now(), door_.random());
        idempotency = hashed.get();
    };
    co_await door_.work_on_body(exchange, read);
    exchange.idempotency = idempotency;
    if (!*body) {
        answer_problem(exchange, body->faults());
        co_return;
    }
    Command command = std::move(import);
    const auto receipt =
        co_await door_.submit(exchange, *caller, std::move(command), std::move((*body)->remarks));
    if (!receipt) co_return;
    const std::optional<WorkspaceState> workspace = door_.workspace_now(exchange.captures.front());
    std::string answer;
    const auto write = [&] {
        if (receipt->replayed) made = keys_created(door_.history(), *receipt);
        answer = document_of(made, workspace->document.empty_scopes);
    };
    co_await door_.work_on_body(exchange, write);
    answer_json(exchange, 201, std::move(answer));
}

}}  // namespace keyledger::http
