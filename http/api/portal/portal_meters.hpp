#pragma once
// The plans and quotas that the portal shows a customer above their keys.

#include "http/door/admin_door.hpp"

#include <cstddef>
#include <map>
#include <optional>
#include <vector>

namespace keyledger { inline namespace http {

// A meter stands for an account, or for a key whose account has no quota. The arguments outlive it.
class PortalMeters {
public:
    PortalMeters(const AdminDoor& door, const Authority& customer, const WorkspaceState& workspace)
        : door_(door), customer_(customer), workspace_(workspace) {}

    // Reads some of the owner's records, on the history thread. False once it has read them all.
    bool read_more();
    // Writes `meters` and `metersTotal`, but no ID, name or metadata of an account.
    void write(JsonWriter& writer) const;

private:
    // The visible keys that draw on one meter.
    struct Users {
        std::size_t count = 0;
        std::vector<std::string> names{};  // of the first few
    };
    using Meters = std::map<KeyId, Users>;

    void add(const KeyState& record);
    std::optional<KeyState> metered_account(const std::optional<KeyId>& id) const;
    void write_meter(JsonWriter& writer, const KeyId& id, const Users& users) const;

    const AdminDoor& door_;
    const Authority& customer_;
    const WorkspaceState& workspace_;
    std::optional<std::vector<std::size_t>> unread_;  // places in the workspace
    Meters of_accounts_, of_keys_;
};

}}  // namespace keyledger::http
