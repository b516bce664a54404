#pragma once
// What the events that only the other copy has add up to, for each key, workspace and webhook.
// In `keys compare`, "here" is the server's ledger, and "there" is the other copy.

#include "http/text/json_build.hpp"
#include "ledger/base/json_writer.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace keyledger { inline namespace tools {

struct LostRecord {
    std::string workspace;
    std::string created;  // the data of its creation as JSON text, if that is lost too
    // The members that changed, with their first and their last value.
    JsonValue before = json_object(), after = json_object();
    // These describe the newest of the events.
    std::uint64_t seq = 0;
    std::string time, reason;
};

// Exports have no digests, so the hint identifies a token.
struct LostRotation {
    std::string hint;
    std::uint64_t version = 0;
    Timestamp time{}, older_valid_until{};
};

struct LostAmounts {
    std::uint64_t credits = 0, cost = 0, refunded = 0, withdrawn = 0;
    std::uint64_t in_flight = 0;  // the part of `cost` that an edge may still deliver here
    std::int64_t net_credits() const { return static_cast<std::int64_t>(credits - withdrawn); }
};
// What a row of usage takes or refunds, as in LostKey::units.
std::map<std::string, LostAmounts> amounts_of_row(const JsonValue& row);
using KeyAndMeter = std::pair<std::string, std::string>;

struct LostKey : LostRecord {
    bool revoked = false;
    std::optional<bool> suspended;
    std::vector<LostRotation> rotations;
    std::map<std::string, LostAmounts> units;  // by meter; "" stands for the cost
    std::uint64_t changed_seq = 0;             // unlike `seq`, never that of a check
    std::vector<std::uint64_t> stated_in;      // the events that set its settings
    bool is_erased = false;  // by any erasure that a restore knows, even one that the copy lacks
};

// An event that concerns the whole ledger.
struct LostEvent : LostRecord {
    std::string type;
    bool is_understood = true;
};

// A node's ID and the number of its start.
using LostRunId = std::pair<std::string, std::uint64_t>;
LostRunId lost_run_id(const JsonValue& object, std::string_view node_member);

// The checks that one run of a node has sent to the other copy.
struct LostRun {
    std::set<std::uint64_t> reports;  // their numbers; only a light edge has any
    Timestamp reported_at{};          // the newest one
    bool has_stopped = false;         // after it had delivered everything
    // The keys' costs in the newest reports, by number: as many as fit into one request.
    std::map<std::uint64_t, std::vector<std::pair<KeyAndMeter, std::uint64_t>>> last_costs;
};

struct LostChanges {
    std::map<std::string, LostKey> keys;  // and accounts, by ID
    std::map<std::string, LostRecord> workspaces, webhooks, edge_groups;
    std::map<std::string, LostRecord> plans;  // by "WORKSPACE/SLUG"
    std::optional<LostRecord> identity;       // the newest identity document
    std::vector<LostEvent> others;
    std::map<LostRunId, LostRun> runs;
    std::uint64_t checks = 0;
    std::string last_charged;  // the key of the last charge or refund of meters
    std::uint64_t shared_until =
        0;  // both copies have the changes before this event, and no others
    // False if the caller may not read the server's events. All changes of the other copy are then
    // taken as lost, and only those can be compared that the present state shows.
    bool is_exact = true;
};

// Whether events of this type are a server's bookkeeping, whose loss changes nothing for anybody.
bool is_bookkeeping(std::string_view type);

// Adds an event as the API shows it. Changes must come oldest first; checks may come at any time.
void add_lost_event(LostChanges& lost, const JsonValue& event);

// The record as the other copy has it.
JsonValue with_lost_changes(JsonValue here, const LostRecord& lost);

// The object whose members `write` writes.
JsonValue object_written_by(const std::function<void(JsonWriter&)>& write);
// The member of that name, or JSON's null.
const JsonValue& value_at(const JsonValue& object, std::string_view name);
// Adds or replaces a member.
void put_member(JsonValue& object, std::string_view name, JsonValue value);

}}  // namespace keyledger::tools
