#pragma once
// What the ledger is asked to do. Each is imperative, and may be refused.

#include "ledger/base/wide_variant.hpp"
#include "ledger/rules/authority.hpp"
#include "ledger/rules/event.hpp"
#include "ledger/rules/member_node.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace keyledger { inline namespace ledger {

inline constexpr std::size_t items_per_command_max = 10'000;

struct CreateWorkspace {
    WorkspaceDocument document;
};

// The merge patch was applied to the document of revision `based_on`; if the workspace has moved
// on, the caller must merge again (Refusal::stale_revision).
struct ChangeWorkspace {
    WorkspaceDocument document;
    std::uint64_t based_on = 0;
};

struct CreatePlan {
    std::string workspace, slug;
    PlanTerms terms;
};
struct ChangePlan {
    std::string workspace, slug;
    PlanTerms terms;
    std::uint64_t based_on = 0;  // as in ChangeWorkspace
};
struct DeletePlan {
    std::string workspace, slug;
};

struct CreateKey {
    KeyId key;
    std::string workspace;
    std::string environment;
    KeySettings settings;
    std::vector<std::string> scopes;
    Origin origin = Origin::minted;
    Digest digest{};
    std::string hint;
    std::optional<std::uint64_t> remaining{};  // in an import: the units left of its quota
    std::string old_hash{};                    // in an import: as in KeyCreated
    std::optional<std::uint64_t> used{};       // in an import: the units used of its quota
    std::optional<KeyPast> past{};             // in an import: what the old system says of it
};

// Makes the owner of an imported key a customer.
struct ImportedCustomer {
    std::size_t item = 0;  // in ImportKeys::keys
    KeySettings settings{};
    std::optional<std::uint64_t> remaining{};
    std::optional<std::uint64_t> used{};
};

// All of them or none.
struct ImportKeys {
    std::string workspace;
    std::vector<CreateKey> keys;
    std::vector<ImportedCustomer> customers{};
    bool is_dry_run = false;
};

struct ImportPreview {
    std::vector<std::string> new_customers{};  // their owners
    std::size_t keys_of_customers = 0;
};

struct ScopeKey {
    KeyId key;
    std::vector<std::string> scopes;
    bool all = false;  // [] is meant, although an empty list grants everything
};

// A field that a patch leaves alone is nothing; one that it clears is empty in `settings`.
struct ChangeKey {
    KeyId key;
    std::uint32_t changed = 0;  // bit 1 << Setting: what the patch names
    KeySettings settings;
};

// Changes the owner's customer. An owner who is none yet becomes one, with their keys and account.
struct SetCustomer {
    enum class Mode : std::uint8_t {
        set,     // also reopens a closed customer
        create,  // Refusal::stale_revision if there is one
        update,  // refused unless there is an open one
    };
    std::string workspace{};
    std::string owner{};
    std::uint32_t changed = 0;  // as in ChangeKey
    KeySettings settings{};
    Mode mode = Mode::set;
};

// Revokes the keys of a customer or another account, and frees its plan.
struct CloseAccount {
    KeyId key;
};

// Makes customers of these owners, and moves their keys' limits to them. One decision covers the
// first few: those in Decision::adoptions.
struct AdoptCustomers {
    std::string workspace{};
    std::vector<std::string> owners{};
    bool merges_limits = false;  // keys with equal limits, but counters of their own, share one
    bool ignores_expiry = false;  // keys that expire are no trial
    bool is_dry_run = false;
};

struct RotateKey {
    KeyId key;
    Digest digest{};
    std::string hint;
    Duration grace{};
};

// All tokens but the current one end now.
struct RetireSecrets {
    KeyId key;
};

// Keys that no longer need it, or whose proof is wrong, are skipped.
struct RehashKeys {
    std::vector<KeyRehashed> keys;
};

struct SuspendKey {
    KeyId key;
};
struct ResumeKey {
    KeyId key;
};
struct RevokeKey {
    KeyId key;
};

// All keys of a workspace with that owner, as tidied() spells it (none, if it is empty: that says
// that a key has no owner); or those named, which must all be the workspace's.
struct RevokeKeys {
    std::string workspace;
    std::optional<std::string> owner;
    std::vector<KeyId> keys;
    bool partial = false;  // the first items_per_command_max of them, where there are more
};

// Suspends or resumes many keys, or sets their expiry. Revoked keys are skipped.
struct UpdateKeys {
    std::string workspace;
    std::vector<KeyId> keys;
    std::optional<bool> suspended{};
    std::optional<Timestamp> expires_at{};  // applies unless `suspended` is set
};

enum class KeyEnding : std::uint8_t { revoke, suspend, retire };

// Ends what a search found for the administrator `key`: all of it, or nothing. The keys exist.
struct Offboard {
    KeyId key;
    std::vector<std::pair<KeyId, KeyEnding>> keys{};
    std::vector<std::pair<EdgeGroupId, Digest>> group_tokens{};
    std::vector<WebhookId> webhooks{};
    // Admin keys that `holders` got after the event `seen_seq` are revoked too, unless `kept`.
    std::uint64_t seen_seq = 0;
    std::vector<KeyId> holders{}, kept{};
    bool is_first = false;  // of its request's commands, so If-Match applies
    // Sign-on rules to remove. One stays if its removal could give somebody more access.
    std::vector<RoleRule> rules{};
};

// A token proves that its sender has it. A digest proves nothing: the ledger shows them all.
enum class Shown : std::uint8_t { digests, tokens };

// Whatever still opens a key with these digests: the key, by its current token; else the older
// token alone. A digest that no key has is passed over.
struct RevokeDigests {
    std::vector<Digest> digests;
    // One for each digest, in place of the submission's; or none.
    std::vector<std::string> reasons{};
    Shown shown = Shown::digests;
};

// A session of the console, or a sign-in link, for the submission's authority (sign_in.hpp).
struct OpenSession {
    KeyId key;
    Digest digest{};
    std::string hint;
    std::string person;  // the name that was typed; nobody has verified it
    bool is_link = false;
    Duration lasts{};  // at most; of a session
};

struct SetIdentity {
    IdentityDocument document;
};

// The server has verified an ID token, and compared its claims with the identity document.
struct SignInPerson {
    std::uint64_t identity_revision = 0;
    std::string subject;
    std::string name, email;  // either may be empty
    std::string fallback_name{};  // for a person who has no name yet
    bool is_email_verified = false;
    bool is_email_unknown = false;  // the provider failed to give the address, or its verification
    bool lacks_userinfo = false;
    bool is_admitted = false;         // all of `require` matches
    std::optional<std::size_t> role;  // the first entry of `roles` that matches
    bool has_overage = false;         // the provider left out claims that decide the role
    OpenSession session;
    // Used at a person's first sign-in. The digest is random.
    KeyId new_person;
    Digest new_digest{};
};

// The server has verified a token, and its claims match the workload's `trust`.
struct SignInWorkload {
    std::uint64_t identity_revision = 0;
    KeyId workload;
    std::uint64_t workload_revision = 0;
    std::string metadata;  // of the session
    OpenSession session;
    bool is_repeat = false;  // its token was already counted against the workload's rate
};

// A check that is decided and committed before its answer: it spends an exact quota, or asked to be
// durable.
struct UseKey {
    Digest digest{};
    std::optional<std::string> workspace;
    std::optional<std::string> environment;
    std::vector<std::string> scopes;
    std::optional<Resource> resource;
    std::optional<Address> address;
    bool record_address = false;  // usage.detail = each
    std::uint64_t cost = 1;
    std::optional<Idempotency> idempotency{};  // for the submission
    std::string origin{};                      // of the web page; empty: none
    std::string repeat_name{};  // the token's digest and the Idempotency-Key, which give the slot
    // Never sent: the node can pay from an overdraft if the leader doesn't answer soon.
    bool has_fallback = false;
    bool derived = false;  // the token was derived from the secret with this digest
    // Its request has passed another check, so it takes no rate limit. `cost` is what remains due.
    bool is_further = false;
    MeterAmounts meters{};  // with those of its scopes, and less what its request has paid
    std::uint32_t paid_meters = 0;  // as in Demand
    // From a stale node: the meters that it takes to list these scopes.
    std::optional<std::vector<std::string>> assumed_meters{};
};

// Takes what work has cost from the key's quota and its account's, below zero if need be.
struct ChargeKey {
    KeyId key;
    std::uint64_t cost = 0;
    MeterAmounts meters{};
};
// A committed check with an Idempotency-Key: the newest charge in its slot, up to the event `seq`.
struct KeyedCheck {
    Digest slot{};
    std::uint64_t seq = 0;
    friend bool operator==(const KeyedCheck&, const KeyedCheck&) = default;
};
// For this long after a check, its receipt can take it back.
inline constexpr Duration receipt_lifetime = std::chrono::minutes(10);
// The check that a receipt takes back.
struct ShownCheck {
    Timestamp time{};
    bool is_recorded = false;           // for certain; otherwise its node may not have reported it
    std::optional<KeyedCheck> keyed{};  // if set, the leader takes time and cost from that charge
    bool is_further = false;            // it has counted nothing on the meter `checks`
};
// Gives back up to `cost` units that the key has used. With a receipt, these are the units of that
// check, and it gives back all of them or none.
struct RefundKey {
    KeyId key;
    std::uint64_t cost = 0;
    std::optional<ShownCheck> receipt{};
    MeterAmounts meters{};
};
struct CreditKey {
    KeyId key;
    std::uint64_t units = 0;
    bool withdraws = false;  // takes back up to that many unspent credits
    std::string meter{};     // empty: `cost`
};

// Moves those of the customers whose next plan is due, and settles the meters of all of them.
struct StartNextPlans {
    std::vector<KeyId> customers;
};

// Recounts keys and accounts of a plan that has too many for the command that changed its windows.
// It is safe to repeat.
struct RecountPlanUsers {
    std::vector<KeyId> keys;
    PlanSet change{};
    std::uint64_t seq = 0;  // of that event
    Timestamp time{};
};

// A node wants to spend units of a key's quota without asking for each. It gets fewer if fewer can
// be spared; and none that it has held before for a key that has changed since.
struct LeaseQuota {
    KeyId key;
    LeaseTag holder;
    std::uint64_t units = 0;
};

// The holder spends no more of what it was leased up to that number, and has spent so many units.
struct ReturnQuota {
    KeyId key;
    LeaseTag holder;
    std::uint64_t spent = 0;
};

// Returns leases in the place of holders that can't. `returns` follows from the events up to
// `read_at`, and concerns that window of the quota.
struct ReclaimQuota {
    KeyId key;
    std::uint64_t read_at = 0;
    std::int64_t window = 0;
    std::vector<QuotaReturned> returns{};
};

// Uses that were counted since the last flush.
struct RecordUses {
    FlushTag flush;
    std::vector<UseRow> rows;  // total and prev_seq are filled in by decide
};

// Where the node's run before this one has not said that it stopped, a gap says which uses may be
// missing. A repeat of either, whose first time nobody heard of, says nothing.
struct RecordStart {
    LedgerStarted start;
};
struct RecordStop {
    LedgerStopped stop;
};

// What the submission's actor has read and requested.
struct RecordHistoryReads {
    std::vector<HistoryRead> reads;
    std::vector<RequestAnswered> requests{};
};

struct SealStreamHeads {
    StreamHeadsSealed heads;
};
// Of a node that is served nothing happens where the ledger names another key than `before` by now:
// two nodes had rotated the same one, and this one takes over the other's.
struct RotateLogKey {
    LogKeyRotated rotated;
    bool whatever_is_named = false;  // the ledger goes on as another log
};
// Nothing happens if the ledger has this key already, or names another log key by now.
struct SetTokenKey {
    Digest public_key{};
    std::string log_key{};  // the verifier key of the log key that it is derived from
};
struct RecordTablesDigest {
    TablesDigest digest;
};

// Nothing happens if the ledger has that format already, or a later one.
struct RaiseFormat {
    std::uint32_t format = ledger_format_oldest_written;  // this one, up to the newest
};
struct RecordSettings {
    SettingsStated stated;
};

// The node becomes a member, or gets other addresses. Nothing happens where it has these.
struct AddNode {
    NodeAdded added;
    // Up to which it reads the ledger (ledger_format.hpp); nothing where who adds it does not know.
    std::optional<std::uint32_t> format{};
};
struct RemoveNode {
    std::uint64_t node = 0;
    // Who votes now, and is there: the ledger alone does not know. Empty: nobody was asked.
    std::vector<SeenVoter> voters{};
};

struct PostStatements {
    std::string workspace{};
    StatementsPosted posted{};
};

struct SetRetention {
    RetentionSet rule;
};
// `decide` fills in what the tables have: the numbers and leases of each key, and the runs.
struct SummarizeUsage {
    UsageSummarized part;
    // Of each row's key, as UsageSummarized::next counts: the part ends early if it gets too long.
    std::vector<std::uint64_t> places;
    Timestamp days_until{};  // the rows state the days before this midnight
};
struct RemoveDetails {
    DetailsRemoved removed;
    // The ledger was made from the events of another one, which had removed them: whatever the rule
    // says now.
    bool is_done = false;
};
struct ConfirmArchive {
    EventsArchived archived;
};

// What somebody has read in a key's events of the time that an owner had it.
struct OwnedKey {
    KeyId key;
    std::uint64_t revision = 0;    // of the key when it was read
    std::vector<ErasedKey> times;  // `until` is 0 where it lasts
    bool is_person = false;
    bool is_member = false;  // it is erased with its account, whichever owner it has
};
// What becomes of keys that an owner still has, and that may work.
enum class ErasedKeys : std::uint8_t { refused, revoked, kept };
// Refused if a key has changed since it was read.
struct EraseValues {
    std::string owner;                    // as tidied() spells it; empty: of whoever it was
    std::vector<std::string> workspaces;  // where the owner may have keys
    std::vector<OwnedKey> keys;
    ErasedKeys living = ErasedKeys::refused;
    std::vector<ErasedValue> values{};  // beyond those of `keys`
    std::string session_marks{};        // erasure.hpp; without them, all portal sessions end
};
struct FinishErasure {
    ErasureFinished finished;
};

// It gets the notices that follow its own event.
struct CreateWebhook {
    WebhookSet webhook;
};
// What is not given stays as it is.
struct ChangeWebhook {
    WebhookId webhook;
    std::optional<std::string> url;
    std::optional<NoticeTypes> types;
    std::optional<std::uint64_t> after;
    // The stored URL that `url` was made from. The command is refused if that has changed since.
    std::optional<std::string> url_before{};
    struct NewSecret {
        std::uint32_t log_key = 0;
        std::uint64_t secret_id = 0;
        Duration grace{};
    };
    std::optional<NewSecret> secret{};
    std::optional<std::string> name{};  // an empty one removes the name
};
struct RemoveWebhook {
    WebhookId webhook;
};
struct RaiseNotices {
    std::vector<NoticeRaised> notices;
};
struct UnusedKey {
    KeyId key;
    Timestamp since{};
};
// Skips a key that was used after `since`, or if it, its account or its workspace has changed after
// the event `seen_seq`.
struct HandleUnusedKeys {
    std::string workspace;
    UnusedStep step = UnusedStep::first_warning;
    std::vector<UnusedKey> keys;
    std::uint64_t seen_seq = 0;
};
// Nothing happens if the webhook was removed or restarted meanwhile.
struct StateDeliveries {
    DeliveriesStated deliveries;
};

// `workspaces` may come in any order, here and in ChangeEdgeGroup.
struct CreateEdgeGroup {
    EdgeGroupSet group;
};
// Members that are not given stay as they are.
struct ChangeEdgeGroup {
    EdgeGroupId group;
    std::optional<std::string> name{};
    std::optional<std::vector<std::string>> workspaces{};
    std::optional<std::uint32_t> disclose{};
    std::optional<Digest> token{};
    Duration grace{};  // for the token that `token` replaces
    // A group has room for two tokens, so one must end if a third comes during a grace period.
    enum class Ends : std::uint8_t { older, current };
    std::optional<Ends> ends{};
};
// Also ends the runs of its edges, each with a UsageGap.
struct RemoveEdgeGroup {
    EdgeGroupId group;
};

// Ends an earlier run of the edge with a UsageGap. A repeat does nothing.
struct StartEdge {
    EdgeStarted start;
};
// The ledger has all reports of the run. This and ForgetEdge do nothing unless the run is running.
struct StopEdge {
    std::uint64_t edge = 0, boot = 0;
};
// Ends the run with a UsageGap. Its late reports still count.
struct ForgetEdge {
    std::uint64_t edge = 0, boot = 0;
};
// Tells light edges to drop the restrictions that they have kept since a restore. Its event is a
// WorkspaceChanged of `system` that changes nothing: no other command writes one, and every feed
// carries it.
struct AcceptHistory {};
// One report of an edge, which arrived with the token of `group`.
struct RecordEdgeUses {
    EdgeGroupId group;
    ReportHeader header;
    std::vector<UseRow> rows;
};
struct SealFeeds {
    FeedSealed sealed;
};

// The list and its root are made beforehand, since that may take reading a million keys.
struct OpenReview {
    std::string workspace;
    ReviewOpened opened;
    std::vector<KeyRevision> list;  // sorted by ID
};
// All decisions are made, or none. No key is named twice.
struct DecideReview {
    ReviewId review;
    std::string workspace;  // the review's
    std::vector<KeyDecision> items;
    // The caller reads the history, so that the ledger's thread needn't. If its findings are
    // outdated by an event after `checked_at`, the command is refused as stale.
    std::uint64_t checked_at = 0;
    std::map<KeyId, EffectiveAccess> effective{};  // where it differs from the key's own scopes
};
struct CloseReview {
    ReviewId review;
    std::string workspace;  // the review's
    bool signs = false;
    std::uint64_t checked_at = 0;  // as above
    std::uint64_t reopened = 0;    // how many kept keys had been widened by then
    // Only for `system`: the sign-on rules and edge groups at that event.
    std::vector<RuleEvent> rules{};
    std::map<Uuid, std::uint64_t> rule_revisions{};
    bool are_rules_widened = false;  // since the signer saw them
    // The events that added or widened those rules. Their authors can't sign.
    std::vector<std::uint64_t> rule_edits{};
};

struct AnyCommand
    : TypeList<CreateWorkspace, ChangeWorkspace, CreateKey, ImportKeys, ScopeKey, ChangeKey,
               RotateKey, RetireSecrets, SuspendKey, ResumeKey, RevokeKey, RevokeKeys,
               RevokeDigests, UseKey, RecordUses, RecordStart, RecordStop, RecordHistoryReads,
               SealStreamHeads, RotateLogKey, RecordTablesDigest, AddNode, RemoveNode, LeaseQuota,
               ReturnQuota, SetRetention, SummarizeUsage, RemoveDetails, ConfirmArchive,
               EraseValues, FinishErasure, CreateWebhook, ChangeWebhook, RemoveWebhook,
               RaiseNotices, StateDeliveries, ChargeKey, CreditKey, OpenSession, RehashKeys,
               CreateEdgeGroup, ChangeEdgeGroup, RemoveEdgeGroup, StartEdge, StopEdge, ForgetEdge,
               RecordEdgeUses, SealFeeds, SetIdentity, SignInPerson, SignInWorkload, OpenReview,
               DecideReview, CloseReview, RefundKey, CreatePlan, ChangePlan, StartNextPlans,
               RecountPlanUsers, Offboard, RaiseFormat, RecordSettings, DeletePlan, SetTokenKey,
               HandleUnusedKeys, UpdateKeys, AcceptHistory, PostStatements, ReclaimQuota,
               SetCustomer, CloseAccount, AdoptCustomers> {};

using Command = WideVariant<AnyCommand>;
extern template class WideVariant<AnyCommand>;

// A check that was answered with yes may be answered with no after it: no node may go on with yes
// when this is answered.
bool may_take_away(const Command& command);

// A command with the circumstances that its events will state.
struct Submission {
    Command command;
    std::optional<Authority> authority;  // nothing: the server itself acts
    Actor actor;
    std::string request_id;
    std::string reason;
    std::optional<Idempotency> idempotency;
    std::optional<std::uint64_t> if_match;  // the revision that If-Match names
    bool force = false;
    bool refuses_warnings = false;  // a change that gets a warning is not made
};

}}  // namespace keyledger::ledger
