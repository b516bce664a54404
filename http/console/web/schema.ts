// Generated from http/openapi.yaml, which describes each field. Do not edit.

export type AccessDoubt = string;
export type AccessItem = {
  keyId: KeyId;
  name: string | null;
  owner: string | null;
  hint: string | null;
  scope: string | null;
  inPortal?: boolean;
  limitedTo?: Scope[];
  sinceSeq: Seq;
  since: Time;
  actor: Actor;
  reason: string | null;
  from?: Time;
  notBefore?: Time;
  to?: Time;
  resource?: string;
  changedSeq?: Seq;
  changedBy?: KeyId;
  kind?: string;
  holder?: {
    id: KeyId;
    name: string | null;
  };
  boundTo?: string[];
  unknown?: AccessDoubt;
};
export type AccessPage = {
  items: AccessItem[];
  otherWays?: OtherWayIn[];
  nextCursor: NextCursor;
};
export type Actor = {
  kind: "system" | "admin_key" | "anonymous";
  identity?: Identity;
  id: KeyId | null;
  address: string | null;
};
export type AdminRole = {
  name: string;
  scopes: Scopes;
};
export type AdoptedOwner = {
  owner: string;
  result: "adopted" | "already_customer" | "no_keys" | "ambiguous";
  rule?: string;
  detail?: string;
  keys?: number;
  warnings?: ("ips_not_inherited" | "origins_not_inherited" | "portal_unblocked"
    | "keys_keep_limits")[];
  suspended?: boolean;
  plan?: string | null;
  rateLimit?: RateLimit | null;
  quota?: Quota | null;
  remaining?: number;
  credits?: number;
};
export type Adoption = {
  dryRun: boolean;
  items: AdoptedOwner[];
  nextCursor: string | null;
};
export type Anchor = number | string | null;
export type ApiUrl = string;
export type BillingPeriod = {
  from: Time;
  until: Time;
};
export type CheckedCustomer = {
  owner: string | null;
  plan: string | null;
  metadata?: Metadata | null;
  quota?: QuotaState;
};
export type ChosenColumn = {
  name: string;
  field: string;
};
export type ClaimRules = {
  [key: string]: unknown;
};
export type Cluster = {
  clusterId: string;
  term: number;
  format: number;
  leader: string | null;
  self: NodeId;
  member: boolean;
  nodes: {
    id: NodeId;
    role: "leader" | "follower" | "learner";
    edge: boolean;
    api: ApiUrl;
    peer: HostAndPort;
    format: number;
    appliedSeq: number | null;
    lagMs: number | null;
    silentMs?: number | null;
    live: boolean;
    clockAheadMs?: number | null;
    linkProblem?: string | null;
    version?: string | null;
    certificateExpiresAt?: TimeOrNull;
    lastContactAt?: TimeOrNull;
    disk?: {
      freeBytes: number;
      sizeBytes: number;
      oldestWriteSeconds?: number;
      level: "ok" | "low" | "critical";
    } | null;
  }[];
  newestBackupAt?: TimeOrNull;
  requestsSince?: Time;
};
export type Customer = {
  id: KeyId;
  owner: string | null;
  name: string | null;
  status: CustomerStatus;
  plan: Slug | null;
  nextPlan: Slug | null;
  nextPlanAt: TimeOrNull;
  billingAnchor: string | null;
  quota: CustomerQuotaPatch | null;
  rateLimit: RateLimit | null;
  namedLimits?: NamedLimitPatches;
  overageCaps?: OverageCaps;
  metadata: Metadata;
  expiresAt: TimeOrNull;
  limits: CustomerLimits;
  period: BillingPeriod;
  createdAt: Time;
  suspendedAt: TimeOrNull;
  closedAt: TimeOrNull;
  health?: KeyHealth;
  revision: number;
};
export type CustomerLimits = {
  rateLimit: RateLimit | null;
  keyRateLimit: RateLimit | null;
  quota: QuotaState | null;
  namedLimits?: {
    [key: string]: NamedLimitInForce;
  };
  meterCredits?: {
    [key: string]: number;
  };
  scopes?: PlanScopes;
};
export type CustomerQuotaPatch = {
  limit?: number | null;
  window?: QuotaWindow | null;
  timeZone?: TimeZone;
  anchor?: Anchor;
  overdraft?: Overdraft;
  overage?: Overage;
  lease?: boolean | null;
};
export type CustomerStatus = "active" | "suspended" | "expired" | "closed";
export type DeliveryAttempt = {
  delivered: boolean;
  status: number | null;
  error: "bad_status" | "address_not_allowed" | "name_not_resolved" | "connection_failed"
    | "tls_failed" | "timeout" | "invalid_response" | "secret_missing" | "proxy_failed" | null;
  cause?: string | null;
  ms: number;
  time: Time;
};
export type DenialCode = "malformed" | "unknown" | "revoked" | "suspended" | "pending" | "expired"
  | "wrong_workspace" | "wrong_environment" | "ip_not_allowed" | "origin_not_allowed"
  | "wrong_resource" | "insufficient_scope" | "rate_limited" | "quota_exceeded" | "missing";
export type DerivedToken = {
  id: string;
  expiresAt: Time;
};
export type DerivedTokenSettings = {
  maxLifetime: Duration;
};
export type Descendant = {
  kind: "admin_key" | "invitation" | "person" | "workload" | "customer_key" | "edge_group"
    | "webhook" | "identity_edit" | "node" | "widening" | "sign_on_rule";
  id: string | null;
  name: string | null;
  workspace: string | null;
  how: "created" | "imported" | "rotated" | "invited" | "edited" | "portal" | "admitted";
  by: KeyId;
  seq: number;
  time: Time;
  action?: "revoke" | "suspend" | "retire" | "remove" | "keep" | "review";
  obstacle?: "ends_caller" | "beyond_authority" | "last_administrator";
  why?: "would_widen";
};
export type DescendantPage = {
  items: Descendant[];
  nextCursor: NextCursor;
};
export type DialectNames = {
  [key: string]: string;
} | null;
export type DialectTexts = {
  [key: string]: string;
} | null;
export type Digest = string;
export type Disclosed = ("name" | "owner" | "metadata")[] | null;
export type Duration = string;
export type Edge = {
  id: EdgeId;
  name: string | null;
  group: EdgeGroupName;
  groupId: EdgeGroupId;
  boot: string;
  version: string;
  ledgerFormat: number;
  startedAt: Time;
  lastReport: number;
  keepsRestrictions?: boolean;
  reportedUntil: Time;
  state: "current" | "slow" | "silent" | null;
  renewalsFail?: boolean;
  applied: number | null;
  lastContactMs: number | null;
  roundTripMs: number | null;
  reportLagMs?: number | null;
  reportsOverdue?: boolean;
};
export type EdgeGroup = {
  id: EdgeGroupId;
  name: EdgeGroupName;
  workspaces: EdgeWorkspaces;
  disclose: Disclosed;
  token?: string | null;
  tokenId: string;
  olderToken: {
    id: string;
    validUntil: Time;
  } | null;
  revision: number;
  createdAt: Time;
  changedAt: Time;
  edges: number;
};
export type EdgeGroupId = string;
export type EdgeGroupName = string;
export type EdgeId = string;
export type EdgeWorkspaces = Slug[];
export type EmptyScopes = "none" | "all";
export type Environment = {
  name: Name;
  tag: Tag;
  rateLimit?: RateLimit | null;
  free?: boolean | null;
};
export type Erasure = {
  seq: number | null;
  time: TimeOrNull;
  keys: number;
  accounts?: number;
  values?: number;
  unblocks?: KeyId[];
  keptBlocks?: KeyId[];
  remainingCount?: number;
  remaining?: RemainingValue[];
  workingKeys: number | null;
  revoked: number;
  finished: boolean;
  nodes: ErasureNode[];
  absentEdges?: ErasureNode[];
  removedNodes: ErasureNode[];
  feedCopies?: {
    groupId: string;
    name: string;
  }[];
  notErased: string[];
};
export type ErasureNode = {
  id: NodeId;
  api: string;
  finished: boolean;
  outstandingSince: TimeOrNull;
};
export type ErrorDialect = {
  contentType?: string | null;
  body: unknown;
  messages?: DialectTexts;
  names?: DialectNames;
};
export type Event = {
  seq: Seq;
  id: string;
  type: EventType;
  version: number;
  time: Time;
  workspace: string;
  stream: string;
  revision: number;
  actor: Actor;
  requestId: string | null;
  reason: string | null;
  data: {
    [key: string]: unknown;
  };
  leafHash: string;
  erased: string[];
};
export type EventType = "WorkspaceCreated" | "WorkspaceChanged" | "KeyCreated" | "KeyScoped"
  | "KeyChanged" | "KeyRotated" | "KeySuspended" | "KeyResumed" | "KeyRevoked" | "KeysUsed"
  | "UsageGap" | "LedgerStarted" | "LedgerStopped" | "HistoryRead" | "RequestAnswered"
  | "StreamHeadsSealed" | "LogKeyRotated" | "TablesDigest" | "NodeAdded" | "NodeRemoved"
  | "QuotaLeased" | "QuotaReturned" | "IdentitySet" | "FormatRaised" | "SettingsStated"
  | "RetentionSet" | "UsageSummarized" | "DetailsRemoved" | "EventsArchived" | "ValuesErased"
  | "ErasureFinished" | "WebhookSet" | "NoticeRaised" | "DeliveriesStated" | "KeyCredited"
  | "KeyRehashed" | "EdgeGroupSet" | "EdgeStarted" | "EdgeStopped" | "UsageReported" | "FeedSealed"
  | "ReviewOpened" | "ReviewListed" | "ReviewDecided" | "ReviewClosed" | "TokenKeySet" | "PlanSet"
  | "StatementsPosted" | "QuotaRecounted";
export type Explanation = {
  unknown?: AccessDoubt;
  keyId: KeyId;
  at: Time;
  asOf: Seq;
  secretVersion: number;
  code: string;
  spentMeters?: {
    meter: string;
    limitName: string;
    overageCap?: number;
  }[];
  rules: {
    rule: string;
    result: "passed" | "failed" | "not_reached" | "not_asked";
    detail: string | null;
    limit?: "quota" | "account-quota";
    remaining?: number;
    limitName?: string;
    meter?: string;
    overageCap?: number;
    account?: KeyId;
    rateLimit?: RateLimit;
    quota?: Quota;
    plan?: Slug;
    event: {
      seq: Seq;
      type: string;
      time: Time;
      actor: Actor;
      reason: string | null;
      inPortal?: boolean;
    } | null;
  }[];
  recentDenials?: {
    rate_limited?: number;
    quota_exceeded?: number;
  };
  decidedBy: string | null;
};
export type FailedNotice = UndeliveredNotice & {
  attempts: number;
  lastAttempt: DeliveryAttempt | null;
};
export type FoundKeys = {
  items: {
    key: Key | null;
    by?: "id" | "token";
  }[];
};
export type FoundTokens = {
  needsTokens?: boolean;
  items: {
    digest: Digest;
    masked?: boolean;
    derived?: LeakedDerivedToken[];
    candidates?: KeyId[];
    key: Key | null;
    secretVersion?: number | null;
    edgeGroupId?: EdgeGroupId;
    tokenStatus?: KeyStatus;
    usesLast24h?: UsageCounts;
  }[];
};
export type HeaviestKey = {
  keyId: KeyId;
  name: string | null;
  used: number;
};
export type HostAndPort = string;
export type Identity = {
  id: KeyId;
  kind: "person" | "workload";
  name: string | null;
};
export type IdentityDocument = {
  url?: string | null;
  sso?: SsoSettings | null;
  issuers?: TrustedIssuer[] | null;
  breakGlass?: KeyId[] | null;
  revision?: number | null;
  reason?: Reason;
};
export type ImportedTable = {
  problems: string[];
  notices: string[];
  keys?: number;
  skipped?: number;
  thereBefore?: number;
  lines?: number;
  resumedAfter?: number;
  newCustomers?: number;
  leftOut?: number;
  source?: string;
  columns?: TableColumn[];
  sample?: Record<string, never>[];
};
export type Key = {
  id: KeyId;
  workspace: Slug;
  name: string | null;
  environment: Name;
  hint: string | null;
  descendants?: KeyDescendants;
  oldHash?: string;
  beforeImport?: KeyPast;
  scopes: Scopes;
  resource: Resource | null;
  owner: string | null;
  metadata: Metadata;
  status: KeyStatus;
  createdAt: Time;
  notBefore: TimeOrNull;
  expiresAt: TimeOrNull;
  rotatedAt: TimeOrNull;
  suspendedAt: TimeOrNull;
  suspendedFor?: string;
  revokedAt: TimeOrNull;
  lastUsedAt: TimeOrNull;
  expiryRenews?: boolean;
  usesAsOf?: TimeOrNull;
  rateLimit: RateLimit | null;
  quota: QuotaState | null;
  plan?: Slug;
  customerSince?: string;
  closedAt?: string;
  billingAnchor?: string;
  quotaOverride?: CustomerQuotaPatch;
  nextPlan?: Slug;
  nextPlanAt?: Time;
  namedLimits?: KeyNamedLimits;
  overageCaps?: OverageCaps;
  limits?: LimitsInForce;
  allowedIps: string[];
  allowedOrigins?: string[];
  account?: KeyId;
  health?: KeyHealth;
  accountExpiredAt?: Time;
  limitedTo?: Scope[];
  accountClosedAt?: Time;
  accountSuspendedAt?: Time;
  origin?: string;
  role?: string | null;
  trust?: WorkloadTrust;
  secrets: Secret[];
  revision: number;
  seq: Seq;
  customer?: CheckedCustomer;
  derived?: DerivedToken;
};
export type KeyAndToken = {
  key: Key;
  token: string | null;
  fullAccess?: true;
};
export type KeyCounts = {
  active: number;
  suspended: number;
  expired: number;
  revoked: number;
  pending: number;
  expiringIn7d: number;
  unusedFor90d: number;
};
export type KeyDescendants = {
  items: Descendant[];
  complete: boolean;
};
export type KeyHealth = {
  state: "revoked_tried" | "revoked" | "suspended" | "pending" | "expired" | "account_closed"
    | "account_suspended" | "account_expired" | "quota_used_up" | "account_quota_used_up"
    | "refused" | "quota_near" | "account_quota_near" | "old_secret_in_use" | "expiring" | "ok";
  quota?: QuotaShare;
  refusal?: {
    code: DenialCode;
    at: Time;
  };
  account?: {
    name: string | null;
    quota?: QuotaShare;
  };
  refusalsUnknown?: boolean;
};
export type KeyId = string;
export type KeyNamedLimits = {
  [key: string]: NamedLimitPatch & NamedLimitUse;
};
export type KeyPage = {
  items: Key[];
  count?: number;
  counts?: ListCounts;
  nextCursor: NextCursor;
};
export type KeyPast = {
  createdAt: string | null;
  lastUsedAt: string | null;
  neverUsed: boolean;
  hint: string | null;
};
export type KeyStatus = "active" | "suspended" | "expired" | "revoked" | "pending";
export type KeyUsage = UsageCounts & {
  keyId: KeyId;
  lastUsedAt: TimeOrNull;
  detailsFrom?: TimeOrNull;
  items: (UsageCounts & {
    start: Time;
  })[];
  nextCursor: NextCursor;
  groupsSince?: Time;
  groups?: (UsageCounts & {
    secretVersion?: number;
    scope?: string | null;
  })[];
};
export type LeakedDerivedToken = {
  id: string;
  expiresAt: Time;
  keyId: KeyId;
};
export type LimitsInForce = {
  rateLimit: RateLimit | null;
  rateLimitFrom: string | null;
  keyRateLimit?: RateLimit;
  quota: QuotaState | null;
  quotaFrom: string | null;
  namedLimits?: {
    [key: string]: NamedLimitInForce;
  };
  meterCredits?: {
    [key: string]: number;
  };
  scopes?: PlanScopes;
  planRevision: number;
};
export type ListCounts = {
  total: number;
  active: number;
  suspended: number;
  expired: number;
  revoked: number;
  pending: number;
  refused: number | null;
  revokedTried: number | null;
  neverExpires: number;
  fullAccess: number;
  oldSecretInUse: number;
  unusedFor90d: number;
  notRotatedFor180d: number;
  expiringIn7d: number;
  expiringInUse: number;
  quotaNear: number;
  quotaUsedUp: number;
};
export type Locale = "en" | "es";
export type Metadata = {
  [key: string]: unknown;
} | null;
export type Meter = {
  scopes?: Scopes | null;
};
export type MeterName = string;
export type MeterUnits = {
  [key: string]: number;
} | null;
export type Name = string;
export type NamedLimit = {
  kind: "rate" | "quota";
  meter: MeterName;
  limit: number;
  window: string;
  per?: string | null;
  except?: MeterName[] | null;
  timeZone?: TimeZone;
  anchor?: Anchor;
  overdraft?: Overdraft;
  overage?: Overage;
};
export type NamedLimitInForce = NamedLimit & NamedLimitUse;
export type NamedLimitPatch = {
  kind?: string | null;
  meter?: MeterName | null;
  limit?: number | null;
  window?: string | null;
  per?: string | null;
  except?: MeterName[] | null;
  timeZone?: TimeZone;
  anchor?: Anchor;
  overdraft?: Overdraft;
  overage?: Overage;
};
export type NamedLimitPatches = {
  [key: string]: NamedLimitPatch | null;
} | null;
export type NamedLimitState = {
  limit: number;
  remaining: number;
  resetsAt: TimeOrNull;
  credits?: number;
  overage?: Overage;
  overageUsed?: number;
};
export type NamedLimitStates = {
  [key: string]: NamedLimitState;
};
export type NamedLimitUse = {
  used?: number;
  remaining?: number;
  credits?: number;
  overageUsed?: number;
  resetsAt?: TimeOrNull;
};
export type NamedLimits = {
  [key: string]: NamedLimit;
} | null;
export type NextCursor = string | null;
export type NodeId = string;
export type NoticeType = "api_key.created" | "api_key.updated" | "api_key.rotated"
  | "api_key.suspended" | "api_key.resumed" | "api_key.revoked" | "api_key.expiring"
  | "api_key.quota_reached" | "api_key.used_after_end" | "identity.break_glass_used"
  | "review.overdue" | "api_key.unused";
export type OnStale = "deny" | "serve";
export type OtherWayIn = {
  id: string;
  kind: string;
  name: string;
  reason: string | null;
  scope: Scope;
  sinceSeq: Seq;
  since: Time;
  actor: Actor;
  from?: Time;
  to?: Time;
  changedSeq?: Seq;
  changedBy?: KeyId;
  boundTo?: string[];
  unknown?: AccessDoubt;
};
export type Overage = number | string | null;
export type OverageCaps = {
  [key: string]: number | null;
} | null;
export type Overdraft = number | null;
export type Plan = {
  slug: Slug;
  workspace: Slug;
  name: string;
  rateLimit: RateLimit | null;
  keyRateLimit?: RateLimit;
  quota: Quota | null;
  namedLimits?: NamedLimits;
  scopes?: PlanScopes;
  usedBy?: PlanUsers;
  revision: number;
  seq: Seq;
  createdAt: Time;
  changedAt: Time;
};
export type PlanScopes = Scope[] | null;
export type PlanUsers = {
  keys: number;
  accounts: number;
};
export type PlannedRemoval = {
  before: Time;
  until: Seq;
  events: number | null;
} | null;
export type PortalBrand = {
  color?: string | null;
  font?: string | null;
  radius?: string | null;
  logo?: string | null;
  darkLogo?: string | null;
};
export type PortalSession = {
  url: string;
  token: string;
  expiresAt: Time;
  ignored?: string[];
};
export type PortalSettings = {
  origins?: string[] | null;
  texts?: PortalTexts | null;
  maxGrace?: Duration | null;
  statements?: boolean | null;
  brand?: PortalBrand | null;
};
export type PortalTexts = {
  en?: PortalTextsOfLanguage | null;
  es?: PortalTextsOfLanguage | null;
};
export type PortalTextsOfLanguage = {
  [key: string]: string | null;
};
export type Problem = {
  type: string;
  title: string;
  status: number;
  detail: string;
  code: string;
  check?: string;
  rule?: "workspace_not_found" | "key_not_found" | "slug_taken" | "workspace_reserved"
    | "unknown_environment" | "scope_not_in_catalogue" | "environment_in_use" | "document_too_large"
    | "digest_taken" | "key_revoked" | "scopes_would_grant_all" | "last_administrator"
    | "beyond_authority" | "stale_revision" | "idempotency_mismatch" | "too_many_items"
    | "too_many_keys" | "expiry_before_start" | "events_too_large" | "node_not_found"
    | "last_voting_node" | "voters_missing" | "too_many_nodes" | "node_was_removed" | "node_too_old"
    | "upgrade_unfinished" | "owner_has_keys" | "disk_low" | "webhook_not_found"
    | "edge_group_not_found" | "edge_group_name_taken" | "edge_group_has_system"
    | "too_many_edge_groups" | "review_not_found" | "review_closed" | "review_incomplete"
    | "review_not_signed" | "review_too_large" | "too_many_reviews" | "not_in_review"
    | "person_required" | "own_request" | "rules_widened" | "too_many_edges" | "edge_not_found"
    | "edge_not_silent" | "edge_too_old" | "edge_run_ended" | "edge_refused" | "free_environment"
    | "grace_unfinished" | "is_identity" | "person_exists" | "not_a_workload" | "not_an_admin_key"
    | "unknown_issuer" | "audience_reserved" | "no_role" | "groups_overage" | "person_blocked"
    | "workload_blocked" | "claim_mismatch" | "too_many_exchanges" | "blocked_by_stronger"
    | "caller_descends" | "ends_caller" | "not_an_administrator" | "webhook_name_taken"
    | "plan_not_found" | "plan_exists" | "plan_in_use" | "too_many_plans" | "unknown_plan"
    | "unknown_meter" | "meter_in_use" | "name_reserved" | "too_many_limits" | "wrong_limit_kind"
    | "limit_incomplete" | "limit_never_applies" | "overage_misplaced" | "cap_too_high"
    | "plan_for_customers" | "plan_has_keys" | "plan_is_default" | "customer_not_found"
    | "customer_required" | "customer_exists" | "customer_mismatch" | "customer_differs"
    | "owner_fixed" | "account_closed" | "not_an_account" | "several_accounts" | "account_shared"
    | "limits_differ" | "limits_separate" | "keys_expire" | "too_many_webhooks" | "unknown_account"
    | "is_account" | "no_quota" | "meter_without_quota" | "too_many_credits" | "no_credits"
    | "expiry_too_late" | "exceeds_caller" | "credential_ended" | "resource_reserved" | "is_session"
    | "owner_suspended" | "owner_expired" | "too_many_new_keys" | "adoption_required"
    | "receipt_expired" | "check_not_recorded" | "has_warnings";
  warnings?: {
    code: string;
    arguments: string[];
    detail: string;
  }[];
  requestId: string;
  removedBy?: number | null;
  time?: Time;
  errors?: {
    pointer: string;
    parameter?: string;
    header?: string;
    detail: string;
  }[];
};
export type Quota = {
  limit: number;
  window?: QuotaWindow | null;
  timeZone?: TimeZone;
  anchor?: Anchor;
  overdraft?: Overdraft;
  overage?: Overage;
  lease?: boolean | null;
};
export type QuotaLease = {
  node: string;
  boot: string;
  state: "held" | "lost";
  since: Time;
  used: number;
  unused: number;
};
export type QuotaLeaseList = {
  items: QuotaLease[];
  lost: number;
};
export type QuotaShare = {
  used: number;
  total: number;
  included?: number;
  percent: number;
  limitName?: string;
};
export type QuotaState = {
  limit: number;
  window: QuotaWindow | null;
  timeZone?: string;
  anchor?: Anchor;
  remaining: number;
  resetsAt: TimeOrNull;
  credits?: number;
  overdraft?: number;
  overage?: Overage;
  overageUsed?: number;
  lease?: boolean;
};
export type QuotaWindow = string;
export type RankedUsage = UsageSums & {
  keyId?: KeyId;
  account?: string | null;
  name: string | null;
  owner: string | null;
  previous?: UsageSums;
  days?: UsageDay[];
};
export type RateLimit = {
  limit: number;
  window: Window;
};
export type Reason = string | null;
export type ReclaimResult = {
  keyId: KeyId;
  reclaimed: number;
};
export type RecordedCheck = {
  time: string;
  firstAt: string;
  kind: "check" | "charge" | "refund";
  keyId: KeyId;
  keyName: string | null;
  outcome: string | null;
  count: number;
  cost: number;
  refunded: number;
  meters: {
    [key: string]: number;
  };
  scope: string | null;
  resource: string | null;
  address: string | null;
  exceeded: string | null;
  secretVersion: number;
  derived: boolean;
  node: string | null;
  seq: Seq;
  recordedAt: string;
};
export type RecordedCheckPage = {
  items: RecordedCheck[];
  nextCursor: string | null;
  stoppedAt?: string;
  detailsFrom: string | null;
  gaps: {
    from: string;
    until: string;
  }[];
};
export type RefundResult = {
  keyId: KeyId;
  cost: number;
  refunded: number;
  quota: QuotaState | null;
  account?: RefundedAccount;
  meters?: MeterUnits;
  namedLimits?: NamedLimitStates;
};
export type RefundedAccount = {
  id: KeyId;
  refunded: number;
  quota: QuotaState | null;
};
export type RefusalCause = {
  code: string;
  by: string;
  resolved: boolean;
  firstAt: Time;
  lastAt: Time;
  count: number;
  keys: number;
  total: number;
  keyId: KeyId;
  keyName: string | null;
  account?: KeyId;
  accountName?: string | null;
  effectiveAt?: Time;
  values: string[];
  rateLimit?: RateLimit;
  accountRateLimit?: RateLimit;
  exceeded?: string;
  quota?: RefusingQuota;
  heaviest?: HeaviestKey;
};
export type RefusalCauses = {
  since: Time;
  complete: boolean;
  causes: RefusalCause[];
};
export type RefusingQuota = {
  used: number;
  total: number;
  remaining: number;
  resetsAt: TimeOrNull;
  overageCap?: number;
};
export type RemainingValue = {
  why: string;
  seq: number;
  id?: string;
  field?: string;
};
export type RemovedDetails = {
  before: Time;
  until: Seq;
  seq: Seq;
} | null;
export type Resource = {
  kind: Name;
  id: string;
};
export type Retention = {
  details: string | null;
  reads: string | null;
  archive: "optional" | "required";
  revision: number;
  changedAt: TimeOrNull;
  removed: {
    details: RemovedDetails;
    reads: RemovedDetails;
  };
  summary: {
    time: Time;
    seq: Seq;
  } | null;
  archivedUntil: Seq;
};
export type RetentionPreview = {
  details: PlannedRemoval;
  reads: PlannedRemoval;
};
export type Review = {
  id: ReviewId;
  workspace: Slug;
  name: string;
  environment: string | null;
  scope: string | null;
  dueAt: Time;
  asOf: Seq;
  root: string;
  status: ReviewStatus;
  overdue: boolean;
  counts: ReviewCounts;
  openedAt: Time;
  openedBy: ReviewParty;
  closedAt: TimeOrNull;
  closedBy: ReviewParty | null;
  rules?: ReviewRule[];
  rulesAsOf?: Seq;
  seq: Seq;
};
export type ReviewCounts = {
  total: number;
  pending: number;
  kept: number;
  revoked: number;
  alreadyRevoked: number;
};
export type ReviewGrant = {
  scopes: string[];
  workspace: string | null;
  unknown: string | null;
};
export type ReviewId = string;
export type ReviewItem = {
  keyId: KeyId;
  kind: "key" | "person" | "workload";
  name: string | null;
  owner: string | null;
  environment: Name;
  scopes: Scope[];
  expiresAt: TimeOrNull;
  resource: Resource | null;
  createdAt: Time;
  hint: string | null;
  status: KeyStatus;
  revision: number;
  limitedTo?: Scope[];
  effective?: ReviewGrant[];
  reopened?: boolean;
  listedRevision: number;
  currentRevision: number;
  lastUsedAt: TimeOrNull;
  beforeImport?: KeyPast;
  createdBy: ReviewParty | null;
  decision: "keep" | "revoke" | "already_revoked" | null;
  decidedBy: ReviewParty | null;
  decidedAt: TimeOrNull;
  reason: string | null;
};
export type ReviewParty = {
  id: KeyId;
  kind: "key" | "person" | "workload";
  name: string | null;
};
export type ReviewRule = {
  kind: string;
  name: string;
  claims?: string[];
  scopes?: string[];
  workspace?: string | null;
  workspaces?: string[];
  disclose?: string[];
};
export type ReviewStatus = "open" | "signed" | "cancelled";
export type RevokedKeys = {
  revoked: number;
  remaining?: number;
  unknown?: KeyId[];
  items: {
    id: KeyId;
    status: KeyStatus;
    name: string | null;
    owner: string | null;
    lastUsedAt: TimeOrNull;
    usesLast24h: UsageCounts;
  }[];
};
export type RoleRule = {
  claims: ClaimRules;
  role?: string | null;
  scopes?: Scope[] | null;
  workspace?: Slug | null;
};
export type Scope = string;
export type ScopeEntry = {
  name: Scope;
  description?: string | null;
};
export type Scopes = Scope[];
export type Secret = {
  version: number;
  hint: string | null;
  createdAt: Time;
  validUntil: TimeOrNull;
  lastUsedAt: TimeOrNull;
};
export type Seq = number;
export type Session = {
  id: KeyId;
  person: string;
  identity?: Identity | null;
  ledgerFormat?: number;
  token?: string;
  key: {
    id: KeyId;
    name: string;
  };
  workspace: string | null;
  scopes: string[];
  createdAt: Time;
  expiresAt: Time;
};
export type SignInLink = {
  code: string;
  path: string;
  expiresAt: Time;
};
export type Slug = string;
export type SsoRedirect = {
  url: string;
};
export type SsoSettings = {
  issuer: string;
  clientId: string;
  label?: string | null;
  scopes?: string[] | null;
  subjectClaim?: string | null;
  require?: ClaimRules | null;
  sessionLifetime?: Duration | null;
  roles?: RoleRule[] | null;
};
export type SsoStatus = {
  enabled: boolean;
  label: string | null;
  url: string | null;
};
export type SsoTest = {
  ok: boolean;
  redirectUri: string | null;
  checks: {
    issuer: string;
    check: string;
    ok: boolean;
    detail: string;
  }[];
  warnings?: string[];
};
export type Statement = {
  id: string;
  customer: KeyId;
  owner: string | null;
  name: string | null;
  plan: string | null;
  from: Time;
  until: Time;
  timeZone: string;
  included: number | null;
  allowed: number;
  cost: number;
  credits: number;
  refunded: number;
  adjustments: number;
  excess: number;
  environments: {
    [key: string]: number;
  };
  adjustmentsByEnvironment: {
    [key: string]: number;
  };
  gaps: UsageGapPeriod[];
  final: boolean;
  fromPlan?: number | null;
  fromCredits?: number | null;
  overage?: number | null;
  status?: CustomerStatus | null;
  plans?: StatementPlan[] | null;
  lines?: StatementLine[] | null;
  meters?: {
    [key: string]: StatementMeter;
  };
  meterLines?: StatementMeterLine[];
};
export type StatementLine = {
  plan: string | null;
  environment: string | null;
  adjustment: boolean;
  cost: number;
  fromPlan: number;
  fromCredits: number;
  overage: number;
};
export type StatementList = {
  items: Statement[];
  environments: string[];
  meters?: string[];
  endedUntil?: Time;
  seq: number;
  count: number;
};
export type StatementMeter = {
  cost: number;
  fromPlan: number;
  fromCredits: number;
  overage: number;
  adjustments?: number;
};
export type StatementMeterLine = {
  meter: string;
  plan: string | null;
  adjustment: boolean;
  cost: number;
  fromPlan: number;
  fromCredits: number;
  overage: number;
};
export type StatementPlan = {
  plan: string | null;
  from: Time;
  until: Time;
  included: number | null;
  cost: number;
  fromPlan: number;
  fromCredits: number;
  overage: number;
};
export type TableColumn = {
  name: string;
  becomes: string;
};
export type Tag = string;
export type Time = string;
export type TimeOrNull = string | null;
export type TimeZone = string | null;
export type TokenLocation = {
  header?: string;
  scheme?: string;
  query?: string;
};
export type TrustedIssuer = {
  issuer: string;
  jwks?: Record<string, never> | null;
};
export type UndeliveredNotice = {
  seq: Seq;
  id: string | null;
  type: NoticeType | null;
  keyId: KeyId | null;
};
export type UpdatedKeys = {
  changed: number;
  unchanged: KeyId[];
};
export type UsageCounts = {
  total: number;
  cost: number;
  refunded?: number;
  excess?: number;
  meters?: {
    [key: string]: number;
  };
  outcomes: {
    [key: string]: number;
  };
};
export type UsageDay = UsageSums & {
  start: Time;
};
export type UsageGapPeriod = {
  seq: number;
  from: Time;
  until: Time;
};
export type UsageRanking = UsageSums & {
  workspace: Slug;
  by: "key" | "owner" | "account";
  since: Time;
  rounded?: boolean;
  until: Time;
  items: RankedUsage[];
  nextCursor: NextCursor;
  rows: number;
  previous?: UsageSums;
  days?: UsageDay[];
  seq: number;
};
export type UsageSums = {
  allowed: number;
  denied: number;
  cost: number;
};
export type Webhook = {
  id: WebhookId;
  name?: string;
  url: string;
  workspace: string | null;
  types: NoticeType[];
  revision: number;
  createdAt: Time;
  changedAt: Time;
  secretExpiresAt: TimeOrNull;
  secretId?: string;
  olderSecretValidUntil?: TimeOrNull;
  headerNames?: string[] | null;
  pausedUntil?: TimeOrNull;
  state: "ok" | "retrying" | "blocked" | "secret_missing" | "gone";
  cursor: Seq;
  behindSeconds: number;
  lastAttempt: DeliveryAttempt | null;
  aside: FailedNotice[];
  givenUp: UndeliveredNotice[];
};
export type WebhookAndSecret = Webhook & {
  secret: string | null;
};
export type WebhookId = string;
export type Window = string;
export type WorkloadTrust = {
  issuer: string;
  audience: string;
  claims: ClaimRules;
  sessionLifetime?: Duration | null;
};
export type Workspace = WorkspaceDocument & {
  revision: number;
  seq: Seq;
  createdAt: Time;
  changedAt: Time;
  keyCounts?: KeyCounts;
};
export type WorkspaceDocument = {
  slug: Slug;
  name: string;
  prefix: Tag;
  environments: Environment[];
  scopes?: ScopeEntry[] | null;
  emptyScopes?: EmptyScopes | null;
  onStale?: OnStale | null;
  locale?: Locale | null;
  errors?: ErrorDialect | null;
  portal?: PortalSettings | null;
  maxKeyLifetime?: Duration | null;
  resourceScopes?: {
    [key: string]: Scope[];
  } | null;
  staleFor?: Duration | null;
  defaultPlan?: string | null;
  requireCustomer?: boolean | null;
  suspendUnusedAfter?: Duration | null;
  derivedTokens?: DerivedTokenSettings | null;
  tokenFrom?: TokenLocation[] | null;
  meters?: {
    [key: string]: Meter;
  } | null;
};
export type WorkspaceUsage = UsageCounts & {
  workspace: Slug;
  detailsFrom?: TimeOrNull;
  items: (UsageCounts & {
    start: Time;
  })[];
  nextCursor: NextCursor;
};
