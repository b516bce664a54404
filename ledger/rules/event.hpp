#pragma once
// The facts that the ledger keeps. Each is past: nothing here can be refused.

#include "ledger/base/bytes.hpp"
#include "ledger/base/sparse.hpp"
#include "ledger/base/time.hpp"
#include "ledger/base/wide_variant.hpp"
#include "ledger/rules/edge_facts.hpp"
#include "ledger/rules/event_kind.hpp"
#include "ledger/rules/identity.hpp"
#include "ledger/rules/key_state.hpp"
#include "ledger/rules/notice_facts.hpp"
#include "ledger/rules/request_facts.hpp"
#include "ledger/rules/retention_facts.hpp"
#include "ledger/rules/review_facts.hpp"
#include "ledger/rules/setup_facts.hpp"
#include "ledger/rules/statement_facts.hpp"
#include "ledger/rules/workspace.hpp"
#include "ledger/values/erasable.hpp"
#include "ledger/values/held_units.hpp"
#include "ledger/values/outcome.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace keyledger { inline namespace ledger {

enum class StreamKind : std::uint8_t { ledger, key, uses, audit };

// What an event belongs to: a key's stream, or one of the three that there is one of.
struct Stream {
    StreamKind kind = StreamKind::ledger;
    KeyId key;  // for a key's stream
    friend bool operator==(const Stream&, const Stream&) = default;
};

enum class ActorKind : std::uint8_t { system, admin_key };

// The person or workload behind a session.
struct ActingIdentity {
    KeyId id;
    Origin kind = Origin::person;
    // Events don't store the name, so that an erasure needn't visit them. See name_actor().
    std::string name{};
    friend bool operator==(const ActingIdentity&, const ActingIdentity&) = default;
};

struct Actor {
    ActorKind kind = ActorKind::system;
    KeyId id;  // of an admin key
    Erasable address;
    std::optional<ActingIdentity> identity{};
    friend bool operator==(const Actor&, const Actor&) = default;
};

// A check with an Idempotency-Key that shares its event with others
// (docs/contributing/forwarding.md).
struct SharedCheck {
    Digest slot{}, request{};    // as below
    std::uint64_t claim = 0;     // of the attempt that was charged
    std::uint64_t position = 0;  // in its batch
    friend bool operator==(const SharedCheck&, const SharedCheck&) = default;
};

// What lets a repeated request be known again. In the first event of those that a command caused.
struct Idempotency {
    Digest slot{};     // SHA-256 over caller, method, path and the Idempotency-Key
    Digest request{};  // SHA-256 of the body; since format 3 behind the key and a line break
    std::vector<SharedCheck> checks{};  // only in the event of a batch of checks, since format 6
    friend bool operator==(const Idempotency&, const Idempotency&) = default;
};

struct Envelope {
    std::uint64_t seq = 0;
    Uuid id{};
    Timestamp time{};  // given by the sequencer, never before the last one's
    std::string workspace;
    Stream stream;
    std::uint64_t stream_revision = 0;  // from 1
    Digest previous{};  // leaf hash of the stream's event before it; zero for the first
    Actor actor;
    std::string request_id;
    Erasable reason;
    std::optional<Idempotency> idempotency;
    // How many events the command caused, in the first of them; else 0.
    std::uint32_t command_events = 1;
    friend bool operator==(const Envelope&, const Envelope&) = default;
};

struct WorkspaceCreated {
    static constexpr EventKind event_kind{
        .name = "WorkspaceCreated", .format = 1, .confined = true};
    WorkspaceDocument document;
    friend bool operator==(const WorkspaceCreated&, const WorkspaceCreated&) = default;
};

struct WorkspaceChanged {
    static constexpr EventKind event_kind{
        .name = "WorkspaceChanged", .format = 1, .confined = true};
    WorkspaceDocument before, after;
    friend bool operator==(const WorkspaceChanged&, const WorkspaceChanged&) = default;
};

struct KeyCreated {
    static constexpr EventKind event_kind{
        .name = "KeyCreated", .format = 1, .notice = NoticeType::created};
    KeyId key;
    std::string environment;
    StatedSettings settings;
    std::vector<std::string> scopes;
    Origin origin = Origin::minted;
    Digest digest{};
    std::string hint;
    std::string old_hash{};  // a recipe (ledger/values/old_hash.hpp); `digest` is then a stand-in
    std::optional<KeyPast> past{};
    friend bool operator==(const KeyCreated&, const KeyCreated&) = default;
};

struct KeyScoped {
    static constexpr EventKind event_kind{
        .name = "KeyScoped", .format = 1, .notice = NoticeType::updated, .changes = "scopes"};
    KeyId key;
    std::vector<std::string> before, after;
    friend bool operator==(const KeyScoped&, const KeyScoped&) = default;
};

// The settings that did not change are empty in both `before` and `after`.
struct KeyChanged {
    static constexpr EventKind event_kind{
        .name = "KeyChanged", .format = 1, .notice = NoticeType::updated};
    KeyId key;
    std::uint32_t changed = 0;  // bit 1 << Setting
    StatedSettings before, after;
    std::int64_t window = 0;  // if it sets a calendar quota: the end of the current window
    // The quota that a plan gives the key, where it has none of its own. Only changes of
    // `limit_settings` state these.
    std::optional<QuotaLimit> plan_quota_before{}, plan_quota_after{};
    // Set if an account's owner changes. Older programs would take it for a key of that owner.
    bool of_account = false;
    // If it starts a customer's next plan: the end of the period, which is before the event.
    std::optional<Timestamp> effective_at{};
    // Since format 6: the debt of a quota without a window, which returns with that quota. It is
    // stated here, because retention removes the recount.
    std::uint64_t resting_debt = 0;
    bool has(Setting setting) const { return (changed >> static_cast<unsigned>(setting)) & 1U; }
    // Whether it changes the quota in force. If so, the next two say how.
    bool changes_quota() const {
        return has(Setting::quota) || plan_quota_before != plan_quota_after;
    }
    const auto& quota_before() const { return before.quota ? before.quota : plan_quota_before; }
    const auto& quota_after() const { return after.quota ? after.quota : plan_quota_after; }
    friend bool operator==(const KeyChanged&, const KeyChanged&) = default;
};

struct KeyRotated {
    static constexpr EventKind event_kind{
        .name = "KeyRotated", .format = 1, .notice = NoticeType::rotated, .changes = "secrets"};
    KeyId key;
    std::uint32_t version = 0;  // of the new secret
    Digest digest{};
    std::string hint;
    // Older secrets end then at the latest; the event's time for "at once".
    Timestamp older_valid_until{};
    friend bool operator==(const KeyRotated&, const KeyRotated&) = default;
};

// A token that was imported with another system's hash was used, and now has its SHA-256.
struct KeyRehashed {
    static constexpr EventKind event_kind{
        .name = "KeyRehashed", .format = 4, .notice = NoticeType::updated, .changes = "oldHash",
        .changes_terms = false};
    KeyId key;
    Digest digest{};
    Digest proof{};  // hashes to the stand-in that `digest` replaces
    friend bool operator==(const KeyRehashed&, const KeyRehashed&) = default;
};

struct KeySuspended {
    static constexpr EventKind event_kind{
        .name = "KeySuspended", .format = 1, .notice = NoticeType::suspended};
    KeyId key;
    // Makes the event unreadable for older programs, which would let the account's keys work.
    bool of_account = false;
    bool unused = false;  // the server did it, under `suspendUnusedAfter`
    friend bool operator==(const KeySuspended&, const KeySuspended&) = default;
};

struct KeyResumed {
    static constexpr EventKind event_kind{
        .name = "KeyResumed", .format = 1, .notice = NoticeType::resumed};
    KeyId key;
    friend bool operator==(const KeyResumed&, const KeyResumed&) = default;
};

struct KeyRevoked {
    static constexpr EventKind event_kind{
        .name = "KeyRevoked", .format = 1, .notice = NoticeType::revoked};
    KeyId key;
    friend bool operator==(const KeyRevoked&, const KeyRevoked&) = default;
};

// Units are added to the key's quota. They outlast its window, and leave its limit alone.
struct KeyCredited {
    static constexpr EventKind event_kind{
        .name = "KeyCredited", .format = 3, .notice = NoticeType::updated, .changes = "credits",
        .changes_terms = false};
    KeyId key;
    std::uint64_t units = 0;
    std::uint64_t withdrawn = 0;  // unspent credits that are taken back; then `units` is 0
    std::uint64_t spent = 0;  // since format 6: those that pay a debt, unless it is a customer's
    std::string meter{};  // empty for the credits of `quota`; otherwise a row states the balance
    std::int64_t net_units() const { return static_cast<std::int64_t>(units - withdrawn); }
    friend bool operator==(const KeyCredited&, const KeyCredited&) = default;
};

// What a customer's row adds to their statement.
struct BilledUse {
    std::string environment{};  // of the key; empty for a charge or refund to the customer itself
    std::uint64_t checks = 0, units = 0;
    std::uint32_t refunded = 0;       // units of the current billing period
    std::uint32_t refunded_late = 0;  // units of earlier ones
    // Since format 6: what the row adds to the units that credits paid, and to those that nothing
    // covered. The plan has the rest. A row that pays a debt has only these.
    bool has_split = false;
    std::int64_t from_credits = 0, overage = 0;
    // Set if a refund has named a key of another environment than that of the units that it takes:
    // that key's environment, or "*" for the customer itself.
    std::string refunded_to{};
    // In these two, the customer itself has the empty environment.
    std::string named_environment() const {
        if (refunded_to.empty()) return environment;
        return refunded_to == "*" ? std::string() : refunded_to;
    }
    void name_environment(const std::string& named) {
        if (named != environment && (refunded > 0 || refunded_late > 0))
            refunded_to = named.empty() ? std::string("*") : named;
    }
    friend bool operator==(const BilledUse&, const BilledUse&) = default;
};

// Checks of one key that look alike, folded into one row. Rows with a count of 0 charge, refund or
// pay units: typed_row.hpp tells their meanings apart.
struct UseRow {
    KeyId key;
    std::uint32_t secret_version = 0;
    Outcome outcome = Outcome::valid;
    std::string scope;     // the scopes asked for, comma-separated; "other" for the rows too many
    std::string resource;  // "kind/id", allowed checks only
    Erasable address;      // only with usage.detail = each
    std::uint32_t count = 0;
    std::uint32_t spent = 0;  // how many of them the rate window counted
    std::uint64_t cost = 0;   // in units; taken from the quota, in a flush only if `charged`
    Timestamp first{}, last{};
    std::uint64_t total = 0;     // the key's running total after this row
    std::uint64_t prev_seq = 0;  // the key's event before it, of any kind
    std::int64_t window = 0;     // of a calendar quota: the end of the window
    QuotaBalance balance{};      // after a charge, so that a repeat gets the same answer
    // A refund is a charge of 0 that gives units back, `recredited` of them to credits or a debt.
    std::uint32_t refunded = 0, recredited = 0;
    // A node allowed these checks from an overdraft, so the quotas are charged from this row. All
    // of them were made in the same window of each quota. Accounts' rows in a flush have it too.
    bool overdrawn = false;
    // The leader sets the rest. `charged`: the key's own quota pays, in the window whose number is
    // `window`, and `beyond_limit` of the cost didn't fit into that window's limit.
    bool charged = false;
    std::uint64_t beyond_limit = 0;
    std::uint64_t excess = 0;  // what neither limit nor credits covered, of the key or its account
    std::uint32_t unrestored = 0;  // the part of `refunded` that the quota doesn't get back
    std::optional<BilledUse> billed{};  // only in rows of customers
    bool derived = false;  // the token was derived from the secret; not marked before format 5
    // Since format 6. Each type in typed_row.hpp that has a time says what it means there.
    Timestamp used_at{};
    // Since format 6, and never with `billed`: the credits that it spends or gets back, and what it
    // takes off the debt that has rested since `used_at`. Summaries keep both for recounts.
    std::int64_t credits_spent = 0, debt_refunded = 0;
    Sparse<RowMeters> meters{};  // since format 6
    bool is_of_removed_day() const { return (cost > 0 || count > 0) && used_at > last; }
    bool is_valid_check() const { return outcome == Outcome::valid && count > 0; }
    // Whether it counts towards the last use of the key and its token.
    bool is_use() const { return counts_as_use(outcome) && count > 0; }
    friend bool operator==(const UseRow&, const UseRow&) = default;
};

// Who counted the uses: a node, one of its starts, and that start's how-manieth flush.
struct FlushTag {
    std::uint64_t node = 0, boot = 0, number = 0;
    friend bool operator==(const FlushTag&, const FlushTag&) = default;
};

struct KeysUsed {
    static constexpr EventKind event_kind{.name = "KeysUsed", .format = 1};
    FlushTag flush;  // number 0: not a flush, but a use that was committed before its answer
    std::vector<UseRow> rows;
    // A charge or refund has an event of its own.
    bool is_charge() const { return flush.number == 0 && !rows.empty() && rows.front().count == 0; }
    friend bool operator==(const KeysUsed&, const KeysUsed&) = default;
};

// Uses that a node had answered, and that may be missing, between two moments.
struct UsageGap {
    static constexpr EventKind event_kind{.name = "UsageGap", .format = 1, .confined = true};
    std::uint64_t node = 0, boot = 0;
    Timestamp from{}, until{};
    friend bool operator==(const UsageGap&, const UsageGap&) = default;
};

struct LedgerStarted {
    static constexpr EventKind event_kind{.name = "LedgerStarted", .format = 1, .confined = true};
    std::uint64_t node = 0, boot = 0;
    std::string version;
    friend bool operator==(const LedgerStarted&, const LedgerStarted&) = default;
};

struct LedgerStopped {
    static constexpr EventKind event_kind{.name = "LedgerStopped", .format = 1, .confined = true};
    std::uint64_t node = 0, boot = 0;
    friend bool operator==(const LedgerStopped&, const LedgerStopped&) = default;
};

// The ledger's history was read, by the envelope's actor. Reads that differ only in where they
// began and ended are one event an hour, beside the first of them (ReadBatcher, in replication).
struct HistoryRead {
    static constexpr EventKind event_kind{.name = "HistoryRead", .format = 1};
    std::string route;         // as http/openapi.yaml has it
    KeyId of_key;              // the one key that was asked for; all zero if none was
    std::string of_workspace;  // the one workspace that was asked for
    std::string filter;        // what else was: "name=value&...", without what names a person
    std::uint64_t from = 0, until = 0;  // which seqs it could show, both inclusive
    std::uint64_t events = 0;           // shown, as far as is known
    std::uint64_t count = 0;            // reads that the event speaks of
    Timestamp first{}, last{};          // when they were
    friend bool operator==(const HistoryRead&, const HistoryRead&) = default;
};

// The heads of all keys' streams as of `at_seq`: the root of an RFC 9162 tree over (key id,
// revision, seq of its newest event of any kind), sorted.
struct StreamHeadsSealed {
    static constexpr EventKind event_kind{
        .name = "StreamHeadsSealed", .format = 1, .confined = true};
    Digest root{};
    std::uint64_t keys = 0;
    std::uint64_t at_seq = 0;
    friend bool operator==(const StreamHeadsSealed&, const StreamHeadsSealed&) = default;
};

// From here on checkpoints are signed with another key. Both as verifier keys (signed_note.hpp).
struct LogKeyRotated {
    static constexpr EventKind event_kind{.name = "LogKeyRotated", .format = 1, .confined = true};
    std::string before, after;
    friend bool operator==(const LogKeyRotated&, const LogKeyRotated&) = default;
};

// From here on, only this Ed25519 key verifies derived tokens. With all zeros, no key does.
struct TokenKeySet {
    static constexpr EventKind event_kind{.name = "TokenKeySet", .format = 4, .confined = true};
    Digest public_key{};
    friend bool operator==(const TokenKeySet&, const TokenKeySet&) = default;
};

// What the tables come to after `at_seq` (Tables::digest): every replay must come to the same.
struct TablesDigest {
    static constexpr EventKind event_kind{.name = "TablesDigest", .format = 1, .confined = true};
    std::uint64_t at_seq = 0;
    std::array<std::uint8_t, 16> digest{};
    friend bool operator==(const TablesDigest&, const TablesDigest&) = default;
};

// From here on the node is a member of the cluster, or has other addresses. `edge`: it never votes.
struct NodeAdded {
    static constexpr EventKind event_kind{.name = "NodeAdded", .format = 1, .confined = true};
    std::uint64_t node = 0;
    std::string peer, api;  // "host:port", "http://host:port"
    bool edge = false;
    // The verifier key of its cosignatures (signed_note.hpp); empty where it has not said one.
    std::string cosigner{};
    friend bool operator==(const NodeAdded&, const NodeAdded&) = default;
};

// From here on it is none, and never again: its id is not used twice.
struct NodeRemoved {
    static constexpr EventKind event_kind{.name = "NodeRemoved", .format = 1, .confined = true};
    std::uint64_t node = 0;
    friend bool operator==(const NodeRemoved&, const NodeRemoved&) = default;
};

// A node may spend so many units of a key's quota without asking. They count as spent from here on.
struct QuotaLeased {
    static constexpr EventKind event_kind{.name = "QuotaLeased", .format = 2, .confined = true};
    KeyId of_key;
    LeaseTag holder;
    std::uint64_t units = 0;         // beside those that it holds already
    Timestamp until{};               // all that it holds it may spend until then
    std::int64_t window = 0;         // that they are taken from, as KeyUse::quota_window
    std::uint64_t key_revision = 0;  // of the key as it was then: they are for no other
    friend bool operator==(const QuotaLeased&, const QuotaLeased&) = default;
};

// It holds none any more: so many come back, and so many were spent, in uses that are counted as
// all others are.
struct QuotaReturned {
    static constexpr EventKind event_kind{.name = "QuotaReturned", .format = 2, .confined = true};
    KeyId of_key;
    LeaseTag holder;
    std::uint64_t units = 0, spent = 0;
    friend bool operator==(const QuotaReturned&, const QuotaReturned&) = default;
};

// The leader has worked out a quota's balance from the recorded usage, and states it.
struct QuotaRecounted {
    static constexpr EventKind event_kind{.name = "QuotaRecounted", .format = 6, .confined = true};
    KeyId of_key;
    std::int64_t window = 0;  // as KeyUse::quota_window
    std::uint64_t spent = 0;
    std::uint64_t credits = 0, debt = 0;  // at most one of them is set
    std::uint64_t credits_spent = 0;      // in this window
    bool new_windows = false;             // it follows a change of calendar, and not just a payment
    friend bool operator==(const QuotaRecounted&, const QuotaRecounted&) = default;
};

struct AnyFact
    : TypeList<WorkspaceCreated, WorkspaceChanged, KeyCreated, KeyScoped, KeyChanged, KeyRotated,
               KeySuspended, KeyResumed, KeyRevoked, KeysUsed, UsageGap, LedgerStarted,
               LedgerStopped, HistoryRead, StreamHeadsSealed, LogKeyRotated, TablesDigest,
               NodeAdded, NodeRemoved, QuotaLeased, QuotaReturned, RetentionSet, UsageSummarized,
               DetailsRemoved, EventsArchived, ValuesErased, ErasureFinished, WebhookSet,
               NoticeRaised, DeliveriesStated, KeyCredited, KeyRehashed, EdgeGroupSet, EdgeStarted,
               EdgeStopped, UsageReported, FeedSealed, IdentitySet, ReviewOpened, ReviewListed,
               ReviewDecided, ReviewClosed, TokenKeySet, PlanSet, StatementsPosted, RequestAnswered,
               FormatRaised, SettingsStated, QuotaRecounted, EventRemoved> {};
// All but EventRemoved, the last one.
inline constexpr std::size_t stored_kinds = AnyFact::size - 1;

using EventBody = WideVariant<AnyFact>;
extern template class WideVariant<AnyFact>;
bool operator==(const EventBody& one, const EventBody& other);

// A fact of one key's stream.
template <class Fact>
concept OfOneKey = requires(const Fact& fact) {
    fact.key;
};

template <class Fact>
concept KeepsKeyTerms = !OfOneKey<Fact> || !Fact::event_kind.changes_terms;

struct Event {
    Envelope envelope;
    EventBody body;
    friend bool operator==(const Event&, const Event&) = default;
};

const EventKind& event_kind_of(const EventBody& body);

// "KeyCreated", as the event's type is written in answers.
std::string_view type_name(const EventBody& body);

// The key whose stream the event belongs to; null for events of the other streams.
const KeyId* key_of(const EventBody& body);

// The key whose quota the event speaks of; null for all but leases, returns and recounts.
const KeyId* key_of_lease(const EventBody& body);

// The slug of the plan that the event puts its key on; empty if it names none.
std::string_view plan_given_by(const EventBody& body);

}}  // namespace keyledger::ledger
