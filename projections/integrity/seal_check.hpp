#pragma once
// Whether the heads that a ledger seals are those of its own events: without it, what a seal says
// would be the log's word alone.

#include "projections/integrity/chains.hpp"
#include "projections/integrity/stream_heads.hpp"

#include <boost/unordered/unordered_flat_map.hpp>

#include <cstdint>
#include <deque>
#include <utility>

namespace keyledger { inline namespace projections {

// Takes in all events of a ledger, in order. Lives on one thread.
class SealCheck {
public:
    // Says what is wrong with the seal that the event is, or null. The text stands for ever.
    const char* add(const LeafLinks& links);

    // What an event says of a key.
    struct Step {
        std::uint64_t seq = 0;
        KeyId key;
        std::uint64_t number = 0;  // of its life: the revision; of its uses: the total
        bool is_use = false;
        friend bool operator==(const Step&, const Step&) = default;
    };
    // What it must know of the events before the next one.
    struct State {
        // A seal is of an event somewhat before its own: what came since is kept apart.
        std::deque<Step> steps;
        std::uint64_t taken_in = 0;  // the first seq whose steps may not be in `heads`
        StreamHeads heads;
        std::uint64_t known_from = 0;  // seals of earlier events can't be compared
    };
    SealCheck() = default;
    explicit SealCheck(State state) : state_(std::move(state)) {}
    // Where details were removed: begins with the next event. `known_from` as Chains::take_up says.
    static SealCheck begin_with(const Chains& chains, std::uint64_t known_from);
    const State& state();

private:
    void note(const Step& step);
    void take_in(const Step& step);
    const char* compare(const LeafLinks& links);
    void change_heads();

    State state_;
    boost::unordered_flat_map<KeyId, StreamTip, KeyIdHash> changed_;  // not yet in the heads
};

}}  // namespace keyledger::projections
