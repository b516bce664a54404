#include "tests/replication/simulation/ledger_counters.hpp"

#include "tests/support/given.hpp"
#include "tests/support/random_history.hpp"

#include <algorithm>
#include <string>

namespace keyledger {

namespace {

constexpr Millis give_up_after{2'000};

// No member of the cluster has such an id.
std::uint64_t node_of(std::size_t number) {
    return 1'000 + number;
}

}  // namespace

void LedgerCounters::start() {
    for (std::size_t number = 0; number < counters_.size(); ++number)
        say_again(number, Millis(pick(500)));
}

bool LedgerCounters::all_told() const {
    return std::ranges::none_of(counters_,
                                [](const Counter& counter) { return counter.saying.has_value(); });
}

void LedgerCounters::check() const {
    for (std::size_t number = 0; number < counters_.size(); ++number) {
        const std::uint64_t there = cluster_.history().uses_told_by(node_of(number));
        if (there != counters_[number].uses)
            cluster_.history().violated(std::to_string(counters_[number].uses) +
                                        " uses were counted, and the ledger has " +
                                        std::to_string(there));
    }
}

// First that it has started, then uses of the one key that is never revoked.
Command LedgerCounters::next_word(std::size_t number) {
    Counter& counter = counters_[number];
    if (counter.flushes++ == 0)
        return RecordStart{{.node = node_of(number), .boot = 1, .version = "1"}};
    UseRow row;
    row.key = key_id(1);
    row.secret_version = 1;
    row.count = static_cast<std::uint32_t>(1 + pick(9));
    counter.uses += row.count;
    return RecordUses{.flush = {.node = node_of(number), .boot = 1, .number = counter.flushes},
                      .rows = {row}};
}

void LedgerCounters::say_again(std::size_t number, Millis delay) {
    cluster_.time().after(delay, [this, number] { say(number); });
}

void LedgerCounters::say(std::size_t number) {
    Counter& counter = counters_[number];
    if (!counter.saying) {
        if (stopping_) return;
        counter.saying = next_word(number);
    } else if (auto* uses = get_if<RecordUses>(&*counter.saying);
               uses && mutation_ == LedgerMutation::repeats_are_new) {
        uses->flush.number = ++counter.flushes;
    }
    const auto leader = cluster_.leader();
    if (!leader || !cluster_.is_up(*leader)) return say_again(number, Millis(20));
    const std::uint64_t tried = ++counter.tries;
    cluster_.time().after(give_up_after, [this, number, tried] {
        if (counters_[number].tries == tried && counters_[number].saying) say(number);
    });
    cluster_.submit(
        *leader, asked(*counter.saying),
        [this, number, tried](const Submitted& submitted) { answer(number, tried, submitted); });
}

void LedgerCounters::answer(std::size_t number, std::uint64_t tried, const Submitted& submitted) {
    Counter& counter = counters_[number];
    if (counter.tries != tried || !counter.saying) return;  // it has said it elsewhere since
    if (std::holds_alternative<Unavailable>(submitted)) {
        ++counter.tries;
        return say_again(number, Millis(1 + pick(60)));
    }
    counter.saying.reset();
    say_again(number, Millis(1 + pick(300)));
}

}  // namespace keyledger
