#pragma once
// Workspaces over HTTP.

#include "http/api/workspaces/workspace_document.hpp"
#include "http/door/admin_change.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace keyledger { inline namespace http {

class WorkspaceHandlers {
public:
    explicit WorkspaceHandlers(AdminDoor& door) : door_(door) {}

    ChangeOrProblem create(Exchange& exchange);
    boost::asio::awaitable<Handled> list(Exchange& exchange, const Caller& caller);
    boost::asio::awaitable<Handled> get(Exchange& exchange, const Caller& caller);
    ChangeOrProblem change(Exchange& exchange);
    void list_profiles(Exchange& exchange);

    // Before the server starts: what `list_profiles` answers.
    void set_profiles(std::span<const WorkspaceDocument> profiles);

private:
    Responded answer_workspace(Exchange& exchange, int status, const WorkspaceState& workspace,
                               const KeyCounts* counts = nullptr);
    // As that event left it.
    boost::asio::awaitable<Handled> answer_as_of(Exchange& exchange, std::uint64_t seq);

    AdminDoor& door_;
    std::vector<WorkspaceDocument> profiles_;
};

}}  // namespace keyledger::http
