#pragma once
// Reads the saved report of an access review, which can only be verified as a whole.

#include "http/json/json_document.hpp"
#include "http/text/input_file.hpp"
#include "ledger/base/result.hpp"
#include "tools/keyledger/input/json_sequence.hpp"

#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

// Parses the objects of `texts`, which come from `file`. The error continues a sentence that begins
// with the file's name. The caller must still ask both for their problems.
Result<std::vector<JsonValue>, std::string> read_saved_review(const InputFile& file,
                                                              JsonSequence& texts);

}}  // namespace keyledger::tools
