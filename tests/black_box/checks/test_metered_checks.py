"""Meters and named limits on the routes that check a key."""

from typing import Any

from harness.batches import ask_batch
from harness.cases import Key, numbers
from harness.client import Answer, Client
from harness.derived import DERIVING, derive
from harness.light_edge import EdgeCase
from harness.program import eventually

YEAR = 366 * 86400
MANY = {f"m{n}": 1 for n in range(8)}
WAYS: tuple[dict[str, int], ...] = ({}, {"overdraft": 100})


def rate(meter: str, limit: int, **more: Any) -> dict[str, Any]:
    return {"kind": "rate", "meter": meter, "limit": limit, "window": "366d", **more}


def quota(meter: str, limit: int, **more: Any) -> dict[str, Any]:
    return {"kind": "quota", "meter": meter, "limit": limit, "window": "never", **more}


def left(verdict: dict[str, Any]) -> dict[str, int]:
    return {name: state["remaining"] for name, state in verdict["namedLimits"].items()}


class MeteredChecks(EdgeCase):
    def setUp(self) -> None:
        meters: dict[str, Any] = {name: {} for name in ("emails", *MANY)}
        self.home = self.workspace(
            **DERIVING,
            meters=meters | {"search": {"scopes": ["search:read"]}},
            environments=[
                {"name": "live", "tag": "live"},
                {"name": "test", "tag": "test", "free": True},
            ],
        )

    def limited(self, limits: dict[str, Any], **fields: Any) -> Any:
        owner = f"owner-{next(numbers)}"
        path = f"/v1/workspaces/{self.home}/customers/{owner}"
        self.expect(self.root.put(path, {"namedLimits": limits}), 201)
        return self.key(self.home, owner=owner, scopes=["search:read"], **fields)

    def check(self, key: Key, headers: dict[str, str] | None = None, **fields: Any) -> Any:
        body = {"token": key.token, **fields}
        return self.expect(self.root.post("/v1/verify", body, headers=headers or {}))

    def get_with(self, token: str, path: str) -> Answer:
        return self.anonymous.get(path, headers={"Authorization": f"Bearer {token}"})

    def spend_all(self, key: Key, client: Client) -> None:
        for units, exceeded, remaining in (
            (3, None, 7),
            (18, "pace", 7),
            (8, "all", 7),
            (7, None, 0),
            (0, None, 0),
        ):
            verdict = self.verify(key.token, client, meters={"emails": units})
            self.assertEqual(verdict.get("exceeded"), exceeded)
            self.assertEqual(left(verdict), {"all": remaining, "pace": remaining + 10})

    def test_a_check_counts_toward_all_limits_or_none(self) -> None:
        pace = {"pace": rate("emails", 20), "other": quota("search", 0)}
        for way in WAYS:
            self.spend_all(self.limited(pace | {"all": quota("emails", 10, **way)}), self.anonymous)
        key = self.limited(pace | {"all": quota("emails", 10)})
        self.spend_all(key, self.edge(self.group(self.home)).client())
        self.assertFalse({"meters", "namedLimits"} & set(self.check(key)))

    def test_a_scope_counts_on_every_route_but_not_when_a_token_is_derived(self) -> None:
        usual = rate("checks", 50, **{"except": ["search"]})
        key = self.limited({"usual": usual, "found": quota("search", 30)})
        token = derive(self.anonymous, key, scope="search:read")
        self.expect(self.get_with(token, f"/v1/authorize/cost=2/{self.home}/search:read"))
        self.expect(self.get_with(key.token, f"/v1/ext-authz/{self.home}/search:read/_/"))
        item = {"token": key.token, "scopes": ["search:read"], "meters": {"search": 4}}
        self.assertEqual(left(ask_batch(self.root, [item])[0].json), {"found": 23})
        self.assertEqual(left(self.get_with(key.token, "/v1/me").json), {"usual": 49, "found": 23})
        self.assertNotIn("namedLimits", self.expect(self.get_with(token, "/v1/me")))

    def test_wrong_meters_are_refused_and_count_nothing(self) -> None:
        key = self.limited({"usual": rate("checks", 5)})
        for meters, pointer in (
            ({"mails": 1}, "/meters/mails"),
            ({"cost": 1}, "/meters/cost"),
            ({"emails": None}, "/meters/emails"),
            ({"emails": 10**9 + 1}, "/meters/emails"),
            (MANY | {"emails": 1}, "/meters"),
            (MANY, "/meters"),
        ):
            body = {"token": key.token, "scopes": ["search:read"], "meters": meters}
            self.blames(self.root.post("/v1/verify", body), pointer)
        for tail in ("emails", "emails=", "cost=1", "m1=1 m1=1", "m1=1,m2=1"):
            paid = {"X-Keyledger-Paid": f"{key.id} 1 {tail}"}
            self.problem(self.root.post("/v1/verify", {"token": key.token}, headers=paid), 400)
        foreign = self.check(key, workspace="system", meters={"mails": 1})
        self.assertEqual(foreign["code"], "wrong_workspace")
        self.assertEqual(left(self.check(key, meters=MANY)), {"usual": 4})

    def test_headers_include_the_overage_and_say_when_to_retry(self) -> None:
        limits = {
            "open": quota("cost", 0, overage="unlimited"),
            "sent": quota("emails", 4, overage=6, window="366d"),
        }
        key = self.limited(limits, quota={"limit": 1000, "window": None, "lease": True})
        verdict = self.check(key, meters={"emails": 7}, answer=True)
        self.assertEqual(
            verdict["namedLimits"]["open"],
            dict(limit=0, remaining=0, resetsAt=None, overage="unlimited", overageUsed=1),
        )
        headers = verdict["answer"]["headers"]
        self.assertEqual(headers["RateLimit-Policy"], f'"quota";q=1000, "sent";q=10;w={YEAR}')
        self.assertRegex(headers["RateLimit"], r'^"quota";r=999, "sent";r=3;t=\d+$')
        for units, can_wait in ((10, True), (11, False)):
            headers = self.check(key, meters={"emails": units}, answer=True)["answer"]["headers"]
            self.assertEqual(headers["X-RateLimit-Remaining"], "3")
            self.assertEqual("Retry-After" in headers, can_wait)

    def test_a_further_check_counts_the_rest_and_its_receipt_returns_that(self) -> None:
        for way in WAYS:
            quotas = {"calls": quota("checks", 1, **way), "sent": quota("emails", 1000, **way)}
            key = self.limited(quotas | {"pace": rate("emails", 9)})
            self.check(key, meters={"emails": 3, "m1": 2})
            paid = {"X-Keyledger-Paid": f"{key.id} 1 m1=2 emails=3", "X-Keyledger-Receipt": "true"}
            self.assertNotIn("receipt", self.check(key, paid, meters={"emails": 2}))
            verdict = self.check(key, paid, meters={"emails": 5})
            self.assertEqual(verdict["meters"], {"emails": 5, "m1": 2})
            self.assertEqual(left(verdict), {"calls": 0, "sent": 995, "pace": 4})
            self.used(key.id, {"valid": 3})
            self.expect(self.root.post("/v1/verify:refund", {"receipt": verdict["receipt"]}))
            self.comes_to(key, {"calls": 0, "sent": 997, "pace": 4})

    def test_a_debt_denies_a_further_check_only_on_a_meter_that_is_not_paid(self) -> None:
        keys = [self.limited({"sent": quota("emails", 10, **way)}) for way in WAYS]
        for key in keys:
            self.act(key.id, "charge", {"meters": {"emails": 11}})
        for client in (self.anonymous, self.edge(self.group(self.home)).client()):
            for key in keys:
                for tail, units, is_valid in (
                    ("emails=3", 3, True),
                    ("emails=3", 4, False),
                    ("m1=1", 0, False),
                ):
                    body = {"token": key.token, "meters": {"emails": units, "m1": 1}}
                    paid = {"X-Keyledger-Paid": f"{key.id} 1 {tail}"}
                    verdict = self.expect(client.post("/v1/verify", body, headers=paid))
                    self.assertEqual((verdict["valid"], left(verdict)), (is_valid, {"sent": -1}))

    def test_headers_list_only_the_tightest_of_many_limits(self) -> None:
        limits = {f"{meter}-{n}": rate(meter, 10**n) for meter in MANY for n in range(1, 5)}
        key = self.limited(limits, rateLimit={"limit": 99999, "window": "1d"})
        verdict = self.check(key, meters=MANY | {"m7": 11}, answer=True)
        self.assertEqual(set(left(verdict)), set(limits))
        for header in ("RateLimit", "RateLimit-Policy"):
            names = verdict["answer"]["headers"][header].split('"')[1::2]
            self.assertEqual(names, ["default", *(f"m{n}-1" for n in range(5)), "m7-1", "m7-2"])

    def comes_to(self, key: Key, expected: dict[str, int]) -> None:
        eventually(lambda: left(self.get_with(key.token, "/v1/me").json) == expected)

    def test_a_repeated_check_counts_once_and_can_be_taken_back(self) -> None:
        key = self.limited({"calls": quota("checks", 5), "sent": quota("emails", 10)})
        asks = {"X-Keyledger-Receipt": "true"}
        for _ in range(2):
            keyed = self.check(key, asks | {"Idempotency-Key": "job"}, cost=0, meters={"emails": 3})
            self.assertEqual(left(keyed), {"calls": 4, "sent": 7})
        for verdict in (keyed, self.check(key, asks, cost=0)):
            self.expect(self.root.post("/v1/verify:refund", {"receipt": verdict["receipt"]}))
        self.comes_to(key, {"calls": 5, "sent": 10})

    def test_a_free_key_has_only_the_rates(self) -> None:
        limits = {"sent": quota("emails", 0), "pace": rate("emails", 9), "load": rate("cost", 9)}
        key = self.limited(limits, environment="test")
        self.check(key, cost=2, meters={"emails": 3}, durable=True)
        self.assertEqual(left(self.check(key, cost=2, meters={"emails": 3})), dict(pace=3, load=5))
