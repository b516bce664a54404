#include "tools/keyledger/backup/lost_revocations.hpp"

#include "http/text/wording.hpp"
#include "ledger/stored/event_codec.hpp"
#include "tools/keyledger/backup/or_failure.hpp"
#include "tools/keyledger/compare/lost_changes.hpp"
#include "tools/keyledger/compare/other_copy.hpp"

#include <set>

namespace keyledger { inline namespace tools {

// Compares keys instead of positions, because the backup may belong to another history.
Result<void, Failure> list_lost_revocations(const EventLog& restored, const std::string& later,
                                            std::string& told) {
    std::set<KeyId> unrevoked;
    const auto cursor = restored.scan(0);
    while (const auto item = cursor->next()) {
        const auto event = decode(item->leaf, item->personal);
        if (!event)
            return Failure{"event " + std::to_string(item->seq) + " is damaged",
                           ExitCode::integrity};
        const KeyId& key = event->envelope.stream.key;
        if (holds_alternative<KeyCreated>(event->body)) unrevoked.insert(key);
        if (holds_alternative<KeyRevoked>(event->body)) unrevoked.erase(key);
    }
    TRY(or_failure(cursor->status(), ExitCode::integrity));

    std::string lines;
    std::size_t count = 0;
    auto read = read_other_copy(later, [&](const OtherEvent& event) {
        if (event.type != KeyRevoked::event_kind.name) return true;
        const JsonValue document = event.document().value_or(JsonValue{});
        const std::string id = text_at(value_at(document, "data"), "keyId");
        const auto key = parse_key_id(id);
        if (!key || !unrevoked.contains(*key)) return true;
        ++count;
        lines += "  " + id + " in " + text_at(document, "workspace") + ", revoked at " +
                 text_at(document, "time") + " (seq " + std::to_string(event.seq) + ")\n";
        return true;
    });
    if (count > 0)
        told += "left out " + counted(count, "revocation", "revocations") +
                "; revoke these keys again, unless that was the mistake:\n" + lines;
    return read;
}

}}  // namespace keyledger::tools
