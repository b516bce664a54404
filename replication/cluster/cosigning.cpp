#include "replication/cluster/cosigning.hpp"

#include <cassert>
#include <cstddef>
#include <memory>
#include <mutex>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

constexpr std::string_view taken_over = "1";
constexpr const char* nodes_group = "nodes";
constexpr const char* outside_group = "outside";

}  // namespace

std::string cosigner_name(std::uint64_t node) {
    return "keyledger-node-" + std::to_string(node);
}

std::optional<VerifierKey> cosigner_of(const MemberNode& node) {
    if (node.removed || node.edge) return {};
    auto key = parse_verifier_key(node.cosigner);
    if (!key || key->type != SignatureType::cosignature_v1) return {};
    return key;
}

std::string answer_to_checkpoint(CheckpointSigner& signer, std::string_view note,
                                 std::span<const VerifierKey> log, const SignerKey* cosigner,
                                 Timestamp now) {
    if (signer.take(note, log) != CheckpointSigner::Taken::newest) return {};
    if (!cosigner) return std::string(taken_over);
    // What is published is on the disk, was held to the events here, and never gets smaller.
    const auto newest = parse_note(signer.published()->note);
    assert(newest);
    return ledger::to_text(
        {.text = newest->text, .signatures = {cosigner->cosign(newest->text, now)}});
}

WitnessPolicy policy_of(std::span<const VerifierKey> log, const MemberNodes& nodes,
                        const OutsideWitnesses& outside) {
    WitnessGroup group{.name = nodes_group, .needed = 0, .witnesses = {}};
    for (const auto& [id, node] : nodes) {
        const auto key = cosigner_of(node);
        if (key) group.witnesses.push_back({.name = cosigner_name(id), .key = *key, .url = {}});
    }
    // A node that is alone has all keys: its own says no more than the log's.
    const std::size_t witnesses = group.witnesses.size();
    if (witnesses > 1) group.needed = witnesses / 2 + 1;
    return {.log = {log.begin(), log.end()},
            .nodes = std::move(group),
            .outside = {
                .name = outside_group, .needed = outside.quorum, .witnesses = outside.witnesses}};
}

PolicySource published_policy(const LogKeys& keys, const Tables& tables, OutsideWitnesses outside) {
    struct Made {
        std::mutex mutex;
        std::shared_ptr<const HeldKeys> keys;
        std::shared_ptr<const MemberNodes> nodes;
        std::shared_ptr<const WitnessPolicy> policy;
    };
    // Shared, since a std::function can be copied.
    return [&keys, &tables, outside = std::move(outside), made = std::make_shared<Made>()] {
        const std::scoped_lock lock(made->mutex);
        auto keys_now = keys.load();
        auto nodes_now = tables.nodes();
        if (!made->policy || made->keys != keys_now || made->nodes != nodes_now) {
            made->policy = std::make_shared<const WitnessPolicy>(
                policy_of(keys_now->verifiers, *nodes_now, outside));
            made->keys = std::move(keys_now);
            made->nodes = std::move(nodes_now);
        }
        return made->policy;
    };
}

}}  // namespace keyledger::replication
