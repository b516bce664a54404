#pragma once
// What lets others prove the ledger: checkpoints, proofs, receipts and tiles, in public formats.

#include "http/door/admin_door.hpp"
#include "projections/integrity/key_proof.hpp"
#include "replication/commit/checkpoint_signer.hpp"
#include "replication/sequencer/head_sealer.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace http {

// Where proofs come from. All outlive the handlers.
struct ProofSources {
    const EventLog& log;
    const CheckpointSigner& signer;
    HeadSealer& sealer;
    const LogKeys& keys;

    // The newest checkpoint, if the log is the one that it speaks of; else null.
    std::shared_ptr<const PublishedCheckpoint> provable() const;
};

// Whether the path names a bundle of entries, rather than a tile of hashes.
bool asks_for_entries(const Request& request);
// Answers 202: the event is committed, but no cosigned checkpoint covers it yet.
Responded answer_not_covered_yet(Exchange& exchange);

// One for all HTTP threads.
class LedgerHandlers {
public:
    LedgerHandlers(AdminDoor& door, ProofSources sources)
        : door_(door), sources_(std::move(sources)) {}

    // GET /v1/ledger/checkpoint: the newest.
    Handled checkpoint(Exchange& exchange) const;
    // GET /checkpoint: with the signatures of outside witnesses, if there are any.
    Handled witnessed_checkpoint(Exchange& exchange) const;
    // GET /v1/ledger/key
    void key(Exchange& exchange) const;
    // GET /v1/ledger/policy: as C2SP tlog-policy.
    void policy(Exchange& exchange) const;
    // GET /v1/ledger/proofs/inclusion?seq=&size=
    Handled inclusion(Exchange& exchange) const;
    // GET /v1/ledger/proofs/consistency?from=&to=
    Handled consistency(Exchange& exchange) const;
    // GET /v1/ledger/entries/{seq}: the stored bytes, or the event by Accept.
    Handled entry(Exchange& exchange, const Caller& caller) const;
    // GET /v1/ledger/receipts/{seq}
    Handled receipt(Exchange& exchange, const Caller& caller) const;
    // GET /tile/{level}/{index}, GET /tile/entries/{index}
    // `caller` is null unless the request asks_for_entries.
    Handled tile(Exchange& exchange, const Caller* caller) const;

    const ProofSources& sources() const { return sources_; }

private:
    using Published = std::shared_ptr<const PublishedCheckpoint>;

    bool may_be_proved(const PublishedCheckpoint& under, std::uint64_t size) const;
    OrProblem<std::uint64_t> seq_in_path(const Exchange& exchange) const;
    OrProblem<StoredEvent> readable_event(const Caller& caller, std::uint64_t seq) const;

    AdminDoor& door_;
    ProofSources sources_;
};

}}  // namespace keyledger::http
