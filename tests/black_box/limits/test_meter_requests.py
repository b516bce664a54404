"""The bodies and documents of meters and named limits, over HTTP and on the command line."""

from typing import Any

from harness.cases import MovedClockCase
from harness.terminal import NOT_AUTHORISED, USAGE, TerminalCase

BURST = {"kind": "rate", "meter": "checks", "limit": 50, "window": "1m"}
MONTHLY = {"kind": "quota", "meter": "emails", "limit": 100, "window": "month", "overage": 50}


class MeterRequests(TerminalCase, MovedClockCase):
    def setUp(self) -> None:
        self.slug = self.workspace(meters={"emails": {}, "search": {"scopes": ["search:read"]}})
        self.home = f"/v1/workspaces/{self.slug}"
        self.plan, self.ada = f"{self.home}/plans/pro", f"{self.home}/customers/ada"
        limits = {"burst": BURST, "monthly": MONTHLY}
        plan = {"slug": "pro", "scopes": ["basic:*"], "namedLimits": limits}
        self.expect(self.root.post(f"{self.home}/plans", plan), 201)
        self.account = self.expect(self.root.put(self.ada, {"plan": "pro"}), 201)["id"]
        self.used_key = self.key(self.slug, owner="ada")

    def read(self, path: str) -> Any:
        return self.expect(self.root.get(path))

    def patch(self, path: str, **fields: object) -> Any:
        return self.expect(self.root.patch(path, fields))

    def monthly(self, *names: str, query: str = "") -> list[object]:
        return [self.read(self.ada + query)["limits"]["namedLimits"]["monthly"][n] for n in names]

    def test_what_was_read_can_be_sent_back(self) -> None:
        own = {
            "burst": {"per": "customer", "except": []},
            "monthly": {"overage": 0, "overdraft": 0, "window": "week", "anchor": "monday"},
            "trial": {"kind": "quota", "meter": "search", "limit": 5, "window": "never"},
        }
        changed = self.patch(self.ada, namedLimits=own, overageCaps={"emails": 0})
        self.assertEqual((changed["namedLimits"], changed["overageCaps"]), (own, {"emails": 0}))
        for path in (self.ada, self.plan, self.home, f"/v1/keys/{self.account}"):
            read = self.read(path)
            self.assertEqual(self.patch(path, **read), read)

    def test_a_client_that_knows_nothing_of_them_removes_none(self) -> None:
        workspace, plan = self.read(self.home), self.read(self.plan)
        meters = workspace.pop("meters")
        self.assertEqual(self.expect(self.root.put(self.home, workspace))["meters"], meters)
        renamed = self.patch(self.plan, name="Pro", quota=None)
        for name in ("namedLimits", "scopes"):
            self.assertEqual(renamed[name], plan[name])
        self.patch(self.plan, namedLimits=None, scopes=None)
        self.assertEqual(set(self.read(self.ada)["limits"]), {"rateLimit", "keyRateLimit", "quota"})
        self.assertNotIn("namedLimits", self.patch(self.plan, namedLimits={"gone": None}))

    def test_a_null_cost_is_refused_beside_meters_too(self) -> None:
        answer = self.root.post(f"{self.ada}:charge", {"cost": None, "meters": {"emails": 1}})
        self.assertEqual(answer.status, 400)
        self.assertEqual(self.monthly("used"), [0])

    def test_a_customer_overrides_single_fields_and_the_past_stays(self) -> None:
        charged = self.root.post(f"{self.ada}:charge", {"meters": {"emails": 110}})
        self.patch(self.ada, namedLimits={"monthly": {"timeZone": "Asia/Tokyo"}})
        self.patch(self.ada, namedLimits={"monthly": {"overage": "unlimited"}})
        self.patch(self.plan, namedLimits={"monthly": {"limit": 200}})
        fields = "limit", "timeZone", "overage", "used"
        self.assertEqual(self.monthly(*fields), [200, "Asia/Tokyo", "unlimited", 110])
        self.patch(self.ada, overageCaps={"emails": 7}, namedLimits={"monthly": {"timeZone": None}})
        self.expect(self.root.post(f"{self.ada}:charge", {"meters": {"emails": 1}}))
        self.assertEqual(self.monthly(*fields), [200, "UTC", 7, 111])
        then = self.monthly(*fields, "overageUsed", query=f"?asOf={charged.seq}")
        self.assertEqual(then, [100, "UTC", 50, 110, 10])
        cleared = self.patch(self.ada, namedLimits={"monthly": {"overage": None}}, overageCaps=None)
        self.assertFalse({"namedLimits", "overageCaps"} & set(cleared))

    def test_each_mistake_names_its_field(self) -> None:
        wrong = {"kind": "cap", "meter": "sms", "limit": -1, "window": "1M", "lease": True}
        for field, value in (wrong | {"overage": "5", "per": "key", "timeZone": "Mars"}).items():
            for path in (self.plan, self.ada):
                answer = self.root.patch(path, {"namedLimits": {"monthly": {field: value}}})
                self.blames(answer, f"/namedLimits/monthly/{field}")
        partial = {"namedLimits": {"new": {"limit": 1}}}
        self.blames(self.root.patch(self.plan, partial), "/namedLimits/new/window")
        self.blames(self.root.patch(f"/v1/keys/{self.account}", partial), "/namedLimits")
        self.blames(self.root.patch(self.home, {"meters": {"a b": {}}}), "/meters/a b")
        for action in ("charge", "refund"):
            self.blames(self.root.post(f"{self.ada}:{action}", {}), "/cost")
            for meter, units in (("cost", 1), ("sms", 1), ("search", -1)):
                body = {"meters": {"emails": 1, meter: units}}
                self.blames(self.root.post(f"{self.ada}:{action}", body), f"/meters/{meter}")
        self.assertEqual(self.monthly("used"), [0])

    def test_a_plan_holds_128_limits_with_long_names(self) -> None:
        names = [f"m{number:039}" for number in range(128)]
        self.patch(self.home, meters={name: {} for name in names[:32]})
        limits = {
            name: MONTHLY | {"meter": names[i // 4], "overage": 0} for i, name in enumerate(names)
        }
        self.patch(self.plan, namedLimits=limits | {"burst": None, "monthly": None})
        changed = self.patch(self.ada, namedLimits=limits)
        self.assertEqual(list(self.patch(self.ada, **changed)["limits"]["namedLimits"]), names)
        self.blames(self.root.patch(self.plan, {"namedLimits": {"burst": BURST}}), "/namedLimits")

    def test_a_repeat_gets_the_first_answer_and_changes_nothing(self) -> None:
        steps = [
            (f"/v1/keys/{self.used_key.id}:charge", {"meters": {"emails": 120, "search": 2}}),
            (f"{self.ada}:credit", {"meter": "emails", "units": 25}),
            (f"{self.ada}:refund", {"meters": {"emails": 500}}),
        ]
        once = {"Idempotency-Key": "once"}
        answers = [self.expect(self.root.post(*step, headers=once)) for step in steps]
        charge, credit, refund = answers
        self.assertEqual((charge["cost"], charge["meters"]), (0, {"emails": 120, "search": 2}))
        self.assertEqual(charge["namedLimits"]["monthly"]["overageUsed"], 20)
        self.assertEqual(credit["limits"]["meterCredits"], {"emails": 5})
        self.assertEqual((refund["refunded"], refund["meters"]), (0, {"emails": 120}))
        self.assertEqual(refund["namedLimits"]["monthly"]["remaining"], 125)
        self.patch(self.plan, namedLimits={"monthly": {"limit": 200}})
        for step, answer in zip(steps, answers, strict=True):
            self.assertEqual(self.expect(self.root.post(*step, headers=once)), answer)
        self.assertEqual(self.monthly("used", "credits"), [0, 25])

    def test_a_receipt_gives_back_the_meters_once(self) -> None:
        body = {"token": self.used_key.token, "meters": {"emails": 3}}
        verdict = self.root.post("/v1/verify", body, headers={"X-Keyledger-Receipt": "true"}).json
        self.verify(self.used_key.token, meters={"emails": 4})
        for _ in range(2):
            answer = self.root.post("/v1/verify:refund", {"receipt": verdict["receipt"]})
            self.assertEqual(self.expect(answer)["meters"], {"emails": 3})
        self.assertEqual(self.monthly("used"), [4])

    def test_meters_need_the_same_rights_as_the_cost(self) -> None:
        elsewhere = {"kind": "workspace", "id": self.workspace()}
        for admin in (self.admin(["keys:write"], resource=elsewhere), self.admin(["keys:check"])):
            for action in ("charge", "refund"):
                body = {"meters": {"emails": 1}}
                answer = self.root.post(f"{self.ada}:{action}", body, token=admin.token)
                self.assertIn(answer.status, (403, 404))
        worker = self.admin(["keys:verify"], resource={"kind": "workspace", "id": self.slug}).token
        self.expect(self.root.post(f"{self.ada}:charge", {"meters": {"emails": 1}}, token=worker))
        credit = {"meter": "emails", "units": 1}
        self.problem(self.root.post(f"{self.ada}:credit", credit, token=worker), 403)

    def test_the_commands_set_use_and_show_them(self) -> None:
        pro, ada = ("pro", "--workspace", self.slug), ("ada", "--workspace", self.slug)
        flags = "--meter", "sms=sms:send", "--remove-meter", "search"
        meters = self.one("workspaces", "update", self.slug, *flags)["meters"]
        self.assertEqual(meters, {"emails": {}, "sms": {"scopes": ["sms:send"]}})
        texts = "--named-limit=texts:kind=quota,meter=sms,limit=200,window=daily,overdraft=1%"
        plan = self.one("plans", "update", *pro, texts, "--named-limit=burst:", "--scopes=-")
        self.assertEqual(list(plan["namedLimits"]), ["monthly", "texts"])
        self.assertEqual((plan["namedLimits"]["texts"]["overdraft"], plan.get("scopes")), (2, None))
        events = self.cli("plans", "events", *pro, "-o", "table").stdout
        self.assertRegex(events, r"monthly\(kind=quota meter=emails .*overage=50\)")
        self.cli("customers", "update", *ada, "--overage-cap", "emails=10")
        self.cli("customers", "credit", *ada, "--meter", "emails", "--units", "5")
        self.cli("customers", "charge", *ada, "--meter", "emails=115")
        refund = self.cli("customers", "refund", *ada, "--meter", "emails=2", "-o", "table")
        self.assertRegex(refund.stdout, r"refunded +emails=2\n")
        listed = self.cli("customers", "list", "--workspace", self.slug, "-o", "table")
        self.assertIn("emails 113 of 100/month; sms 0 of 200/day", listed.stdout)
        both = self.cli("customers", "charge", *ada, "--meter=emails=1,sms=2", status=USAGE)
        self.assertIn("repeat the flag", both.stderr)
        token = self.used_key.token
        denied = self.one("verify", "--meter", "emails=3", text_in=token, status=NOT_AUTHORISED)
        self.assertEqual(denied["exceeded"], "monthly")
        table = self.cli("customers", "get", *ada, "-o", "table").stdout
        self.assertRegex(table, r"limits.namedLimits.monthly .*overage=10 used=113 .*overageUsed=8")
        for wrong in ((), ("--meter=emails",), ("--meter=emails=1", "--meter=emails=2")):
            self.cli("customers", "charge", *ada, *wrong, status=USAGE)
