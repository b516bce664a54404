#pragma once
// Times as people, databases and spreadsheets write them; see written_values.hpp.

#include "http/json/json_document.hpp"
#include "ledger/base/result.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

enum class DayOrder : std::uint8_t { unknown, day_first, month_first };

struct ForeignTime {
    std::string text = {};  // as the API takes it; what has no known form stays as it is
    // Which order the text itself shows: "31/12/2027" has its day first.
    DayOrder shows = DayOrder::unknown;
    std::string or_else = {};  // its other reading, where neither the text nor `order` settles it
};

// "2026-12-22 11:00:00.5+00", "31.12.2027", "12/31/2027 1:30 PM", seconds or milliseconds since
// 1970. A time without a zone is UTC. `order` is that of the column.
ForeignTime read_foreign_time(std::string_view text, DayOrder order);

// The same for a value without a column, as a JSON string. Refuses 03/04/2027 and rounded numbers.
// Any other text, such as "30d" or "sunday", is left for the API to read or refuse.
Result<JsonValue, std::string> written_time(std::string_view text);

// Reads "never", "-", "n/a", MySQL's 0000-00-00, and the 0001-01-01 of Go and .NET.
bool says_no_time(std::string_view text);
// Only the forms of 0001-01-01, which could also be meant as a time long past.
bool says_year_one(std::string_view text);
// For the start of a key's validity: also 0 and -1, which elsewhere may be a state or an ID.
bool says_no_start(std::string_view text);
// For an expiry: also PostgreSQL's "infinity". 1970-01-01 is a time that has passed.
bool says_never(std::string_view text);

// What the dates of one column show together.
class DayOrders {
public:
    // In the first reading. `line` is where the text stands.
    void add(const ForeignTime& time, std::string_view text, std::uint64_t line);
    // Unknown if none shows it, or some show one and some the other.
    DayOrder order() const;

    struct Unsettled {
        std::uint64_t line = 0;  // 0: there is none
        std::string text;
        ForeignTime time;
    };
    // The first date that needs the order, if it stays unknown.
    Unsettled unsettled() const { return order() == DayOrder::unknown ? first_ : Unsettled(); }

private:
    bool has_day_first_ = false, has_month_first_ = false;
    Unsettled first_;
};

}}  // namespace keyledger::http
