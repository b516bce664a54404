#include "tools/keyledger/cli/flag_warnings.hpp"

#include "http/text/written_time.hpp"
#include "ledger/base/moment.hpp"

#include <chrono>

namespace keyledger { inline namespace tools {
namespace {

// Whether the text is a relative time such as -1d or -48h.
bool is_distance_in_days(const std::string& text) {
    constexpr std::chrono::days day(1);
    const auto time = parse_time(text, Timestamp{}, TimeRole::range_end);
    return time && time != parse_time(text, Timestamp{} + day, TimeRole::range_end) &&
           time->time_since_epoch() % day == Duration::zero();
}

}  // namespace

std::vector<std::string> flag_warnings(const CommandLine& line) {
    const std::string_view command = line.command->words;
    std::vector<std::string> warnings;
    if (const auto expiry = line.value("expires-at"); expiry && says_year_one(*expiry)) {
        warnings.push_back("--expires-at " + *expiry +
                           " means never, not a time in the past; to end access, suspend or "
                           "revoke it");
    }
    const auto until = line.value("until");
    if (until && command.starts_with("usage ") && is_distance_in_days(*until)) {
        warnings.push_back("--until " + *until +
                           " ends at the start of that day (UTC), so the day is left out; to "
                           "include it, give its date");
    }
    return warnings;
}

}}  // namespace keyledger::tools
