#include "replication/raft/read_rounds.hpp"

#include <cassert>
#include <iterator>
#include <utility>

namespace keyledger { inline namespace replication {

void ReadRounds::ask(std::uint32_t ticks, ReadConfirmed confirmed) {
    asking_.push_back({ticks, std::move(confirmed)});
}

void ReadRounds::begin(std::string context) {
    assert(wants_round());
    context_ = std::move(context);
    index_.reset();
    age_ = 0;
    in_round_ = std::exchange(asking_, {});
}

void ReadRounds::answered(std::string_view context, std::uint64_t index) {
    if (context_ == context) index_ = index;
}

void ReadRounds::applied(std::uint64_t index) {
    if (!index_ || *index_ > index) return;
    context_.reset();
    const std::uint64_t confirmed_at = *std::exchange(index_, std::nullopt);
    for (Waiting& waiting : std::exchange(in_round_, {})) waiting.confirmed(confirmed_at);
}

void ReadRounds::tick() {
    if (context_ && !index_ && ++age_ > round_ticks_max_) {
        context_.reset();
        std::move(in_round_.begin(), in_round_.end(), std::back_inserter(asking_));
        in_round_.clear();
    }
    std::vector<Waiting> late;
    for (std::vector<Waiting>* all : {&asking_, &in_round_}) {
        std::vector<Waiting> rest;
        for (Waiting& waiting : *all) {
            const bool in_time = waiting.ticks_left-- > 0;
            (in_time ? rest : late).push_back(std::move(waiting));
        }
        *all = std::move(rest);
    }
    for (Waiting& waiting : late) waiting.confirmed(std::nullopt);
}

}}  // namespace keyledger::replication
