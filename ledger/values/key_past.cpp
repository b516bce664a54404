#include "ledger/values/key_past.hpp"

#include "ledger/values/secret.hpp"

#include <algorithm>

namespace keyledger { inline namespace ledger {
namespace {

constexpr std::size_t telling_characters = 4;
// No text in UTF-8 has this byte, and the index doesn't skip it as it does punctuation.
constexpr char old_hint_mark = '\xFF';

// The length of the mask that `text` begins with. A single dot belongs to many tokens.
std::size_t leading_mask_bytes(std::string_view text) {
    if (text.starts_with("..")) return std::min(text.find_first_not_of('.'), text.size());
    for (const std::string_view mask : {"*", "…", "•"})
        if (text.starts_with(mask)) return mask.size();
    return 0;
}

// The length of the words in lower case that begin many tokens alike, such as "sk_live_".
std::size_t token_label_bytes(std::string_view token) {
    constexpr std::size_t label_bytes_max = 16;
    token = token.substr(0, label_bytes_max);
    token = token.substr(0, token.find_first_not_of("abcdefghijklmnopqrstuvwxyz_-"));
    const std::size_t last = token.find_last_of("_-");
    return last == std::string_view::npos ? 0 : last + 1;
}

}  // namespace

std::string old_hint(std::string_view shown) {
    const std::string_view label = shown.substr(0, token_label_bytes(shown));
    shown.remove_prefix(label.size());
    std::string head, tail;
    bool has_gap = false;
    while (!shown.empty()) {
        const std::size_t mask = leading_mask_bytes(shown);
        const char first = shown.front();
        if (mask > 0) {
            has_gap = true;
            tail.clear();
        } else if (first <= ' ' || first > '~' || first == '@') {
            return {};
        } else {
            (has_gap ? tail : head) += first;
        }
        shown.remove_prefix(std::max<std::size_t>(mask, 1));
    }
    if (head.empty() && tail.empty()) return {};
    head.resize(std::min(head.size(), hint_characters - std::min(tail.size(), telling_characters)));
    tail.erase(0, tail.size() - std::min(tail.size(), hint_characters - head.size()));
    return std::string(label) + head + (tail.empty() ? "" : std::string(old_hint_gap) + tail);
}

bool fits_old_hint(std::string_view text, std::string_view hint) {
    const std::size_t gap = std::min(hint.find(old_hint_gap), hint.size());
    const std::string_view head = hint.substr(0, gap);
    const std::string_view tail = hint.substr(std::min(gap + old_hint_gap.size(), hint.size()));
    if (!text.starts_with(head) || text.contains(' ')) return false;
    return head.size() >= token_label_bytes(text) + telling_characters ||
           (tail.size() >= telling_characters && text.ends_with(tail));
}

std::string marked_old_hint(std::string_view hint) {
    return old_hint_mark + std::string(hint) + old_hint_mark;
}

std::vector<std::string> old_hint_probes(std::string_view text) {
    if (text.size() < telling_characters || text.contains(' ')) return {};
    return {
        old_hint_mark + std::string(text.substr(0, token_label_bytes(text) + telling_characters)),
        std::string(text.substr(text.size() - telling_characters)) + old_hint_mark};
}

}}  // namespace keyledger::ledger
