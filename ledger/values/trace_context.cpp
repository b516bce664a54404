#include "ledger/values/trace_context.hpp"

#include <algorithm>

namespace keyledger { inline namespace ledger {
namespace {

bool is_trace_digit(char c) {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
}

bool has_only_zeros(std::string_view digits) {
    return digits.find_first_not_of('0') == std::string_view::npos;
}

}  // namespace

bool is_trace_id(std::string_view text) {
    return text.size() == 32 && std::ranges::all_of(text, is_trace_digit) && !has_only_zeros(text);
}

std::optional<std::string_view> trace_id_in(std::string_view traceparent) {
    // The fields are version, trace ID, parent ID and flags.
    constexpr std::string_view layout = "vv-tttttttttttttttttttttttttttttttt-pppppppppppppppp-ff";
    const auto fits = [](char c, char place) {
        return place == '-' ? c == '-' : is_trace_digit(c);
    };
    if (!std::ranges::equal(traceparent.substr(0, layout.size()), layout, fits)) return {};
    const auto field = [&](char letter) {
        return traceparent.substr(0, layout.rfind(letter) + 1).substr(layout.find(letter));
    };
    if (field('v') == "ff" || has_only_zeros(field('t')) || has_only_zeros(field('p'))) return {};
    // Only later versions may have more fields.
    const std::string_view rest = traceparent.substr(layout.size());
    if (!rest.empty() && (field('v') == "00" || rest.front() != '-')) return {};
    return field('t');
}

}}  // namespace keyledger::ledger
