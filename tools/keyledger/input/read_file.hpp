#pragma once
// A small file as a text: configuration, documents, tokens. Whatever encoding of Unicode it was
// saved in, the text is UTF-8 and has no byte-order mark.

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
};

// A file of more than `bytes_max` bytes is refused.
FileText read_file(const std::string& path, std::size_t bytes_max);
// What comes from an open descriptor until its end, such as standard input.
FileText read_descriptor(int descriptor, std::size_t bytes_max);
// Refuses a list of very many short lines, which would take many times its size once it is split.
FileText within_line_limit(FileText list);
// The one token in a file, or in standard input if `path` is "-", without blanks around it.
FileText read_token_file(const std::string& path);
// The same of a token that was read already.
std::string trimmed_token(std::string_view text);

}}  // namespace keyledger::tools
