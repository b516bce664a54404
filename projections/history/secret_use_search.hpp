#pragma once
// When each secret of a key had last been used, as of an event.

#include "projections/history/history.hpp"
#include "projections/tables/secret_uses.hpp"

#include <cstddef>
#include <cstdint>
#include <vector>

namespace keyledger { inline namespace projections {

// SecretUses knows the last use of each secret. Only if that came after the event are the key's
// earlier uses read, the newest first. Any thread.
class SecretUseSearch {
public:
    // `key` is as the event `seq` left it; no_end if it is as it stands now. `history` outlives
    // this.
    SecretUseSearch(const History& history, const SecretUses& known, const PastKey& key,
                    std::uint64_t seq);

    // Reads some more uses. False once `times` is complete.
    bool go_on();
    const SecretTimes& times() const { return times_; }

private:
    struct Open {
        std::size_t place;  // in `times_`
        std::uint32_t version;
        Timestamp created_at;
    };
    // An event from that time tells of no later use.
    void close_those_settled(Timestamp time);
    void take(const KeysUsed& used);

    const History& history_;
    const KeyId key_;
    std::uint64_t end_;  // only earlier events are left to read
    SecretTimes times_;
    std::vector<Open> open_;  // the secrets that may have been used later than `times_` says
};

// The same at once. Reads as many uses as History::key_at at most; what they do not show is
// missing.
SecretTimes secret_times_as_of(const History& history, const SecretUses& known, const PastKey& key,
                               std::uint64_t seq);

}}  // namespace keyledger::projections
