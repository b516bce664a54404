#include "tools/keyledger/backup/restore_target.hpp"

#include "tools/keyledger/datadir/data_directory.hpp"
#include "tools/keyledger/datadir/directory_access.hpp"
#include "tools/keyledger/datadir/trial_copy.hpp"

#include <filesystem>
#include <system_error>
#include <utility>

namespace keyledger { inline namespace tools {

std::string unfinished_restore_path(const std::string& data) {
    return (std::filesystem::path(data) / "ledger.new").string();
}

std::vector<std::string> files_beside_ledger(const std::string& data) {
    return {signing_key_path(data), checkpoint_path(data), verifier_keys_path(data),
            trial_mark_path(data)};
}

Result<void, Failure> check_restore_target(const std::string& data) {
    namespace fs = std::filesystem;
    if (auto problem = why_no_access(data, Access::write))
        return Failure{std::move(*problem), ExitCode::error};
    if (auto problem = why_not_for_ledger(data))
        return Failure{std::move(*problem), ExitCode::conflict};
    std::error_code error;
    if (fs::exists(ledger_path(data), error))
        return Failure{data + " already contains a ledger; nothing was changed",
                       ExitCode::conflict};
    // A key may be the only one of its kind: whoever put it there, it is never taken away.
    const bool was_cut_short = fs::exists(unfinished_restore_path(data), error);
    for (const std::string& file : files_beside_ledger(data)) {
        const bool may_go = was_cut_short && file != signing_key_path(data);
        if (may_go || !fs::exists(file, error)) continue;
        return Failure{file +
                           " already exists and may belong to another ledger. Move it away; to "
                           "restore with a signing key, pass it with --log-key",
                       ExitCode::conflict};
    }
    return {};
}

}}  // namespace keyledger::tools
