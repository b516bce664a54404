"""The newer kinds of limit need ledger format 3, which a ledger enters only when one is used."""

import shutil

from harness.program import eventually

from limits.limit_cases import LimitCase, quota, rate

ORIGINS = ["https://shop.example.com"]


class FormatCase(LimitCase):
    def ledger_format(self):
        return self.expect(self.root.get("/v1/cluster"))["format"]

    def first_uses(self):
        """For each feature, a request that needs the format."""
        key, workspace = self.limited(10), f"/v1/workspaces/{self.home}"
        account = {"name": "Acme", "environment": "live"}
        return {
            "calendar": lambda: self.try_key(quota=quota(5, "day")),
            "calendar by patch": lambda: self.try_patch(key, quota={"window": "month"}),
            "calendar by import": lambda: self.try_import(quota=quota(5, "week")),
            "account": lambda: self.root.post(f"{workspace}/accounts", account),
            "charge": lambda: self.root.post(f"/v1/keys/{key.id}:charge", {"cost": 1}),
            "credit": lambda: self.root.post(f"/v1/keys/{key.id}:credit", {"units": 1}),
            "origins": lambda: self.try_key(allowedOrigins=ORIGINS),
            "origins by patch": lambda: self.try_patch(key, allowedOrigins=ORIGINS),
            "lifetime": lambda: self.root.patch(workspace, {"maxKeyLifetime": "90d"}),
        }

    def use_older_features(self):
        self.workspace(maxKeyLifetime=None)
        key = self.limited(10, "30d", rateLimit=rate(5), account=None, allowedOrigins=[])
        self.patch(key, quota={"window": "7d"}, account=None, allowedOrigins=None)
        verdict = self.verify(key.token, answer=True, origin=ORIGINS[0], durable=True)
        self.assertEqual(verdict["answer"]["status"], 200)
        self.expect(self.root.get(f"/v1/workspaces/{self.home}/accounts"))


class HeldBack(FormatCase):
    config = "format_max = 2\n"

    def test_each_feature_is_refused_and_the_rest_works(self):
        for name, request in self.first_uses().items():
            with self.subTest(name):
                self.conflict(request(), "upgrade_unfinished")
        self.use_older_features()
        self.assertEqual(self.ledger_format(), 2)


class HeldAtFormat3(FormatCase):
    config = "format_max = 3\n"

    def test_anchors_years_and_refunds_wait_for_format_4(self):
        key = self.key(self.home, quota=quota(5, "month", anchor=1))
        for answer in (
            self.try_key(quota=quota(5, "year")),
            self.try_import(quota=quota(5, "week", anchor="sunday")),
            self.try_patch(key, quota={"anchor": 17}),
            self.try_patch(key, billingAnchor="2024-03-17"),
            self.try_import(billingAnchor="2024-03-17"),
            self.root.post(f"/v1/keys/{key.id}:refund", {"cost": 1}),
        ):
            self.conflict(answer, "upgrade_unfinished")


class FirstUse(FormatCase):
    format = 2

    def new_ledger(self):
        self.server.stop()
        shutil.rmtree(self.server.data)
        self.server.init()
        self.server.start()
        self.connect()
        self.home = self.workspace()

    def test_older_features_and_refused_requests_keep_the_format(self):
        self.new_ledger()
        self.use_older_features()
        self.problem(self.try_key(quota=quota(5, "day", "Mars/Olympus")), 400)
        self.restart()  # the status may lag behind the ledger
        self.assertEqual(self.ledger_format(), 2)

    def test_an_accounts_owner_and_suspension_enter_format_4(self):
        for use in (
            lambda _: self.account(owner="ada"),
            lambda account: self.patch(account, owner="ada"),
            lambda account: self.act(account.id, "suspend"),
        ):
            self.new_ledger()
            use(self.account())
            self.rebuild()
            self.assertEqual(self.ledger_format(), 4)

    def test_each_feature_enters_the_format(self):
        for name in ("calendar", "account", "charge", "credit", "origins by patch", "lifetime"):
            with self.subTest(name):
                self.new_ledger()
                request = self.first_uses()[name]
                self.assertEqual(self.ledger_format(), 2)
                self.assertIn(request().status, (200, 201))
                eventually(lambda: self.ledger_format() == 3, what="format 3")
