#pragma once
// Writes one page of a key's proof, in the format of docs/contributing/key-proofs.md.

#include "http/api/audit/entry_prover.hpp"
#include "http/api/audit/proof_cursor.hpp"
#include "ledger/base/json_writer.hpp"
#include "projections/history/history.hpp"
#include "projections/integrity/key_proof.hpp"
#include "replication/sequencer/head_sealer.hpp"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {

inline constexpr std::size_t proof_page_events_max = 10'000;
inline constexpr std::size_t proof_page_bytes = std::size_t{16} * 1024 * 1024;

// The part of page 1 that all pages are proved against.
struct ProofAnchor {
    std::string checkpoint{};
    std::shared_ptr<const SealedHeads> sealed{};
    bool with_uses = false;
    std::optional<std::uint64_t> removal{};  // the seq of the newest DetailsRemoved
    CheckTimes times{};
    bool may_show_any_event = false;  // the caller isn't bound to a workspace
};

// Reads the disk, so it belongs on the history thread. `history` and `tree` outlive it, and `tree`
// is at least as large as the cursor's.
class ProofPage {
public:
    ProofPage(const History& history, const TreeWriter& tree, const KeyId& key,
              const ProofCursor& cursor);
    ~ProofPage() = default;
    ProofPage(const ProofPage&) = delete;
    ProofPage& operator=(const ProofPage&) = delete;

    // Whether the ledger begins with the cursor's tree. After a restore it may not.
    bool is_of_this_ledger();
    // Finds the page's events.
    void begin(std::size_t limit);
    // Proves a few of them, and returns whether to call it again.
    bool prove_more();
    // Returns the document, or nothing if an event couldn't be read. Only page 1 has an `anchor`.
    std::optional<std::string> finish(const std::optional<ProofAnchor>& anchor);

    std::size_t events() const { return shown_; }
    bool is_last() const { return shown_ == seqs_.size(); }

private:
    // Opens the event's object. `out` is the text that `writer` appends to.
    Digest begin_entry(JsonWriter& writer, std::string& out, std::uint64_t seq,
                       std::string_view leaf);
    void begin_member(std::string_view name, std::uint64_t seq);
    void write_event(std::uint64_t seq);
    void write_plans(const SealedHeads& sealed);
    void write_seal_date(const ProofAnchor& anchor);
    void write_anchor(const ProofAnchor& anchor);
    void write_next_cursor();

    const History& history_;
    EntryProver prover_;
    KeyId key_;
    ProofCursor cursor_;
    std::vector<std::uint64_t> seqs_;  // one more than `limit_`, if there are more
    std::size_t limit_ = 0;
    std::size_t shown_ = 0;
    bool has_failed_ = false;
    LeafLinks links_;
    std::string body_;
    std::string leases_;
    JsonWriter writer_{body_};
    JsonWriter lease_writer_{leases_};
    std::string item_hashes_;
    std::string lease_hashes_;
};

}}  // namespace keyledger::http
