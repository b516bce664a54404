#pragma once
// Reads that a majority confirms. All that wait share one round, which begins after they have
// asked: who is confirmed sees all that anybody had been told by then.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace replication {

// Whether it was confirmed in time, and up to which index.
using ReadConfirmed = std::function<void(std::optional<std::uint64_t> index)>;

// Lives on the ledger thread. Time is in ticks.
class ReadRounds {
public:
    // A round without an answer for so long was lost on its way, and is begun anew.
    explicit ReadRounds(std::uint32_t round_ticks_max) : round_ticks_max_(round_ticks_max) {}

    void ask(std::uint32_t ticks, ReadConfirmed confirmed);
    // Somebody waits for a round, and none is under way.
    bool wants_round() const { return !context_ && !asking_.empty(); }
    // It is under way, by this context.
    void begin(std::string context);
    // A majority has answered; of a round that was given up, nothing happens.
    void answered(std::string_view context, std::uint64_t index);
    // Ends the round if it was answered and that index is applied.
    void applied(std::uint64_t index);
    void tick();

private:
    struct Waiting {
        std::uint32_t ticks_left;
        ReadConfirmed confirmed;
    };

    const std::uint32_t round_ticks_max_;
    std::vector<Waiting> asking_, in_round_;
    std::optional<std::string> context_;
    std::optional<std::uint64_t> index_;  // of the round's answer
    std::uint32_t age_ = 0;
};

}}  // namespace keyledger::replication
