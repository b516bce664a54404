#pragma once
// `keys import --dry-run`: shows what a file would become, and changes nothing.

#include "http/import/import_format.hpp"
#include "http/import/import_options.hpp"
#include "http/text/input_file.hpp"

namespace keyledger { inline namespace http {

// Adds what each column becomes to the members of `summary`.
JsonValue with_import_plan(JsonValue summary, const ImportPlan& plan);

// Builds all requests after the first reading, and validates them with the server's own parser.
// Returns a summary.
Called<JsonValue> rehearse_import(const ImportOptions& options, TextFile& text,
                                  ImportFormat& format);

}}  // namespace keyledger::http
