#pragma once
// What a thread begins with: a name for those who look at the system's lists, and its turn where
// all cores are busy.

#include <cstddef>
#include <cstdint>

namespace keyledger { inline namespace ledger {

enum class Pace : std::uint8_t {
    // Somebody waits for each answer: runs as soon as there is something to do, for a short while.
    // By slices of 0.1 ms, which Linux heeds from 6.12 on; before, it is like any other.
    prompt,
    usual,
    busy,     // has much to do at once, and must not keep the prompt ones waiting: nice 5
    patient,  // behind all others: nice 10
};

// On the thread itself. `name` has at most 15 characters.
void begin_thread(const char* name, Pace pace = Pace::usual);

// Call it often during long work. Lets a waiting thread have the core, at most every 0.2 ms: the
// kernel would only notice that thread at its next tick, up to 4 ms later.
void give_way();

// The cores that this thread may run on.
std::size_t allowed_cores();

}}  // namespace keyledger::ledger
