#pragma once
// The large flushes of a batch in the making. Later commands of the batch rarely ask for one of
// their keys, so the sorted rows are searched then, instead of being put into a map one by one.

#include "ledger/rules/key_state.hpp"
#include "replication/commit/sealed_event.hpp"

#include <cstddef>
#include <vector>

namespace keyledger { inline namespace replication {

class PendingFlushes {
public:
    void clear() { runs_.clear(); }

    // Takes note of the last of `events`, which stay as they are until `clear`, but may grow. False
    // if it isn't one to search: then the caller applies it.
    bool add_last(const std::vector<SealedEvent>& events);

    // Applies the key's rows in events after `use.last_seq`.
    void catch_up(const KeyId& key, KeyUse& use) const;

private:
    // Consecutive events whose rows are sorted by key throughout.
    struct Run {
        std::size_t begin, end;
    };
    const std::vector<SealedEvent>* events_ = nullptr;
    std::vector<Run> runs_;
};

}}  // namespace keyledger::replication
