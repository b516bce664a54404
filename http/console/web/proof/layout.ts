// The events and fields that this verifier knows. Anything more is of a newer format.

// Each struct of ledger/stored/event.capnp: its name, its words of numbers, and the struct that
// each pointer leads to. The types of events come first, in the order of their numbers.
const LAYOUT = `
WorkspaceCreated 0 WorkspaceDocument
WorkspaceChanged 0 WorkspaceDocument WorkspaceDocument
KeyCreated 1 Settings - - - - Resource Moment - KeyPast
KeyScoped 0 - -
KeyChanged 4 Settings Settings QuotaLimit QuotaLimit Moment
KeyRotated 2 - -
KeySuspended 2
KeyResumed 0
KeyRevoked 0
KeysUsed 3 [UseRow]
UsageGap 4
LedgerStarted 2 -
LedgerStopped 2
HistoryRead 8 - - -
StreamHeadsSealed 2 -
LogKeyRotated 0 - -
TablesDigest 3
NodeAdded 2 - - -
NodeRemoved 1
QuotaLeased 9
QuotaReturned 7
RetentionSet 3
UsageSummarized 2 [StatedUse] [StatedRun]
DetailsRemoved 3
EventsArchived 1 -
ValuesErased 0 [ErasedKey] [ErasedValue]
ErasureFinished 2
WebhookSet 5 - - EventSeq OlderWebhookSecret -
NoticeRaised 6 - -
DeliveriesStated 4 [EventSeq] [EventSeq]
KeyCredited 3 -
KeyRehashed 0 - -
EdgeGroupSet 3 - - - OlderEdgeToken
EdgeStarted 4 - - -
EdgeStopped 3
UsageReported 0 [ReportHeader]
FeedSealed 1 [SealedFeed]
IdentitySet 0 - SsoSettings [TrustedIssuer] [KeyRef]
ReviewOpened 5 - - - -
ReviewListed 3 [KeyRevision]
ReviewDecided 3 [KeyDecision] EffectiveAccess
ReviewClosed 8 [RuleEvent]
TokenKeySet 0 -
PlanSet 3 - PlanTerms PlanTerms [AnchoredEnd]
StatementsPosted 2 [FinalStatement] [CustomerBook]
RequestAnswered 6 - - - - - -
FormatRaised 1
SettingsStated 2 [NodeSetting]
QuotaRecounted 8
Event 10 - - - - - Idempotency - ActorIdentity
Idempotency 0 - - [SharedCheck]
SharedCheck 2 - -
KeyPast 1 Moment Moment -
OlderWebhookSecret 3
UseRow 25 - - - - - -
StatedUse 10 Moment [StatedLease] [StatedSecret] [DayOfUse] [PaidDay] -
PaidDay 5 -
StatedLease 7
StatedSecret 3
DayOfUse 5
StatedRun 4
ErasedKey 5
ErasedValue 3
Settings 0 - - - Moment RateLimit QuotaLimit [AddressRange] Resource Moment KeyRef - WorkloadTrust \
- - Moment Moment QuotaOverride - Moment [NamedLimit] [MeterAmount]
KeyRef 2
EventSeq 1
Moment 1
RateLimit 2
QuotaLimit 7 -
QuotaOverride 8 -
NamedLimit 5 - - - -
MeterAmount 1 -
AddressRange 3
Resource 0 - -
WorkspaceDocument 6 - - - [Environment] [ScopeEntry] ErrorDialect Portal [ResourceScopes] - \
[TokenPlace] [Meter]
Meter 0 - -
TokenPlace 0 - - -
ResourceScopes 0 - -
Portal 2 - [NamedText] [NamedText]
Environment 1 - - RateLimit
ScopeEntry 0 - -
ErrorDialect 0 - - [NamedText] [NamedText]
NamedText 0 - -
OlderEdgeToken 1 -
ReportHeader 6 - - -
SealedFeed 3 -
ActorIdentity 3
SsoSettings 1 - - - - - [ClaimRule] [RoleRule]
RoleRule 0 [ClaimRule] - - -
ClaimRule 1 - -
TrustedIssuer 0 - -
WorkloadTrust 1 - - [ClaimRule]
KeyRevision 3
EffectiveAccess 0 [ReviewedGrant]
ReviewedGrant 0 - - -
KeyDecision 4
RuleEvent 1
NodeSetting 0 - -
PlanTerms 0 - RateLimit QuotaLimit RateLimit [NamedLimit] PlanScopes
PlanScopes 0 -
AnchoredEnd 2
FinalStatement 3 Statement
CustomerBook 6 StatementTerms [Statement] Moment
Statement 8 StatementTerms [StatementLine] Moment [PlanSpan] -
PlanSpan 6 -
StatementTerms 1 - -
StatementLine 8 - -
`;

const rows = LAYOUT.trim()
  .split('\n')
  .map((line) => line.split(' '));
const names = rows.map(([name]) => name);

export const BODIES = names.slice(0, names.indexOf('Event'));

export function shapeOf(name: string): { words: number; targets: string[] } {
  const [, words, ...targets] = rows[names.indexOf(name)];
  return { words: Number(words), targets };
}
