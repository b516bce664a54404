#include "http/import/import_first_reading.hpp"

#include "http/import/import_cells.hpp"
#include "http/import/import_cutter.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/log_value.hpp"

#include <cstring>

namespace keyledger { inline namespace http {

namespace {

// Excel's "CSV (Macintosh)".
bool has_returns_alone(std::string_view text) {
    return text.find('\n') == text.npos && text.find('\r') < text.size() - 1;
}

bool is_json(std::string_view text) {
    const std::size_t first = text.find_first_not_of(" \t\r\n");
    return first != text.npos && (text[first] == '{' || text[first] == '[');
}

bool is_all_ascii(std::string_view text) {
    std::uint64_t all = 0, word = 0;
    for (; text.size() >= sizeof word; text.remove_prefix(sizeof word)) {
        std::memcpy(&word, text.data(), sizeof word);
        all |= word;
    }
    for (const char c : text) all |= static_cast<unsigned char>(c);
    return (all & 0x8080'8080'8080'8080) == 0;
}

struct OtherEncoding {
    std::uint64_t line = 0;  // the first that is not UTF-8; 0: none
    bool is_mixed = false;   // others are, with letters that are not ASCII
    EncodingGuess guess = {};
};

OtherEncoding find_other_encoding(TextFile& text) {
    OtherEncoding found;
    std::uint64_t line = 0;
    std::string buffer;
    const auto look_at = [&](std::string_view bytes) {
        ++line;
        if (is_utf8(bytes)) {
            found.is_mixed |= !is_all_ascii(bytes);
            return;
        }
        found.guess.add(bytes);
        if (found.line == 0) found.line = line;
    };
    while (text.read(buffer, SIZE_MAX)) {
        std::size_t begin = 0;
        // Most files are UTF-8 throughout, which is faster to check for many lines at once.
        const std::string_view lines(buffer.data(), buffer.rfind('\n') + 1);
        if (is_utf8(lines)) {
            found.is_mixed |= !is_all_ascii(lines);
            line += newlines_in(lines);
            begin = lines.size();
        }
        for (std::size_t end = 0; (end = buffer.find('\n', begin)) != buffer.npos; begin = end + 1)
            look_at(std::string_view(buffer).substr(begin, end - begin));
        buffer.erase(0, begin);
        if (buffer.size() > import_bytes_max) break;  // the cutter says what is wrong
    }
    look_at(buffer);
    return found;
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

FirstReading read_first(InputFile& file, TextFile& text, ImportFormat& format,
                        std::optional<SingleByteEncoding> encoding) {
    FirstReading found;
    const std::string beginning = decoded_text(file.peek());
    if (is_kong_configuration(beginning)) {
        found.problem =
            "1: is Kong's declarative configuration, which only the command line reads: run "
            "`keyledger keys import` with this file and --tokens";
        return found;
    }
    if (!encoding && !format.plan().choices().is_dry_run && format.is_api_json(beginning))
        return found;
    if (!file.keep()) return found;
    const bool ends_with_returns = has_returns_alone(beginning);
    text.rewind(encoding, ends_with_returns);
    const OtherEncoding other =
        encoding || is_json(beginning) ? OtherEncoding() : find_other_encoding(text);
    if (other.line > 0) {
        const std::string line = std::to_string(other.line);
        if (!other.is_mixed) encoding = other.guess.encoding();
        if (!encoding) {
            found.problem =
                line + ": is not UTF-8, " +
                (other.is_mixed ? "but other lines are" : "and its encoding can't be detected") +
                ": save the file as UTF-8 (in Excel as \"CSV UTF-8\"), or use --encoding";
            return found;
        }
        found.notice = "is not UTF-8, and is read as " + std::string(name_of(*encoding)) +
                       ", with " + log_value(other.guess.example()) + " in line " + line +
                       "; use --encoding to set another one";
    }
    text.rewind(encoding, ends_with_returns);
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
    text.rewind(encoding, ends_with_returns);
    return found;
}

}}  // namespace keyledger::http
