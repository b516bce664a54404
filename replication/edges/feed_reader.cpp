#include "replication/edges/feed_reader.hpp"

#include "ledger/proof/receipt.hpp"
#include "ledger/stored/event_codec.hpp"
#include "projections/replay/plausible.hpp"
#include "projections/tables/record_codec.hpp"

#include <algorithm>
#include <span>
#include <utility>
#include <vector>

namespace keyledger { inline namespace replication {
namespace {

// 10 MB at most. Even during an import, a lease or a seal is seldom further behind.
constexpr std::size_t edge_heads_kept_max = 250'000;

FeedStop feed_mismatch(std::string reason) {
    return {FeedStop::Kind::mismatch, std::move(reason)};
}

FeedStop feed_too_new() {
    return {FeedStop::Kind::unreadable, "this version can't read the feed; upgrade the edge"};
}

struct ReceivedEvent {
    Event event{};
    Digest leaf{};
    FeedForm form = FeedForm::whole;
};

std::optional<ReceivedEvent> received_event(const FeedLeaf& sent, Timestamp /*ledger_time*/) {
    std::optional<Event> event = decode(sent.leaf, sent.personal);
    if (!event || !is_plausible(*event)) return {};
    return ReceivedEvent{std::move(*event), leaf_hash(sent.leaf), FeedForm::whole};
}

std::optional<ReceivedEvent> received_event(const ErasureExcerpt& sent, Timestamp ledger_time) {
    auto received = std::make_optional<ReceivedEvent>();
    received->leaf = sent.position.leaf;
    received->form = FeedForm::excerpt;
    received->event.envelope.seq = sent.position.seq;
    received->event.envelope.time = ledger_time;
    received->event.body = ValuesErased{.keys = sent.keys};
    return received;
}

// Whether a feed may carry the event, and the tables have what it refers to.
bool fits_edge_tables(const Tables& tables, const Event& event) {
    if (const auto* created = get_if<KeyCreated>(&event.body))
        return !tables.find_key(created->key) && tables.find_workspace(event.envelope.workspace);
    if (const KeyId* key = key_of(event.body)) return tables.find_key(*key) != nullptr;
    if (const auto* changed = get_if<WorkspaceChanged>(&event.body))
        return tables.find_workspace(changed->after.slug) != nullptr;
    if (holds_alternative<PlanSet>(event.body))
        return tables.find_workspace(event.envelope.workspace) != nullptr;
    if (holds_alternative<TokenKeySet>(event.body))
        return tables.find_workspace(system_slug) != nullptr;
    const auto* erased = get_if<ValuesErased>(&event.body);
    return erased != nullptr && std::ranges::all_of(erased->keys, [&](const ErasedKey& one) {
               return tables.find_key(one.key) != nullptr;
           });
}

}  // namespace

void FeedReader::begin(std::string nonce) {
    nonce_ = std::move(nonce);
    unread_.clear();
    is_open_ = is_replay_ = false;
}

std::optional<FeedStop> FeedReader::take(std::string_view bytes, Timestamp now) {
    now_ = now;
    unread_.append(bytes);
    std::string_view rest = unread_;
    while (rest.size() >= feed_length_bytes) {
        const std::size_t length = load_u32(rest.substr(0, feed_length_bytes));
        if (length > feed_frame_bytes_max) return malformed();
        if (rest.size() < feed_length_bytes + length) break;
        if (Verdict stop = take_frame(rest.substr(0, feed_length_bytes + length))) return stop;
        rest.remove_prefix(feed_length_bytes + length);
    }
    unread_.erase(0, unread_.size() - rest.size());
    return {};
}

// Before the opening, it is more likely the wrong server than an altered feed.
FeedStop FeedReader::malformed() const {
    if (is_open_) return feed_mismatch("a message does not match its signature");
    return {FeedStop::Kind::unreadable, "the response is not a signed feed"};
}

FeedReader::Verdict FeedReader::take_frame(std::string_view bytes) {
    if (bytes == feed_heartbeat) {
        tables_.publish();  // frees replaced records that a check was still reading
        return {};
    }
    const std::optional<FeedFrame> frame = open_feed_frame(bytes.substr(feed_length_bytes));
    if (!frame) return malformed();
    const NoteVerdict verdict = keys_.check(frame->note, now_);
    if (verdict == NoteVerdict::bad_signature) return malformed();
    if (verdict != NoteVerdict::good) {
        return FeedStop{FeedStop::Kind::unknown_key,
                        "the feed is not signed by the key in --upstream-key; the server has "
                        "another ledger, or its signing key was replaced"};
    }
    const std::optional<FeedMessage> message = decode_feed_message(frame->body);
    if (!message) return feed_too_new();

    const auto* opening = std::get_if<FeedOpening>(&message->content);
    if (opening && is_replay_) nonce_ = opening->nonce;
    if (opening ? opening->nonce != nonce_ : !is_open_)
        return feed_mismatch("the response belongs to another request");
    if (!is_open_ && parts_ == 0) group_ = message->group;
    if (message->group != group_) {
        return FeedStop{is_open_ ? FeedStop::Kind::mismatch : FeedStop::Kind::reload,
                        "the feed belongs to another group"};
    }
    if (opening && !is_replay_) follow_rotation(*opening, frame->note);
    Verdict stop =
        std::visit([this](const auto& content) { return take_message(content); }, message->content);
    if (!stop && observer_.frame && !std::holds_alternative<FeedProof>(message->content))
        observer_.frame(bytes, *message);
    return stop;
}

// Only the current key can name its successor, so a voter that lags can't undo a rotation.
void FeedReader::follow_rotation(const FeedOpening& opening, const SignedNote& note) {
    const std::optional<VerifierKey> named = parse_verifier_key(opening.key);
    if (!named || *named == keys_.current()) return;
    const std::array both{keys_.current(), *named};
    if (check_signatures(note, both).signers.size() == both.size())
        keys_.rotate(*named, opening.previous_key_until);
}

FeedReader::Verdict FeedReader::take_message(const FeedOpening& opening) {
    tables_.learn_format(opening.format);
    const bool was_open = std::exchange(is_open_, true);
    if (opening.position.seq == 0) {
        return FeedStop{FeedStop::Kind::reload,
                        "the group gets other keys or values now, or the ledger was restored"};
    }
    if (!was_open && parts_ == 0) position_ = opening.position;
    if (opening.position == position_) return {};
    if (was_open) return feed_mismatch("a message is missing or out of order");
    met_other_history_ = true;
    return FeedStop{FeedStop::Kind::reload, "the ledger has another history, as after a restore"};
}

FeedReader::Verdict FeedReader::take_message(const SnapshotPart& part) {
    if (has_snapshot_ || part.nonce != nonce_ || part.number != parts_ ||
        part.head.seq != position_.seq)
        return feed_mismatch("a part of the snapshot is missing or out of order");
    if (parts_++ == 0) {
        Tables::Base base;
        base.next_seq = part.head.seq + 1;
        base.ledger_time = part.ledger_time;
        base.keys = part.keys_total;
        tables_.load_base(base);
    }
    for (const std::string& record : part.workspaces)
        if (!load_workspace(record)) return feed_too_new();
    for (const std::string& grant : part.grants)
        if (!tables_.load_grant(grant)) return feed_too_new();
    if (!load_keys(part.keys)) return feed_too_new();
    if (!part.is_last) return {};
    has_snapshot_ = true;
    set_head(part.head);
    tables_.publish();
    return {};
}

bool FeedReader::load_workspace(std::string_view record) {
    FieldReader in(record);
    WorkspaceState state;
    in(state);
    if (!in.is_complete() || tables_.find_workspace(state.document.slug)) return false;
    newest_record_ = std::max(newest_record_, state.seq);
    for (const Plan& plan : state.plans.all()) newest_record_ = std::max(newest_record_, plan.seq);
    tables_.load_workspace(std::move(state));
    return true;
}

bool FeedReader::load_keys(std::string_view records) {
    std::vector<Tables::LoadedKey> keys;
    for (FieldReader in(records); !in.at_end();) {
        FeedKey sent;
        in(sent);
        Tables::LoadedKey& key = keys.emplace_back();
        key.id = sent.id;
        key.workspace = sent.workspace;
        key.rate_bits = sent.rate_bits;
        key.further_rates = std::move(sent.further_rates);
        if (in.failed() || !key.take(sent.record)) return false;
        // The tables skip the events that a record already includes.
        key.seq = key.use.last_seq = key.record->head().seq;
        newest_record_ = std::max(newest_record_, key.seq);
    }
    return tables_.load_keys(keys);
}

// The whole batch is checked against its head before any event is applied.
FeedReader::Verdict FeedReader::take_message(const FeedBatch& batch) {
    const bool overlaps = is_replay_ && batch.after.seq < position_.seq;
    if (!has_snapshot_ || (batch.after != position_ && !overlaps))
        return feed_mismatch("a message is missing or out of order");
    std::vector<std::pair<ReceivedEvent, FeedHead>> events;
    events.reserve(batch.events.size());
    FeedHead head = head_;
    Timestamp time = tables_.ledger_time();
    for (const auto& sent : batch.events) {
        auto received =
            std::visit([&](const auto& any) { return received_event(any, time); }, sent);
        if (!received) {
            const bool is_newer = is_of_newer_format(std::get<FeedLeaf>(sent).leaf);
            return is_newer ? feed_too_new() : feed_mismatch("an event is damaged");
        }
        const Envelope& envelope = received->event.envelope;
        if (overlaps && envelope.seq <= head_.seq) continue;
        if (envelope.seq <= head.seq) return feed_mismatch("an event is out of order");
        head = next_head(head, envelope.seq, received->leaf, received->form);
        time = envelope.time;
        events.emplace_back(std::move(*received), head);
    }
    if (overlaps && events.empty()) return {};
    if (events.empty() || (head.seq >= batch.head.seq && head != batch.head))
        return feed_mismatch("the events do not lead to the signed head");
    for (auto& [received, reached] : events) {
        if (!fits_edge_tables(tables_, received.event))
            return feed_mismatch("an event does not fit the events before it");
        if (observer_.event) observer_.event(received.event);
        tables_.apply_from_feed(received.event, received.leaf);
        position_ = {reached.seq, received.leaf};
        set_head(reached);
    }
    tables_.publish();
    return {};
}

FeedReader::Verdict FeedReader::take_message(const FeedProof& proof) {
    const std::optional<ProofReceipt> receipt = parse_receipt(proof.receipt);
    if (!receipt || !receipt->extra) return feed_mismatch("the proof of a seal is malformed");
    const ReceiptVerdict verdict = check_receipt(*receipt, keys_.verifiers(now_)).verdict;
    // Just after a rotation, the newest checkpoint may bear only a key that this edge never had.
    if (verdict == ReceiptVerdict::bad_signature) return {};
    const std::optional<Event> event = decode(*receipt->extra, {});
    const auto* sealed = event ? get_if<FeedSealed>(&event->body) : nullptr;
    if (verdict != ReceiptVerdict::good || !sealed)
        return feed_mismatch("the checkpoint does not prove the seal");
    const auto stated = std::ranges::find(sealed->heads, group_, &SealedFeed::group);
    if (stated == sealed->heads.end()) return feed_mismatch("the seal belongs to another group");
    const std::optional<FeedHead> own = recent_.at(sealed->at_seq);
    if (!own) return {};  // it is older than the snapshot, and a newer seal will follow
    if (*own != stated->head) {
        return feed_mismatch("the ledger seals another head in event " +
                             std::to_string(receipt->index));
    }
    // Heads since the previous proof stay, because a lease for one of them may be on its way.
    recent_.forget_before(proved_seq_);
    proved_seq_ = std::max(proved_seq_, own->seq);
    return {};
}

void FeedReader::set_head(const FeedHead& head) {
    head_ = head;
    recent_.add(head, edge_heads_kept_max);
}

}}  // namespace keyledger::replication
