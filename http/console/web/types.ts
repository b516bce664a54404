// The parts of the API's documents that the console shows. ../../openapi.yaml describes them all.

export interface Window {
  limit: number;
  window: string | null;
}

export interface Quota extends Window {
  remaining: number;
  resetsAt: string | null;
  // Only with a calendar window.
  timeZone?: string;
  // Part of `remaining`; negative for a debt.
  credits?: number;
}

export interface Secret {
  version: number;
  hint: string | null;
  createdAt: string;
  validUntil: string | null;
  lastUsedAt?: string | null;
}

export type KeyStatus = 'active' | 'suspended' | 'expired' | 'revoked' | 'pending';

export interface Key {
  id: string;
  workspace: string;
  name: string | null;
  environment: string;
  hint: string | null;
  scopes: string[];
  resource: { kind: string; id: string } | null;
  owner: string | null;
  metadata: Record<string, unknown> | null;
  status: KeyStatus;
  createdAt: string;
  notBefore: string | null;
  expiresAt: string | null;
  rotatedAt: string | null;
  suspendedAt: string | null;
  revokedAt: string | null;
  lastUsedAt: string | null;
  rateLimit: Window | null;
  quota: Quota | null;
  allowedIps: string[];
  allowedOrigins?: string[];
  account?: string;
  // An account is a key without secrets.
  origin?: 'account';
  secrets: Secret[];
  revision: number;
  seq: number;
}

export interface KeyAndToken {
  key: Key;
  token: string | null;
}

export interface Page<Item> {
  items: Item[];
  nextCursor: string | null;
}

export interface UsageCounts {
  total: number;
  cost: number;
  outcomes: Record<string, number>;
}

export interface Usage extends UsageCounts {
  items: (UsageCounts & { start: string })[];
  // Set if a retention rule has removed the hours before it.
  detailsFrom?: string | null;
}

export interface UsageGroup extends UsageCounts {
  secretVersion?: number;
  scope?: string | null;
}

export interface GroupedUsage extends Usage {
  groups: UsageGroup[];
  groupsSince: string;
}

export interface Environment {
  name: string;
  tag: string;
  rateLimit?: Window | null;
}

export interface Scope {
  name: string;
  description?: string | null;
}

export interface KeyCounts {
  active: number;
  suspended: number;
  expired: number;
  revoked: number;
  pending: number;
  expiringIn7d: number;
  unusedFor90d: number;
}

export interface Workspace {
  slug: string;
  name: string;
  prefix: string;
  environments: Environment[];
  scopes: Scope[];
  emptyScopes: 'none' | 'all';
  onStale: 'deny' | 'serve';
  locale: 'en' | 'es';
  errors: { contentType?: string | null; body: unknown } | null;
  maxKeyLifetime?: string | null;
  portal?: { origins?: string[] } | null;
  revision: number;
  changedAt: string;
  // Only where it was asked for.
  keyCounts?: KeyCounts;
}

export interface Actor {
  kind: 'system' | 'admin_key';
  id: string | null;
  address: string | null;
}

export interface LedgerEvent {
  seq: number;
  type: string;
  time: string;
  workspace: string;
  stream: string;
  revision: number;
  actor: Actor;
  requestId: string | null;
  reason: string | null;
  data: Record<string, unknown>;
}

export interface Node {
  id: string;
  role: 'leader' | 'follower' | 'learner';
  edge: boolean;
  api: string;
  peer: string;
  format: number;
  appliedSeq: number | null;
  lagMs: number | null;
  silentMs?: number | null;
  live: boolean;
  clockAheadMs?: number | null;
  linkProblem?: string | null;
  version?: string | null;
  disk?: { freeBytes: number; sizeBytes: number; level: 'ok' | 'low' | 'critical' } | null;
  certificateExpiresAt?: string | null;
  lastContactAt?: string | null;
}

export interface Cluster {
  clusterId: string;
  term: number;
  format: number;
  leader: string | null;
  self: string;
  member: boolean;
  nodes: Node[];
  newestBackupAt?: string | null;
}

export type NoticeType = `api_key.${
  | 'created'
  | 'updated'
  | 'rotated'
  | 'suspended'
  | 'resumed'
  | 'revoked'
  | 'expiring'
  | 'quota_reached'
  | 'used_after_end'}`;

export type AttemptError =
  | 'bad_status'
  | 'address_not_allowed'
  | 'name_not_resolved'
  | 'connection_failed'
  | 'tls_failed'
  | 'timeout'
  | 'invalid_response'
  | 'secret_missing';

export interface Attempt {
  delivered: boolean;
  status: number | null;
  error: AttemptError | null;
  ms: number;
  time: string;
}

export interface FailedNotice {
  seq: number;
  // Both are null if a retention rule has removed the event.
  type: NoticeType | null;
  keyId: string | null;
  // Only while it is being retried.
  attempts?: number;
  lastAttempt?: Attempt | null;
}

export type WebhookState = 'ok' | 'retrying' | 'blocked' | 'secret_missing';

export interface Webhook {
  id: string;
  // Scheme, host and port alone.
  url: string;
  workspace: string | null;
  types: NoticeType[];
  revision: number;
  createdAt: string;
  secretExpiresAt: string | null;
  state: WebhookState;
  cursor: number;
  behindSeconds: number;
  lastAttempt: Attempt | null;
  aside: FailedNotice[];
  givenUp: FailedNotice[];
  // Only in the answer that creates it.
  secret?: string | null;
}
