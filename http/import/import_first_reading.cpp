#include "http/import/import_first_reading.hpp"

#include "http/import/import_cutter.hpp"

namespace keyledger { inline namespace http {

namespace {

bool is_json(std::string_view text) {
    const std::size_t first = text.find_first_not_of(" \t\r\n");
    return first != text.npos && (text[first] == '{' || text[first] == '[');
}

}  // namespace

// Its version is required. Like the other members about the file itself, it usually comes first.
bool is_kong_configuration(std::string_view beginning) {
    if (!is_json(beginning)) {
        return beginning.starts_with("_format_version:") ||
               beginning.find("\n_format_version:") != beginning.npos;
    }
    const std::size_t first = beginning.find_first_not_of(" \t\r\n{");
    return first != beginning.npos && beginning.substr(first).starts_with("\"_") &&
           beginning.find("\"_format_version\"") != beginning.npos;
}

FirstReading read_first(InputFile& file, TextFile& text, ImportFormat& format) {
    FirstReading found;
    const std::string beginning = text.peek();
    if (is_kong_configuration(beginning)) {
        found.problem =
            "1: is Kong's declarative configuration, which only the command line reads: run "
            "`keyledger keys import` with this file and --tokens";
        return found;
    }
    const bool is_sent_as_read =
        !format.plan().choices().is_dry_run && format.is_api_json(beginning);
    if (is_sent_as_read && !file.can_rewind()) return found;
    if (!file.keep()) return found;
    if (!text.check()) {
        if (const auto& fault = file.encoding_fault()) {
            found.problem =
                std::to_string(fault->line) + ": " + fault->what +
                ": save the file as UTF-8 (in Excel as \"CSV UTF-8\"), or use --encoding";
        }
        return found;
    }
    if (is_sent_as_read) return found;
    if (beginning.starts_with("//") && is_json(beginning.substr(beginning.find('\n') + 1))) {
        found.problem = "1: is a comment, which JSON does not allow";
        return found;
    }
    text.accept_returns();  // Excel's "CSV (Macintosh)"
    format.begin_first_reading();
    ImportCutter cutter([&](std::string& out) { return text.read(out, SIZE_MAX); }, format);
    found.has_no_rows = true;
    for (bool more = true; more;) {
        const ImportPart part = cutter.next();
        if (found.lacks_scopes == 0) found.lacks_scopes = part.lacks_scopes;
        found.has_no_rows &= part.lines.empty() && part.ended == 0;
        found.problem = part.problem;
        more = !part.is_last && part.problem.empty();
    }
    const std::string unsettled = format.settle();
    if (found.problem.empty()) found.problem = unsettled;
    text.rewind();
    return found;
}

}}  // namespace keyledger::http
