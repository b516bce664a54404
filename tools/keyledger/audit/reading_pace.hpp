#pragma once
// When `audit watch` reads new events. Each reading is itself recorded in the ledger: the key's
// use, the read, and a seal over both. Reading on for these records alone would never end.

#include "ledger/base/time.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string_view>

namespace keyledger { inline namespace tools {

// Whether the event only records that somebody read the history, or may be a consequence of that.
// Any thread.
bool records_reading(std::string_view entry);

// A value.
struct ReadingPace {
    static constexpr std::uint64_t records_usual = 3, records_max = 24;
    static constexpr Duration wait_min = std::chrono::minutes(1), wait_max = std::chrono::days(365);

    Timestamp read{};                       // when events were read last
    Duration wait = wait_min;               // before a few new events are read
    std::uint64_t records = records_usual;  // how many new events are few: a reading may cause them

    bool is_due(std::uint64_t unread, Timestamp now) const {
        const bool is_over = now - read >= wait || now < read;  // the clock may have been set back
        return unread > records || (unread > 0 && is_over);
    }
    // All that was new has been read, and says only that somebody read, or more than that.
    void done(std::uint64_t found, bool found_more, Timestamp now) {
        if (found_more) {
            wait = wait_min;
            records = records_usual;
        } else {
            wait = std::min(wait * 2, wait_max);
            // Others read too.
            if (found > records) records = std::min(records * 2, records_max);
        }
        read = now;
    }
    friend bool operator==(const ReadingPace&, const ReadingPace&) = default;
};

}}  // namespace keyledger::tools
