#pragma once
// A partial export has only the hashes of events that retention removed (removed_event.hpp):
//
//   README                  says what the directory is
//   partial/                checkpoint, key and tiles, as in any export
//   partial/partial.json    takes the place of manifest.json
//
// No file is where a complete export has it, so that older programs and scripts neither take it for
// an archive nor report its entries as altered.

#include "ledger/log/export_directory.hpp"

namespace keyledger { inline namespace ledger {

inline constexpr std::string_view partial_export_folder = "partial";
inline constexpr std::string_view partial_manifest_file = "partial.json";
inline constexpr std::string_view partial_readme_file = "README";
inline constexpr std::string_view partial_readme =
    "This is a partial export of a keyledger ledger. It has only the hashes of some events that a\n"
    "retention rule removed, so it is not an archive.\n\n"
    "It has a newer format than keyledger 0.4.0 and its verify_export.py read. They report a\n"
    "missing file, which is no sign of tampering. Verify it with a newer version:\n\n"
    "    keyledger audit verify --file THIS_DIRECTORY --key VKEY\n";

struct LocatedExport {
    ExportFiles files;  // of the folder that has the checkpoint and the tiles
    bool is_partial = false;

    FileBytes manifest() const {
        return read_export_file(files, is_partial ? partial_manifest_file : export_manifest_file);
    }
};

// Returns `given` itself unless it contains a partial export.
LocatedExport locate_export(const ExportFiles& given);

}}  // namespace keyledger::ledger
