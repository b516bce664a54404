#include "http/import/import_first_reading.hpp"

#include "http/import/import_cells.hpp"
#include "http/import/import_cutter.hpp"
#include "http/text/plain_words.hpp"

#include <algorithm>
#include <ranges>

namespace keyledger { inline namespace http {

namespace {

bool is_json(std::string_view text) {
    const std::size_t first = text.find_first_not_of(" \t\r\n");
    return first != text.npos && (text[first] == '{' || text[first] == '[');
}

// What follows the blanks and comments at the front.
std::string_view after_comments(std::string_view text) {
    for (;;) {
        text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
        const bool is_block = text.starts_with("/*");
        if (!is_block && !text.starts_with("//") && !text.starts_with('#')) return text;
        const std::string_view end = is_block ? "*/" : "\n";
        const std::size_t at = text.find(end);
        if (at == text.npos) return {};
        text.remove_prefix(at + end.size());
    }
}

}  // namespace

// decK merges several files, of which only one needs `_format_version`.
bool is_kong_configuration(std::string_view beginning) {
    constexpr WordList sections =
        " _format_version _transform _workspace _info _konnect _plugin_configs consumers "
        "consumer_groups keyauth_credentials ";
    constexpr WordList also_columns = " services routes upstreams plugins acls ";
    if (is_json(beginning)) {
        const std::size_t begin = beginning.find_first_not_of(" \t\r\n{\"");
        const std::string_view rest = beginning.substr(std::min(begin, beginning.size()));
        const std::string_view first = rest.substr(0, rest.find_first_of("\":"));
        return is_one_of(sections, first) ||
               ((first.starts_with('_') || is_one_of(also_columns, first)) &&
                (rest.contains("\"_format_version\"") || rest.contains("\"consumers\"")));
    }
    const char line_end = beginning.contains('\n') ? '\n' : '\r';
    return std::ranges::any_of(std::views::split(beginning, line_end), [&](const auto& characters) {
        const std::string_view line(characters);
        const std::size_t colon = line.find(':');
        if (colon == line.npos) return false;
        const std::string_view name = line.substr(0, colon);
        // A title or a note in a table has words after its colon.
        const bool opens_list =
            after_comments(line.substr(colon + 1)).empty() || is_json(line.substr(colon + 1));
        return (name.starts_with('_') || opens_list) && !name.contains(' ') &&
               (is_one_of(sections, name) || name == "services");
    });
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
    if (!is_json(beginning) && is_json(after_comments(beginning))) {
        const std::string blanks = beginning.substr(0, beginning.find_first_of("/#"));
        found.problem =
            std::to_string(newlines_in(blanks) + 1) + ": is a comment, which JSON does not allow";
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
