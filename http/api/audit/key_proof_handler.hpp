#pragma once
// GET /v1/keys/{id}/events?proof=true.

#include "http/api/audit/ledger_handlers.hpp"

namespace keyledger { inline namespace http {

// ?proof=true, which asks for another form of the same history.
bool asks_for_proof(const Request& request);

// Answers with a proof that the key's history is complete, or that there is no such key.
boost::asio::awaitable<Handled> prove_key(const AdminDoor& door, const ProofSources& sources,
                                          Exchange& exchange, const Caller& caller);

}}  // namespace keyledger::http
