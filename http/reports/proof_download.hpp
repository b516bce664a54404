#pragma once
// Fetches a key's proof from the server, and verifies each page while the next one arrives.

#include "http/reports/report_runs.hpp"
#include "projections/integrity/key_proof.hpp"

#include <functional>
#include <optional>
#include <string>

namespace keyledger { inline namespace http {

struct ProofRequest {
    std::string key{};
    bool with_uses = true;
    // Whether to do without the checks if they need a temporary file, and none is allowed.
    bool may_omit_uses = false;
    CheckTimes times{};
    ProofFile* file = nullptr;  // gets the pages, one a line
    // Gets each page that has passed. If the proof expires, page 1 of a new one follows.
    std::function<void(const KeyProof&)> on_page{};
};

// The proof must be of the same ledger as the run's checkpoint, and cover the run's last event.
Called<KeyProofResult> download_key_proof(ReportRun& run, const ProofRequest& request);

}}  // namespace keyledger::http
