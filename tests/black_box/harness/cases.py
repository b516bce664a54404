"""The test case that all tests share: a server for each class, and short words for common steps."""

import collections
import contextlib
import datetime
import itertools
import secrets
import string
import time
import unittest
import zlib

from harness.client import RawConnection
from harness.moved_clock import DAY, QUIET_MOMENT, ServerClock
from harness.program import PATIENCE, DevServer, Server
from harness.recorded import wait_until_recorded

ALPHABET = string.digits + string.ascii_uppercase + string.ascii_lowercase
OUTCOMES = (
    "valid malformed unknown revoked suspended pending expired wrong_workspace wrong_environment "
    "ip_not_allowed origin_not_allowed wrong_resource insufficient_scope rate_limited "
    "quota_exceeded other"
).split()

Key = collections.namedtuple("Key", "id token document")
numbers = itertools.count(1)


def rfc3339(moment):
    """Seconds since the epoch as the API writes a time."""
    text = datetime.datetime.fromtimestamp(moment, datetime.timezone.utc)
    return text.strftime("%Y-%m-%dT%H:%M:%S.") + f"{text.microsecond // 1000:03d}Z"


def seconds_of(text):
    return datetime.datetime.fromisoformat(text.replace("Z", "+00:00")).timestamp()


def base62_of_crc(text):
    number, digits = zlib.crc32(text.encode()), ""
    for _ in range(6):
        number, digit = divmod(number, 62)
        digits = ALPHABET[digit] + digits
    return digits


def made_up_token(prefix="hr", tag="live"):
    """A token of the right shape and with the right checksum that nobody was given."""
    letters = "".join(ALPHABET[byte % 62] for byte in secrets.token_bytes(40))
    start = f"{prefix}_{tag}_{letters[:8]}_{letters[8:]}"
    return start + base62_of_crc(start)


def with_wrong_checksum(token):
    return token[:-1] + ("A" if token[-1] != "A" else "B")


def random_part(token):
    """The 32 secret characters of a token."""
    return token.rsplit("_", 1)[1][:32]


def wait_past(moment):
    """Time itself is the matter: returns in a later millisecond than `moment`."""
    while (left := moment + 0.001 - time.time()) >= 0:
        time.sleep(left + 0.005)


def away_from_turn(window, needed):
    """Returns when a window of `window` seconds has still `needed` seconds to go."""
    left = window - time.time() % window
    if left < needed:
        wait_past(time.time() + left)


def away_from_midnight():
    """Days, weeks, months and windows of days all end at midnight in UTC.

    For tests on the real clock. One whose subject is a window moves the clock instead.
    """
    away_from_turn(DAY, 30 * PATIENCE)


def staying_in(format):
    """What a workspace must state, so that a ledger of that format doesn't move to format 8."""
    return {"requireCustomer": False} if format in (6, 7) else {}


def usage_counts(usage):
    """The sum of the buckets, by outcome. A bucket has its counts in an object or as own fields."""
    sums = collections.Counter()
    for bucket in usage["items"]:
        inner = [v for v in bucket.values() if isinstance(v, dict)]
        for outcome, count in (inner[0] if inner else bucket).items():
            if outcome in OUTCOMES and isinstance(count, int) and count:
                sums[outcome] += count
    return sums


@contextlib.contextmanager
def logs_on_failure(test, result, servers):
    """If the test fails in the block, its report shows what the servers logged meanwhile."""
    known = len(result.failures) + len(result.errors) if result is not None else 0
    marks = {server: server.log_size() for server in servers}
    yield
    if result is None or len(result.failures) + len(result.errors) == known:
        return
    for failures in (result.failures, result.errors):
        if failures and failures[-1][0].id().startswith(test.id()):
            failed, text = failures[-1]
            for server in servers:
                log = server.log_tail(marks.get(server, 0)) or "nothing"
                text += f"\nThe server on port {server.port} logged meanwhile:\n{log}\n"
            failures[-1] = (failed, text)


class LedgerCase(unittest.TestCase):
    """One server for the class; a failing test shows what the server logged meanwhile."""

    arguments = ()
    election = ()  # more arguments, which a subclass keeps when it sets its own; see EdgeCase
    config = None
    profile = None  # of a throw-away ledger, which then has that workspace alone
    format = None  # in which the ledger starts, only in tests about formats; not with `profile`
    server = None
    edges = ()  # see EdgeCase
    clock = None  # see MovedClockCase
    maxDiff = None

    @classmethod
    def prepare_server(cls):
        """Before its ledger is made."""

    @classmethod
    def make_ledger(cls):
        cls.server.init(cls.server.environment)

    @classmethod
    def setUpClass(cls):
        arguments = [*cls.arguments, *cls.election]
        if cls.profile:
            cls.server = DevServer(cls.profile, arguments)
        else:
            cls.server = Server(arguments, cls.config)
        cls.addClassCleanup(cls.server.close)
        cls.server.format = cls.format
        cls.prepare_server()
        cls.make_ledger()
        cls.server.start()
        cls.connect()

    @classmethod
    def tearDownClass(cls):
        cls.server.stop()

    @classmethod
    def connect(cls):
        """Clients of the server as it now runs."""
        cls.root = cls.server.client(cls.server.root_token)
        cls.anonymous = cls.server.client()

    def restart(self):
        self.server.restart()
        self.connect()

    def crash(self):
        self.server.crash()
        self.connect()

    def run(self, result=None):
        if not self.clock:
            away_from_midnight()
        with logs_on_failure(self, result, [self.server] if self.server else []):
            return super().run(result)

    def expect(self, answer, status=200):
        """The JSON of an answer that must have that status."""
        self.assertEqual(answer.status, status, answer)
        return answer.json if answer.body else None

    def problem(self, answer, status, code=None):
        """The problem document of a refusal."""
        self.assertEqual(answer.status, status, answer)
        self.assertEqual(
            (answer.header("Content-Type") or "").split(";")[0], "application/problem+json"
        )
        document = answer.json
        self.assertEqual(document["status"], status)
        for field in ("type", "title", "detail", "code", "requestId"):
            self.assertIsInstance(document[field], str, field)
        if code is not None:
            self.assertEqual(document["code"], code, document)
        return document

    def blames(self, answer, pointer):
        """A 400 that names the field."""
        document = self.problem(answer, 400, "invalid_request")
        self.assertIn(pointer, [error["pointer"] for error in document["errors"]], document)

    def raw(self):
        return RawConnection(self.server.host, self.server.port)

    def workspace(self, **fields):
        """Makes a workspace; returns its slug. `fields` go into the document or replace its own."""
        slug = f"ws-{next(numbers)}-{secrets.token_hex(3)}"
        document = {
            "slug": slug,
            "name": "A tenant",
            "prefix": "hr",
            "environments": [{"name": "live", "tag": "live"}, {"name": "test", "tag": "test"}],
        }
        document |= staying_in(self.format) | fields
        self.expect(self.root.post("/v1/workspaces", document), 201)
        return document["slug"]

    def key(self, workspace, **fields):
        body = {"name": f"key {next(numbers)}", "environment": "live", "scopes": []}
        body.update(fields)
        answer = self.expect(self.root.post(f"/v1/workspaces/{workspace}/keys", body), 201)
        return Key(answer["key"]["id"], answer["token"], answer["key"])

    def admin(self, scopes, **fields):
        """An admin key with those scopes; returns the key."""
        system = self.expect(self.root.get("/v1/workspaces/system"))
        return self.key(
            "system", scopes=scopes, environment=system["environments"][0]["name"], **fields
        )

    def document(self, key_id, query=""):
        return self.expect(self.root.get(f"/v1/keys/{key_id}{query}"))

    def act(self, key_id, action, body=None):
        return self.expect(
            self.root.post(f"/v1/keys/{key_id}:{action}", body if body is not None else {})
        )

    def verify(self, token, client=None, **fields):
        return self.expect(
            (client or self.anonymous).post("/v1/verify", {"token": token, **fields})
        )

    def code(self, token, **fields):
        """The code that a check of the token comes to."""
        verdict = self.verify(token, **fields)
        self.assertEqual(verdict["valid"], verdict["code"] == "valid", verdict)
        return verdict["code"]

    def history(self, key_id):
        """All events of a key, oldest first."""
        items = self.expect(self.root.get(f"/v1/keys/{key_id}/events?limit=1000"))["items"]
        return items

    def life(self, key_id):
        """The types of a key's life-cycle events, oldest first."""
        types = [event["type"] for event in self.history(key_id)]
        return [name for name in types if name.startswith("Key") and name != "KeysUsed"]

    def usage(self, key_id, query=""):
        return usage_counts(self.expect(self.root.get(f"/v1/keys/{key_id}/usage{query}")))

    def wait_until_recorded(self):
        wait_until_recorded(self.server, *self.edges)

    def used(self, key_id, expected):
        """Asserts the key's usage, once all checks so far are recorded."""
        self.wait_until_recorded()
        self.assertEqual(self.usage(key_id), expected)


class MovedClockCase(LedgerCase):
    """The server goes by `clock`, which starts at the same moment in every run."""

    @classmethod
    def prepare_server(cls):
        super().prepare_server()
        cls.clock = ServerClock(cls.server, QUIET_MOMENT)
        cls.server.environment = (cls.server.environment or {}) | cls.clock.environment
