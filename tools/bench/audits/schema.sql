-- Turns the copied events into the tables that an application on PostgreSQL would keep up to date.
SET maintenance_work_mem = '512MB';
SET work_mem = '256MB';

CREATE FUNCTION iso(timestamptz) RETURNS text LANGUAGE sql STABLE
RETURN to_char($1, 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"');

CREATE TABLE events AS
SELECT e.* FROM copied, json_to_record(event) AS e(
    seq bigint, id uuid, type text, version int, time timestamptz, workspace text, stream text,
    revision bigint, actor json, "requestId" text, reason text, data json, "leafHash" text,
    erased json);
DROP TABLE copied;
ALTER TABLE events ADD PRIMARY KEY (seq);
CREATE INDEX ON events (type, seq);
CREATE INDEX ON events (workspace, seq);
CREATE INDEX ON events ((actor->>'id'), seq);
CREATE INDEX ON events (stream, seq);
CREATE INDEX ON events USING gin (to_tsvector('simple', reason));
ANALYZE events;

CREATE VIEW event_answers AS
SELECT seq, id, type, version, iso(time) AS time, workspace, stream, revision, actor, "requestId",
    reason, data, "leafHash", erased
FROM events;

CREATE TABLE uses AS
SELECT seq, r."keyId" AS key, r.outcome, r.count, r.cost, r.last
FROM events, json_to_recordset(data->'rows') AS r(
    "keyId" text, outcome text, count int, cost bigint, last timestamptz)
WHERE type = 'KeysUsed';
CREATE INDEX ON uses (key, seq);
ANALYZE uses;

-- One row for each revision of a key. In this history, a key changes at most once.
CREATE TABLE keys AS
SELECT e.stream AS id, e.workspace, e.revision, e.seq, created.seq AS created_seq,
    e.time AS since,
    lead(e.time, 1, 'infinity') OVER (PARTITION BY e.stream ORDER BY e.seq) AS until,
    created.time AS created_at, used.last AS used_at,
    CASE e.type WHEN 'KeyRevoked' THEN 'revoked' WHEN 'KeySuspended' THEN 'suspended'
        ELSE 'active' END AS status,
    CASE e.type WHEN 'KeyChanged' THEN e.data->'after'->>'owner' ELSE s.owner END AS owner,
    s.name, s.environment, s.hint, s.scopes, s.resource, s.metadata, s."notBefore", s."expiresAt",
    s."rateLimit", s.quota, s."allowedIps", s.account, s.origin = 'account' AS is_account
FROM events created
CROSS JOIN json_to_record(created.data) AS s(
    name text, owner text, environment text, hint text, scopes text[], resource json, metadata json,
    "notBefore" timestamptz, "expiresAt" timestamptz, "rateLimit" json, quota json,
    "allowedIps" json, account text, origin text)
JOIN events e ON e.stream = created.stream
LEFT JOIN (SELECT key, max(last) AS last FROM uses WHERE outcome = 'valid' GROUP BY key) used
    ON used.key = created.stream
WHERE created.type = 'KeyCreated';
ALTER TABLE keys ADD PRIMARY KEY (id, revision);
CREATE INDEX ON keys (owner, workspace, created_seq);
CREATE INDEX ON keys (workspace, is_account, created_seq);
CREATE INDEX ON keys (account, created_seq) WHERE until = 'infinity' AND account IS NOT NULL;
CREATE INDEX ON keys (workspace, status, created_seq) INCLUDE (created_at, used_at, "expiresAt")
    WHERE until = 'infinity' AND NOT is_account;
CREATE INDEX ON keys USING gin (scopes);
CREATE INDEX ON keys USING gin (to_tsvector('simple', name));
CREATE STATISTICS key_kinds (mcv) ON workspace, status, is_account FROM keys;

CREATE TABLE usage_days AS
SELECT workspace, day, sum(count)::bigint AS total, sum(cost)::bigint AS cost,
    json_object_agg(outcome, count) AS outcomes
FROM (
    SELECT workspace, date_trunc('day', last) AS day, outcome,
        sum(count) AS count, sum(cost) AS cost
    FROM uses JOIN keys ON keys.id = uses.key AND revision = 1
    GROUP BY 1, 2, 3) by_outcome
GROUP BY 1, 2;
ALTER TABLE usage_days ADD PRIMARY KEY (workspace, day);

-- The Merkle tree of RFC 6962. A node without a sibling moves up unchanged.
CREATE TABLE tree AS
SELECT 0 AS level, seq AS place, decode("leafHash", 'base64') AS hash FROM events;
DO $$ BEGIN
    FOR below IN 0..(SELECT floor(log(2, max(seq))) FROM events) LOOP
        INSERT INTO tree
        SELECT below + 1, place / 2,
            CASE count(*) WHEN 1 THEN string_agg(hash, '' ORDER BY place)
                ELSE sha256('\x01'::bytea || string_agg(hash, '' ORDER BY place)) END
        FROM tree WHERE level = below GROUP BY place / 2;
    END LOOP;
END $$;
ALTER TABLE tree ADD PRIMARY KEY (level, place) INCLUDE (hash);

CREATE TABLE entries (seq bigint PRIMARY KEY, entry bytea);
