#pragma once
// What proves to others that they were shown a key's whole history, or that there is no such key:
// its events, each proved to stand in a tree that was signed, and the heads of all keys' streams as
// an event in that tree has sealed them.

#include "ledger/proof/checkpoint.hpp"
#include "ledger/proof/merkle_tree.hpp"
#include "projections/integrity/stream_heads.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace keyledger { inline namespace projections {

// An event's bytes, and their way to the root.
struct ProvedEntry {
    std::uint64_t seq = 0;
    std::string leaf;
    Proof hashes;
    // Values that the leaf only commits to, with their salts (ledger/stored/personal.hpp).
    std::string personal = {};
};

struct ProvedTip {
    StreamTip tip;
    std::uint64_t position = 0;
    Proof hashes;  // in the tree of heads
};

struct ProvedSeal {
    ProvedEntry event;  // StreamHeadsSealed
    // That of the key; or those around the place where it would stand, one at either end.
    std::vector<ProvedTip> tips;
};

struct KeyProof {
    KeyId key;
    std::string checkpoint;            // a note
    bool with_uses = false;            // its uses are among the entries
    std::vector<ProvedEntry> entries;  // from its first on
    // Leases of its quota. Each is proved to be in the ledger; that none is missing, only an export
    // shows.
    std::vector<ProvedEntry> leases;
    // The newest DetailsRemoved, with which uses are among the entries only as far as it left them.
    std::optional<ProvedEntry> removal{};
    ProvedSeal seal;
};

// Uses of which the proof shows no more than their number, since a rule has removed them.
struct RemovedChecks {
    std::uint64_t checks = 0;
    std::uint64_t until = 0;  // from this event on, none is missing
    std::uint64_t seq = 0;    // of the DetailsRemoved,
    Timestamp before{};       // and how old it says they are
};

struct KeyProofResult {
    TreeHead tree;             // that all of it stands in
    std::uint64_t events = 0;  // of the key, up to `whole_until`
    std::uint64_t later = 0;   // of the key, after it
    // Up to this event nothing of the key was left out; where its uses are not among the entries,
    // nothing of its life-cycle. What came later may be missing.
    std::uint64_t whole_until = 0;
    Timestamp sealed{};  // when that was stated
    // The newest event of the key's life-cycle; nothing if there is none.
    struct Change {
        std::uint64_t seq = 0;
        Timestamp time{};
        std::string_view type;
    };
    std::optional<Change> newest;
    std::optional<RemovedChecks> removed;
};

// Or what does not hold. `log` are the log's keys.
std::variant<KeyProofResult, std::string> check_key_proof(const KeyProof& proof,
                                                          std::span<const VerifierKey> log);

}}  // namespace keyledger::projections
