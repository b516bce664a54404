#pragma once
// Checks that each FeedSealed states the heads that the events before it lead to. Light edges
// compare their feeds with these seals, so an auditor vouches for what the edges have received.

#include "ledger/log/feed_heads.hpp"
#include "ledger/stored/leaf_links.hpp"

#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace projections {

// Takes all events of a ledger, in order. Lives on one thread.
class FeedCheck {
public:
    // Returns a literal that says what is wrong with the event, or null.
    const char* add(std::string_view leaf, const LeafLinks& links, const Digest& hash);

    // For a check that an older program began, which kept nothing about the keys of `system`.
    static FeedCheck without_system_keys();
    // How many seals such a check could not verify. The caller must report them.
    std::uint64_t unverified_seals() const { return unverified_seals_; }

    std::string to_bytes() const;
    static std::optional<FeedCheck> from_bytes(std::string_view bytes);

private:
    template <class Io, class Check>
    static void saved_fields(Io& io, Check& check);
    const char* compare(const FeedSealed& sealed, std::uint64_t seq);
    void note_heads(std::uint64_t seq);

    FeedHeads feeds_;
    std::map<EdgeGroupId, RecentHeads> recent_;  // since each group's last seal
    bool knows_system_keys_ = true;
    // Without those keys, feeds that began before this event can't be computed.
    std::uint64_t unknown_before_ = 0;
    std::uint64_t unverified_seals_ = 0;
};

}}  // namespace keyledger::projections
