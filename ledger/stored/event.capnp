# An event as it is hashed and kept, schema 1 (ledger/stored/event_codec.hpp has the frame around it).
# Final: fields and kinds are only ever added, at the end. Bytes once written are never written again.
# The build derives all offsets from this file; event_mapping.hpp pairs each field with a C++ member.
#
# Each event has exactly one spelling, which the reader holds every leaf to:
# - The message is canonical, and has nothing that this schema does not know.
# - No struct has unused bits: numbers are as wide as it takes, so that none can be flipped unseen.
# - What is absent is a null pointer: an optional value, an empty text or list, a digest that is all zero,
#   an erasable value that is empty. A struct that must be there is never null, even if all in it is zero.
# - A digest is 32 bytes. Times are milliseconds since the epoch. A key id is its UUID in two halves, big
#   end first. Enumerations are numbers, append-only, as they stand in the C++ headers named beside them.
# - Data named `meters` is a record of ledger/base/fields.hpp, with each number in its shortest form.
#
# An erasable value stands here as its commitment, SHA-256(salt || value); "erasable N" is its ordinal in
# `personal`. The ordinals so far are 1 to 10.

@0x999cf4ca0f50f06f;

using Cxx = import "/capnp/c++.capnp";
$Cxx.namespace("keyledger::stored");

struct Event {
  seq @0 :UInt64;
  idHigh @1 :UInt64;  # a UUIDv7
  idLow @2 :UInt64;
  time @3 :Int64;
  streamRevision @4 :UInt64;
  commandEvents @5 :UInt32;
  streamKind @6 :UInt8;  # StreamKind, ledger/rules/event.hpp; `key` exactly if the body is a key's
  actorKind @7 :UInt8;   # ActorKind, ledger/rules/event.hpp
  # Here stands the number of the body's kind, 16 bits.
  streamKeyHigh @8 :UInt64;  # the key that the body speaks of; zero in other streams
  streamKeyLow @9 :UInt64;
  actorIdHigh @10 :UInt64;
  actorIdLow @11 :UInt64;

  workspace @12 :Text;
  previous @13 :Data;  # leaf hash of the stream's event before this one
  requestId @14 :Text;
  actorAddress @15 :Data;  # erasable 1
  reason @16 :Data;        # erasable 2
  idempotency @17 :Idempotency;

  body :union {
    workspaceCreated @18 :WorkspaceCreated;
    workspaceChanged @19 :WorkspaceChanged;
    keyCreated @20 :KeyCreated;
    keyScoped @21 :KeyScoped;
    keyChanged @22 :KeyChanged;
    keyRotated @23 :KeyRotated;
    keySuspended @24 :KeySuspended;
    keyResumed @25 :KeyResumed;
    keyRevoked @26 :KeyRevoked;
    keysUsed @27 :KeysUsed;
    usageGap @28 :UsageGap;
    ledgerStarted @29 :LedgerStarted;
    ledgerStopped @30 :LedgerStopped;
    historyRead @31 :HistoryRead;
    streamHeadsSealed @32 :StreamHeadsSealed;
    logKeyRotated @33 :LogKeyRotated;
    tablesDigest @34 :TablesDigest;
    nodeAdded @35 :NodeAdded;
    nodeRemoved @36 :NodeRemoved;
    quotaLeased @37 :QuotaLeased;
    quotaReturned @38 :QuotaReturned;
    # Since format 3.
    retentionSet @39 :RetentionSet;
    usageSummarized @40 :UsageSummarized;
    detailsRemoved @41 :DetailsRemoved;
    eventsArchived @42 :EventsArchived;
    valuesErased @43 :ValuesErased;
    erasureFinished @44 :ErasureFinished;
    webhookSet @45 :WebhookSet;
    noticeRaised @46 :NoticeRaised;
    deliveriesStated @47 :DeliveriesStated;
    keyCredited @48 :KeyCredited;
    # Since format 4.
    keyRehashed @49 :KeyRehashed;
    edgeGroupSet @50 :EdgeGroupSet;
    edgeStarted @51 :EdgeStarted;
    edgeStopped @52 :EdgeStopped;
    usageReported @53 :UsageReported;
    feedSealed @54 :FeedSealed;
    identitySet @56 :IdentitySet;
    reviewOpened @57 :ReviewOpened;
    reviewListed @58 :ReviewListed;
    reviewDecided @59 :ReviewDecided;
    reviewClosed @60 :ReviewClosed;
    tokenKeySet @61 :TokenKeySet;
    planSet @62 :PlanSet;
    # Since format 5.
    statementsPosted @63 :StatementsPosted;
    requestAnswered @64 :RequestAnswered;
    formatRaised @65 :FormatRaised;
    settingsStated @66 :SettingsStated;
    # Since format 6.
    quotaRecounted @67 :QuotaRecounted;
  }

  actorIdentity @55 :ActorIdentity;  # since format 4
}

struct Idempotency {
  slot @0 :Data;     # a digest
  request @1 :Data;  # a digest
  checks @2 :List(SharedCheck);  # since format 6
}

struct SharedCheck {
  claim @0 :UInt64;
  position @1 :UInt64;
  slot @2 :Data;     # a digest
  request @3 :Data;  # a digest
}

# The kinds of event. A key's event says which key in Event.streamKey alone.

struct WorkspaceCreated {
  document @0 :WorkspaceDocument;
}

struct WorkspaceChanged {
  before @0 :WorkspaceDocument;
  after @1 :WorkspaceDocument;
}

struct KeyCreated {
  origin @0 :UInt64;      # Origin, ledger/rules/key_state.hpp
  settings @1 :Settings;  # name: erasable 3, owner: erasable 4, metadata: erasable 5
  environment @2 :Text;
  digest @3 :Data;
  hint @4 :Text;
  scopes @5 :List(Text);
  resource @6 :Resource;
  notBefore @7 :Moment;
  oldHash @8 :Text;  # since format 4; a recipe, ledger/values/old_hash.hpp
  past @9 :KeyPast;  # since format 8
}

struct KeyPast {
  neverUsed @0 :UInt64;
  createdAt @1 :Moment;
  lastUsedAt @2 :Moment;
  hint @3 :Text;
}

struct KeyScoped {
  before @0 :List(Text);
  after @1 :List(Text);
}

struct KeyChanged {
  changed @0 :UInt64;   # bit 1 << Setting, ledger/rules/key_fields.hpp
  before @1 :Settings;  # name: erasable 6, owner: erasable 7, metadata: erasable 8
  after @2 :Settings;   # name: erasable 3, owner: erasable 4, metadata: erasable 5
  window @3 :Int64;     # since format 3; if it sets a calendar quota: when the current window ends
  # Since format 4: the quota that a plan gives the key, where it has none of its own.
  planQuotaBefore @4 :QuotaLimit;
  planQuotaAfter @5 :QuotaLimit;
  ofAccount @6 :UInt64;  # since format 4; 1 if it changes the owner of an account
  effectiveAt @7 :Moment;  # since format 5; if it starts a next plan: the end of the period
  restingDebt @8 :UInt64;  # since format 6; of a quota without a window, until that quota returns
}

struct KeyRotated {
  version @0 :UInt64;
  olderValidUntil @1 :Int64;
  digest @2 :Data;
  hint @3 :Text;
}

struct KeyRehashed {
  digest @0 :Data;
  proof @1 :Data;
}

struct KeySuspended {
  ofAccount @0 :UInt64;  # since format 4; 1 if an account is suspended
  unused @1 :UInt64;  # since format 4; 1 under `suspendUnusedAfter`
}

struct KeyResumed {}

struct KeyRevoked {}

struct KeyCredited {
  units @0 :UInt64;
  withdrawn @1 :UInt64;  # since format 5; credits that are taken back, if `units` is 0
  spent @2 :UInt64;      # since format 6; the units that pay a debt, unless it is a customer's
  meter @3 :Text;        # since format 6; null for the credits of `quota`
}

struct KeysUsed {
  node @0 :UInt64;
  boot @1 :UInt64;
  number @2 :UInt64;
  rows @3 :List(UseRow);
}

struct UsageGap {
  node @0 :UInt64;
  boot @1 :UInt64;
  from @2 :Int64;
  until @3 :Int64;
}

struct LedgerStarted {
  node @0 :UInt64;
  boot @1 :UInt64;
  version @2 :Text;
}

struct LedgerStopped {
  node @0 :UInt64;
  boot @1 :UInt64;
}

struct HistoryRead {
  ofKeyHigh @0 :UInt64;  # zero if not of one key
  ofKeyLow @1 :UInt64;
  from @2 :UInt64;
  until @3 :UInt64;
  events @4 :UInt64;
  count @5 :UInt64;
  first @6 :Int64;
  last @7 :Int64;
  route @8 :Text;
  ofWorkspace @9 :Text;
  filter @10 :Text;
}

struct RequestAnswered {
  ofKeyHigh @0 :UInt64;  # zero if the request named no key
  ofKeyLow @1 :UInt64;
  status @2 :UInt32;
  secretVersion @3 :UInt32;
  count @4 :UInt64;
  first @5 :Int64;
  last @6 :Int64;
  method @7 :Text;
  route @8 :Text;
  credential @9 :Text;
  cause @10 :Text;
  ofWorkspace @11 :Text;
  target @12 :Text;
}

struct StreamHeadsSealed {
  keys @0 :UInt64;
  atSeq @1 :UInt64;
  root @2 :Data;  # a digest
}

struct LogKeyRotated {
  before @0 :Text;
  after @1 :Text;
}

struct TablesDigest {
  atSeq @0 :UInt64;
  digestHigh @1 :UInt64;
  digestLow @2 :UInt64;
}

struct NodeAdded {
  node @0 :UInt64;
  edge @1 :UInt64;  # 0 or 1
  peer @2 :Text;
  api @3 :Text;
  cosigner @4 :Text;
}

struct NodeRemoved {
  node @0 :UInt64;
}

struct QuotaLeased {
  ofKeyHigh @0 :UInt64;
  ofKeyLow @1 :UInt64;
  node @2 :UInt64;
  boot @3 :UInt64;
  number @4 :UInt64;
  units @5 :UInt64;
  until @6 :Int64;
  keyRevision @7 :UInt64;
  window @8 :Int64;  # its number, counted from the epoch, or the end of a calendar window; 0 if there is none
}

struct QuotaReturned {
  ofKeyHigh @0 :UInt64;
  ofKeyLow @1 :UInt64;
  node @2 :UInt64;
  boot @3 :UInt64;
  number @4 :UInt64;
  units @5 :UInt64;
  spent @6 :UInt64;
}

struct QuotaRecounted {
  ofKeyHigh @0 :UInt64;
  ofKeyLow @1 :UInt64;
  window @2 :Int64;  # as in QuotaLeased
  spent @3 :UInt64;
  credits @4 :UInt64;
  debt @5 :UInt64;          # never together with `credits`
  creditsSpent @6 :UInt64;  # in this window
  newWindows @7 :UInt64;    # 1 if it follows a change of calendar
}

struct RetentionSet {
  uses @0 :Int64;   # milliseconds; 0: for ever
  reads @1 :Int64;  # likewise
  needsArchive @2 :UInt64;  # 0 or 1
}

struct UsageSummarized {
  first @0 :UInt64;
  next @1 :UInt64;
  rows @2 :List(StatedUse);
  runs @3 :List(StatedRun);
}

struct DetailsRemoved {
  details @0 :UInt64;  # Details, ledger/rules/retention_facts.hpp
  until @1 :UInt64;
  before @2 :Int64;
}

struct EventsArchived {
  until @0 :UInt64;
  label @1 :Text;
}

struct ValuesErased {
  keys @0 :List(ErasedKey);
  values @1 :List(ErasedValue);  # since format 4
}

struct ErasureFinished {
  node @0 :UInt64;
  until @1 :UInt64;
}

struct WebhookSet {
  idHigh @0 :UInt64;
  idLow @1 :UInt64;
  types @2 :UInt32;   # bit 1 << NoticeType, ledger/rules/event_kind.hpp; 0: it is removed
  logKey @3 :UInt32;  # a key id, as in a verifier key
  url @4 :Data;       # erasable 10
  ofWorkspace @5 :Text;
  after @6 :EventSeq;
  secretId @7 :UInt64;
  olderSecret @8 :OlderWebhookSecret;
  hasHeaders @9 :UInt64;  # 0 or 1; they are part of `url`
  name @10 :Text;
}

struct OlderWebhookSecret {
  logKey @0 :UInt64;
  secretId @1 :UInt64;
  validUntil @2 :Int64;
}

struct NoticeRaised {
  ofKeyHigh @0 :UInt64;
  ofKeyLow @1 :UInt64;
  type @2 :UInt64;  # NoticeType, ledger/rules/event_kind.hpp; from `expiring` on
  moment @3 :Int64;
  level @4 :UInt64;
  limit @5 :UInt64;
  # Since format 6, and only for a named quota.
  limitName @6 :Text;
  meter @7 :Text;
}

struct DeliveriesStated {
  idHigh @0 :UInt64;
  idLow @1 :UInt64;
  startSeq @2 :UInt64;
  cursor @3 :UInt64;
  aside @4 :List(EventSeq);  # may end with receiver_gone_mark, ledger/stored/aside_list.hpp
  givenUp @5 :List(EventSeq);
}

# What the kinds are made of.

# The last words are the ones that are most often zero in all rows of an event: a canonical list leaves
# them out then.
struct UseRow {
  keyHigh @0 :UInt64;
  keyLow @1 :UInt64;
  secretVersion @2 :UInt32;
  count @3 :UInt32;
  first @4 :Int64;
  last @5 :Int64;
  total @6 :UInt64;
  prevSeq @7 :UInt64;
  outcome @8 :UInt32;  # Outcome, ledger/values/outcome.hpp
  spent @9 :UInt32;
  cost @10 :UInt64;
  scope @11 :Text;
  resource @12 :Text;
  address @13 :Data;  # erasable 9, followed by the row's number from 0
  # Since format 3, which also has rows with a count of 0: a charge, or an account's part in a check.
  # Such a row adds 1 to `total`.
  window @14 :Int64;     # of a calendar quota: when the window ends
  remaining @15 :Int64;  # after a charge
  credits @16 :Int64;    # likewise
  # Since format 4. A refund is a charge with a cost of 0 that gives units back.
  refunded @17 :UInt32;
  recredited @18 :UInt32;  # the part of `refunded` that restores credits or lessens a debt
  # Since format 5, and only in a flush.
  overdrawn @19 :UInt32;    # 1 if a node allowed the checks from an overdraft
  charged @20 :UInt32;      # 1 if this key's or account's quota pays; `window` is then its number
  beyondLimit @21 :UInt64;  # the part of `cost` that didn't fit into that window's limit
  excess @22 :UInt64;       # the part that neither limit nor credits covered, of key or account
  # Since format 5.
  unrestored @23 :UInt32;  # the part of `refunded` that the quota doesn't get back
  billed @24 :UInt32;      # 1 in a customer's row; the rest is what it adds to their statement
  billedChecks @25 :UInt64;
  billedUnits @26 :UInt64;
  billedRefund @27 :UInt32;      # of units of the current billing period
  billedLateRefund @28 :UInt32;  # of units of earlier ones
  environment @29 :Text;
  derived @30 :UInt64;  # 1 if the token was derived from the secret
  # Since format 6. Another value of `billed` would save a word, but look forged to older verifiers.
  hasSplit @31 :UInt64;    # 1 if a billed row says how its units were paid
  fromCredits @32 :Int64;  # what it adds to the units that credits paid
  overage @33 :Int64;      # and to those that nothing covered; unless billed, `debt_refunded`
  usedAt @34 :Int64;       # a refund or payment concerns the newest units up to this time; or 0
  refundedTo @35 :Text;    # the named key's environment if it differs, or "*" for the customer
  meters @36 :Data;        # RowMeters, ledger/values/meter_codec.hpp
}

struct StatedUse {
  keyHigh @0 :UInt64;
  keyLow @1 :UInt64;
  total @2 :UInt64;
  lastSeq @3 :UInt64;
  quotaSpent @4 :UInt64;
  quotaWindow @5 :Int64;
  lastUsedAt @6 :Moment;
  leases @7 :List(StatedLease);
  secrets @8 :List(StatedSecret);
  days @9 :List(DayOfUse);
  credits @10 :Int64;
  beyondLimit @11 :UInt64;  # only in a ledger that has format 4 already
  endedWindow @12 :Int64;   # since format 5: EndedWindow, ledger/rules/key_state.hpp
  endedSpent @13 :UInt64;
  paid @14 :List(PaidDay);  # since format 6
  meters @15 :Data;         # likewise; MeterBalances, ledger/values/meter_codec.hpp
}

struct PaidDay {
  day @0 :UInt32;        # since the epoch
  isOpening @1 :UInt32;  # 1 for units of an opening bill
  fromPlan @2 :Int64;
  fromCredits @3 :Int64;
  overage @4 :Int64;
  usedAt @5 :Int64;  # as in UseRow
  environment @6 :Text;
}

struct StatedLease {
  node @0 :UInt64;
  boot @1 :UInt64;
  number @2 :UInt64;
  units @3 :UInt64;
  keyRevision @4 :UInt64;
  lasts @5 :Int64;   # milliseconds
  window @6 :Int64;  # as in QuotaLeased
}

struct StatedSecret {
  version @0 :UInt64;
  time @1 :Int64;
  seq @2 :UInt64;
}

struct DayOfUse {
  day @0 :UInt32;  # since the epoch
  outcome @1 :UInt32;  # Outcome, ledger/values/outcome.hpp
  count @2 :UInt64;
  cost @3 :UInt64;
  refunded @4 :UInt64;
  excess @5 :UInt64;  # since format 5
}

struct StatedRun {
  node @0 :UInt64;
  boot @1 :UInt64;
  lastFlush @2 :UInt64;
  lastCounted @3 :Int64;
}

struct ErasedKey {
  keyHigh @0 :UInt64;
  keyLow @1 :UInt64;
  from @2 :UInt64;
  until @3 :UInt64;
  lost @4 :UInt64;  # bit 1 << Setting, ledger/rules/key_fields.hpp
}

struct ErasedValue {
  seq @0 :UInt64;
  time @1 :Int64;  # of that event
  ordinal @2 :UInt32;  # never 0
  row @3 :UInt32;
}

struct Settings {
  name @0 :Data;      # erasable, its ordinal is where the settings are used
  owner @1 :Data;     # erasable, likewise
  metadata @2 :Data;  # erasable, likewise
  expiresAt @3 :Moment;
  rateLimit @4 :RateLimit;
  quota @5 :QuotaLimit;
  allowedRanges @6 :List(AddressRange);
  # Since format 3, and in KeyChanged alone: KeyCreated has fields of its own for them.
  resource @7 :Resource;
  notBefore @8 :Moment;
  # Since format 3.
  account @9 :KeyRef;
  allowedOrigins @10 :List(Text);
  trust @11 :WorkloadTrust;  # since format 4
  plan @12 :Text;            # likewise
  billingAnchor @13 :Text;   # likewise; YYYY-MM-DD
  customerSince @14 :Moment;  # since format 5
  closedAt @15 :Moment;       # likewise
  quotaOverride @16 :QuotaOverride;  # likewise
  nextPlan @17 :Text;                # likewise
  nextPlanAt @18 :Moment;            # likewise
  namedLimits @19 :List(NamedLimit);   # since format 6
  overageCaps @20 :List(MeterAmount);  # likewise
}

struct KeyRef {
  keyHigh @0 :UInt64;
  keyLow @1 :UInt64;
}

struct EventSeq {
  next @0 :UInt64;  # the seq plus one: a list of empty structs would have no single spelling
}

struct Moment {
  at @0 :Int64;
}

struct RateLimit {
  limit @0 :UInt64;
  window @1 :Int64;  # milliseconds
}

struct QuotaLimit {
  limit @0 :UInt64;
  window @1 :Int64;  # milliseconds; 0 if there is none
  lease @2 :UInt64;  # 0 or 1
  # Since format 3: both or neither, and only if `window` is 0.
  unit @3 :UInt64;  # CalendarUnit, ledger/values/limits.hpp
  timeZone @4 :Text;
  anchor @5 :UInt64;  # since format 4: Anchor, ledger/values/limits.hpp
  overdraft @6 :UInt64;  # since format 5: never together with `lease`
  overage @7 :UInt64;    # since format 7: 10^15 + 1 if it is unlimited
}

# Since format 5. The fields are those of QuotaLimit, but each can stand alone.
struct QuotaOverride {
  parts @0 :UInt64;  # which are stated: QuotaPart, ledger/values/quota_override.hpp
  limit @1 :UInt64;
  window @2 :Int64;
  lease @3 :UInt64;
  unit @4 :UInt64;
  timeZone @5 :Text;
  anchor @6 :UInt64;
  overdraft @7 :UInt64;
  overage @8 :UInt64;  # since format 7, like its bit in `parts`
}

# Since format 6. Its size and windows are stated as in QuotaOverride.
struct NamedLimit {
  parts @0 :UInt16;  # which a customer states: LimitPart, ledger/values/named_limit.hpp; 0 in a plan
  kind @1 :UInt8;    # LimitKind, likewise
  perKey @2 :UInt8;  # 0 or 1
  unit @3 :UInt16;
  anchor @4 :UInt16;
  limit @5 :UInt64;
  window @6 :Int64;
  overdraft @7 :UInt64;
  overage @8 :UInt64;  # 10^15 + 1 if it is unlimited
  name @9 :Text;       # never null
  meter @10 :Text;
  timeZone @11 :Text;
  except @12 :List(Text);
}

struct MeterAmount {
  units @0 :UInt64;
  meter @1 :Text;  # never null
}

# IPv4 stands as IPv4-mapped IPv6.
struct AddressRange {
  baseHigh @0 :UInt64;
  baseLow @1 :UInt64;
  prefixBits @2 :UInt64;  # at most 128
}

struct Resource {
  kind @0 :Text;
  id @1 :Text;
}

struct WorkspaceDocument {
  locale @0 :UInt32;       # Locale, ledger/rules/workspace.hpp
  emptyScopes @1 :UInt16;  # EmptyScopes, likewise
  onStale @2 :UInt16;      # OnStale, likewise
  slug @3 :Text;
  name @4 :Text;
  prefix @5 :Text;
  environments @6 :List(Environment);
  scopes @7 :List(ScopeEntry);
  errors @8 :ErrorDialect;
  portal @9 :Portal;       # since format 3
  maxKeyLifetime @10 :Int64;  # since format 3; milliseconds, 0 if there is none
  maxTokenLifetime @11 :Int64;  # since format 4; likewise
  suspendUnusedAfter @12 :Int64;  # since format 4; likewise
  staleFor @13 :Int64;  # since format 5; likewise
  resourceScopes @14 :List(ResourceScopes);  # since format 5
  defaultPlan @15 :Text;  # since format 5
  requireCustomer @16 :UInt64;  # since format 5; 0 or 1; since format 8, 2 if it isn't stated
  tokenFrom @17 :List(TokenPlace);  # since format 6
  meters @18 :List(Meter);          # likewise
}

struct Meter {
  name @0 :Text;  # never null
  scopes @1 :List(Text);
}

struct TokenPlace {
  header @0 :Text;
  scheme @1 :Text;
  query @2 :Text;
}

struct ResourceScopes {
  kind @0 :Text;
  scopes @1 :List(Text);
}

struct Portal {
  origins @0 :List(Text);
  texts @1 :List(NamedText);
  brand @2 :List(NamedText);  # since format 4
  maxGrace @3 :Int64;         # since format 4; milliseconds, 0 if there is none
  statements @4 :UInt64;      # since format 6; 1 hides them, 2 shows them, 0 leaves the default
}

struct Environment {
  name @0 :Text;
  tag @1 :Text;
  rateLimit @2 :RateLimit;
  isFree @3 :UInt64;  # since format 6; 0 or 1
}

struct ScopeEntry {
  name @0 :Text;
  description @1 :Text;
}

struct ErrorDialect {
  contentType @0 :Text;
  body @1 :Text;
  messages @2 :List(NamedText);
  names @3 :List(NamedText);
}

struct NamedText {
  name @0 :Text;
  text @1 :Text;
}

# Light edges, since format 4.

struct EdgeGroupSet {
  idHigh @0 :UInt64;
  idLow @1 :UInt64;
  disclose @2 :UInt64;  # bit 1 << Setting, ledger/rules/key_fields.hpp
  name @3 :Text;
  workspaces @4 :List(Text);  # null if the group is removed
  token @5 :Data;             # a digest
  olderToken @6 :OlderEdgeToken;
}

struct OlderEdgeToken {
  validUntil @0 :Int64;
  digest @1 :Data;
}

struct EdgeStarted {
  edge @0 :UInt64;
  boot @1 :UInt64;
  groupHigh @2 :UInt64;
  groupLow @3 :UInt64;
  publicKey @4 :Data;  # Ed25519, stored like a digest
  name @5 :Text;
  version @6 :Text;
}

struct EdgeStopped {
  edge @0 :UInt64;
  boot @1 :UInt64;
  clean @2 :UInt64;  # 0 or 1
}

struct UsageReported {
  reports @0 :List(ReportHeader);
}

struct ReportHeader {
  edge @0 :UInt64;  # never 0
  boot @1 :UInt64;
  number @2 :UInt64;
  from @3 :Int64;
  until @4 :Int64;
  checks @5 :UInt64;
  rows @6 :Data;  # a digest
  # The two halves of the Ed25519 signature, each stored like a digest.
  signatureR @7 :Data;
  signatureS @8 :Data;
}

struct FeedSealed {
  atSeq @0 :UInt64;
  heads @1 :List(SealedFeed);
}

struct SealedFeed {
  groupHigh @0 :UInt64;
  groupLow @1 :UInt64;
  seq @2 :UInt64;  # never 0
  hash @3 :Data;
}

# People and workloads, since format 4.

struct ActorIdentity {
  keyHigh @0 :UInt64;
  keyLow @1 :UInt64;
  kind @2 :UInt64;  # Origin, ledger/rules/key_state.hpp: a person or a workload
}

struct IdentitySet {
  url @0 :Text;
  sso @1 :SsoSettings;
  issuers @2 :List(TrustedIssuer);
  breakGlass @3 :List(KeyRef);  # never zero
}

struct SsoSettings {
  sessionLifetime @0 :Int64;  # milliseconds
  issuer @1 :Text;
  clientId @2 :Text;
  label @3 :Text;
  scopes @4 :List(Text);
  subjectClaim @5 :Text;
  require @6 :List(ClaimRule);
  roles @7 :List(RoleRule);
}

struct RoleRule {
  claims @0 :List(ClaimRule);  # never null
  role @1 :Text;
  scopes @2 :List(Text);
  workspace @3 :Text;
}

struct ClaimRule {
  isLiteral @0 :UInt64;  # 1 if the value is a JSON number or boolean, else 0
  name @1 :Text;         # never null
  value @2 :Text;
}

struct TrustedIssuer {
  issuer @0 :Text;  # never null
  jwks @1 :Text;    # JSON
}

struct WorkloadTrust {
  sessionLifetime @0 :Int64;  # milliseconds
  issuer @1 :Text;
  audience @2 :Text;
  claims @3 :List(ClaimRule);
}

# Access reviews, since format 4.

struct ReviewOpened {
  idHigh @0 :UInt64;
  idLow @1 :UInt64;
  dueAt @2 :Int64;
  asOf @3 :UInt64;
  count @4 :UInt64;
  name @5 :Text;
  environment @6 :Text;
  scope @7 :Text;
  root @8 :Data;  # a digest
}

struct ReviewListed {
  idHigh @0 :UInt64;
  idLow @1 :UInt64;
  first @2 :UInt64;
  items @3 :List(KeyRevision);
}

struct KeyRevision {
  keyHigh @0 :UInt64;
  keyLow @1 :UInt64;
  revision @2 :UInt64;  # never 0
}

struct ReviewDecided {
  idHigh @0 :UInt64;
  idLow @1 :UInt64;
  number @2 :UInt64;
  items @3 :List(KeyDecision);
  effective @4 :EffectiveAccess;  # since format 5
}

struct EffectiveAccess {
  grants @0 :List(ReviewedGrant);
}

struct ReviewedGrant {
  scopes @0 :List(Text);
  workspace @1 :Text;
  unknown @2 :Text;
}

struct KeyDecision {
  keyHigh @0 :UInt64;
  keyLow @1 :UInt64;
  revision @2 :UInt64;  # never 0
  revokes @3 :UInt64;  # 0 or 1
}

struct ReviewClosed {
  idHigh @0 :UInt64;
  idLow @1 :UInt64;
  isSigned @2 :UInt64;  # 0 or 1
  decisions @3 :UInt64;
  pending @4 :UInt64;
  kept @5 :UInt64;
  revoked @6 :UInt64;
  alreadyRevoked @7 :UInt64;
  rules @8 :List(RuleEvent);  # since format 5
}

struct RuleEvent {
  seq @0 :UInt64;  # never 0
}

struct FormatRaised {
  laterFormat @0 :UInt64;  # since format 6; 0 for format 5, and else greater than 5
}

struct SettingsStated {
  node @0 :UInt64;
  boot @1 :UInt64;
  settings @2 :List(NodeSetting);
}

struct NodeSetting {
  name @0 :Text;
  value @1 :Text;
}

struct TokenKeySet {
  publicKey @0 :Data;  # Ed25519, stored like a digest
}

struct PlanSet {
  revision @0 :UInt64;  # counts the events of this slug in this workspace, from 1
  action @1 :UInt64;    # PlanAction, ledger/rules/plan.hpp
  slug @2 :Text;
  before @3 :PlanTerms;
  after @4 :PlanTerms;
  ends @5 :List(AnchoredEnd);
  recountsOverrides @6 :UInt64;  # since format 5; 0 or 1
}

struct PlanTerms {
  name @0 :Text;
  rateLimit @1 :RateLimit;
  quota @2 :QuotaLimit;
  keyRateLimit @3 :RateLimit;  # since format 5
  namedLimits @4 :List(NamedLimit);  # since format 6
  scopes @5 :PlanScopes;             # likewise; null if it doesn't cap them
}

struct PlanScopes {
  scopes @0 :List(Text);
}

struct AnchoredEnd {
  anchor @0 :UInt64;  # as in QuotaLimit
  window @1 :Int64;   # when the current window ends
}

struct StatementsPosted {
  asOf @0 :UInt64;
  savedUntil @1 :UInt64;
  statements @2 :List(FinalStatement);
  books @3 :List(CustomerBook);
}

struct FinalStatement {
  customerHigh @0 :UInt64;
  customerLow @1 :UInt64;
  previousAsOf @2 :UInt64;
  statement @3 :Statement;
}

struct CustomerBook {
  customerHigh @0 :UInt64;
  customerLow @1 :UInt64;
  finalUntil @2 :Int64;
  finalAsOf @3 :UInt64;
  unit @4 :UInt16;      # CalendarUnit, ledger/values/limits.hpp; never 0
  anchor @5 :UInt16;    # as in QuotaLimit
  isClosed @6 :UInt32;  # 0 or 1
  terms @7 :StatementTerms;
  open @8 :List(Statement);
  # Since format 6.
  hasSplit @9 :UInt32;      # 0 or 1
  isSuspended @10 :UInt32;  # 0 or 1
  expiresAt @11 :Moment;
}

struct Statement {
  from @0 :Int64;
  until @1 :Int64;
  allowed @2 :Int64;
  credits @3 :Int64;
  refunded @4 :Int64;
  excess @5 :Int64;
  isExtra @6 :UInt64;  # 0 or 1
  terms @7 :StatementTerms;
  lines @8 :List(StatementLine);
  # Since format 6.
  planSince @9 :Moment;  # when `terms` began; null if it isn't known how the units were paid
  earlierPlans @10 :List(PlanSpan);
  status @11 :UInt64;  # KeyStatus, ledger/rules/key_state.hpp
  meters @12 :Data;    # a list of MeterLine, ledger/rules/statement_facts.hpp
}

struct PlanSpan {
  from @0 :Int64;
  until @1 :Int64;
  included @2 :Int64;  # -1 for none
  cost @3 :Int64;
  fromCredits @4 :Int64;
  overage @5 :Int64;
  plan @6 :Text;
}

struct StatementTerms {
  included @0 :Int64;  # -1 for none
  plan @1 :Text;
  timeZone @2 :Text;
}

struct StatementLine {
  cost @0 :Int64;
  adjustments @1 :Int64;
  environment @2 :Text;
  # Since format 6: StatementLine, ledger/rules/statement_facts.hpp.
  plan @3 :Text;
  costCredits @4 :Int64;
  costOverage @5 :Int64;
  adjustedCredits @6 :Int64;
  adjustedOverage @7 :Int64;
  costMoved @8 :Int64;
  adjustedMoved @9 :Int64;
}
