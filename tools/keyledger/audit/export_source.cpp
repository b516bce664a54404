#include "tools/keyledger/audit/export_source.hpp"

#include "ledger/log/export_partial.hpp"
#include "ledger/log/export_proof.hpp"
#include "projections/integrity/verify_export.hpp"
#include "tools/keyledger/audit/bucket_archive.hpp"
#include "tools/keyledger/report/verdict_code.hpp"

#include <utility>

namespace keyledger { inline namespace tools {
namespace {

FileBytes as_file(Result<std::string, Failure> object, std::optional<Failure>& outage) {
    FileBytes file;
    outage.reset();
    if (!object) {
        file.status = LogFault{object.error().what};
        file.is_missing = object.error().exit_code == ExitCode::not_found;
        if (!file.is_missing && object.error().exit_code != ExitCode::integrity)
            outage = object.error();
    } else {
        file.bytes = std::move(*object);
    }
    return file;
}

}  // namespace

Result<ExportSource, Failure> open_export_source(const std::string& place,
                                                 const CommandLine& line) {
    ExportSource source{.files = place};
    if (!is_bucket_url(place)) return source;
    const std::shared_ptr<Bucket> bucket = TRY(Bucket::open(place, line));
    const ArchiveHead head = TRY(read_archive_head(*bucket));
    if (!unverified_checkpoint(head.checkpoint)) {
        return Failure{bucket->url_of(head.folder + std::string(export_checkpoint_file)) +
                           " is not a checkpoint",
                       ExitCode::integrity};
    }
    // A bucket can't replace two objects at once, and an upload may be under way. So the checkpoint
    // that was just read defines the export, and the manifest follows from it.
    source.files.place = bucket->url_of();
    source.files.read = [bucket, head, outage = source.outage](std::string_view name,
                                                               std::size_t bytes_max) -> FileBytes {
        if (name == export_checkpoint_file) return {head.checkpoint, {}};
        if (name == export_manifest_file)
            return {export_manifest(*unverified_checkpoint(head.checkpoint)), {}};
        const std::string folder = name == export_key_file ? head.folder : "";
        return as_file(bucket->get(folder + std::string(name), bytes_max), *outage);
    };
    return source;
}

Result<std::uint64_t, Failure> hold_to_checkpoint(ExportFiles& files) {
    const LocatedExport located = locate_export(files);
    if (located.is_partial) {
        // Only the whole history shows that a hash hides nothing but a removed detail.
        const Verification found = verify_export(files, {}).found;
        if (found.wrong) return Failure{to_text(*found.wrong), verdict_code(found.wrong->what)};
        files = located.files;
        return found.head.size;
    }
    if (!located.manifest().status ||
        !unverified_checkpoint(read_export_file(files, export_checkpoint_file).bytes))
        return Failure{files.place + " is not a complete export"};
    const auto tree = self_signed_tree(files);
    if (!tree) return Failure{to_text(tree.error()), ExitCode::integrity};
    files = with_proved_bundles(files, *tree);
    return tree->size;
}

}}  // namespace keyledger::tools
