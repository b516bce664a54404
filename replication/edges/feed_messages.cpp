#include "replication/edges/feed_messages.hpp"

#include "ledger/base/sha256.hpp"
#include "projections/tables/feed_record.hpp"
#include "projections/tables/record_codec.hpp"

#include <utility>

namespace keyledger { inline namespace replication {
namespace {

// A snapshot's key and workspace records are those of the tables. If their layout changes by more
// than a flag of a new ledger format, which older edges never get, the feed needs a new version.
static_assert(record_format_version == 15, "check that edges of older versions can read snapshots");

// No checkpoint begins like this, because the name of a log has no spaces. The signature's key
// names the ledger, and the body names the group.
std::string feed_note_text(std::string_view body) {
    return "keyledger edge feed\n" + to_base64(view_of(sha256(body))) + "\n";
}

}  // namespace

void fields(auto& io, MaybeConst<FeedPosition> auto& position) {
    io(position.seq, position.leaf);
}

void fields(auto& io, MaybeConst<FeedOpening> auto& opening) {
    io(opening.nonce, opening.key, opening.previous_key_until, opening.position);
    if (io.has_more(1, opening.format != 0)) io(opening.format);
}

void fields(auto& io, MaybeConst<SnapshotPart> auto& part) {
    io(part.nonce, part.number, part.is_last, part.head, part.ledger_time);
    io.up_to(part.keys_total, UINT32_MAX);
    io(part.workspaces, part.grants, part.keys);
}

void fields(auto& io, MaybeConst<FeedLeaf> auto& event) {
    io(event.leaf, event.personal);
}

void fields(auto& io, MaybeConst<ErasureExcerpt> auto& excerpt) {
    io(excerpt.position);
    io.list(excerpt.keys, [&](auto& erased) { io(erased.key, erased.lost); });
}

void fields(auto& io, MaybeConst<FeedBatch> auto& batch) {
    io(batch.after, batch.events, batch.head);
}

void fields(auto& io, MaybeConst<FeedProof> auto& proof) {
    io(proof.receipt);
}

void fields(auto& io, MaybeConst<FeedMessage> auto& message) {
    io.constant(feed_version);
    io(message.group, message.content);
}

std::string encode_feed_message(const FeedMessage& message) {
    return encode_fields(message);
}

std::optional<FeedMessage> decode_feed_message(std::string_view body) {
    return decode_fields<FeedMessage>(body);
}

std::string signed_feed_frame(std::string_view body, const SigningKeys& keys, Timestamp now) {
    const std::string note =
        encode_fields(to_text(sign_for_edges(feed_note_text(body), keys, now)));
    std::string frame;
    append_u32(frame, static_cast<std::uint32_t>(note.size() + body.size()));
    frame.append(note).append(body);
    return frame;
}

std::optional<FeedFrame> open_feed_frame(std::string_view frame) {
    ByteReader in(frame);
    std::optional<SignedNote> note = parse_note(in.text());
    if (!note) return {};
    const std::string_view body = in.bytes(in.left());
    if (note->text != feed_note_text(body)) return {};
    return FeedFrame{body, std::move(*note)};
}

}}  // namespace keyledger::replication
