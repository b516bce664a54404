#pragma once
// What the portal shows of an owner's plan and balance.

#include "http/door/admin_door.hpp"
#include "ledger/base/json_writer.hpp"
#include "projections/statements/statement_search.hpp"

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

// The owner's customer as of now.
std::optional<PastKey> stored_portal_customer(const AdminDoor& door,
                                              const WorkspaceState& workspace,
                                              const OwnerBounds& bounds);
// The same, or the one that `defaultPlan` would create with their first key.
// If the workspace has a default plan, call index_owners() first.
std::optional<PastKey> portal_customer(const AdminDoor& door, const WorkspaceState& workspace,
                                       const OwnerBounds& bounds);

inline bool is_sold_by_meter(const WorkspaceDocument& workspace, const KeyState& customer) {
    return !workspace.meters.empty() || !customer.named_limits().empty() ||
           (customer.quota() && customer.quota()->overage > 0);
}
bool shows_statements(const WorkspaceDocument& workspace, const KeyState& customer,
                      const OwnerBounds& bounds);
// The current statement, or the newest of all. Empty if the books are behind or damaged. It runs on
// the history thread.
std::vector<FoundStatement> portal_statements(const AdminDoor& door, const KeyState& customer,
                                              StatementQuestion::Kind kind);
void write_portal_split(JsonWriter& writer, const BookedUnits& units);
std::string_view portal_plan_name(const Plans& plans, const std::string& slug);

// A meter stands for an account, or for a key whose account has no quota. The arguments outlive it.
class PortalMeters {
public:
    PortalMeters(const AdminDoor& door, const Authority& session, const WorkspaceState& workspace)
        : door_(door),
          session_(session),
          workspace_(workspace),
          customer_(portal_customer(door, workspace, *session.bound_owner)) {}

    // Reads some of the owner's records, on the history thread. False once it has read them all.
    bool read_more();
    // Writes `customer`, `meters` and `metersTotal`, but no ID, name or metadata of an account.
    void write(JsonWriter& writer) const;
    // What the customer's plan allows the session's next key.
    SharedList<std::string> scope_cap() const {
        return customer_ ? customer_->state.plan.scopes : SharedList<std::string>();
    }

private:
    // The visible keys that draw on one meter.
    struct Users {
        std::size_t count = 0;
        std::vector<std::string> names{};  // of the first few
    };
    using Meters = std::map<KeyId, Users>;

    void read_paid();
    void add(const KeyState& record);
    std::optional<KeyState> metered_account(const std::optional<KeyId>& id) const;
    void write_meter(JsonWriter& writer, const PastKey& found, const Users& users) const;
    void write_customer(JsonWriter& writer) const;
    void write_billing(JsonWriter& writer) const;
    void write_withheld_scopes(JsonWriter& writer) const;

    const AdminDoor& door_;
    const Authority& session_;
    const WorkspaceState& workspace_;
    std::optional<PastKey> customer_;
    Statement current_;  // empty unless the session may see it
    Users of_customer_;
    std::optional<std::vector<std::size_t>> unread_;  // places in the workspace
    Meters of_accounts_, of_keys_;
};

}}  // namespace keyledger::http
