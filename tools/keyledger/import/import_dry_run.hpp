#pragma once
// `keys import --dry-run`: shows what a file would become, and changes nothing.

#include "http/import/import_format.hpp"
#include "http/text/input_file.hpp"
#include "tools/keyledger/api/api.hpp"

namespace keyledger { inline namespace tools {

// Prints what each column becomes, together with the members of `summary`.
ExitCode show_import_plan(Api& api, const ImportPlan& plan, JsonValue summary);

// Builds all requests after the first reading, and validates them with the server's own parser.
ExitCode rehearse_import(Api& api, TextFile& text, ImportFormat& format);

}}  // namespace keyledger::tools
