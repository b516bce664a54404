#include "tools/keyledger/backup/other_log_key.hpp"

#include "ledger/base/random.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"

namespace keyledger { inline namespace tools {

// What follows on a part of what was signed is another history than what followed there before, and
// no log signs two.
Result<SigningKeys, Failure> keys_of_other_log(const CommandLine& line,
                                               const std::string& current) {
    const std::string origin = line.value("origin").value_or(made_up_origin());
    const auto refuse = [](const char* why) { return Failure{why, ExitCode::usage}; };
    if (line.has("log-key") && !line.has("trial"))
        return refuse(
            "--log-key can't be used here: --origin, or an --until that removes signed events, "
            "creates a separate ledger with a new key");
    if (!is_key_name(origin)) return refuse("--origin must be a name without spaces or '+'");
    if (origin == current)
        return refuse("--origin must differ from the current name of the ledger");
    return SigningKeys{SignerKey::generate(origin, system_random()), {}};
}

}}  // namespace keyledger::tools
