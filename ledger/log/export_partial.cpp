#include "ledger/log/export_partial.hpp"

#include <filesystem>

namespace keyledger { inline namespace ledger {

LocatedExport locate_export(const ExportFiles& given) {
    const auto has = [](const ExportFiles& files, std::string_view name) {
        return !read_export_file(files, name).is_missing;
    };
    if (has(given, export_manifest_file)) return {given, false};
    if (has(given, export_checkpoint_file)) return {given, has(given, partial_manifest_file)};
    const ExportFiles inner((std::filesystem::path(given.place) / partial_export_folder).string());
    if (has(inner, partial_manifest_file)) return {inner, true};
    return {given, false};
}

}}  // namespace keyledger::ledger
