#include "ledger/proof/saved_note.hpp"

#include "ledger/base/filled_lines.hpp"
#include "ledger/proof/checkpoint.hpp"
#include "ledger/proof/receipt.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <vector>

namespace keyledger { inline namespace ledger {
namespace {

constexpr std::string_view dash = "\u2014";
constexpr std::string_view byte_order_mark = "\ufeff";
// What editors and mail make of it.
constexpr std::array<std::string_view, 4> dashes{dash, "\u2013", "--", "-"};
// A log's own checkpoint: origin, size and root.
constexpr std::size_t checkpoint_lines = 3;

bool is_as_signed(std::string_view bytes) {
    const auto receipt = parse_receipt(bytes);
    const auto note = parse_note(receipt ? receipt->checkpoint : bytes);
    const auto checkpoint = note ? parse_checkpoint(note->text) : std::nullopt;
    return checkpoint && is_key_name(checkpoint->origin) &&
           !checkpoint->origin.starts_with(byte_order_mark);
}

bool begins_signature(std::string_view line) {
    return std::ranges::find(dashes, line.substr(0, line.find(' '))) != dashes.end();
}

// "extra" and the name behind a dash are followed by a text that may be too long for a line.
bool is_broken_off(std::string_view line) {
    const auto spaces = std::ranges::count(line, ' ');
    return line == "extra" || (begins_signature(line) && spaces < 2);
}

std::vector<std::string> whole_lines(std::string_view saved) {
    std::vector<std::string> lines;
    for (const std::string& filled : filled_lines(saved)) {
        const std::size_t begin = filled.find_first_not_of("> ");
        if (begin == filled.npos) continue;
        const std::string line = filled.substr(begin);
        if (!lines.empty() && is_broken_off(lines.back()))
            lines.back() += ' ' + line;
        else
            lines.push_back(line);
    }
    return lines;
}

}  // namespace

std::string as_signed(std::string_view saved) {
    if (is_as_signed(saved)) return std::string(saved);
    const std::vector<std::string> lines = whole_lines(saved);
    const auto signatures =
        static_cast<std::size_t>(std::ranges::find_if(lines, begins_signature) - lines.begin());
    std::string text;
    for (std::size_t i = 0; i < lines.size(); ++i) {
        const bool begins_checkpoint = i > 0 && i + checkpoint_lines == signatures;
        if (begins_checkpoint || i == signatures) text += '\n';
        const std::string& line = lines[i];
        if (begins_signature(line))
            text.append(dash).append(line, std::min(line.find(' '), line.size()));
        else
            text += line;
        text += '\n';
    }
    return text;
}

}}  // namespace keyledger::ledger
