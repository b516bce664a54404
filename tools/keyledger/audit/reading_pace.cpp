#include "tools/keyledger/audit/reading_pace.hpp"

#include "ledger/stored/event_codec.hpp"

#include <variant>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::string_view reading_scope = "events:read";

}  // namespace

bool records_reading(std::string_view entry) {
    const auto event = decode(entry, {});
    if (!event) return false;
    if (const auto* used = get_if<KeysUsed>(&event->body)) {
        return std::ranges::all_of(used->rows,
                                   [](const UseRow& row) { return row.scope == reading_scope; });
    }
    if (const auto* request = get_if<RequestAnswered>(&event->body))
        return request->method == "GET";
    return holds_alternative<HistoryRead>(event->body) ||
           holds_alternative<DeliveriesStated>(event->body) ||
           holds_alternative<FeedSealed>(event->body) ||
           holds_alternative<StreamHeadsSealed>(event->body);
}

}}  // namespace keyledger::tools
