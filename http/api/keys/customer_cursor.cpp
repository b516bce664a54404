#include "http/api/keys/customer_cursor.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/sha256.hpp"

#include <algorithm>

namespace keyledger { inline namespace http {

// Customers never see the hash of a key's first event. So they can't make up a cursor to find out
// whether somebody else's key exists.
std::optional<std::string> CustomerCursors::text_of(std::size_t place) const {
    constexpr std::size_t checksum_bytes = 8;
    const ReadGuard reading = tables.read();
    const KeyEntry& key = *workspace.keys[place];
    const std::optional<PastEvent> created = history.event(key.record().creation(key.id).seq);
    if (!created) return {};
    const Digest checksum = sha256({"customer cursor 1", view_of(created->leaf), owner});
    std::string bytes(key.id.uuid.begin(), key.id.uuid.end());
    return to_base64url(bytes.append(view_of(checksum).substr(0, checksum_bytes)));
}

std::optional<std::size_t> CustomerCursors::place_of(std::string_view text) const {
    KeyId id;
    const std::optional<std::string> bytes = from_base64url(text);
    if (!bytes || bytes->size() < id.uuid.size()) return {};
    std::copy_n(bytes->begin(), id.uuid.size(), id.uuid.begin());
    const ReadGuard reading = tables.read();
    const KeyEntry* key = tables.find_key(id);
    if (!key || &key->workspace != &workspace) return {};
    const std::size_t place = place_of_key(*key);
    if (place >= workspace.keys.size() || text_of(place) != text) return {};
    return place;
}

}}  // namespace keyledger::http
