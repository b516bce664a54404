#pragma once
// The nodes of a cluster as witnesses of its ledger (C2SP tlog-cosignature): each that votes signs
// the checkpoints too, with a key that no other node has, once it holds all that they cover. So a
// checkpoint says by itself how many nodes have this very history.

#include "ledger/proof/signed_note.hpp"
#include "ledger/proof/witness_policy.hpp"
#include "ledger/rules/member_node.hpp"
#include "replication/commit/checkpoint_signer.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace replication {

// The name of a node's cosigner key, in notes and in the policy.
std::string cosigner_name(std::uint64_t node);

// The key whose cosignatures count as this node's; nothing for an edge, for one that was removed,
// and for one that has not said its key.
std::optional<VerifierKey> cosigner_of(const MemberNode& node);

// What a node answers to a checkpoint of the one that leads, whose keys are `log`. Waits for the
// disk.
//   answer := ""     it does not hold all of it yet, or nobody knows who signed it
//           | "1"    it has taken it over
//           | note   and its newest checkpoint, never an older one than before, signed by
//           `cosigner`
std::string answer_to_checkpoint(CheckpointSigner& signer, std::string_view note,
                                 std::span<const VerifierKey> log, const SignerKey* cosigner,
                                 Timestamp now);

// Witnesses that others run, and how many of them must sign.
struct OutsideWitnesses {
    std::vector<PolicyWitness> witnesses;
    std::size_t quorum = 0;
};

// Who signs checkpoints. A majority of the nodes' own keys is needed: all nodes have the log's key,
// so that its signature shows no more than that one of them has signed.
WitnessPolicy policy_of(std::span<const VerifierKey> log, const MemberNodes& nodes,
                        const OutsideWitnesses& outside = {});

// That policy, as of the keys and nodes that there are now. Both outlive it. Any thread.
PolicySource published_policy(const LogKeys& keys, const Tables& tables, OutsideWitnesses outside);

}}  // namespace keyledger::replication
