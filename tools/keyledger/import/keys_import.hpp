#pragma once
// `keyledger keys import`: creates keys from a file of digests, of any size.
//
// A table is read to its end before the first key is created (import_first_reading), because any
// row may settle its encoding or the order of its dates. JSON is sent as it is read. The file is
// always cut into batches at the same places (import_cutter), and a batch's Idempotency-Key is a
// hash of its workspace, position and body, so a repeat within a day creates no duplicates. After
// each batch, import_state records the progress for --resume.

#include "tools/keyledger/api/api.hpp"

namespace keyledger { inline namespace tools {

ExitCode import_keys(Api& api);

}}  // namespace keyledger::tools
