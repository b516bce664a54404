#pragma once
// What must be known of a whole table before its first key is made.

#include "http/import/import_format.hpp"
#include "http/text/input_file.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

struct FirstReading {
    std::string problem;             // "LINE: what is wrong"; nothing of the file is to be made
    std::uint64_t lacks_scopes = 0;  // the first line of a key that does; 0: none
    std::string notice;              // what was assumed, for people
    bool has_no_rows = false;
};

// Whether a file that begins so is Kong's declarative configuration, in YAML or JSON.
bool is_kong_configuration(std::string_view beginning);

// Reads the file to the end, and begins again: its encoding, the order of day and
// month, and rows that can't be read show then. The API's JSON says all that in each line, and is
// left as it is, so that it can come through a pipe for hours. `encoding` is what the user says.
FirstReading read_first(InputFile& file, TextFile& text, ImportFormat& format,
                        std::optional<SingleByteEncoding> encoding);

}}  // namespace keyledger::http
