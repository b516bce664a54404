#pragma once
// Keys and workspaces as a light edge knew them before a restore, where they were stricter.

#include "ledger/rules/key_state.hpp"
#include "ledger/rules/workspace.hpp"

#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace projections {

class KeyEntry;
class Tables;

struct KeptRestrictions {
    std::map<KeyId, KeyState> keys{};  // as bound_of() returns them
    std::map<std::string, WorkspaceState> workspaces{};

    bool empty() const { return keys.empty() && workspaces.empty(); }
    void narrow(KeyState& key, const WorkspaceDocument& workspace) const;
    void narrow(WorkspaceState& workspace) const;
};

// These three are for the thread that writes the tables.

// The key with its scopes spelled out, and without personal values: no erasure would reach them.
KeyState bound_of(const KeyEntry& entry);
// Whether `now` lacks a change that `before` had by the event `seq`, though it was loaded later.
// A record that has changed more often in `now` proves nothing.
bool lacks_changes(const Tables& now, const Tables& before, std::uint64_t seq);
// Adds the records that allow less in `before`.
void keep_stricter(KeptRestrictions& kept, const Tables& now, const Tables& before);

// The bytes end with a checksum.
std::string encode_restrictions(const KeptRestrictions& kept);
std::optional<KeptRestrictions> decode_restrictions(std::string_view bytes);

}}  // namespace keyledger::projections
