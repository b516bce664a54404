#pragma once
// A small file as a text in UTF-8: configuration, documents, tokens.

#include "ledger/base/text_decoder.hpp"

#include <cstddef>
#include <string>
#include <string_view>

namespace keyledger { inline namespace tools {

// For a file that holds one token.
inline constexpr std::size_t token_file_bytes_max = 4096;

struct FileText {
    std::string text;
    std::string problem;       // why it can't be read; empty if it was
    bool is_too_long = false;  // which is a problem too
    bool is_invalid = false;   // in its encoding, which is another
};

// A file of more than `bytes_max` bytes is refused, and so is one in which `decoder` finds a fault.
FileText read_file(const std::string& path, std::size_t bytes_max,
                   TextDecoder decoder = TextDecoder());
// What comes from an open descriptor until its end, such as standard input.
FileText read_descriptor(int descriptor, std::size_t bytes_max,
                         TextDecoder decoder = TextDecoder());
// Refuses a list of very many short lines, which would take many times its size once it is split.
FileText within_line_limit(FileText list);
// The one token in a file, or in standard input if `path` is "-", without blanks around it.
FileText read_token_file(const std::string& path);
// The same of a token that was read already.
std::string trimmed_token(std::string_view text);

}}  // namespace keyledger::tools
