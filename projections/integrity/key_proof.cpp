#include "projections/integrity/key_proof.hpp"

#include "ledger/log/format_row.hpp"
#include "ledger/stored/event_codec.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

using Problem = std::optional<std::string>;

std::string of_event(std::uint64_t seq, const char* what) {
    return "event seq=" + std::to_string(seq) + " " + what;
}

Problem check_included(const ProvedEntry& entry, const TreeHead& tree) {
    const InclusionClaim claim{
        .index = entry.seq, .size = tree.size, .leaf = leaf_hash(entry.leaf), .root = tree.root};
    if (!verify_inclusion(claim, entry.hashes))
        return of_event(entry.seq, "is not in the signed tree");
    if (is_of_newer_format(entry.leaf)) return of_event(entry.seq, has_newer_format);
    return {};
}

Problem not_valid(const ProvedEntry& entry) {
    if (!decode(entry.leaf, {})) return of_event(entry.seq, "is not a valid event");
    return of_event(entry.seq, "does not match the values that are shown for it");
}

Problem check_lease(const ProvedEntry& entry, const KeyId& key) {
    const auto event = decode(entry.leaf, entry.personal);
    if (!event) return not_valid(entry);
    if (event->envelope.seq != entry.seq) return of_event(entry.seq, "contains the wrong seq");
    const auto* leased = std::get_if<QuotaLeased>(&event->body);
    const auto* returned = std::get_if<QuotaReturned>(&event->body);
    if ((leased && leased->of_key == key) || (returned && returned->of_key == key)) return {};
    return of_event(entry.seq, "is not a lease of this key's quota");
}

// Follows the key's events, and keeps what it had come to at the seal.
class KeyHistory {
public:
    // `removal` outlives it; null: no uses were removed.
    KeyHistory(const KeyId& key, const DetailsRemoved* removal) : tip{.key = key} {
        if (removal) removed_until_ = removal->until;
    }

    // No later event is sealed. `head` is what the seal says of the key; null if it is not known.
    // Without a use that was left, it tells what the removed ones had come to.
    void seal(const StreamTip* head) {
        if (head) take_up(head->total, head->last_seq);
        sealed = tip;
    }

    Problem add(const ProvedEntry& entry) {
        const auto event = decode(entry.leaf, entry.personal);
        if (!event || !read_links(entry.leaf, links_)) return not_valid(entry);
        if (links_.seq != entry.seq) return of_event(entry.seq, "contains the wrong seq");
        std::uint64_t before = tip.last_seq;
        if (links_.stream.kind == StreamKind::key && links_.stream.key == tip.key) {
            if (links_.stream_revision != tip.revision + 1 || links_.previous != previous_)
                return of_event(entry.seq, "does not match the key's previous event");
            tip.revision += 1;
            tip.last_seq = entry.seq;
            previous_ = leaf_hash(entry.leaf);
            newest = {entry.seq, event->envelope.time, type_name(event->body)};
        }
        for (const UseLink& use : links_.uses) {
            if (use.key != tip.key) continue;
            if (removed_until_ && entry.seq >= *removed_until_ && use.total >= use.count) {
                take_up(use.total - use.count, use.prev_seq);
                before = tip.last_seq;
            }
            // All rows that one event has of the key name the event before it.
            if (use.prev_seq != before || use.total != tip.total + use.count)
                return of_event(entry.seq, "does not match the key's previous checks");
            tip.total = use.total;
            tip.last_seq = entry.seq;
        }
        if (tip.last_seq == entry.seq && (before < entry.seq || entry.seq == 0)) return {};
        return of_event(entry.seq, "does not concern this key");
    }

    StreamTip tip;
    std::optional<StreamTip> sealed;
    std::optional<KeyProofResult::Change> newest;
    std::uint64_t removed_checks = 0;
    std::uint64_t whole_from = 0;  // behind the removed checks

private:
    // What the key had come to when the last of its removed uses was counted. Asked for once: what
    // does not follow after that was left out.
    void take_up(std::uint64_t total, std::uint64_t last_seq) {
        const auto until = std::exchange(removed_until_, {});
        if (!until || total <= tip.total) return;
        const bool is_removed_use = last_seq > tip.last_seq && last_seq < *until;
        if (!is_removed_use && last_seq != tip.last_seq) return;
        removed_checks = total - tip.total;
        whole_from = std::max(*until, last_seq);
        tip.total = total;
        tip.last_seq = last_seq;
    }

    std::optional<std::uint64_t> removed_until_;  // as long as uses may be missing before it
    Digest previous_{};
    LeafLinks links_;
};

Problem check_tip(const ProvedTip& proved, const StreamHeadsSealed& sealed) {
    const InclusionClaim claim{.index = proved.position,
                               .size = sealed.keys,
                               .leaf = leaf_hash(entry_of(proved.tip)),
                               .root = sealed.root};
    if (verify_inclusion(claim, proved.hashes)) return {};
    return "a key history in the proof does not match the seal";
}

struct OpenedSeal {
    StreamHeadsSealed sealed;
    Timestamp time{};
};

std::variant<OpenedSeal, std::string> open_seal(const ProvedEntry& seal, const TreeHead& tree) {
    if (auto wrong = check_included(seal, tree)) return *wrong;
    const auto event = decode(seal.leaf, {});
    const auto* sealed = event ? std::get_if<StreamHeadsSealed>(&event->body) : nullptr;
    if (!sealed) return of_event(seal.seq, "is not a seal of key histories");
    if (event->envelope.seq != seal.seq) return of_event(seal.seq, "contains the wrong seq");
    if (sealed->at_seq >= seal.seq) return of_event(seal.seq, "seals events that come after it");
    return OpenedSeal{*sealed, event->envelope.time};
}

struct OpenedRemoval {
    DetailsRemoved removed;
    std::uint64_t seq = 0;
};

std::variant<OpenedRemoval, std::string> open_removal(const ProvedEntry& entry,
                                                      const TreeHead& tree) {
    if (auto wrong = check_included(entry, tree)) return *wrong;
    const auto event = decode(entry.leaf, {});
    const auto* removed = event ? std::get_if<DetailsRemoved>(&event->body) : nullptr;
    const bool is_good = removed && removed->details == Details::uses &&
                         event->envelope.seq == entry.seq && removed->until <= entry.seq;
    if (!is_good) return of_event(entry.seq, "does not remove checks");
    return OpenedRemoval{*removed, entry.seq};
}

// That the tips leave no room for the key between them.
bool leaves_no_room(const std::vector<ProvedTip>& tips, const KeyId& key, std::uint64_t keys) {
    if (keys == 0) return tips.empty();
    if (tips.size() == 2) {
        return tips[0].tip.key < key && key < tips[1].tip.key &&
               tips[1].position == tips[0].position + 1;
    }
    if (tips.size() != 1) return false;
    const bool before_all = key < tips[0].tip.key && tips[0].position == 0;
    const bool behind_all = tips[0].tip.key < key && tips[0].position + 1 == keys;
    return before_all || behind_all;
}

Problem check_seal(const KeyProof& proof, const StreamHeadsSealed& sealed, const StreamTip& shown) {
    const std::vector<ProvedTip>& tips = proof.seal.tips;
    for (const ProvedTip& tip : tips) {
        if (auto wrong = check_tip(tip, sealed)) return wrong;
    }
    if (shown.revision == 0) {
        if (leaves_no_room(tips, proof.key, sealed.keys)) return {};
        return "the seal does not prove that the key did not exist";
    }
    if (tips.size() != 1 || tips[0].tip.key != proof.key)
        return "the proof does not contain the key's sealed state";
    const StreamTip& tip = tips[0].tip;
    const bool uses_fit =
        !proof.with_uses || (tip.total == shown.total && tip.last_seq == shown.last_seq);
    if (tip.revision == shown.revision && uses_fit) return {};
    return "the history is incomplete: it does not match the key's sealed state";
}

}  // namespace

std::variant<KeyProofResult, std::string> check_key_proof(const KeyProof& proof,
                                                          std::span<const VerifierKey> log) {
    const auto checkpoint = open_checkpoint(proof.checkpoint, log);
    if (!checkpoint) return "the checkpoint is not signed by a known key";
    const TreeHead tree = checkpoint->checkpoint.tree;
    const auto opened = open_seal(proof.seal.event, tree);
    if (const auto* wrong = std::get_if<std::string>(&opened)) return *wrong;
    const OpenedSeal& seal = std::get<OpenedSeal>(opened);
    const StreamHeadsSealed& sealed = seal.sealed;
    std::optional<OpenedRemoval> removal;
    if (proof.removal) {
        auto opened_removal = open_removal(*proof.removal, tree);
        if (const auto* wrong = std::get_if<std::string>(&opened_removal)) return *wrong;
        removal = std::get<OpenedRemoval>(opened_removal);
        // Else more may have been removed after it than it tells.
        if (sealed.at_seq + 1 < removal->removed.until)
            return "the seal is older than the checks that were removed";
    }
    KeyHistory history(proof.key, removal ? &removal->removed : nullptr);
    const std::vector<ProvedTip>& tips = proof.seal.tips;
    const bool has_head = tips.size() == 1 && tips[0].tip.key == proof.key;
    const StreamTip* const head = proof.with_uses && has_head ? &tips[0].tip : nullptr;
    for (const ProvedEntry& entry : proof.entries) {
        if (auto wrong = check_included(entry, tree)) return *wrong;
        if (entry.seq > sealed.at_seq && !history.sealed) history.seal(head);
        if (auto wrong = history.add(entry)) return *wrong;
    }
    if (!history.sealed) history.seal(head);
    for (const ProvedEntry& lease : proof.leases) {
        if (auto wrong = check_included(lease, tree)) return *wrong;
        if (auto wrong = check_lease(lease, proof.key)) return *wrong;
    }
    if (auto wrong = check_seal(proof, sealed, *history.sealed)) return *wrong;
    const auto later = static_cast<std::uint64_t>(std::ranges::count_if(
        proof.entries, [&](const ProvedEntry& entry) { return entry.seq > sealed.at_seq; }));
    std::optional<RemovedChecks> removed;
    if (history.removed_checks > 0) {
        removed = {.checks = history.removed_checks,
                   .until = history.whole_from,
                   .seq = removal->seq,
                   .before = removal->removed.before};
    }
    return KeyProofResult{.tree = tree,
                          .events = proof.entries.size() - later,
                          .later = later,
                          .whole_until = sealed.at_seq,
                          .sealed = seal.time,
                          .newest = history.newest,
                          .removed = removed};
}

}}  // namespace keyledger::projections
