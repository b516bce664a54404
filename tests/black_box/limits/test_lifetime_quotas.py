"""In every request, the window "never" means what null means."""

import base64
import json

from harness.cases import LedgerCase, numbers

from limits.limit_cases import LimitSteps, quota

MONTHLY = quota(100, "month", "Europe/Madrid", anchor=17)
NEVER = quota(5, "never")


class LifetimeQuotas(LimitSteps, LedgerCase):
    def setUp(self):
        self.home = self.workspace()
        self.path = f"/v1/workspaces/{self.home}"
        self.expect(self.root.post(f"{self.path}/plans", {"slug": "pro", "quota": MONTHLY}), 201)

    def quotas_after_each_request(self, asked):
        terms, name = {"plan": "pro", "quota": asked}, f"n{next(numbers)}"
        yield self.document(self.key(self.home, **terms).id)["quota"]
        yield self.document(self.account(**terms).id)["quota"]
        yield self.imported(**terms)["quota"]
        for number, before in enumerate(({"plan": "pro"}, {"quota": MONTHLY})):
            yield self.patch(self.key(self.home, **before), quota=asked)["quota"]
            customer = f"{self.path}/customers/{name}-{number}"
            self.expect(self.root.put(customer, before), 201)
            changed = self.expect(self.root.patch(customer, {"quota": asked}))
            yield from (changed["quota"], changed["limits"]["quota"])
        yield self.root.put(f"{self.path}/customers/{name}", terms).json["limits"]["quota"]
        self.imported(owner=f"{name}-imported", customer=terms)
        yield self.root.get(f"{self.path}/customers/{name}-imported").json["limits"]["quota"]
        yield self.root.post(f"{self.path}/plans", {"slug": name, "quota": asked}).json["quota"]
        self.expect(self.root.patch(f"{self.path}/plans/{name}", {"quota": MONTHLY}))
        yield self.root.patch(f"{self.path}/plans/{name}", {"quota": asked}).json["quota"]

    def test_never_gives_the_same_answers_as_null(self):
        quotas = list(self.quotas_after_each_request(NEVER))
        self.assertEqual({(one["limit"], one["window"]) for one in quotas}, {(5, None)})
        self.assertEqual(quotas, list(self.quotas_after_each_request(quota(5, None))))

    def test_an_imported_file_can_say_never(self):
        row = {"digest": "sha256:" + "ab" * 32, "name": "a", "environment": "live", "scopes": []}
        file = base64.b64encode(json.dumps(row | {"plan": "pro", "quota": NEVER}).encode())
        self.root.post(f"{self.path}/keys:import-table", {"file": file.decode()})
        (key,) = self.expect(self.root.get(f"{self.path}/keys"))["items"]
        self.assertIsNone(key["quota"]["window"])

    def test_never_has_no_calendar_and_is_not_for_rate_limits(self):
        for more in ({"timeZone": "UTC"}, {"anchor": 17}):
            self.problem(self.try_key(plan="pro", quota=NEVER | more), 400)
        self.problem(self.try_key(rateLimit=NEVER), 400)
