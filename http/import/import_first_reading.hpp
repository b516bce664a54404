#pragma once
// What must be known of a whole table before its first key is made.

#include "http/import/import_format.hpp"
#include "http/text/input_file.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

struct FirstReading {
    std::string problem;             // "LINE: what is wrong"; nothing of the file is to be made
    std::uint64_t lacks_scopes = 0;  // the first line of a key that does; 0: none
    bool has_no_rows = false;
};

// Whether a file that begins so is Kong's declarative configuration, in YAML or JSON.
bool is_kong_configuration(std::string_view beginning);

// Reads the file to the end, and begins again: invalid text, the order of day and month, and rows
// that can't be read show then. Of the API's JSON only the encoding is checked, and not even that
// if it comes through a pipe, which may take hours.
FirstReading read_first(InputFile& file, TextFile& text, ImportFormat& format);

}}  // namespace keyledger::http
