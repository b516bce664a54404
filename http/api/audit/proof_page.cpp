#include "http/api/audit/proof_page.hpp"

#include "http/api/audit/entry_prover.hpp"
#include "ledger/base/sha256.hpp"
#include "ledger/stored/event_codec.hpp"
#include "ledger/stored/removed_event.hpp"
#include "projections/indexes/index_rows.hpp"

#include <algorithm>
#include <iterator>
#include <set>

namespace keyledger { inline namespace http {
namespace {

constexpr std::size_t proved_per_turn = 64;

void write_tip(JsonWriter& writer, const StreamHeads& heads, std::uint64_t position) {
    const StreamTip tip = heads.tip(position);
    writer.begin_object().field("keyId", std::string_view(to_text(tip.key)));
    writer.field("revision", tip.revision).field("lastSeq", tip.last_seq);
    writer.field("total", tip.total).field("position", position);
    write_hashes(writer, heads.proof(position));
    writer.end_object();
}

// The key's own head, or those on either side of where it would stand.
void write_tips(JsonWriter& writer, const StreamHeads& heads, const KeyId& key) {
    writer.key("heads").begin_array();
    const std::uint64_t position = heads.position_of(key);
    const bool is_there = position < heads.keys() && heads.tip(position).key == key;
    if (!is_there && position > 0) write_tip(writer, heads, position - 1);
    if (position < heads.keys()) write_tip(writer, heads, position);
    writer.end_array();
}

// A node's start usually overtakes its first seal, and says nothing about any workspace.
bool is_node_start(std::string_view leaf) {
    const std::optional<Event> event = decode(leaf, {});
    return event && holds_alternative<LedgerStarted>(event->body);
}

}  // namespace

ProofPage::ProofPage(const History& history, const TreeWriter& tree, const KeyId& key,
                     const ProofCursor& cursor)
    : history_(history),
      prover_(history.log(), tree, cursor.tree.size),
      key_(key),
      cursor_(cursor) {}

bool ProofPage::is_of_this_ledger() {
    return prover_.head() == cursor_.tree;
}

void ProofPage::begin(std::size_t limit) {
    limit_ = limit;
    std::vector<std::uint64_t> changes;
    history_.log().rows(Family::streams, stream_row_key(key_, cursor_.revision + 1),
                        stream_row_key(key_, no_end), [&](std::string_view, std::string_view seq) {
                            if (load_u64(seq) >= cursor_.end) return false;
                            changes.push_back(load_u64(seq));
                            return changes.size() <= limit;
                        });
    // No key has the ID of zeros: its rows list the erasures.
    if (key_ == KeyId{}) changes.clear();
    std::vector<std::uint64_t> uses;
    if (cursor_.has_uses_left())
        uses = history_.key_events(key_, cursor_.uses_begin, limit + 1, KeyEvents::with_leases);
    uses.erase(std::ranges::lower_bound(uses, cursor_.uses_end), uses.end());
    std::ranges::set_union(changes, uses, std::back_inserter(seqs_));
    seqs_.resize(std::min(seqs_.size(), limit + 1));

    writer_.begin_object().field("keyId", std::string_view(to_text(key_)));
    writer_.field("size", cursor_.tree.size).key("items").begin_array();
    lease_writer_.begin_array();
}

bool ProofPage::prove_more() {
    for (std::size_t i = 0; i < proved_per_turn; ++i) {
        const bool is_full = shown_ == limit_ || body_.size() + leases_.size() > proof_page_bytes;
        if (has_failed_ || is_full || shown_ == seqs_.size()) return false;
        write_event(seqs_[shown_++]);
    }
    // Growing step by step would copy a large page twice over.
    if (shown_ == proved_per_turn) {
        const std::size_t expected =
            std::min(body_.size() / shown_ * seqs_.size(), proof_page_bytes);
        body_.reserve(expected + expected / 8);
    }
    return true;
}

Digest ProofPage::begin_entry(JsonWriter& writer, std::string& out, std::uint64_t seq,
                              std::string_view leaf) {
    const std::optional<Digest> hash = prover_.begin_entry(writer, out, seq, leaf);
    if (!hash) has_failed_ = true;
    return hash.value_or(Digest{});
}

void ProofPage::begin_member(std::string_view name, std::uint64_t seq) {
    const StoredEvent stored = history_.log().read(seq).value_or(StoredEvent{});
    begin_entry(writer_.key(name), body_, seq, stored.leaf);
}

void ProofPage::write_event(std::uint64_t seq) {
    const std::optional<StoredEvent> stored = history_.log().read(seq);
    if (!stored || !read_links(stored->leaf, links_)) {
        has_failed_ = true;
        return;
    }
    const bool is_change = links_.stream.kind == StreamKind::key;
    const bool is_item = is_change || !links_.uses.empty();
    if (is_change) cursor_.revision = links_.stream_revision;
    JsonWriter& writer = is_item ? writer_ : lease_writer_;
    const Digest hash = begin_entry(writer, is_item ? body_ : leases_, seq, stored->leaf);
    (is_item ? item_hashes_ : lease_hashes_) += view_of(hash);
    write_disclosed(writer, stored->personal, links_, key_);
    writer.end_object();
}

void ProofPage::write_plans(const SealedHeads& sealed) {
    const StreamHeads& heads = *sealed.heads;
    if (heads.keys() == 0 || !is_plan_id(heads.tip(0).key)) return;  // plans sort before keys
    const auto sealed_events = [&](const KeyId& id) {
        return history_.newest_key_events(id, sealed.at_seq + 1, no_end, KeyEvents::life_cycle);
    };
    std::set<KeyId> plans;
    for (const std::uint64_t seq : sealed_events(key_)) {
        const std::optional<PastEvent> past = history_.event(seq);
        has_failed_ |= !past;
        const std::string_view slug = past ? plan_given_by(past->event.body) : "";
        if (!slug.empty()) plans.insert(plan_id(past->event.envelope.workspace, slug));
    }
    if (plans.empty()) return;
    writer_.key("plans").begin_array();
    for (const KeyId& plan : plans) {
        write_tip(writer_.begin_object().key("head"), heads, heads.position_of(plan));
        writer_.key("items").begin_array();
        for (const std::uint64_t seq : sealed_events(plan)) {
            const StoredEvent stored = history_.log().read(seq).value_or(StoredEvent{});
            begin_entry(writer_, body_, seq, stored.leaf);
            write_disclosed(writer_, stored.personal);
            writer_.end_object();
        }
        writer_.end_array().end_object();
    }
    writer_.end_array();
}

// The first event that the seal doesn't cover dates it best. If that can't be shown, an earlier
// seal takes its place, which discloses nothing about other workspaces.
void ProofPage::write_seal_date(const ProofAnchor& anchor) {
    const SealedHeads& sealed = *anchor.sealed;
    const std::uint64_t next = sealed.at_seq + 1;
    if (next == sealed.seq || anchor.times.is_limited()) return;  // the proof has that event
    const std::optional<StoredEvent> stored = history_.log().read(next);
    if (stored && !is_removed(stored->leaf) &&
        (anchor.may_show_any_event || is_node_start(stored->leaf))) {
        begin_entry(writer_.key("datedBy"), body_, next, stored->leaf);
        writer_.end_object();
    } else if (sealed.earlier_seal) {
        begin_member("datedBy", *sealed.earlier_seal);
        writer_.end_object();
    }
}

void ProofPage::write_anchor(const ProofAnchor& anchor) {
    const SealedHeads& sealed = *anchor.sealed;
    writer_.field("withUses", anchor.with_uses);
    writer_.field("checkpoint", std::string_view(anchor.checkpoint));
    if (anchor.removal) {
        begin_member("removal", *anchor.removal);
        writer_.end_object();
    }
    begin_member("seal", sealed.seq);
    writer_.field("atSeq", sealed.at_seq).field("keys", sealed.heads->keys());
    write_tips(writer_, *sealed.heads, key_);
    write_seal_date(anchor);
    writer_.end_object();
    write_plans(sealed);
    if (!anchor.times.is_limited()) return;
    writer_.key("range").begin_object();
    writer_.field("since", anchor.times.since).field("until", anchor.times.until);
    begin_member("horizon", sealed.at_seq + 1);
    writer_.end_object().end_object();
}

void ProofPage::write_next_cursor() {
    if (is_last()) {
        writer_.field("nextCursor", nullptr);
        return;
    }
    ProofCursor next = cursor_;
    next.page += 1;
    next.previous = sha256({view_of(cursor_.previous), item_hashes_, lease_hashes_});
    next.uses_begin = std::max(next.uses_begin, seqs_[shown_]);
    writer_.field("nextCursor", std::string_view(proof_cursor_text(next, key_)));
}

std::optional<std::string> ProofPage::finish(const std::optional<ProofAnchor>& anchor) {
    lease_writer_.end_array();
    writer_.end_array().key("leases").raw(leases_);
    // Released verifiers need a checkpoint at the top level, so only a whole history has one there.
    if (anchor && !anchor->times.is_limited() && is_last()) {
        write_anchor(*anchor);
    } else {
        writer_.field("page", cursor_.page);
        writer_.field("previous", std::string_view(to_base64(view_of(cursor_.previous))));
        if (anchor) {
            writer_.key("anchor").begin_object();
            write_anchor(*anchor);
            writer_.end_object();
        }
        write_next_cursor();
    }
    writer_.end_object();
    if (has_failed_) return {};
    return std::move(body_);
}

}}  // namespace keyledger::http
