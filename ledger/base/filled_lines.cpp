#include "ledger/base/filled_lines.hpp"

#include "ledger/base/text_decoder.hpp"

#include <algorithm>
#include <cstddef>

namespace keyledger { inline namespace ledger {
namespace {

constexpr std::string_view no_break_space = "\xc2\xa0";  // what web pages and Word make of a space

}  // namespace

std::vector<std::string> filled_lines(std::string_view file) {
    std::string text = decoded_text(file);
    for (std::size_t at = text.find(no_break_space); at != text.npos;
         at = text.find(no_break_space, at)) {
        text.replace(at, no_break_space.size(), " ");
    }
    std::vector<std::string> lines;
    std::string_view rest = text;
    while (!rest.empty()) {
        const std::string_view line = rest.substr(0, rest.find_first_of("\r\n"));
        rest.remove_prefix(std::min(line.size() + 1, rest.size()));
        const std::size_t begin = line.find_first_not_of(" \t");
        if (begin == line.npos) continue;
        lines.emplace_back(line.substr(begin, line.find_last_not_of(" \t") + 1 - begin));
    }
    return lines;
}

}}  // namespace keyledger::ledger
