"""GET /v1/reports/{report} returns what `keyledger audit report` writes."""

import json

from harness.program import eventually
from reviews.review_steps import ReviewSteps

from audit.reports import ALL, ReportCase


class ServedReports(ReportCase):
    def served(self, target: str, client=None) -> dict:
        return self.expect((client or self.root).get(f"/v1/reports/{target}"))

    def test_every_report_equals_that_of_the_command(self) -> None:
        slug = self.workspace()
        key = self.key(slug, name="=1+1", owner="Zoë", scopes=["*"])
        self.act(self.key(slug, scopes=["a:read"]).id, "revoke")
        seq = self.served("integrity")["report"]["asOf"]["seq"]
        flags, query = ("--workspace", slug, "--as-of", seq), f"workspace={slug}&asOf={seq}"
        for name in sorted(set(ALL) - {"integrity"}):
            with self.subTest(name):
                self.assertEqual(self.served(f"{name}?{query}")["items"], self.items(name, *flags))
        history = self.served(f"key?id={key.id}&{query}")["items"]
        self.assertEqual(history, self.items("key", key.id, *flags))
        written = self.cli("audit", "report", "inventory", *flags, "-o", "csv").stdout
        table = self.root.get(f"/v1/reports/inventory?{query}&format=csv").body.decode()
        self.assertEqual(table.splitlines()[-4:], written.splitlines()[-4:])
        self.assertIn("'=1+1", table)
        excel = self.root.get(f"/v1/reports/inventory?{query}&format=excel")
        self.assertIn("Zoë", excel.body.decode("utf-16"))

    def test_wildcards_are_found_between_scopes_that_many_keys_have(self) -> None:
        slug = self.workspace()
        ReviewSteps.import_keys(self, slug, 300, scopes=["a:read", "b:read"])
        wide = [self.key(slug, scopes=[scope]).id for scope in ("*", "a:*", "b:*", "c:*")]
        items = self.served(f"privileged?workspace={slug}")["items"]
        self.assertEqual([one["keyId"] for one in items], wide)
        path = f"/v1/access?workspace={slug}&wildcards=true"
        first = self.expect(self.root.get(f"{path}&limit=2"))
        rest = self.expect(self.root.get(f"{path}&cursor={first['nextCursor']}"))
        self.assertEqual([one["keyId"] for one in first["items"] + rest["items"]], wide)
        self.problem(self.root.get(f"{path}&scope=b:read"), 400)

    def test_only_keys_over_the_maximum_lifetime_are_fetched(self) -> None:
        slug = self.workspace()
        endless, long, short, revoked = (
            self.key(slug, expiresAt=expiry).id for expiry in (None, "91d", "89d", None)
        )
        self.act(long, "suspend")
        self.act(revoked, "revoke")

        def listed(value: str) -> list[str]:
            page = self.expect(self.root.get(f"/v1/workspaces/{slug}/keys?overLifetime={value}"))
            return [one["id"] for one in page["items"]]

        self.assertEqual(listed("true"), [])
        update = ("workspaces", "update", slug, "--max-key-lifetime")
        seq = self.one(*update, "90d")["seq"]
        longest = self.key(slug).id
        self.act(longest, "rotate")
        self.assertEqual(listed("true"), [endless, long, revoked])
        self.assertEqual(listed("false"), [short, longest])
        self.cli(*update, "unlimited")
        self.act(endless, "revoke")
        reader = self.admin(["events:read", "keys:read"])
        target = f"over-lifetime?workspace={slug}&asOf={seq}"
        items = self.served(target, self.server.client(reader.token))["items"]
        self.assertEqual([one["id"] for one in items], [endless, long])
        reads = f"/v1/events?type=HistoryRead&actor={reader.id}"
        eventually(lambda: b"overLifetime=true" in self.root.get(reads).body)

    def test_access_covers_a_period(self) -> None:
        slug = self.workspace()
        ended, lasting = (self.key(slug, scopes=["a:read"]) for _ in range(2))
        self.key(slug, scopes=["b:read"])
        target = f"access?workspace={slug}&scope=a:read&since="
        self.assertEqual(self.served(f"{target}-9d&until=-2d")["count"], 0)
        self.act(ended.id, "revoke")
        revoked = self.document(ended.id)["revokedAt"]
        ends = {one["keyId"]: one["to"] for one in self.served(f"{target}-9d")["items"]}
        self.assertEqual((set(ends), ends[ended.id]), ({ended.id, lasting.id}, revoked))
        later = self.served(target + revoked)["items"]
        self.assertEqual([one["keyId"] for one in later], [lasting.id])

    def test_a_report_has_only_its_callers_rights(self) -> None:
        own, other = self.workspace(), self.workspace()
        key, foreign = self.key(own), self.key(other)
        binding = {"kind": "workspace", "id": own}
        bound = self.server.client(self.admin(["events:read", "keys:read"], resource=binding).token)
        self.assertEqual([one["id"] for one in self.served("inventory", bound)["items"]], [key.id])
        self.problem(bound.get(f"/v1/reports/revocations?workspace={other}"), 404)
        self.problem(bound.get(f"/v1/reports/key?id={foreign.id}"), 403)
        reader = self.server.client(self.admin(["events:read"]).token)
        self.problem(reader.get(f"/v1/reports/inventory?workspace={own}"), 403)

    def test_what_makes_no_sense_is_refused(self) -> None:
        for target in (
            *("all", "nothing", "key", "inventory?since=-1d", "inventory?to=folder"),
            *("dormant?unusedSince=soon", "inventory?format=table", "access?since=-1d&until=-2d"),
        ):
            with self.subTest(target):
                self.problem(self.root.get(f"/v1/reports/{target}"), 400)

    def test_long_reports_stream_and_readers_who_leave_free_their_places(self) -> None:
        slug = self.workspace()
        ReviewSteps.import_keys(self, slug, 2500)
        seq = self.served("integrity")["report"]["asOf"]["seq"]
        path = f"/v1/reports/inventory?workspace={slug}&asOf={seq}&format=ndjson"

        def begins() -> bool:
            client = self.server.client(self.root.token)
            with client.open("GET", path) as response:
                client.close()
                return response.status == 200

        for _ in range(7):
            eventually(begins)
        answer = eventually(lambda: (one := self.root.get(path)).status == 200 and one)
        _, *items, end = map(json.loads, filter(None, answer.body.splitlines()))
        self.assertEqual((len({one["id"] for one in items}), end), (2500, {"count": 2500}))
        # The server also stops cleanly in the middle of a report.
        begins()
        self.restart()
