#pragma once
// Authenticates requests below /v1/edge/. The group's token says what the caller may get, and the
// edge's signature says which edge it is, so that one edge can't speak for another.

#include "http/api/edges/edge_signature.hpp"
#include "http/responses/exchange.hpp"
#include "ledger/rules/edges.hpp"
#include "projections/tables/tables.hpp"

#include <cstdint>
#include <memory>
#include <optional>

namespace keyledger { inline namespace http {

struct GroupCaller {
    std::shared_ptr<const Edges> edges{};  // as they were when the request was authenticated
    const EdgeGroup* group = nullptr;      // points into `edges`
    Digest token{};
};

struct EdgeCaller : GroupCaller {
    std::uint64_t edge = 0, boot = 0;
    EdgePublicKey public_key{};
    const EdgeRun* run = nullptr;  // points into `edges`; null unless this run is running
};

// The group whose token the request carries. It needs no body, and answers nothing.
std::optional<GroupCaller> find_edge_group(const Tables& tables, const Request& request,
                                           Timestamp now);

// Checks only the token. Both functions answer 401 and return nothing if they fail.
std::optional<GroupCaller> require_edge_group(const Tables& tables, Exchange& exchange,
                                              Timestamp now);
// Checks the token and the signature.
std::optional<EdgeCaller> require_edge(const Tables& tables, Exchange& exchange, Timestamp now);

// A long response must end once this is false: the group or its token is gone.
bool is_still_admitted(const Tables& tables, const GroupCaller& caller, Timestamp now);

}}  // namespace keyledger::http
