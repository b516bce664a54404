#pragma once
// Cuts the keys and workspaces that a group may see into the parts of a snapshot.

#include "projections/tables/tables.hpp"
#include "replication/edges/feed_messages.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace keyledger { inline namespace replication {

// It holds the keys that existed at the feed's head, each as it is when its part is made. That
// needs no lock and no copy: a record names its newest event, and the edge follows the feed up to
// the newest of those before it answers. One thread at a time; `tables` outlives it.
class FeedSnapshot {
public:
    FeedSnapshot(const Tables& tables, GroupFeed feed, std::string nonce);

    SnapshotPart next_part();

private:
    struct Source {
        const WorkspaceEntry* workspace = nullptr;
        std::size_t keys = 0;
    };
    void append_key(std::string& out, const KeyEntry& entry, std::uint32_t withheld);

    const Tables& tables_;
    GroupFeed feed_;
    std::string nonce_;
    std::vector<Source> sources_;
    std::uint64_t keys_total_ = 0, parts_ = 0;
    std::size_t workspaces_sent_ = 0, source_ = 0, key_ = 0;

    // The tables' own grants would tell the scopes of other workspaces.
    Reclaimer reclaimer_;
    Grants grants_{reclaimer_};
    std::size_t grants_sent_ = 0;
    KeyState state_;
};

}}  // namespace keyledger::replication
