#pragma once
// The heads of the edges' feeds as bytes, for messages, snapshots and the state of `audit watch`.

#include "ledger/base/fields.hpp"
#include "ledger/log/feed_heads.hpp"

namespace keyledger { inline namespace projections {

void fields(auto& io, MaybeConst<FeedHead> auto& head) {
    io(head.seq, head.hash);
}

void fields(auto& io, MaybeConst<FeedScope> auto& scope) {
    io(scope.workspaces, scope.disclose);
}

void fields(auto& io, MaybeConst<GroupFeed> auto& feed) {
    io(feed.scope, feed.since, feed.head, feed.seal_seq, feed.sealed_head);
}

void fields(auto& io, MaybeConst<SystemKeyReach> auto& reach) {
    io(reach.only_verifies, reach.workspace);
}

void fields(auto& io, MaybeConst<FeedHeads> auto& feeds) {
    io(feeds.groups, feeds.system_keys);
}

}}  // namespace keyledger::projections
