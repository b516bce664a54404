#pragma once
// GET /v1/reviews/{id}/receipts: the events that projections/integrity/review_proof.hpp needs.

#include "http/api/audit/ledger_handlers.hpp"

namespace keyledger { inline namespace http {

boost::asio::awaitable<Handled> list_review_receipts(const AdminDoor& door,
                                                     const ProofSources& sources,
                                                     Exchange& exchange, const Caller& caller);

}}  // namespace keyledger::http
