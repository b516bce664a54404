#include "http/reports/report_kinds.hpp"

#include "http/reports/event_detail.hpp"
#include "http/reports/review_report.hpp"

#include <algorithm>

namespace keyledger { inline namespace http {

namespace {

constexpr Column inventory_columns[] = {
    {"KEY", "id"},
    {"WORKSPACE", "workspace"},
    {"STATUS", "status"},
    {"OWNER", "owner"},
    {"ENVIRONMENT", "environment"},
    {"CREATED", "createdAt"},
    {"LAST USED", "lastUsedAt"},
    {"ROTATED", "rotatedAt"},
    {"EXPIRES", "expiresAt"},
    {"SUSPENDED", "suspendedAt"},
    {"REVOKED", "revokedAt"},
    {"SECRETS", "secrets"},
    {"RESOURCE", "resource"},
    {"SCOPES", "scopes"},
    {"NAME", "name"},
    optional_column("UNKNOWN", "unknown"),
    optional_column("HELD SCOPES", "heldScopes"),
    optional_column("USABLE SCOPES", "usableScopes"),
    optional_column("OLD SYSTEM CREATED", "oldSystemCreatedAt"),
    optional_column("OLD SYSTEM LAST USED", "oldSystemLastUsedAt"),
    optional_column("OLD SYSTEM HINT", "oldSystemHint"),
};
constexpr Column dormant_columns[] = {
    {"KEY", "id"},
    {"WORKSPACE", "workspace"},
    {"STATUS", "status"},
    {"OWNER", "owner"},
    {"CREATED", "createdAt"},
    {"LAST USED", "lastUsedAt"},
    {"IDLE SINCE", "idleSince"},
    {"IDLE DAYS", "idleDays"},
    {"SCOPES", "scopes"},
    {"NAME", "name"},
    optional_column("UNKNOWN", "unknown"),
    optional_column("ACCORDING TO", "accordingTo"),
};
constexpr Column over_age_columns[] = {
    {"KEY", "id"},
    {"WORKSPACE", "workspace"},
    {"STATUS", "status"},
    {"OWNER", "owner"},
    {"CREATED", "createdAt"},
    {"ROTATED", "rotatedAt"},
    {"SECRET SINCE", "secretSince"},
    {"SECRET DAYS", "secretDays"},
    {"EXPIRES", "expiresAt"},
    {"SCOPES", "scopes"},
    {"NAME", "name"},
    optional_column("ACCORDING TO", "accordingTo"),
};
constexpr Column no_expiry_columns[] = {
    {"KEY", "id"},
    {"WORKSPACE", "workspace"},
    {"STATUS", "status"},
    {"OWNER", "owner"},
    {"CREATED", "createdAt"},
    {"LAST USED", "lastUsedAt"},
    {"ROTATED", "rotatedAt"},
    {"SCOPES", "scopes"},
    {"NAME", "name"},
    optional_column("UNKNOWN", "unknown"),
    optional_column("OLD SYSTEM CREATED", "oldSystemCreatedAt"),
    optional_column("OLD SYSTEM LAST USED", "oldSystemLastUsedAt"),
};
constexpr Column over_lifetime_columns[] = {
    {"KEY", "id"},
    {"WORKSPACE", "workspace"},
    {"STATUS", "status"},
    {"OWNER", "owner"},
    {"CREATED", "createdAt"},
    {"ROTATED", "rotatedAt"},
    {"EXPIRES", "expiresAt"},
    {"MAX LIFETIME", "maxKeyLifetime"},
    {"LATEST EXPIRY", "latestExpiry"},
    {"NAME", "name"},
};
constexpr Column privileged_columns[] = {
    {"KEY", "keyId"},
    {"WORKSPACE", "workspace"},
    {"SCOPE", "scope"},
    {"WHY", "why"},
    {"SINCE SEQ", "sinceSeq"},
    {"SINCE", "since"},
    {"BY", "actor.id"},
    {"ADDRESS", "actor.address"},
    {"OWNER", "owner"},
    {"IDENTITY", "actor.identity.id"},
    {"WHO", "actor.identity.name"},
    {"NAME", "name"},
    {"KIND", "kind"},
    {"HOLDER", "holder.name"},
    {"BOUND TO", "boundTo"},
    {"UNKNOWN", "unknown"},
    optional_column("HELD SCOPE", "heldScope"),
    optional_column("RESOURCE", "resource"),
};
constexpr Column access_period_columns[] = {
    {"KEY", "keyId"},
    {"WORKSPACE", "workspace"},
    {"OWNER", "owner"},
    {"SCOPE", "scope"},
    {"FROM", "from"},
    {"TO", "to"},
    {"GRANTED", "since"},
    {"BY", "actor.id"},
    {"WHO", "actor.identity.name"},
    {"REASON", "reason"},
    {"NAME", "name"},
    {"KIND", "kind"},
    {"HOLDER", "holder.name"},
    {"BOUND TO", "boundTo"},
    {"UNKNOWN", "unknown"},
    optional_column("HELD SCOPE", "heldScope"),
    optional_column("RESOURCE", "resource"),
    optional_column("CHANGED SEQ", "changedSeq"),
    optional_column("CHANGED BY", "changedBy"),
};
constexpr Column revocations_columns[] = {
    {"SEQ", "seq"},
    {"TIME", "time"},
    {"KEY", "keyId"},
    {"WORKSPACE", "workspace"},
    {"OWNER", "owner"},
    {"BY", "actor.id"},
    {"ADDRESS", "actor.address"},
    {"LAST USED", "lastUsedAt"},
    {"REFUSED AFTER", "refusedAfter"},
    {"FIRST REFUSED", "firstRefusedAt"},
    {"AFTER MS", "firstRefusalMs"},
    {"ACCEPTED AFTER", "acceptedAfter"},
    {"UNTIL MS", "acceptedAfterMs"},
    {"REASON", "reason"},
    {"NAME", "name"},
    {"IDENTITY", "actor.identity.id"},
    {"WHO", "actor.identity.name"},
    optional_column("OLD TOKENS", "oldTokens"),
    optional_column("REFUSED AT LEAST", "refusedAtLeast"),
    optional_column("ACCEPTED AT LEAST", "acceptedAtLeast"),
    optional_column("UNKNOWN", "unknown"),
};
constexpr Column access_log_columns[] = {
    {"SEQ", "seq"},
    {"TIME", "time"},
    {"BY", "actor.id"},
    {"ADDRESS", "actor.address"},
    {"READS", "count"},
    {"FIRST", "first"},
    {"LAST", "last"},
    {"EVENTS", "events"},
    {"FROM", "from"},
    {"UNTIL", "until"},
    {"WORKSPACE", "workspace"},
    {"KEY", "keyId"},
    {"ROUTE", "route"},
    {"FILTER", "filter"},
    {"IDENTITY", "actor.identity.id"},
    {"WHO", "actor.identity.name"},
};
constexpr Column requests_columns[] = {
    {"SEQ", "seq"},
    {"FIRST", "first"},
    {"BY", "actor.id"},
    {"ADDRESS", "actor.address"},
    {"METHOD", "method"},
    {"ROUTE", "route"},
    {"STATUS", "status"},
    {"CAUSE", "cause"},
    {"COUNT", "count"},
    {"LAST", "last"},
    {"CREDENTIAL", "credential"},
    {"TOKEN", "secretVersion"},
    {"WORKSPACE", "workspace"},
    {"KEY", "keyId"},
    {"TARGET", "target"},
    {"IDENTITY", "actor.identity.id"},
    {"WHO", "actor.identity.name"},
};
constexpr Column statements_report_columns[] = {
    {"ID", "id"},
    {"WORKSPACE", "workspace"},
    {"CUSTOMER", "customer"},
    {"FROM", "from"},
    {"UNTIL", "until"},
    {"PLAN", "plan"},
    {"STATUS", "status"},
    {"METER", "meter"},
    {"COST", "cost"},
    {"ADJUSTMENTS", "adjustments"},
    {"TOTAL", "total"},
    {"FROM PLAN", "totalFromPlan"},
    {"FROM CREDITS", "totalFromCredits"},
    {"OVERAGE", "totalOverage"},
    {"CHECKS REMOVED", "checksRemoved"},
    {"SEQ", "seq"},
    {"LINES", "lines"},
};
constexpr Column unknown_period_columns[] = {
    {"CAUSE", "cause"},     {"FROM", "from"}, {"UNTIL", "until"},   {"SEQ", "seq"},
    {"MISSING", "missing"}, {"NODE", "node"}, {"DETAIL", "detail"},
};
constexpr Column integrity_columns[] = {
    {"CHECK", "check"}, {"RESULT", "result"}, {"DETAIL", "detail"}};
constexpr Column key_history_columns[] = {
    {"SEQ", "seq"},
    {"TIME", "time"},
    {"TYPE", "type"},
    {"PROVED", "proved"},
    {"NOT PROVED", "notProved"},
    {"BY", "actor.id"},
    {"ADDRESS", "actor.address"},
    {"REASON", "reason"},
    {"DETAIL", "detail", event_detail},
    {"IDENTITY", "actor.identity.id"},
    {"WHO", "actor.identity.name"},
};
constexpr Column review_columns[] = {
    {"KEY", "keyId"},
    {"KIND", "kind"},
    {"REVISION", "revision"},
    {"DECISION", "decision"},
    {"DECIDED", "decidedAt"},
    {"BY", "decidedBy.id"},
    {"PERSON", "decidedBy.name"},
    {"OWNER", "owner"},
    {"ENVIRONMENT", "environment"},
    {"EXPIRES", "expiresAt"},
    {"RESOURCE", "resource"},
    {"SCOPES", "scopes"},
    {"REASON", "reason"},
    {"NAME", "name"},
    {"EFFECTIVE", "effective", effective_cell, true},
};

constexpr ReportKind kinds[] = {
    {Report::inventory, "inventory", "All keys", inventory_columns},
    {Report::dormant, "dormant", "Usable keys that were not used", dormant_columns},
    {Report::over_age, "over-age", "Usable keys that were not rotated", over_age_columns},
    {Report::no_expiry, "no-expiry", "Usable keys that never expire", no_expiry_columns},
    {Report::over_lifetime, "over-lifetime", "Usable keys that outlive the maximum key lifetime",
     over_lifetime_columns},
    {Report::privileged, "privileged", "Who held privileged scopes", privileged_columns},
    {Report::revocations, "revocations", "Revocations, and later checks of the revoked keys",
     revocations_columns},
    {Report::access_log, "access-log", "Who read the history", access_log_columns},
    {Report::integrity, "integrity", "Integrity checks of the ledger", integrity_columns},
    {Report::access, "access", "Who had access during a period", access_period_columns},
    {Report::requests, "requests", "Admin requests and their outcomes", requests_columns},
    {Report::statements, "statements", "Final statements of customers", statements_report_columns,
     "", false},
    {Report::unknown, "unknown", "Periods for which the ledger may lack something",
     unknown_period_columns, "", false},
    {Report::key_history, "key", "Verified history of a key", key_history_columns, "key"},
    {Report::review, "review", "Signed access review", review_columns, "review"},
};

}  // namespace

std::span<const ReportKind> report_kinds() {
    return kinds;
}

const ReportKind* find_report(std::string_view name) {
    const auto found = std::ranges::find(kinds, name, &ReportKind::name);
    return found == std::end(kinds) ? nullptr : &*found;
}

}}  // namespace keyledger::http
