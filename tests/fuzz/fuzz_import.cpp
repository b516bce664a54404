// Reads any bytes as a file of keys, twice, as `keys import` does. What it would send must be JSON.

#include "http/import/import_cutter.hpp"
#include "ledger/base/bytes.hpp"

#include <cstdlib>

namespace keyledger { namespace {

void read_keys(std::string_view text, bool has_tokens) {
    ImportFormat format({.has_tokens = has_tokens});
    const auto source = [&](std::string& out) {
        out += text;
        return false;
    };
    format.begin_first_reading();
    const ImportPart first = ImportCutter(source, format).next();
    if (!format.settle().empty() || !first.problem.empty() || !is_utf8(text)) return;
    const ImportPart part = ImportCutter(source, format).next();
    for (std::size_t i = 0; i < part.lines.size(); ++i) {
        const std::optional<JsonValue> key = parse_answer(part.item(i));
        if (!key || !(key->find("digest") || key->find("hash"))) std::abort();
    }
}

}}  // namespace keyledger

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    for (const bool has_tokens : {false, true})
        keyledger::read_keys({reinterpret_cast<const char*>(data), size}, has_tokens);
    return 0;
}
