#pragma once
// What a credential may do, on what, and until when. Admin keys, sessions, links and portal
// sessions all resolve to an Authority; ledger/decide/authorize.hpp holds every command to it.

#include "ledger/rules/event.hpp"
#include "ledger/rules/restrictions.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

// The request ID of an event that a customer caused in the portal begins with this. No client can
// pretend it: an X-Request-Id has no colon.
inline constexpr std::string_view portal_request_prefix = "portal:";
// The same for some revocations of reported tokens: see ledger/policy/owner_limits.hpp.
inline constexpr std::string_view leak_request_prefix = "leak:";

inline constexpr Duration portal_session_lasts_max = std::chrono::hours(1);

// What a portal session lets a customer do: create, rotate and revoke one owner's keys. An empty
// list sets no bound.
struct OwnerBounds {
    std::string owner;  // as tidied() spells it
    bool may_create = true, may_rotate = true, may_revoke = true, may_set_origins = false;
    bool may_set_caps = false;        // on their overage
    std::vector<std::string> scopes;  // of each key that it creates or changes
    std::vector<std::string> environments;
    std::vector<std::optional<Resource>> resources;  // what keys are bound to
    std::optional<std::uint64_t> keys_max;           // neither revoked nor expired
    // No key gets these. They are ignored for a customer, and refused for any other owner.
    std::optional<KeyId> account;
    std::optional<QuotaLimit> quota;
    std::optional<RateLimit> rate_limit;
    std::string plan{}, billing_anchor{};
    // Erasures before this event are older than the session.
    std::uint64_t erasures_cleared = 0;
    std::vector<std::string> marks{};  // of the owner and the person: see erasure.hpp
    // One of them was erased after the session was opened. No token holds this.
    bool is_owner_erased = false;
    std::uint64_t opened_seq = 0;  // the first event after the opening; 0 if the token lacks it

    bool names_limits() const {
        return account || quota || rate_limit || !plan.empty() || !billing_anchor.empty();
    }
};

struct Authority {
    KeyId key;  // the actor of its events
    std::vector<std::string> scopes;
    std::optional<std::string> bound_workspace;
    std::optional<OwnerBounds> bound_owner{};
    // Those of the admin key. `until` is also the end of a replaced token or of a session.
    Restrictions restrictions{};

    // Of sessions and links.
    std::optional<KeyId> signed_in{};  // the admin key
    bool is_link = false;
    std::size_t depth = 0;  // sessions and links, from this one up to the admin key
    std::string person{};   // the name that the first of these sessions was given

    // What it was resolved from. There is no token where the program itself acts in a key's name,
    // as for sample data.
    std::optional<Digest> token{};
    std::uint64_t revision = 0;  // of `key`

    // Set if `signed_in` is a person or workload.
    std::optional<ActingIdentity> identity{};
    // A person with `*` stands in for the root key, so what they grant may outlast their session.
    // These are that person's own restrictions.
    std::optional<Restrictions> lasting_restrictions{};

    // The bounds on the admin keys, invitations, workloads and other credentials that it creates.
    const Restrictions& grant_bounds() const {
        return lasting_restrictions ? *lasting_restrictions : restrictions;
    }
    bool is_person() const { return identity && identity->kind == Origin::person; }
    const KeyId& admin_key() const { return signed_in ? *signed_in : key; }
    bool reaches(std::string_view workspace) const {
        return !bound_workspace || *bound_workspace == workspace;
    }
};

// An event lies before this moment if its seq or its time is lower.
struct LedgerMoment {
    std::uint64_t seq = 0;
    Timestamp time{};
};
struct PastChange {
    std::uint64_t seq = 0;
    KeyChanged fact{};
};
using PastChanges = std::vector<PastChange>;  // newest first

// The part of a ledger that credentials are resolved from.
class KeyRecords {
public:
    KeyRecords() = default;
    KeyRecords(const KeyRecords&) = default;
    KeyRecords& operator=(const KeyRecords&) = default;
    virtual ~KeyRecords() = default;

    // Null if the key doesn't exist.
    virtual const KeyState* key(const KeyId& id) const = 0;
    // Nothing if the event isn't stored yet. Reads the disk.
    virtual std::optional<Envelope> envelope(std::uint64_t seq) const = 0;
    // Nothing if the key has had too many events since then to tell. May read the disk.
    virtual std::optional<PastChanges> changes_since(const KeyId&, LedgerMoment) const {
        return {};
    }
    virtual const IdentityState& identity() const = 0;
};

// The key that created `key`; null if the server did so by itself.
const KeyState* creator_of(const KeyRecords& records, const KeyState& key);

// The authority of one of the key's tokens at `now`. Nothing if it has none: the token has ended,
// the key is no admin key, or it is a session or link that is forged or whose origin has ended.
std::optional<Authority> authority_of(const KeyRecords& records, const KeyState& key,
                                      const Digest& token, Timestamp now);

// What a company's key grants to one of its customers.
struct PortalGrant {
    std::string workspace;
    KeyId by;                    // the admin key or session that opened it
    std::uint64_t revision = 0;  // of that key
    Timestamp ends{};
    OwnerBounds bounds;
};

// Nothing once the grant has ended, or its key has changed or ended.
std::optional<Authority> authority_of(const KeyRecords& records, const PortalGrant& grant,
                                      Timestamp now);

// When a portal session was opened. The seq is exact, and the time may be up to an hour too early.
LedgerMoment opening_of(const Authority& session);
// Whether the customer is closed, or may have been since then. A reopening revives no session.
bool was_closed_since(const KeyRecords& records, const KeyState& customer, LedgerMoment opened);

// Resolves the same credential again, for whatever acts some time after it was authenticated.
std::optional<Authority> current_authority(const KeyRecords& records, const Authority& earlier,
                                           Timestamp now);

// Whether a key with these attributes is within the environments, resources and scopes of `bounds`.
// If not, the result names the field to blame, as a JSON Pointer, and its value.
struct OutOfBounds {
    std::string pointer;
    std::vector<std::string> value;
};
std::optional<OutOfBounds> out_of_bounds(const OwnerBounds& bounds,
                                         const WorkspaceDocument& workspace,
                                         const std::string& environment,
                                         const std::optional<Resource>& resource,
                                         const std::vector<std::string>& scopes);

// A session that names an account or resources is for one part of the owner's business.
bool reaches_whole_environment(const OwnerBounds& bounds, const std::string& name);
// Statements and caps concern all of a customer's keys, except free ones.
bool reaches_whole_bill(const OwnerBounds& bounds, const WorkspaceDocument& workspace);

// What a caller may know of a key. Reads and changes both ask this.
enum class Sight : std::uint8_t {
    hidden,     // a customer never learns that another owner's key exists
    forbidden,  // of another workspace, or outside a portal session's environments or resources
    visible
};
Sight sight_of(const Authority& authority, const KeyState& key);

// Whether a caller that is bound to the workspace may read the whole event. Some events are filed
// under `system` although they name keys of any workspace.
bool is_within_workspace(const Event& event, std::string_view workspace);

}}  // namespace keyledger::ledger
