export type Account = Key;
export type AccountLimits = {
	id: KeyId;
	rateLimit: RateLimitState;
	quota: QuotaState | null;
};
export type AllowedIps = string[] | null;
export type AllowedOrigins = string[] | null;
export type Anchor = number | string | null;
export type AsOfParam = string;
export type BillingPeriod = {
	from: Time;
	until: Time;
};
export type ChargeKey = {
	cost?: number;
	meters?: MeterUnits;
	reason?: Reason;
	force?: Force;
};
export type ChargeResult = {
	keyId: KeyId;
	cost: number;
	quota: QuotaState | null;
	account?: ChargedAccount;
	meters?: MeterUnits;
	namedLimits?: NamedLimitStates;
};
export type ChargedAccount = {
	id: KeyId;
	quota: QuotaState | null;
};
export type CheckedCustomer = {
	owner: string | null;
	plan: string | null;
	metadata?: Metadata | null;
	quota?: QuotaState;
};
export type ClaimRules = {
	[key: string]: unknown;
};
export type CreateAccount = {
	name: string;
	environment: Name;
	owner?: string | null;
	metadata?: Metadata;
	plan?: Slug | null;
	billingAnchor?: string | null;
	rateLimit?: RateLimit | null;
	quota?: Quota | null;
	reason?: Reason;
	force?: Force;
};
export type CreateKeyRequest = NewKey & Remarks;
export type CreditKey = {
	units: number;
	meter?: MeterName | null;
	reason?: Reason;
	force?: Force;
};
export type CursorParam = string;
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
export type CustomerPatch = {
	name?: string | null;
	plan?: Slug | null;
	nextPlan?: Slug | null;
	billingAnchor?: string | null;
	quota?: CustomerQuotaPatch | null;
	rateLimit?: RateLimitPatch | null;
	namedLimits?: NamedLimitPatches;
	overageCaps?: OverageCaps;
	metadata?: Metadata;
	expiresAt?: TimeToSet;
	reason?: Reason;
	force?: Force;
	refuseWarnings?: RefuseWarnings;
	revision?: number | null;
};
export type CustomerQuery = {
	limit?: LimitParam;
	cursor?: CursorParam;
	asOf?: AsOfParam;
	order?: ListOrderParam;
	health?: ListHealthParam;
	counts?: ListCountsParam;
	ids?: ListIdsParam;
	quotaUsed?: ListQuotaUsedParam;
	refused?: ListRefusedParam;
	plan?: Slug;
	q?: string;
	owner?: string;
	status?: CustomerStatus[];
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
export type CustomerStatementQuery = {
	period?: string;
	endedAfter?: TimeParameter;
};
export type CustomerStatus = "active" | "suspended" | "expired" | "closed";
export type DenialCode = "malformed" | "unknown" | "revoked" | "suspended" | "pending" | "expired" | "wrong_workspace" | "wrong_environment" | "ip_not_allowed" | "origin_not_allowed" | "wrong_resource" | "insufficient_scope" | "rate_limited" | "quota_exceeded" | "missing";
export type DerivedToken = {
	id: string;
	expiresAt: Time;
};
export type Descendant = {
	kind: "admin_key" | "invitation" | "person" | "workload" | "customer_key" | "edge_group" | "webhook" | "identity_edit" | "node" | "widening" | "sign_on_rule";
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
export type Duration = string;
export type Force = boolean | null;
export type FoundKeys = {
	items: {
		key: Key | null;
		by?: "id" | "token";
	}[];
};
export type HeaviestKey = {
	keyId: KeyId;
	name: string | null;
	used: number;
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
export type KeyDescendants = {
	items: Descendant[];
	complete: boolean;
};
export type KeyHealth = {
	state: "revoked_tried" | "revoked" | "suspended" | "pending" | "expired" | "account_closed" | "account_suspended" | "account_expired" | "quota_used_up" | "account_quota_used_up" | "refused" | "quota_near" | "account_quota_near" | "old_secret_in_use" | "expiring" | "ok";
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
export type KeyPast = {
	createdAt: string | null;
	lastUsedAt: string | null;
	neverUsed: boolean;
	hint: string | null;
};
export type KeyPatch = {
	name?: string;
	owner?: string | null;
	metadata?: Metadata;
	expiresAt?: TimeToSet;
	plan?: Slug | null;
	billingAnchor?: string | null;
	rateLimit?: RateLimitPatch | null;
	quota?: QuotaPatch | null;
	allowedIps?: AllowedIps;
	allowedOrigins?: AllowedOrigins;
	trust?: Record<string, never> | null;
	account?: KeyId | null;
	resource?: ResourcePatch | null;
	notBefore?: TimeToSet;
	reason?: Reason;
	force?: Force;
	refuseWarnings?: RefuseWarnings;
	revision?: number | null;
};
export type KeyQuery = {
	limit?: LimitParam;
	cursor?: CursorParam;
	asOf?: AsOfParam;
	order?: ListOrderParam;
	health?: ListHealthParam;
	counts?: ListCountsParam;
	ids?: ListIdsParam;
	quotaUsed?: ListQuotaUsedParam;
	refused?: ListRefusedParam;
	neverExpires?: boolean;
	useUnknownSince?: TimeParameter;
	ageUnknownSince?: TimeParameter;
	countOnly?: boolean;
	overLifetime?: boolean;
	fullAccess?: boolean;
	hasAccount?: boolean;
	usedSince?: TimeParameter;
	revokedTried?: boolean;
	oldSecretInUse?: boolean;
	status?: KeyStatus[];
	plan?: Slug;
	environment?: string;
	owner?: string;
	account?: KeyId;
	scope?: Scope;
	unusedSince?: TimeParameter;
	expiresBefore?: TimeParameter;
	oldHash?: boolean;
	rotatedBefore?: TimeParameter;
	sessions?: boolean;
	forged?: boolean;
	q?: string;
};
export type KeyStatus = "active" | "suspended" | "expired" | "revoked" | "pending";
export type LimitName = string;
export type LimitParam = number;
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
export type ListCountsParam = boolean;
export type ListHealthParam = boolean;
export type ListIdsParam = KeyId[];
export type ListOrderParam = "oldest" | "newest" | "name" | "-name" | "lastUsed" | "-lastUsed" | "expires" | "-expires" | "quota" | "-quota";
export type ListQuotaUsedParam = number;
export type ListRefusedParam = boolean;
export type Locale = "en" | "es";
export type Metadata = {
	[key: string]: unknown;
} | null;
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
export type NewKey = {
	name: string;
	environment: Name;
	scopes: Scopes;
	resource?: Resource | null;
	owner?: string | null;
	metadata?: Metadata;
	expiresAt?: TimeToSet;
	notBefore?: TimeToSet;
	plan?: Slug | null;
	billingAnchor?: string | null;
	rateLimit?: RateLimit | null;
	quota?: Quota | null;
	allowedIps?: AllowedIps;
	allowedOrigins?: AllowedOrigins;
	account?: KeyId | null;
};
export type NewPlan = {
	slug: Slug;
	name?: string | null;
	rateLimit?: RateLimit | null;
	keyRateLimit?: RateLimit | null;
	quota?: Quota | null;
	namedLimits?: NamedLimits;
	scopes?: PlanScopes;
	reason?: Reason;
	force?: Force;
	refuseWarnings?: RefuseWarnings;
};
export type NewPortalSession = {
	owner: string;
	person?: string | null;
	rights?: ("create" | "rotate" | "revoke" | "origins" | "caps")[] | null;
	scopes?: Scope[] | null;
	environments?: Name[] | null;
	resources?: ({
		kind: Name;
		id: string;
		label?: string | null;
	} | null)[] | null;
	keysMax?: number | null;
	account?: KeyId | null;
	quota?: Quota | null;
	plan?: Slug | null;
	billingAnchor?: string | null;
	rateLimit?: RateLimit | null;
	locale?: Locale | null;
	expiresIn?: Duration | null;
};
export type NextCursor = string | null;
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
export type PlanPatch = {
	name?: string | null;
	rateLimit?: RateLimitPatch | null;
	keyRateLimit?: RateLimitPatch | null;
	quota?: QuotaPatch | null;
	namedLimits?: NamedLimitPatches;
	scopes?: PlanScopes;
	reason?: Reason;
	force?: Force;
	refuseWarnings?: RefuseWarnings;
	revision?: number | null;
};
export type PlanScopes = Scope[] | null;
export type PlanUsers = {
	keys: number;
	accounts: number;
};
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
	rule?: "workspace_not_found" | "key_not_found" | "slug_taken" | "workspace_reserved" | "unknown_environment" | "scope_not_in_catalogue" | "environment_in_use" | "document_too_large" | "digest_taken" | "key_revoked" | "scopes_would_grant_all" | "last_administrator" | "beyond_authority" | "stale_revision" | "idempotency_mismatch" | "too_many_items" | "too_many_keys" | "expiry_before_start" | "events_too_large" | "node_not_found" | "last_voting_node" | "voters_missing" | "too_many_nodes" | "node_was_removed" | "node_too_old" | "upgrade_unfinished" | "owner_has_keys" | "disk_low" | "webhook_not_found" | "edge_group_not_found" | "edge_group_name_taken" | "edge_group_has_system" | "too_many_edge_groups" | "review_not_found" | "review_closed" | "review_incomplete" | "review_not_signed" | "review_too_large" | "too_many_reviews" | "not_in_review" | "person_required" | "own_request" | "rules_widened" | "too_many_edges" | "edge_not_found" | "edge_not_silent" | "edge_too_old" | "edge_run_ended" | "edge_refused" | "free_environment" | "grace_unfinished" | "is_identity" | "person_exists" | "not_a_workload" | "not_an_admin_key" | "unknown_issuer" | "audience_reserved" | "no_role" | "groups_overage" | "person_blocked" | "workload_blocked" | "claim_mismatch" | "too_many_exchanges" | "blocked_by_stronger" | "caller_descends" | "ends_caller" | "not_an_administrator" | "webhook_name_taken" | "plan_not_found" | "plan_exists" | "plan_in_use" | "too_many_plans" | "unknown_plan" | "unknown_meter" | "meter_in_use" | "name_reserved" | "too_many_limits" | "wrong_limit_kind" | "limit_incomplete" | "limit_never_applies" | "overage_misplaced" | "cap_too_high" | "plan_for_customers" | "plan_has_keys" | "plan_is_default" | "customer_not_found" | "customer_required" | "customer_exists" | "customer_mismatch" | "customer_differs" | "owner_fixed" | "account_closed" | "not_an_account" | "several_accounts" | "account_shared" | "limits_differ" | "limits_separate" | "keys_expire" | "too_many_webhooks" | "unknown_account" | "is_account" | "no_quota" | "meter_without_quota" | "too_many_credits" | "no_credits" | "expiry_too_late" | "exceeds_caller" | "credential_ended" | "resource_reserved" | "is_session" | "owner_suspended" | "owner_expired" | "too_many_new_keys" | "adoption_required" | "receipt_expired" | "check_not_recorded" | "has_warnings";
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
export type QuotaPatch = {
	limit?: number;
	window?: QuotaWindow | null;
	timeZone?: TimeZone;
	anchor?: Anchor;
	overdraft?: Overdraft;
	overage?: Overage;
	lease?: boolean | null;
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
export type RateLimitPatch = {
	limit?: number;
	window?: Window;
};
export type RateLimitState = {
	limit: number;
	remaining: number;
	reset: number;
} | null;
export type Reason = string | null;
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
export type RefusalQuery = {
	account?: KeyId;
	owner?: string;
	key?: KeyId;
	since?: TimeParameter;
};
export type RefuseWarnings = boolean | null;
export type RefusingQuota = {
	used: number;
	total: number;
	remaining: number;
	resetsAt: TimeOrNull;
	overageCap?: number;
};
export type Remarks = {
	reason?: Reason;
	force?: Force;
	refuseWarnings?: RefuseWarnings;
};
export type Resource = {
	kind: Name;
	id: string;
};
export type ResourcePatch = {
	kind?: Name;
	id?: string;
};
export type RevokedKey = Key & {
	usesLast24h: UsageCounts;
};
export type RotateKeyRequest = {
	grace?: Duration;
	reason?: Reason;
	force?: Force;
};
export type Scope = string;
export type Scopes = Scope[];
export type Secret = {
	version: number;
	hint: string | null;
	createdAt: Time;
	validUntil: TimeOrNull;
	lastUsedAt: TimeOrNull;
};
export type Seq = number;
export type Slug = string;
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
export type StatementQuery = {
	endedAfter?: TimeParameter;
	period?: string;
};
export type Time = string;
export type TimeOrNull = string | null;
export type TimeParameter = string;
export type TimeToSet = string | null;
export type TimeZone = string | null;
export type UpdateKeysRequest = {
	ids: KeyId[];
	suspended?: boolean;
	expiresAt?: TimeToSet;
	reason?: Reason;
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
export type UsageExportQuery = {
	since?: TimeParameter;
	until?: TimeParameter;
	by?: "key" | "owner" | "account";
	bucket?: "total" | "1d";
	environment?: string;
	owner?: string;
	account?: KeyId;
	keys?: string;
	units?: "all" | "excess";
};
export type UsageGapPeriod = {
	seq: number;
	from: Time;
	until: Time;
};
export type UsageQuery = {
	since?: TimeParameter;
	until?: TimeParameter;
	bucket?: "total" | "1d";
	limit?: number;
	cursor?: CursorParam;
	by?: "key" | "owner" | "account";
	order?: string;
	previous?: boolean;
	environment?: string;
	owner?: string;
	account?: KeyId;
	keys?: string;
	units?: "all" | "excess";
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
export type UsageRow = UsageSums & {
	id: string;
	start: Time;
	end: Time;
	keyId?: KeyId;
	owner?: string | null;
	account?: string | null;
};
export type UsageSums = {
	allowed: number;
	denied: number;
	cost: number;
};
export type UsageTotals = UsageSums & {
	rows: number;
	since: Time;
	rounded?: boolean;
	until: Time;
	seq: number;
	ledger: string;
	gaps: UsageGapPeriod[];
};
export type VerifyAllowed = {
	valid: true;
	code: "valid";
	keyId: KeyId;
	workspace: Slug;
	environment: Name;
	owner: string | null;
	scopes: Scopes;
	metadata: Metadata;
	rateLimit: RateLimitState;
	quota: QuotaState | null;
	account?: AccountLimits;
	name?: string | null;
	expiresAt?: TimeOrNull;
	answer?: VerifyAnswer;
	customer?: CheckedCustomer;
	derived?: DerivedToken;
	receipt?: string;
	namedLimits?: NamedLimitStates;
	meters?: {
		[key: string]: number;
	};
};
export type VerifyAnswer = {
	status: number;
	headers: {
		[key: string]: string;
	};
	body: string;
};
export type VerifyDenied = {
	valid: false;
	code: DenialCode;
	keyId?: KeyId;
	missingScopes?: Scopes;
	rateLimit?: RateLimitState;
	quota?: QuotaState | null;
	account?: AccountLimits;
	exceeded?: LimitName;
	unknownEnvironment?: boolean;
	name?: string | null;
	expiresAt?: TimeOrNull;
	answer?: VerifyAnswer;
	customer?: CheckedCustomer;
	derived?: DerivedToken;
	namedLimits?: NamedLimitStates;
};
export type VerifyRequest = {
	token: string;
	workspace?: Slug | null;
	environment?: Name | null;
	scopes?: Scopes | null;
	resource?: Resource | null;
	ip?: string | null;
	origin?: string | null;
	answer?: boolean | null;
	cost?: number | null;
	durable?: boolean | null;
	meters?: MeterUnits;
};
export type Window = string;
export type WorkloadTrust = {
	issuer: string;
	audience: string;
	claims: ClaimRules;
	sessionLifetime?: Duration | null;
};
