#include "projections/tables/feed_record.hpp"

#include <memory>
#include <utility>

namespace keyledger { inline namespace projections {

void append_feed_head(std::string& out, const FeedHead& head) {
    append_number(out, head.seq);
    append_fixed(out, head.hash);
}

FeedHead read_feed_head(RecordReader& in) {
    return {.seq = in.number(), .hash = read_fixed<Digest>(in)};
}

void append_feed_heads(std::string& out, const FeedHeads& feeds) {
    append_number(out, feeds.groups.size());
    for (const auto& [id, feed] : feeds.groups) {
        append_fixed(out, id.uuid);
        append_number(out, feed.scope->workspaces.size());
        for (const std::string& slug : feed.scope->workspaces) append_text(out, slug);
        append_number(out, feed.scope->disclose);
        append_number(out, feed.since);
        append_feed_head(out, feed.head);
        append_number(out, feed.seal_seq);
        append_number(out, feed.sealed_head);
    }
    append_number(out, feeds.system_keys.size());
    for (const auto& [id, reach] : feeds.system_keys) {
        append_fixed(out, id.uuid);
        append_number(out, reach.only_verifies ? 1 : 0);
        append_text(out, reach.workspace);
    }
}

FeedHeads read_feed_heads(RecordReader& in) {
    FeedHeads feeds;
    for (std::size_t left = in.count(); left > 0; --left) {
        const EdgeGroupId id{read_fixed<Uuid>(in)};
        FeedScope scope;
        scope.workspaces.resize(in.count());
        for (std::string& slug : scope.workspaces) slug = in.text();
        scope.disclose = in.number_u32();
        feeds.groups[id] = {.scope = std::make_shared<const FeedScope>(std::move(scope)),
                            .since = in.number(),
                            .head = read_feed_head(in),
                            .seal_seq = in.number(),
                            .sealed_head = in.number()};
    }
    for (std::size_t left = in.count(); left > 0; --left) {
        const KeyId id{read_fixed<Uuid>(in)};
        feeds.system_keys[id] = {.only_verifies = in.number(1) != 0, .workspace = in.text()};
    }
    return feeds;
}

}}  // namespace keyledger::projections
