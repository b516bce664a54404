#pragma once
// Turns the claims of a verified token into a session. `identity` is the state that the token was
// verified against: if it has changed since, the ledger refuses with `stale_revision`.

#include "http/api/identity/claims.hpp"
#include "http/door/admin_door.hpp"

#include <optional>
#include <string>

namespace keyledger { inline namespace http {

// Answers like POST /v1/sessions.
boost::asio::awaitable<Handled> sign_in_person(AdminDoor& door, Exchange& exchange,
                                               const IdentityState& identity,
                                               const JsonValue& claims, Userinfo userinfo);

// Nothing unless `id` names a workload. Its `settings.trust` is always set.
std::optional<KeyState> find_workload(const Tables& tables, std::string_view id);

// Explains why a trust that an older version stored must not open sessions, if that is so.
std::optional<std::string> stored_trust_problem(const KeyState& workload);

// One warning for each unknown issuer that some of the workloads trust without a subject.
std::vector<std::string> stored_trust_warnings(const std::vector<KeyState>& workloads);

struct WorkloadSession {
    std::string token;
    Duration lasts{};
};

// The caller has verified the token's signature, times, issuer and audience. This matches the rest.
boost::asio::awaitable<OrProblem<WorkloadSession>> sign_in_workload(
    AdminDoor& door, Exchange& exchange, const IdentityState& identity, const KeyState& workload,
    const JsonValue& claims, bool is_repeat);

}}  // namespace keyledger::http
