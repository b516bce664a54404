#pragma once
// Reads part of an export without trusting its files, and without verifying all of it.

#include "ledger/log/export_directory.hpp"

namespace keyledger { inline namespace ledger {

// Like `files`, but reading a bundle fails unless `tree` includes all its entries. The result and
// its copies are for one thread.
ExportFiles with_proved_bundles(ExportFiles files, const TreeHead& tree);

}}  // namespace keyledger::ledger
