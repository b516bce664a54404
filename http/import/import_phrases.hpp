#pragma once
// The phrases that an import's messages are made of, in both languages.

#include <span>
#include <string_view>

namespace keyledger { inline namespace http {

struct ImportPhrase {
    // `{}` stands for a word or a quoted text, `{*}` for several, and `{#}` for a number.
    std::string_view english;
    // Has a `{}` for each of them, in the same order.
    std::string_view spanish;
};

std::span<const ImportPhrase> import_phrases();

}}  // namespace keyledger::http
