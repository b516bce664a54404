"""Usage reports written from their description, and what the tests of reports share."""

import dataclasses
import hashlib

from audit.forgery import Signer
from harness.cases import rfc3339, seconds_of
from harness.light_edge import EdgeCase
from harness.program import run_program

OFTEN = ("--usage-report-interval", "20ms")
RARELY = ("--usage-report-interval", "1m")
UNREPORTED = "keyledger_edge_unreported_checks"
CROCKFORD = str.maketrans("ABCDEFGHJKMNPQRSTVWXYZ", "abcdefghijklmnopqrstuv")


def varints(*numbers):
    out = bytearray()
    for number in numbers:
        rest = number % 2**64
        while rest >= 0x80:
            out.append(rest & 0x7F | 0x80)
            rest >>= 7
        out.append(rest)
    return bytes(out)


@dataclasses.dataclass
class Row:
    key: str
    count: int = 1
    spent: int = 0
    cost: int = 0
    secret: int = 1
    outcome: int = 0
    scope: bytes = b""
    resource: bytes = b""
    address: bytes = b""
    offset: int = 0  # milliseconds after the start of the report's period
    length: int = 0
    overdrawn: bool = False


def packed(rows):
    texts = []

    def text(value):
        if value in texts:
            return varints(texts.index(value))
        texts.append(value)
        return varints(len(texts) - 1, len(value)) + value

    out = bytearray(16)
    for row in rows:
        out += varints(31 if row.overdrawn else 15)
        out += int(row.key[4:].translate(CROCKFORD), 32).to_bytes(16)
        out += varints(row.secret, row.outcome) + text(row.scope) + text(row.resource)
        out += varints(row.count, row.spent, row.cost) + text(row.address)
        out += varints(row.offset << 1 ^ row.offset >> 63, row.length)
    return bytes(out)


class Reporter:
    """Stands in for an edge that the test has started and killed, with that edge's key."""

    def __init__(self, server, edge, run):
        self.server, self.token = server, edge.group.token
        self.signer = Signer.of_file(edge.data / "edge.key")
        self.edge, self.boot = int(run["id"]), int(run["boot"])
        self.started = round(seconds_of(run["startedAt"]) * 1000)

    def report(self, number, rows, **changed):
        body = packed(rows)
        header = {"edge": self.edge, "boot": self.boot, "number": number}
        header |= {"since": self.started, "until": self.started + 1}
        header |= {"checks": sum(row.count for row in rows)} | changed
        digest = hashlib.sha256(body).digest()
        lines = ["keyledger edge usage report 1", *header.values(), digest.hex()]
        signature = self.signer.sign("".join(f"{line}\n" for line in lines).encode())
        return b"KLU\1" + varints(*header.values()) + digest + signature + varints(len(body)) + body

    def send(self, body):
        token = hashlib.sha256(self.token.encode()).hexdigest()
        content = hashlib.sha256(b"POST /v1/edge/usage\n" + body).hexdigest()
        text = f"keyledger edge request v1\n{token}\n{self.boot}\n{content}\n"
        signature = self.signer.sign(text.encode())
        headers = {"Keyledger-Edge": f"1 {self.boot} {self.signer.public.hex()} {signature.hex()}"}
        return self.server.client(self.token).post(
            "/v1/edge/usage", body, headers=headers, content_type="application/octet-stream"
        )


def spooled(edge):
    return sorted(edge.data.glob("reports/*.report"))


class ReportCase(EdgeCase):
    """Each test has a workspace that its edges serve even when they are cut off."""

    def setUp(self):
        self.slug = self.workspace(onStale="serve")
        self.customer = self.key(self.slug)
        self.shop = self.group(self.slug)
        self.first_seq = self.root.get("/livez").seq

    @classmethod
    def tearDownClass(cls):
        super().tearDownClass()
        arguments = ("audit", "verify", "--data", cls.server.data, "--derived")
        audit = run_program(*arguments, environment=cls.server.environment)
        assert audit.returncode == 0, audit

    def events(self, kind):
        path = f"/v1/events?type={kind}&from={self.first_seq}&limit=1000"
        return self.expect(self.root.get(path))["items"]

    def run_of(self, group):
        runs = self.expect(self.root.get("/v1/edges"))["items"]
        return next((run for run in runs if run["groupId"] == group.id), None)

    def gaps(self):
        """Only those of this test's edges."""
        edges = {event["data"]["edge"] for event in self.events("EdgeStarted")}
        return [gap["data"] for gap in self.events("UsageGap") if gap["data"]["node"] in edges]

    def assert_in_a_gap(self, moment):
        gaps, text = self.gaps(), rfc3339(moment)
        self.assertTrue(any(gap["from"] <= text <= gap["until"] for gap in gaps), (text, gaps))

    def headers(self):
        return [one for event in self.events("UsageReported") for one in event["data"]["reports"]]

    def rows(self):
        rows = [row for event in self.events("KeysUsed") for row in event["data"]["rows"]]
        return [row for row in rows if row["keyId"] == self.customer.id]


class StandInCase(ReportCase):
    def stand_in(self):
        edge = self.edge(self.shop)
        edge.kill()
        return Reporter(self.server, edge, self.run_of(self.shop))

    def record(self, reporter, number, rows, **changed):
        answer = reporter.send(reporter.report(number, rows, **changed))
        self.assertEqual(self.expect(answer), {"result": "recorded"})
