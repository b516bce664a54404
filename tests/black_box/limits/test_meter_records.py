"""Named quotas in notices, explanations, the history, snapshots, summaries and proofs."""

from typing import Any

from audit.auditor import run_script
from harness.cases import Key, LedgerCase
from harness.program import eventually
from harness.terminal import TerminalCase
from notices.webhook_case import WebhookCase
from retention.pruned_case import PrunedCase

from limits.test_limit_history import StoryCase

Json = dict[str, Any]
MOST_METERS = [f"meter-{number:034}" for number in range(128)]


def named(meter: str, limit: int, **more: object) -> Json:
    return {"kind": "quota", "meter": meter, "limit": limit, "window": "never", **more}


class MeterSteps(LedgerCase):
    def subscribe(self, home: str, **limits: Json) -> tuple[Key, Key]:
        """Returns a customer whose plan has these limits, and their key."""
        path = f"/v1/workspaces/{home}"
        self.ada, self.plan = f"{path}/customers/ada", f"{path}/plans/pro"
        meters: Json = {limit["meter"]: {} for limit in limits.values()}
        self.expect(self.root.patch(path, {"meters": meters}))
        self.expect(self.root.post(f"{path}/plans", {"slug": "pro", "namedLimits": limits}), 201)
        made = self.expect(self.root.put(self.ada, {"plan": "pro"}), 201)
        return Key(made["id"], None, made), self.key(home, owner="ada")


class Notices(MeterSteps, WebhookCase):
    def test_each_quota_is_announced_once_until_its_credits_limit_or_cap_change(self) -> None:
        expected: list[tuple[Any, ...]] = []

        def arrive(*notices: tuple[Any, ...]) -> None:
            expected.extend(notices)
            data = [one.json["data"] for one in self.receiver.wait_for(len(expected))]
            shown = [(one["limitName"], one["percent"], one.get("overage")) for one in data]
            self.assertEqual(shown, expected)

        self.webhook(types=["api_key.quota_reached"])
        limits = {"mail": named("emails", 10, overage=50), "sms": named("texts", 10)}
        ada, key = self.subscribe(self.home, **limits, unsold=named("calls", 0))
        self.verify(key.token, meters={"emails": 15, "texts": 8})
        arrive(("mail", 80, None), ("mail", 100, None), ("sms", 80, None))
        self.restart()
        self.expect(self.root.patch(self.ada, {"overageCaps": {"emails": 5}}))
        arrive(("mail", 100, 5))
        self.expect(self.root.patch(self.plan, {"namedLimits": {"sms": {"limit": 8}}}))
        arrive(("sms", 80, None), ("sms", 100, None))
        self.act(ada.id, "credit", {"units": 92, "meter": "texts"})
        self.expect(self.root.patch(self.ada, {"overageCaps": None}))
        self.verify(key.token, meters={"emails": 45, "texts": 71})
        arrive(("mail", 100, 50))
        self.verify(key.token, meters={"texts": 1})
        arrive(("sms", 80, None))


class Past(MeterSteps, TerminalCase):
    def test_explanations_health_and_events_name_the_quota(self) -> None:
        home = self.workspace()
        ada, key = self.subscribe(home, mail=named("emails", 10, overage=5), sms=named("texts", 9))
        self.act(key.id, "charge", {"meters": {"emails": 15}})
        self.assertEqual(self.code(key.token, meters={"emails": 1}), "quota_exceeded")
        rule = self.one("explain", key.id, "--meter", "emails,texts")["rules"][-1]
        self.assertEqual(
            [rule[name] for name in ("result", "limitName", "meter", "plan", "account")],
            ["failed", "mail", "emails", "pro", ada.id],
        )
        path = f"/v1/keys/{key.id}/explanation"
        for query in ("", "meters=texts=9", f"meters=emails&at={key.document['seq']}"):
            self.assertEqual(self.expect(self.root.get(f"{path}?{query}"))["code"], "valid")
        for wrong in ("email", "emails=x"):
            self.problem(self.root.get(f"{path}?meters={wrong}"), 400)
        table = self.cli("explain", key.id, "--meter", "texts=10", "-o", "table").stdout
        self.assertRegex(table, r"(?s)meter emails are denied.*failed .*texts: 9 left")
        (listed,) = self.expect(self.root.get(f"/v1/workspaces/{home}/keys?health=true"))["items"]
        share = {"used": 15, "total": 15, "included": 10, "percent": 100, "limitName": "mail"}
        self.assertEqual(listed["health"]["account"]["quota"], share)
        self.used(key.id, {"quota_exceeded": 1})
        events = self.expect(self.root.get(f"/v1/keys/{key.id}/events?uses=true"))["items"]
        charge, denial = (one["data"]["rows"][0] for one in events[1:])
        self.assertEqual(charge["meters"], [{"meter": "emails", "units": 15}])
        self.assertEqual(denial["exceeded"], "mail")
        causes = self.cli("usage", "refusals", "--workspace", home, "--owner", "ada", "-o", "table")
        self.assertRegex(causes.stdout, r" LIMIT\nquota_exceeded +account .* mail\n")

    def test_the_past_has_the_balance_of_a_meter_that_was_idle_for_long(self) -> None:
        ada, key = self.subscribe(self.workspace(), mail=named("emails", 10))
        self.verify(key.token, meters={"emails": 3})
        credited = self.act(ada.id, "credit", {"units": 20, "meter": "emails"})["seq"]
        for _ in range(1010):
            last = self.root.post(f"{self.ada}:charge", {"cost": 1}).seq
        self.verify(key.token, meters={"emails": 4})
        for seq, remaining in ((credited - 1, 7), (credited, 27), (last, 27)):
            limits = self.document(ada.id, f"?asOf={seq}")["limits"]["namedLimits"]
            self.assertEqual((limits["mail"]["used"], limits["mail"]["remaining"]), (3, remaining))


class MeterStory(MeterSteps, StoryCase):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        case = cls("workspace")
        limits = {meter: named(meter, 10, overage=90) for meter in MOST_METERS}
        cls.customer, cls.sender = case.subscribe(case.workspace(), **limits)
        first = MOST_METERS[0]
        own = {"namedLimits": {first: {"limit": 11}}, "overageCaps": {first: 50}}
        case.expect(cls.root.patch(case.ada, own))
        case.credit(cls.customer, 5, meter=first)
        for start in range(0, len(MOST_METERS), 8):
            case.verify(cls.sender.token, meters=dict.fromkeys(MOST_METERS[start : start + 8], 12))

    def keys(self) -> tuple[Key, Key]:
        return self.customer, self.sender


class AfterRemoval(PrunedCase, MeterStory):
    def test_128_balances_outlast_their_rows_a_snapshot_and_a_restore(self) -> None:
        self.server.arguments = [*self.server.arguments, "--snapshot-every-events", "1"]
        self.restart()
        eventually(lambda: "snapshot_written" in self.server.log_path.read_text())
        self.assert_same_after_replay()
        self.assert_same_after_restore()
        limits = self.document(self.customer.id)["limits"]["namedLimits"].values()
        shown = [(one["used"], one["credits"], one["overageUsed"]) for one in limits]
        self.assertEqual(shown, [(12, 4, 0)] + [(12, 0, 2)] * 127)
        self.assertIn("\nkeyledger_summary_mismatch 0\n", self.root.get("/metrics").body.decode())
        self.good(run_script("--key", self.vkey, self.archive))
        self.act(self.sender.id, "charge", {"meters": {MOST_METERS[1]: 1}})
        for key in self.keys():
            for verdict in self.assert_proved(key):
                self.assertIn("are not shown", verdict)
