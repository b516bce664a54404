#pragma once
// Asks one outside witness for its cosignatures (C2SP tlog-witness).

#include "http/client/http_client.hpp"
#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "ledger/proof/signed_note.hpp"
#include "replication/commit/recent_checkpoints.hpp"
#include "tools/keyledger/settings/witness_setting.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace keyledger { inline namespace tools {

// The checkpoint with the witness's signature alone, or nothing where a newer checkpoint will do.
using WitnessAnswer = Result<std::optional<SignedNote>, std::string>;

// Lives on one thread. `log` outlives it.
class WitnessClient {
public:
    WitnessClient(WitnessSetting witness, const EventLog& log);

    // `checkpoint` is one that the log's tree has. Takes ten seconds at most.
    WitnessAnswer submit(const PublishedCheckpoint& checkpoint);
    // Ends `submit`. Any thread.
    void interrupt() { client_.interrupt(); }

    const WitnessSetting& witness() const { return witness_; }

private:
    HttpAnswer ask(const std::string& checkpoint, Proof consistency);
    WitnessAnswer ahead();

    const WitnessSetting witness_;
    const EventLog& log_;
    HttpClient client_;
    std::uint64_t cosigned_size_ = 0;  // by the witness, as far as this node knows
};

}}  // namespace keyledger::tools
