#include "projections/integrity/key_proof.hpp"

#include "ledger/base/sha256.hpp"
#include "ledger/log/format_row.hpp"
#include "ledger/proof/signers.hpp"
#include "ledger/stored/event_codec.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

using Problem = std::optional<std::string>;

std::string of_event(std::uint64_t seq, const char* what) {
    return "event seq=" + std::to_string(seq) + " " + what;
}

Problem check_in_tree(const ProvedEntry& entry, const Digest& hash, const TreeHead& tree) {
    const InclusionClaim claim{
        .index = entry.seq, .size = tree.size, .leaf = hash, .root = tree.root};
    if (verify_inclusion(claim, entry.hashes)) return {};
    return of_event(entry.seq, "is not in the signed tree");
}

Problem check_included(const ProvedEntry& entry, const TreeHead& tree) {
    if (auto wrong = check_in_tree(entry, leaf_hash(entry.leaf), tree)) return wrong;
    if (is_of_newer_format(entry.leaf)) return of_event(entry.seq, has_newer_format);
    return {};
}

Problem not_valid(const ProvedEntry& entry) {
    if (is_of_newer_format(entry.leaf)) return of_event(entry.seq, has_newer_format);
    if (!decode(entry.leaf, {})) return of_event(entry.seq, "is not a valid event");
    return of_event(entry.seq, "does not match the values that are shown for it");
}

Problem check_lease(const ProvedEntry& entry, const KeyId& key) {
    const auto event = decode(entry.leaf, entry.personal);
    if (!event) return not_valid(entry);
    if (event->envelope.seq != entry.seq) return of_event(entry.seq, "contains the wrong seq");
    if (const KeyId* leased = key_of_lease(event->body); leased && *leased == key) return {};
    return of_event(entry.seq, "is not a lease of this key's quota");
}

// Follows the key's events, and keeps what it had come to at the seal.
class KeyHistory {
public:
    // `removal` is null if no uses were removed.
    KeyHistory(const KeyId& key, const DetailsRemoved* removal, const CheckTimes& times)
        : tip{.key = key}, times_(times) {
        if (!removal) return;
        removed_until_ = removal->until;
        whole_since = removal->before;
    }

    // No later event is sealed. `head` is what the seal says of the key; null if it is not known.
    // Without a use that was left, it tells what the removed ones had come to.
    void seal(const StreamTip* head) {
        if (head && !is_past_range) take_up(head->total, head->last_seq);
        sealed = tip;
    }

    void note_account(const EventBody& body) {
        std::optional<KeyId> named;
        if (const auto* created = get_if<KeyCreated>(&body)) named = created->settings.account;
        if (const auto* changed = get_if<KeyChanged>(&body)) named = changed->after.account;
        if (named) accounts.insert(*named);
    }

    Problem add(const ProvedEntry& entry, const Digest& hash) {
        const auto event = decode(entry.leaf, entry.personal);
        if (!event || !read_links(entry.leaf, links_)) return not_valid(entry);
        if (links_.seq != entry.seq) return of_event(entry.seq, "contains the wrong seq");
        std::uint64_t before = tip.last_seq;
        if (links_.stream.kind == StreamKind::key && links_.stream.key == tip.key) {
            if (links_.stream_revision != tip.revision + 1 || links_.previous != previous_)
                return of_event(entry.seq, "does not match the key's previous event");
            tip.revision += 1;
            tip.last_seq = entry.seq;
            previous_ = hash;
            note_account(event->body);
            newest = {entry.seq, event->envelope.time, type_name(event->body)};
            if (const std::string_view plan = plan_given_by(event->body); !plan.empty() && !sealed)
                plans.insert(plan_id(event->envelope.workspace, plan));
        }
        time = links_.time;
        const bool is_early = times_.since && time < *times_.since;
        const bool is_late = times_.until && time >= *times_.until;
        for (const UseLink& use : links_.uses) {
            if (use.key != tip.key) continue;
            if (is_past_range) return of_event(entry.seq, "has checks after the end of the range");
            // All checks before this one are earlier than the range too, so they may be left out.
            if (!std::exchange(has_checks_, true) && is_early && use.total >= use.count &&
                use.prev_seq >= before) {
                removed_until_.reset();
                tip.total = use.total - use.count;
                before = use.prev_seq;
            }
            if (!is_early && !is_late) checks += use.count;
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
        if (is_late && !links_.uses.empty()) is_past_range = true;
        if (tip.last_seq == entry.seq && (before < entry.seq || entry.seq == 0)) return {};
        return of_event(entry.seq, "does not concern this key");
    }

    StreamTip tip;
    std::optional<StreamTip> sealed;
    std::set<KeyId> plans;  // that its sealed events name
    std::optional<KeyProofResult::Change> newest;
    std::set<KeyId> accounts;
    std::uint64_t removed_checks = 0;
    std::uint64_t whole_from = 0;  // behind the removed checks
    Timestamp whole_since{};       // likewise
    Timestamp time{};              // of the last event
    std::uint64_t checks = 0;      // in the range
    bool is_past_range = false;    // a check after the range was shown, so no later one is needed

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
        if (last_seq >= *until && newest) whole_since = newest->time + Duration(1);
        tip.total = total;
        tip.last_seq = last_seq;
    }

    std::optional<std::uint64_t> removed_until_;  // as long as uses may be missing before it
    CheckTimes times_;
    bool has_checks_ = false;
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

Result<OpenedSeal, std::string> open_seal(const ProvedEntry& seal, const TreeHead& tree) {
    if (auto wrong = check_included(seal, tree)) return *wrong;
    const auto event = decode(seal.leaf, {});
    const auto* sealed = event ? get_if<StreamHeadsSealed>(&event->body) : nullptr;
    if (!sealed) return of_event(seal.seq, "is not a seal of key histories");
    if (event->envelope.seq != seal.seq) return of_event(seal.seq, "contains the wrong seq");
    if (sealed->at_seq >= seal.seq) return of_event(seal.seq, "seals events that come after it");
    return OpenedSeal{*sealed, event->envelope.time};
}

struct OpenedRemoval {
    DetailsRemoved removed;
    std::uint64_t seq = 0;
};

Result<OpenedRemoval, std::string> open_removal(const ProvedEntry& entry,
                                                const TreeHead& tree) {
    if (auto wrong = check_included(entry, tree)) return *wrong;
    const auto event = decode(entry.leaf, {});
    const auto* removed = event ? get_if<DetailsRemoved>(&event->body) : nullptr;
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

Problem check_seal(const std::vector<ProvedTip>& tips, const StreamHeadsSealed& sealed,
                   const StreamTip& shown, bool has_last_uses) {
    for (const ProvedTip& tip : tips) {
        if (auto wrong = check_tip(tip, sealed)) return wrong;
    }
    if (shown.revision == 0) {
        if (leaves_no_room(tips, shown.key, sealed.keys)) return {};
        return "the seal does not prove that the key did not exist";
    }
    if (tips.size() != 1 || tips[0].tip.key != shown.key)
        return "the proof does not contain the key's sealed state";
    const StreamTip& tip = tips[0].tip;
    const bool uses_fit =
        !has_last_uses || (tip.total == shown.total && tip.last_seq == shown.last_seq);
    if (tip.revision == shown.revision && uses_fit) return {};
    return "the history is incomplete: it does not match the key's sealed state";
}

std::string page_name(std::uint64_t number) {
    return "page " + std::to_string(number);
}

}  // namespace

class KeyProofVerifier::Pages {
public:
    explicit Pages(std::span<const VerifierKey> log) : log_(log) {}

    Problem add(const KeyProof& page) {
        if (auto wrong = check_place(page)) return wrong;
        if (++result_.pages == 1) {
            if (auto wrong = open_anchor(page)) return wrong;
        }
        const std::string name = page_name(result_.pages);
        if (page.page && (page.page->size != result_.tree.size || page.page->previous != previous_))
            return name + " is of another proof, or the page before it was changed";
        has_ended_ = page.is_last_page();
        // A server could send such pages without end.
        if (!has_ended_ && page.entries.empty() && page.leases.empty())
            return name + " has no events, but is not the last";
        return add_events(page);
    }

    Result<KeyProofResult, std::string> finish() {
        if (!has_ended_)
            return "the proof is incomplete: " + page_name(result_.pages + 1) + " is missing";
        reach_seal();
        const bool has_last_uses = result_.with_uses && !history_->is_past_range;
        if (auto wrong = check_seal(tips_, sealed_, *history_->sealed, has_last_uses))
            return *wrong;
        if (plans_ != history_->plans) return "the proof does not have exactly the key's plans";
        if (history_->removed_checks > 0) {
            result_.removed = {.checks = history_->removed_checks,
                               .until = history_->whole_from,
                               .seq = removal_->seq,
                               .before = removal_->removed.before,
                               .whole_since = history_->whole_since};
        }
        result_.newest = history_->newest;
        result_.accounts = history_->accounts;
        result_.changes = history_->tip.revision;
        result_.checks = history_->checks;
        return result_;
    }

private:
    Problem check_place(const KeyProof& page) const {
        const std::uint64_t number = page.page_number(), expected = result_.pages + 1;
        const std::string name = page_name(number);
        if (expected > 1 && page.key != result_.key)
            return name + " is of another key, " + to_text(page.key);
        if (number < expected) return name + " is repeated";
        if (has_ended_) return name + " follows the last page";
        if (number == expected) return {};
        return page_name(expected) + " is missing or out of order: found " + name + " in its place";
    }

    Problem open_anchor(const KeyProof& first) {
        const auto checkpoint = open_checkpoint(first.checkpoint, log_);
        if (!checkpoint) return "the checkpoint is not signed by a known key";
        result_.key = first.key;
        result_.with_uses = first.with_uses;
        result_.tree = checkpoint->checkpoint.tree;
        result_.signers = checkpoint_signers(first.checkpoint, log_);
        previous_ = result_.tree.root;
        const OpenedSeal seal = TRY(open_seal(first.seal.event, result_.tree));
        sealed_ = seal.sealed;
        tips_ = first.seal.tips;
        result_.sealed = seal.time;
        result_.whole_until = sealed_.at_seq;
        if (first.seal.event.seq == sealed_.at_seq + 1) result_.horizon = result_.sealed;
        if (first.seal.dated_by)
            if (auto wrong = open_date(*first.seal.dated_by)) return wrong;
        if (first.removal) {
            removal_ = TRY(open_removal(*first.removal, result_.tree));
            // Else more may have been removed after it than it tells.
            if (sealed_.at_seq + 1 < removal_->removed.until)
                return "the seal is older than the checks that were removed";
        }
        for (const ProvedPlan& plan : first.plans)
            if (auto wrong = add_plan(plan)) return wrong;
        history_.emplace(first.key, removal_ ? &removal_->removed : nullptr,
                         first.range ? first.range->times : CheckTimes{});
        return first.range ? open_range(*first.range) : std::nullopt;
    }

    Problem open_date(const ProvedEntry& entry) {
        if (auto wrong = check_in_tree(entry, leaf_hash(entry.leaf), result_.tree)) return wrong;
        LeafLinks links;
        if (!read_links(entry.leaf, links)) return not_valid(entry);
        if (links.seq != entry.seq || entry.seq > sealed_.at_seq + 1)
            return of_event(entry.seq, "is too late to date the seal");
        result_.horizon = std::max(result_.horizon, links.time);
        return {};
    }

    Problem add_plan(const ProvedPlan& plan) {
        if (auto wrong = check_tip(plan.head, sealed_)) return wrong;
        StreamTip shown{.key = plan.head.tip.key};
        for (const ProvedEntry& entry : plan.entries) {
            Event event = TRY(proved_event(entry, result_.tree));
            const auto* set = get_if<PlanSet>(&event.body);
            if (!set || plan_id(event.envelope.workspace, set->slug) != shown.key ||
                set->revision != ++shown.revision || entry.seq <= shown.last_seq)
                return of_event(entry.seq, "does not match the previous event of its plan");
            shown.last_seq = entry.seq;
            result_.plan_events.emplace_back(std::move(event), leaf_hash(entry.leaf));
        }
        if (shown == plan.head.tip && plans_.insert(shown.key).second) return {};
        return "the history of a plan is incomplete or repeated";
    }

    Problem open_range(const ProvedRange& range) {
        const auto& [since, until] = range.times;
        if (!result_.with_uses) return "the proof has a range of time, but no checks";
        if (since && until && *since >= *until) return "the range of time is empty";
        const ProvedEntry& horizon = range.horizon;
        if (auto wrong = check_in_tree(horizon, leaf_hash(horizon.leaf), result_.tree))
            return wrong;
        LeafLinks links;
        if (!read_links(horizon.leaf, links)) return not_valid(horizon);
        if (links.seq != horizon.seq || horizon.seq != sealed_.at_seq + 1)
            return of_event(horizon.seq, "is not the first event after those that are sealed");
        if ((since && links.time < *since) || (until && links.time < *until))
            return "the seal does not cover the range: it ends at " + to_rfc3339(links.time);
        result_.range = range.times;
        result_.horizon = links.time;
        return {};
    }

    Problem add_events(const KeyProof& page) {
        Sha256 digest;
        digest.add(view_of(previous_));
        for (const auto* entries : {&page.entries, &page.leases}) {
            for (const ProvedEntry& entry : *entries) {
                const Digest hash = leaf_hash(entry.leaf);
                digest.add(view_of(hash));
                if (auto wrong = check_in_tree(entry, hash, result_.tree)) return wrong;
                if (auto wrong = entries == &page.leases ? add_lease(entry) : add_item(entry, hash))
                    return wrong;
            }
        }
        previous_ = digest.take();
        return {};
    }

    Problem add_item(const ProvedEntry& entry, const Digest& hash) {
        const bool is_sealed = entry.seq <= sealed_.at_seq;
        if (!is_sealed && result_.range) return of_event(entry.seq, "comes after the seal");
        if (!is_sealed) reach_seal();
        if (auto wrong = history_->add(entry, hash)) return wrong;
        ++(is_sealed ? result_.events : result_.later);
        if (is_sealed) result_.horizon = std::max(result_.horizon, history_->time);
        return {};
    }

    Problem add_lease(const ProvedEntry& entry) {
        if (auto wrong = check_lease(entry, result_.key)) return wrong;
        if (entry.seq < std::exchange(next_lease_, entry.seq + 1))
            return of_event(entry.seq, "is a lease that is repeated or out of order");
        return {};
    }

    void reach_seal() {
        if (history_->sealed) return;
        const bool has_head = tips_.size() == 1 && tips_[0].tip.key == result_.key;
        history_->seal(result_.with_uses && has_head ? &tips_[0].tip : nullptr);
    }

    std::span<const VerifierKey> log_;
    KeyProofResult result_;
    StreamHeadsSealed sealed_;
    std::vector<ProvedTip> tips_;
    std::set<KeyId> plans_;
    std::optional<OpenedRemoval> removal_;
    std::optional<KeyHistory> history_;  // from page 1 on
    Digest previous_{};
    std::uint64_t next_lease_ = 0;
    bool has_ended_ = false;
};

KeyProofVerifier::KeyProofVerifier(std::span<const VerifierKey> log)
    : pages_(std::make_unique<Pages>(log)) {}

KeyProofVerifier::~KeyProofVerifier() = default;

std::optional<std::string> KeyProofVerifier::add(const KeyProof& page) {
    if (!problem_) problem_ = pages_->add(page);
    return problem_;
}

Result<KeyProofResult, std::string> KeyProofVerifier::finish() {
    if (problem_) return *problem_;
    return pages_->finish();
}

Result<Event, std::string> proved_event(const ProvedEntry& entry, const TreeHead& tree) {
    if (auto wrong = check_in_tree(entry, leaf_hash(entry.leaf), tree)) return *wrong;
    std::optional<Event> event = decode(entry.leaf, entry.personal);
    if (!event) return *not_valid(entry);
    if (event->envelope.seq != entry.seq) return of_event(entry.seq, "contains the wrong seq");
    return std::move(*event);
}

std::optional<std::string> lacks_checks_of(const KeyProofResult& result, const CheckTimes& wanted) {
    if (!result.with_uses) return "the proof has no checks; get one with uses=true";
    const CheckTimes has = result.range.value_or(CheckTimes{});
    const Timestamp since = wanted.since.value_or(Timestamp::min());
    if (has.since && since < *has.since)
        return "the proof has only the checks since " + to_rfc3339(*has.since);
    if (has.until && wanted.until.value_or(Timestamp::max()) > *has.until)
        return "the proof has only the checks before " + to_rfc3339(*has.until);
    if (result.removed && since < result.removed->whole_since) {
        return "a rule has removed checks, so the proof is complete only since " +
               to_rfc3339(result.removed->whole_since);
    }
    if (const Timestamp end = wanted.until.value_or(since); end > result.horizon)
        return "the proof does not show that its seal covers " + to_rfc3339(end);
    return {};
}

}}  // namespace keyledger::projections
