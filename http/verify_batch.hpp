#pragma once
// POST /v1/verify:batch. Each item becomes a request for /v1/verify, with the batch's peer and
// headers, and goes through the same steps as any other. So it is admitted, judged, counted and
// recorded exactly as if it had come alone. Only the waiting is shared: the checks that lack
// nothing but a commit go to the leader as one list, and one coroutine answers them all.

#include "http/check_service.hpp"

namespace keyledger { inline namespace http {

// Answers the batch, at once or when `later` is awaited. Returns false, and does nothing, if it is
// to be refused as a whole: the pipeline for checks then finds the reason, and records it.
bool answer_verify_batch(CheckService& service, Exchange& exchange, Service::Later& later);

inline bool is_verify_batch(const Routed& routed) {
    return routed.kind == Routed::Kind::data && routed.data == DataRoute::verify_batch;
}

}}  // namespace keyledger::http
