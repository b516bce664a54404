#pragma once
// The server's own handlers without a socket, for a ledger that this process has open.

#include "http/client/http_client.hpp"
#include "ledger/base/clock.hpp"
#include "projections/history/history.hpp"
#include "projections/tables/tables.hpp"
#include "replication/commit/checkpoint_signer.hpp"
#include "replication/sequencer/head_sealer.hpp"
#include "replication/sequencer/sequencer.hpp"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

// It signs, records and sends nothing. For one thread; what it is given by reference outlives it.
class LocalNode {
public:
    LocalNode(EventLog& log, Tables& tables, const History& history, const Clock& clock,
              std::vector<VerifierKey> keys, PublishedCheckpoint published = {});
    ~LocalNode();
    LocalNode(const LocalNode&) = delete;
    LocalNode& operator=(const LocalNode&) = delete;

    // Without this, no key's history can be proved.
    void adopt(const SealedHeads& seal);
    // Without this, every change is refused.
    void commit_by(Sequencer::CommitDirectly commit);

    // The caller has all scopes.
    HttpAnswer answer(const HttpCall& call, std::optional<std::string> bound_workspace = {});

private:
    struct Parts;
    std::unique_ptr<Parts> parts_;
};

}}  // namespace keyledger::tools
