"""Each question as a request to keyledger and as a query, and how the answers are compared."""

import base64
import dataclasses
from collections.abc import Callable

from common import WORKSPACE

from audits.database import events_of
from audits.history import (
    BUSY_WORKSPACE,
    DAYS,
    FORMER_OWNER,
    RARE_SCOPE,
    SMALL_WORKSPACE,
    WATCHED_CHECKS_A_DAY,
    Json,
)

PAGE = 100
BASE = f"/v1/workspaces/{WORKSPACE}"
CURRENT = "until = 'infinity'"


def items(answer: Json) -> list[Json]:
    """All members count. One that is null equals one that is left out."""
    return [{k: v for k, v in item.items() if v is not None} for item in answer["items"]]


def entries(answer: Json) -> list[Json]:
    """The paths to the root differ, because the ledger has grown since it was copied."""
    return [{"seq": i["seq"], "entry": base64.b64decode(i["entry"])} for i in answer["items"]]


@dataclasses.dataclass(frozen=True)
class Question:
    name: str
    count: int  # of the items in the answer; with PAGE, only the first page is asked for
    path: str
    sql: str
    compared: Callable[[Json], list[Json]] = items


def listed(rows: str) -> str:
    return f"""SELECT concat('{{"items":', json_agg(r), ',"nextCursor":null}}') FROM ({rows}) r"""


def events(condition: str) -> str:
    return listed(f"SELECT * FROM event_answers WHERE {condition} ORDER BY seq LIMIT {PAGE}")


def keys(condition: str, workspace: str = WORKSPACE, as_of: str | None = None) -> str:
    when, used = CURRENT, "used_at"
    if as_of:
        when = f"since <= '{as_of}' AND until > '{as_of}'"
        used = f"""SELECT last FROM uses WHERE key = id AND outcome = 'valid' AND last <= '{as_of}'
            ORDER BY uses.seq DESC LIMIT 1"""
    return listed(f"""
        SELECT id, workspace, name, environment, hint, scopes, resource, owner, metadata, status,
            created AS "createdAt", "notBefore", "expiresAt", NULL AS "rotatedAt",
            CASE status WHEN 'suspended' THEN iso(since) END AS "suspendedAt",
            CASE status WHEN 'revoked' THEN iso(since) END AS "revokedAt",
            used AS "lastUsedAt", "rateLimit", quota, "allowedIps", account,
            CASE WHEN is_account THEN 'account' END AS origin,
            CASE WHEN is_account THEN '[]' ELSE json_build_array(json_build_object(
                'version', 1, 'hint', hint, 'createdAt', created, 'validUntil', NULL,
                'lastUsedAt', used)) END AS secrets,
            revision, seq
        FROM (SELECT *, iso(created_at) AS created, iso(({used})) AS used FROM keys
            WHERE workspace = '{workspace}' AND {when} AND {condition}
            ORDER BY created_seq LIMIT {PAGE}) page""")


def proof(key: str, condition: str) -> str:
    # Base64 needs no escaping, and json_agg would spend most of the time looking for some.
    return f"""
        SELECT '{{"items":[' || string_agg(concat('{{"seq":', seq,
            ',"entry":"', replace(encode(entry, 'base64'), E'\\n', ''), '","hashes":', (
                SELECT json_agg((SELECT encode(hash, 'base64') FROM tree
                    WHERE level = height AND place = (seq >> height) # 1))
                FROM generate_series(0, (SELECT max(level) - 1 FROM tree)) height
            ), '}}'), ',') || ']}}'
        FROM (SELECT seq, entry FROM ({events_of(key)}) own JOIN entries USING (seq)
            WHERE {condition} ORDER BY seq) proved"""


def about_proofs(subjects: Json) -> list[Question]:
    key, since, until = subjects["watched"], subjects["since"], subjects["until"]
    path = f"/v1/keys/{key}/events?proof=true&uses=true&limit=1000"
    checks = DAYS * WATCHED_CHECKS_A_DAY
    # The proof of a range also has the key's creation, and one check beyond either end.
    uses = f"FROM uses WHERE key = '{key}' AND last"
    month = f"""seq IN (SELECT seq FROM events WHERE stream = '{key}') OR seq BETWEEN
        (SELECT max(seq) {uses} < '{since}') AND (SELECT min(seq) {uses} >= '{until}')"""
    return [
        Question(f"proof with {checks} checks", checks + 1, path, proof(key, "true"), entries),
        Question(
            "proof of a month",
            30 * WATCHED_CHECKS_A_DAY + 3,
            f"{path}&since={since}&until={until}",
            proof(key, month),
            entries,
        ),
    ]


def about_the_past(subjects: Json) -> list[Question]:
    since, then = subjects["since"], subjects["until"]
    return [
        Question(
            "an owner's keys, asOf",
            1,
            f"{BASE}/keys?owner={FORMER_OWNER}&asOf={then}",
            keys(f"owner = '{FORMER_OWNER}'", as_of=then),
        ),
        Question(
            "a page of keys, asOf",
            PAGE,
            f"{BASE}/keys?limit={PAGE}&asOf={then}",
            keys("NOT is_account", as_of=then),
        ),
        Question(
            "access to a scope, asOf",
            8,
            f"/v1/access?workspace={WORKSPACE}&scope={RARE_SCOPE}&asOf={then}",
            listed(f"""
                SELECT k.id AS "keyId", name, owner, hint, '{RARE_SCOPE}' AS scope,
                    created_seq AS "sinceSeq", iso(time) AS since, actor, reason
                FROM keys k JOIN events e ON e.seq = created_seq
                WHERE k.workspace = '{WORKSPACE}' AND scopes @> '{{{RARE_SCOPE}}}'
                    AND status = 'active' AND since <= '{then}' AND until > '{then}'
                ORDER BY created_seq"""),
        ),
        Question(
            "a workspace's usage, a month",
            30,
            f"{BASE}/usage?bucket=1d&since={since}&until={then}",
            listed(f"""
                SELECT iso(day) AS start, total, cost, outcomes FROM usage_days
                WHERE workspace = '{WORKSPACE}' AND day >= '{since}' AND day < '{then}'
                ORDER BY day"""),
        ),
    ]


def about_events(subjects: Json) -> list[Question]:
    filters = [
        ("type", 10, "type", "KeySuspended"),
        ("workspace", 11, "workspace", SMALL_WORKSPACE),
        ("actor", 20, "actor->>'id'", subjects["actor"]),  # ten keys, and their requests
    ]
    return [
        Question(f"events by {by}", count, f"/v1/events?{by}={to}", events(f"{column} = '{to}'"))
        for by, count, column, to in filters
    ]


def about_keys(subjects: Json) -> list[Question]:
    account, revoked = subjects["account"], "status = 'revoked' AND NOT is_account"
    return [
        Question(
            "an account's keys",
            10,
            f"{BASE}/keys?account={account}",
            keys(f"account = '{account}'"),
        ),
        Question("accounts", 11, f"{BASE}/accounts?limit={PAGE}", keys("is_account")),
        Question("revoked keys, few", 10, f"{BASE}/keys?status=revoked", keys(revoked)),
        Question(
            "revoked keys, a page of many",
            PAGE,
            f"/v1/workspaces/{BUSY_WORKSPACE}/keys?status=revoked&limit={PAGE}",
            keys(revoked, BUSY_WORKSPACE),
        ),
        Question(
            "counts",
            1,
            f"{BASE}?counts=true",
            f"""SELECT json_build_object('keyCounts', c) FROM (SELECT
                count(*) FILTER (WHERE status = 'active') AS active,
                count(*) FILTER (WHERE status = 'suspended') AS suspended,
                count(*) FILTER (WHERE status = 'revoked') AS revoked,
                count(*) FILTER (WHERE status = 'pending') AS pending,
                count(*) FILTER (WHERE "expiresAt" <= now()) AS expired,
                count(*) FILTER (WHERE "expiresAt" <= (SELECT now() + '7d')) AS "expiringIn7d",
                count(*) FILTER (WHERE coalesce(used_at, created_at) < (SELECT now() + '-90d')
                    AND status = 'active') AS "unusedFor90d"
                FROM keys WHERE workspace = '{WORKSPACE}' AND {CURRENT} AND NOT is_account) c""",
            lambda answer: [answer["keyCounts"]],
        ),
    ]


def questions(subjects: Json) -> list[Question]:
    groups = (about_proofs, about_the_past, about_events, about_keys)
    return [question for group in groups for question in group(subjects)]


def erasure(owner: str) -> str:
    """Erases an owner, and names and reasons that mention them. Returns the number of keys."""
    mention = f"plainto_tsquery('simple', '{owner}')"
    return f"""
        WITH erased_keys AS (
            UPDATE keys SET owner = NULL, name = NULL, metadata = NULL
            WHERE owner = '{owner}' OR to_tsvector('simple', name) @@ {mention} RETURNING id
        ), erased_events AS (
            UPDATE events SET reason = NULL, erased = '["name","owner"]',
                data = (data::jsonb - 'name' - 'owner' - 'metadata')::json
            WHERE stream = ANY (ARRAY(SELECT id FROM erased_keys))
                OR to_tsvector('simple', reason) @@ {mention})
        SELECT count(DISTINCT id) FROM erased_keys"""
