#include "tools/keyledger/program/default_warnings.hpp"

#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/store/bucket_address.hpp"

#include <algorithm>
#include <string>
#include <string_view>

namespace keyledger { inline namespace tools {

namespace {

struct RiskyDefault {
    std::string_view command;
    const char* flag;  // giving it, with any value, silences the message
    std::string_view message;
    bool (*matters)(const CommandLine&) = nullptr;  // null: always
};

bool opens_portal_for_new_keys(const CommandLine& line) {
    // The file may have the restrictions.
    if (line.has("file")) return false;
    const auto has_create = [](const std::string& list) {
        return list.find("create") != std::string::npos;
    };
    return !line.has("rights") || std::ranges::any_of(line.values("rights"), has_create);
}

bool prints_events_for_siem(const CommandLine& line) {
    return line.value("output") == "ocsf" || line.value("output") == "cloudevents";
}

constexpr std::string_view repeat_counts_again =
    "warning: without --idempotency-key, repeating this command counts the units again";

constexpr RiskyDefault risky_defaults[] = {
    {"verify", "workspace", "warning: without --workspace, keys of other workspaces are valid too"},
    {"verify", "environment", "warning: without --environment, test keys are valid too"},
    {"customers portal", "scopes",
     "warning: without --scopes, the customer can create keys with any scope",
     opens_portal_for_new_keys},
    {"customers portal", "environments",
     "warning: without --environments, the customer can create keys in any environment",
     opens_portal_for_new_keys},
    {"customers portal", "keys-max",
     "warning: without --keys-max, the customer can multiply a key's rate limit by adding keys",
     opens_portal_for_new_keys},
    {"statements list", "period",
     "warning: the default, --period last, can skip periods and repeats closed customers; bill "
     "with --ended-after",
     [](const CommandLine& line) { return !line.has("ended-after"); }},
    {"keys charge", "idempotency-key", repeat_counts_again},
    {"keys credit", "idempotency-key", repeat_counts_again},
    {"keys refund", "idempotency-key", repeat_counts_again},
    {"customers charge", "idempotency-key", repeat_counts_again},
    {"customers credit", "idempotency-key", repeat_counts_again},
    {"customers refund", "idempotency-key", repeat_counts_again},
    {"events list", "no-personal",
     "warning: without --no-personal, the output has personal data that no erasure can reach",
     prints_events_for_siem},
    {"backups create", "keep",
     "without --keep, backups stay in the bucket indefinitely, with any data that you erase later",
     [](const CommandLine& line) { return is_bucket_url(line.value("to").value_or("")); }},
    {"edge-groups create", "disclose",
     "without --disclose, names, owners and metadata are empty in the responses of these edges"},
    {"edge-groups rotate", "grace",
     "warning: an old token still works, by default for 24 hours; if it has leaked, rotate with "
     "--grace 0s"},
};

void warn_of_risky_defaults(const CommandLine& line) {
    for (const RiskyDefault& risk : risky_defaults) {
        if (risk.command != line.command->words || line.has(risk.flag)) continue;
        if (!risk.matters || risk.matters(line)) say(line, risk.message, ExitCode::success);
    }
}

}  // namespace

ExitCode run_with_default_warnings(const CommandLine& line) {
    // Advice would distract from an error, so it waits for success unless the command never ends.
    const bool keeps_running = line.has("follow") || line.has("every");
    if (keeps_running) warn_of_risky_defaults(line);
    const ExitCode result = line.command->run(line);
    if (!keeps_running && result == ExitCode::success && !line.has("curl"))
        warn_of_risky_defaults(line);
    return result;
}

}}  // namespace keyledger::tools
