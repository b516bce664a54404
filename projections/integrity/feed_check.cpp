#include "projections/integrity/feed_check.hpp"

#include "ledger/stored/event_codec.hpp"
#include "projections/tables/feed_record.hpp"

namespace keyledger { inline namespace projections {

const char* FeedCheck::add(std::string_view leaf, const LeafLinks& links, const Digest& hash) {
    const bool is_of_key = links.stream.kind == StreamKind::key;
    if (is_of_key) {
        if (const std::string_view workspace = leaf_workspace(leaf); workspace != system_slug) {
            if (feeds_.apply_key_event(workspace, links.seq, hash)) note_heads(links.seq);
            return nullptr;
        }
    } else if (links.stream.kind != StreamKind::ledger || links.seal || links.summary) {
        return nullptr;
    }
    // No edge accepts a leaf that can't be decoded, and a seal that includes one won't match.
    const std::optional<Event> event = decode(leaf, {});
    if (!event) return nullptr;
    if (const auto* sealed = get_if<FeedSealed>(&event->body)) return compare(*sealed, links.seq);
    if (is_of_key && links.stream_revision > 1 && !knows_system_keys_)
        unknown_before_ = links.seq + 1;
    if (feeds_.apply(*event, hash)) note_heads(links.seq);
    std::erase_if(recent_, [&](const auto& group) { return !feeds_.groups.contains(group.first); });
    return nullptr;
}

void FeedCheck::note_heads(std::uint64_t seq) {
    // A server seals the heads that it has just read, so far fewer changes can come in between.
    constexpr std::size_t kept_max = 1'000'000;
    for (const auto& [id, feed] : feeds_.groups)
        if (feed.head.seq == seq) recent_[id].add(feed.head, kept_max);
}

const char* FeedCheck::compare(const FeedSealed& sealed, std::uint64_t seq) {
    if (sealed.at_seq >= seq) return "seals events that come after it";
    for (const auto& [group, head] : sealed.heads) {
        const auto found = feeds_.groups.find(group);
        if (found == feeds_.groups.end()) continue;  // it was removed while the seal was made
        const std::uint64_t since = found->second.since;
        if (since < unknown_before_ || (unknown_before_ > 0 && sealed.at_seq < since)) {
            ++unverified_seals_;
            recent_[group].forget_before(head.seq);
            continue;
        }
        RecentHeads& recent = recent_[group];
        if (recent.at(sealed.at_seq) != head)
            return "seals an edge group's feed that does not match the events before it";
        recent.forget_before(head.seq);
    }
    return nullptr;
}

FeedCheck FeedCheck::without_system_keys() {
    FeedCheck check;
    check.knows_system_keys_ = false;
    return check;
}

template <class Io, class Check>
void FeedCheck::saved_fields(Io& io, Check& check) {
    io(check.knows_system_keys_, check.unknown_before_, check.unverified_seals_, check.feeds_);
    if constexpr (Io::is_reading)
        for (const auto& [id, feed] : check.feeds_.groups) check.recent_.try_emplace(id);
    for (auto& [id, recent] : check.recent_) io(recent.heads);
}

std::string FeedCheck::to_bytes() const {
    std::string bytes;
    FieldWriter out(bytes);
    saved_fields(out, *this);
    return bytes;
}

std::optional<FeedCheck> FeedCheck::from_bytes(std::string_view bytes) {
    FieldReader in(bytes);
    FeedCheck check;
    saved_fields(in, check);
    if (!in.is_complete()) return {};
    return check;
}

}}  // namespace keyledger::projections
