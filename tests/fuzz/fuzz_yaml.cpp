// Any text is refused, or gives documents that survive being written as YAML and read again.

#include "tools/keyledger/apply/documents.hpp"

#include <algorithm>
#include <cstdint>
#include <cstdlib>

namespace keyledger { namespace {

bool has_all_lines(const JsonValue& value, const SourceLines& lines) {
    return std::ranges::equal(value.items, lines.items, has_all_lines);
}

void check_documents(std::string_view text) {
    const auto documents = read_documents(text);
    if (!documents) return;
    for (const SourceValue& document : *documents) {
        if (!has_all_lines(document.value, document.lines)) std::abort();
        const auto again = read_documents(yaml_text(document.value));
        if (!again || again->size() != 1 || again->front().value != document.value) std::abort();
    }
}

}}  // namespace keyledger

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    keyledger::check_documents({reinterpret_cast<const char*>(data), size});
    return 0;
}
