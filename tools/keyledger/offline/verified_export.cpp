#include "tools/keyledger/offline/verified_export.hpp"

#include "ledger/backup/backup_manifest.hpp"
#include "ledger/log/export_partial.hpp"
#include "ledger/proof/saved_note.hpp"
#include "tools/keyledger/report/verdict_code.hpp"

#include <filesystem>
#include <utility>

namespace keyledger { inline namespace tools {

Result<VerifiedExport, Failure> open_verified_export(const CommandLine& line,
                                                     std::vector<KeptCheckpoint> kept) {
    Failure no_key{"--export needs --key with a verifier key, such as NAME+ID+BASE64",
                   ExitCode::usage};
    std::vector<VerifierKey> keys;
    for (const std::string& text : line.values("key")) {
        const auto given = parse_verifier_keys(text);
        if (!given) return no_key;
        keys.insert(keys.end(), given->begin(), given->end());
    }
    if (keys.empty()) return no_key;
    std::string directory = line.value("export").value_or("");
    if (std::error_code error; !std::filesystem::is_directory(directory, error))
        return Failure{"--export: " + directory + " is not a directory", ExitCode::not_found};
    directory = locate_export(directory).files.place;
    std::string note = as_signed(read_export_file(directory, export_checkpoint_file).bytes);
    const auto own = open_checkpoint(note, keys);
    ProgressLine progress;
    for (const KeptCheckpoint& other : kept) {
        const auto later = open_checkpoint(other.note, keys);
        if (!own || !later || later->checkpoint.tree.size <= own->checkpoint.tree.size) continue;
        const Verification alone =
            verify_export(directory, {keys, {}}, progress_on(progress)).found;
        const std::string restores =
            alone.wrong ? "" : restores_before(alone.losses, later->checkpoint.tree.size);
        return Failure{"the export has " + grouped(own->checkpoint.tree.size) + " events, but " +
                       other.file + " covers " + grouped(later->checkpoint.tree.size) +
                       ": ask for a newer export" + restores};
    }
    Verification found =
        verify_export(directory, {keys, std::move(kept)}, progress_on(progress)).found;
    if (found.wrong) return Failure{to_text(*found.wrong), verdict_code(found.wrong->what)};
    if (!own || own->checkpoint.tree != found.head || found.head.size == 0)
        return Failure{directory + " is empty, or has changed while it was read"};
    return VerifiedExport{directory, std::move(note), std::move(keys), std::move(found)};
}

Progress progress_on(ProgressLine& progress, std::string_view doing) {
    return [&progress, doing](std::uint64_t done, std::uint64_t total) {
        progress.show({.doing = doing,
                       .done = done,
                       .things = "events",
                       .bytes_done = done,
                       .bytes_all = total});
    };
}

}}  // namespace keyledger::tools
