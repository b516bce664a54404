#include "tools/keyledger/cli/flag_warnings.hpp"

#include "http/text/written_time.hpp"
#include "ledger/base/moment.hpp"

#include <chrono>

namespace keyledger { inline namespace tools {
namespace {

struct EmptyFlagEffect {
    std::string_view command;  // empty for every command that has the flag
    const char* flag;
    const char* effect;
};

// Here an unset shell variable makes a command reach further, and is not refused.
constexpr EmptyFlagEffect empty_flag_effects[] = {
    {"", "url", "KEYLEDGER_URL is ignored too"},
    {"keys create", "owner", "the key has no owner, and gets no customer's plan or default plan"},
    {"keys create", "account", "it names no account whose limits the key would share"},
    {"keys create", "plan", "the key has no plan of its own"},
    {"keys create", "resource", "the key is not bound to a resource"},
    {"keys create", "quota", "the key has no quota of its own"},
    {"keys create", "rate-limit", "the key has no rate limit of its own"},
    {"keys create", "expires-at", "it sets no expiry"},
    {"keys create", "allowed-ips", "the key works from any address"},
    {"keys update", "owner", "the key has no owner, and gets no customer's plan or default plan"},
    {"customers set", "plan", "the customer has no plan, not even the default plan"},
    {"people invite", "expires-at", "it sets no expiry"},
    {"workloads create", "expires-at", "it sets no expiry"},
    {"workloads create", "allowed-ips", "the workload can sign in from any address"},
    {"keys offboard", "since", "everything that the administrator ever did is included"},
    {"keys offboard", "keep", "it protects no key"},
    {"reviews create", "environment", "the review covers all environments"},
    {"reviews create", "scope", "the review covers keys with any scope"},
    {"verify", "workspace", "keys of any workspace can pass"},
    {"verify", "environment", "keys of any environment can pass"},
    {"verify", "scopes", "no scope is required"},
};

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
    for (const EmptyFlagEffect& empty : empty_flag_effects) {
        if ((empty.command.empty() || empty.command == command) && line.value(empty.flag) == "")
            warnings.push_back(std::string("--") + empty.flag + " is empty, so " + empty.effect);
    }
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
