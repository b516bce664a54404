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
};

// Fails if the `tree` of the export at `place` is not a beginning of the log's signed events.
Result<void, LogFault> check_earlier_export(const std::string& place, const TreeHead& tree,
                                            const EventLog& log, std::uint64_t signed_size);

// Of a finished export whose tree is the beginning of the log's own; or why it is none. Who signed
// it does not matter then.
Result<ExportArchive, LogFault> open_archive(const std::string& directory, const EventLog& log,
                                             std::uint64_t signed_size);

struct MergedTile {
    std::string bytes;
    std::optional<std::uint64_t> removed{};  // the first event that is still only a hash
    bool is_archived = false;                // the archive's file of this full tile has these bytes
};
// Puts back the removed events of which the archive has a good copy. All else comes from the
// ledger, so that damage doesn't pass to later exports. Fails if the archive lacks a file.
Result<MergedTile, LogFault> merge_with(const ExportArchive& archive, const ExportedTile& exported);

}}  // namespace keyledger::ledger
