#pragma once
// An earlier export that a new one goes on from. It has the events that a rule has removed from the
// ledger since, and its full tiles and bundles are those of each later export.
//
// Exports share those files by hard link, so nothing may change a file of a finished export.

#include "ledger/base/result.hpp"
#include "ledger/log/export_directory.hpp"
#include "ledger/proof/merkle_tree.hpp"

#include <cstdint>
#include <string>

namespace keyledger { inline namespace ledger {

struct ExportArchive {
    std::string directory;
    TreeHead tree;  // that its checkpoint names
    bool is_partial = false;

    // Its events in full bundles.
    std::uint64_t full() const { return tree.size / tile_width_max * tile_width_max; }
};

// Fails if the `tree` of the export at `place` is not a beginning of the log's signed events.
Result<void, LogFault> check_earlier_export(const std::string& place, const TreeHead& tree,
                                            const EventLog& log, std::uint64_t signed_size);

// Of a finished export whose tree is the beginning of the log's own; or why it is none. Who signed
// it does not matter then.
Result<ExportArchive, LogFault> open_archive(const std::string& directory, const EventLog& log,
                                             std::uint64_t signed_size);

// Links all its full tiles and bundles into the directory `to`, which has none of them, or copies
// them where that fails. Changes nothing in the archive. Progress is in events.
Result<void, LogFault> take_from(const ExportArchive& archive, const std::string& to,
                                 const Progress& progress);

struct FilledBundle {
    std::string bytes;
    bool has_removed = false;
};
// Puts back the removed events that are in the archive's last bundle, which take_from() leaves out
// because it isn't full.
Result<FilledBundle, LogFault> fill_from(const std::optional<ExportArchive>& archive,
                                         const ExportedTile& bundle);

}}  // namespace keyledger::ledger
