#pragma once
// Follows the strings and braces of a JSON text that arrives in pieces, so that it can be split.

#include <algorithm>
#include <cstddef>
#include <string_view>

namespace keyledger { inline namespace http {

// It validates nothing. Unlike a parser, it also finds the end of a malformed object, which the
// caller needs to say what is wrong with it.
class JsonScanner {
public:
    // Takes one byte. Returns false for those of a string, including its quotes.
    bool add(char byte) {
        if (is_in_string_) {
            is_in_string_ = is_escaped_ || byte != '"';
            is_escaped_ = !is_escaped_ && byte == '\\';
            return false;
        }
        is_in_string_ = byte == '"';
        return !is_in_string_;
    }

    // Takes bytes up to the brace that closes the outermost object, and returns how many. Returns
    // npos if the piece ends first.
    std::size_t end_of_object(std::string_view piece) {
        for (std::size_t at = 0; at < piece.size();) {
            if (is_in_string_ && !is_escaped_ && piece[at] != '\\') {
                // Only the backslashes just before the next quote, or the piece's end, matter.
                std::size_t next = std::min(piece.find('"', at), piece.size());
                while (next > at && piece[next - 1] == '\\') --next;
                at = next;
                if (at == piece.size()) break;
            }
            const char byte = piece[at++];
            if (!add(byte)) continue;
            if (byte == '{') ++braces_;
            if (byte == '}' && --braces_ <= 0) return at;
        }
        return piece.npos;
    }

private:
    std::ptrdiff_t braces_ = 0;
    bool is_in_string_ = false, is_escaped_ = false;
};

}}  // namespace keyledger::http
