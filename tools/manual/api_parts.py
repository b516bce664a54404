"""The subjects of the API that are too long for one page, and the pages that they are split into.

A page should have at most 20 screens of 1,280 by 900 pixels. An operation that isn't listed here
stays on its subject's page. Every subject that is listed also gets a page for its schemas.
"""

import re

PARTS: dict[str, dict[str, tuple[str, ...]]] = {
    "Checks": {
        "gateways": ("authorize", "authorizeScopes", "authorizeResource", "extAuthz", "getDenial"),
        "OAuth": ("introspect", "issueToken", "getOAuthMetadata", "getTokenKeys"),
    },
    "Keys": {
        "rotation": ("rotateKey", "retireSecrets"),
        "suspend and revoke": ("suspendKey", "resumeKey", "revokeKey", "offboardKey"),
        "imports": ("importKeys", "importTable", "importToken"),
        "batches": ("findKeys", "updateKeys"),
    },
    "Customers": {
        "charges": ("chargeCustomer", "refundCustomer", "creditCustomer"),
        "statements": ("listCustomerStatements", "listStatements"),
        "suspend and close": ("suspendCustomer", "resumeCustomer", "closeCustomer"),
        "history": ("listCustomerEvents", "listCustomerChecks"),
    },
    "Limits": {
        "charges": ("chargeKey", "refundKey", "creditKey", "reclaimQuota", "listQuotaLeases"),
        "accounts": ("listAccounts", "createAccount", "closeAccount"),
    },
    "Events": {
        "usage": ("exportUsage", "getKeyUsage", "getWorkspaceUsage", "rankUsage"),
        "explanations": ("explainKey", "listRefusalCauses"),
        "reports": ("getReport", "listAccess"),
    },
    "Incidents": {"erasures": ("eraseOwner", "listErasures", "getErasure")},
    "Cluster": {
        "light edges": (
            *("listEdgeGroups", "createEdgeGroup", "getEdgeGroup", "changeEdgeGroup"),
            *("removeEdgeGroup", "rotateEdgeGroup", "listEdges", "acceptHistory", "forgetEdge"),
        ),
        "retention": ("getRetention", "setRetention", "previewRetention", "confirmArchive"),
    },
    "Notices": {
        "warnings": (
            *("onKeyExpiring", "onKeyQuotaReached", "onKeyUsedAfterEnd", "onKeyUnused"),
            *("onReviewOverdue", "onBreakGlassUsed"),
        ),
    },
    "People": {},
    "Reviews": {},
    "Webhooks": {},
    "Workspaces": {},
}
SCHEMAS = "schemas"
# The keys' schemas need two pages. The second has those whose names match this pattern.
LIMIT_SCHEMAS = "schemas of limits"
OF_LIMITS = re.compile("Quota|Limit|Overage|Overdraft|Meter|Plan|Anchor|TimeZone")


def part_of(subject: str, operation: str) -> str:
    """It is empty for the subject's own page."""
    return next((part for part, names in PARTS.get(subject, {}).items() if operation in names), "")


def part_of_schema(subject: str, schema: str, users: set[str]) -> str:
    """`users` are the subject's parts that use the schema. If only one does, it stays with that."""
    if subject not in PARTS:
        return ""
    if len(users) == 1 and users != {""}:
        return min(users)
    return LIMIT_SCHEMAS if subject == "Keys" and OF_LIMITS.search(schema) else SCHEMAS
