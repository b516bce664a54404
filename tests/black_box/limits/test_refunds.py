"""The cases of refunds that test_billing_model.py doesn't reach."""

import itertools

from harness.cases import seconds_of
from harness.old_ledger import OldLedgerCase
from harness.program import eventually, in_threads
from retention.pruned_case import PrunedCase
from storage.backups import BackupCase

from limits.limit_cases import LimitCase, LimitSteps, once, quota
from limits.test_limit_history import StoryCase


class Refunds(LimitCase):
    def test_a_repeat_gives_nothing_back_even_if_the_first_call_found_nothing(self):
        key = self.limited(10, "month")
        path, headers = f"/v1/keys/{key.id}:refund", once("job")
        first = self.expect(self.root.post(path, {"cost": 3}, headers=headers))
        self.assertEqual((first["cost"], first["refunded"]), (3, 0))
        self.spend(key, 5)
        self.assertEqual(self.expect(self.root.post(path, {"cost": 3}, headers=headers)), first)
        self.problem(self.root.post(path, {"cost": 4}, headers=headers), 422)
        self.assertEqual(self.remaining(key), 5)

    def test_refunds_at_the_same_time_return_no_more_than_the_key_used(self):
        account = self.account(quota=quota(100))
        self.charge(account, 50)
        for fields in ({"quota": quota(15)}, {"account": account.id}, {}):
            key = self.key(self.home, **fields)
            self.charge(key, 20)

            def refund(_, key=key):
                client = self.server.client(self.server.root_token)
                return self.expect(client.post(f"/v1/keys/{key.id}:refund", {"cost": 3}))

            self.assertEqual(sum(answer["refunded"] for answer in in_threads(12, refund)), 20)
        self.assertEqual(self.remaining(account), 50)
        self.assertEqual(self.refund(account, 60)["refunded"], 50)

    def test_leased_units_that_were_never_used_are_not_refunded(self):
        leased = quota(10000, "month", lease=True)
        account, own = self.account(quota=leased), self.key(self.home, quota=leased)
        pairs = (own, own), (self.key(self.home, account=account.id), account)
        for key, payer in pairs:
            self.spend(key)
            eventually(lambda payer=payer: self.events(payer, "QuotaLeased"))
            self.spend(key, 2)
            self.wait_until_recorded()
            self.assertEqual(self.refund(key, 500)["refunded"], 3)
            self.spend(key)
        self.restart()
        self.assertEqual([self.remaining(payer) for _, payer in pairs], [9999, 9999])

    def test_a_leased_account_and_its_key_never_get_the_same_units_back(self):
        for order in (1, -1):
            account = self.account(quota=quota(10000, "month", lease=True))
            key = self.key(self.home, account=account.id)
            self.charge(account, 7)
            self.spend(key)
            eventually(lambda account=account: self.events(account, "QuotaLeased"))
            for _ in range(70):
                self.charge(key, 1)
            for receiver, asked, given in [(account, 500, 7), (key, 71, 71)][::order]:
                self.assertEqual(self.refund(receiver, asked)["refunded"], given)
            self.assertEqual(self.refund(account, 500)["refunded"], 0)

    def test_a_job_is_refunded_once_whatever_quotas_the_key_and_account_have(self):
        quotas = None, quota(1000, "month"), quota(1000, "month", lease=True)
        for own, shared, later in itertools.product(quotas, repeat=3):
            account = self.account(quota=shared)
            key = self.key(self.home, account=account.id, quota=own)
            self.charge(key, 10)
            self.patch(account, quota=later)
            self.assertEqual(self.refund(account, 10)["refunded"], 0, (own, shared, later))
            left = 10 - self.refund(key, 10)["refunded"]
            self.assertEqual(self.billed(f"by=account&account={account.id}"), left)

    def test_a_charge_to_an_account_is_found_behind_many_events_of_its_keys(self):
        account = self.account(quota=quota(10000))
        key = self.key(self.home, account=account.id)
        self.charge(account, 7)
        self.refund(account, 2)

        def work(_):
            client = self.server.client(self.server.root_token)
            for _ in range(260):
                self.expect(client.post(f"/v1/keys/{key.id}:charge", {"cost": 1}))

        in_threads(16, work)
        self.assertEqual(self.refund(account, 500)["refunded"], 5)

    def test_the_unused_units_of_a_lost_lease_are_not_refunded(self):
        key = self.key(self.home, quota=quota(10000, "month", lease=True))
        self.spend(key)
        eventually(lambda: self.events(key, "QuotaLeased"))
        self.patch(key, quota={"anchor": 17, "lease": False})
        self.assertEqual(self.refund(key, 500)["refunded"], 1)

    def test_a_refund_waits_for_checks_that_are_not_recorded_yet(self):
        def refunded_at_once(is_leased):
            key = self.key(self.home, quota=quota(10000, lease=True) if is_leased else None)
            self.spend(key)
            eventually(lambda: not is_leased or self.events(key, "QuotaLeased"))
            self.spend(key, 2)
            return self.refund(key, 3)["refunded"]

        for is_leased in (False, True):
            # A stalled machine can outlast the wait, but hardly three times.
            self.assertIn(3, map(refunded_at_once, [is_leased] * 3))

    def test_a_busy_key_gives_its_new_account_only_what_it_used_there(self):
        old, new = (self.account(quota=quota(1000, "month")) for _ in range(2))
        key = self.limited(1000, account=old.id)
        self.charge(new, 500)
        for window in (3600, 60):
            self.spend(key, 100)
            self.clock.begin_window(window)
        self.patch(key, account=new.id)
        for _ in range(80):
            self.spend(key)
        self.refund(key, 5)
        answer = self.refund(key, 1000)
        self.assertEqual((answer["refunded"], answer["account"]["refunded"]), (275, 75))
        self.assertEqual((self.remaining(old), self.remaining(new)), (800, 500))

    def test_nothing_carries_into_the_next_fixed_window(self):
        self.clock.begin_window(3600)
        key = self.limited(10, "1h")
        self.spend(key, 9)
        self.clock.move_past(seconds_of(self.refund(key, 4)["quota"]["resetsAt"]))
        self.assertEqual((self.refund(key, 5)["refunded"], self.remaining(key)), (5, 10))

    def test_a_late_refund_comes_off_the_bill_and_refills_nothing(self):
        account = self.account(quota=quota(1000, "1h"))
        own, member = self.limited(1000, "1h"), self.key(self.home, account=account.id)
        for payer in (own, member, account):
            self.charge(payer, 400)
        self.clock.begin_window(3600)
        self.spend(self.key(self.home, account=account.id), 30)
        for payer in (own, member, account):
            self.assertEqual([self.refund(payer, 999)["refunded"] for _ in range(2)], [400, 0])
        self.assertEqual((self.remaining(own), self.remaining(account)), (1000, 970))
        self.assertEqual(self.billed("by=account"), 30)

    def test_the_largest_amounts_stay_exact(self):
        key = self.limited(0)
        self.credit(key, 10**15)
        for _ in range(5):
            self.charge(key, 10**9)
        self.credit(key, 7)
        refunded = [self.refund(key, 10**9)["refunded"] for _ in range(6)]
        self.assertEqual(refunded, [10**9] * 5 + [0])
        self.assertEqual(self.remaining(key), 10**15)

    def test_callers_and_bodies_are_those_of_a_charge(self):
        key, verifier = self.limited(10), self.admin(["keys:verify"], quota=quota(50))
        self.spend(key, 5)
        self.act(key.id, "revoke")
        path, body = f"/v1/keys/{key.id}:refund", {"cost": 1}
        self.problem(self.anonymous.post(path, body), 401)
        self.problem(self.server.client(self.admin(["keys:read"]).token).post(path, body), 403)
        for cost in (-1, 1.5, "1", None, 10**9 + 1):
            self.blames(self.root.post(path, {"cost": cost}), "/cost")
        client = self.server.client(verifier.token)
        self.assertEqual(self.expect(client.post(path, body))["quota"]["remaining"], 6)
        self.conflict(client.post(f"/v1/keys/{verifier.id}:refund", body), "workspace_reserved")


class RefundStory(StoryCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        case = cls("workspace")
        cls.metered = case.key(cls.home)
        case.charge(cls.metered, 9)
        case.refund(cls.metered, 2)
        case.patch(cls.member, quota={"window": "year", "anchor": "03-17"})
        case.refund(cls.member, 15, reason="job 7 failed")


class History(RefundStory):
    def test_a_refund_is_in_the_history_and_no_proof_can_omit_it(self):
        event = self.events(self.member, "KeysUsed")[-1]
        (row,) = event["data"]["rows"]
        self.assertEqual(event["reason"], "job 7 failed")
        self.assertEqual((row["cost"], row["refunded"], row["recredited"]), (0, 15, 13))
        self.assert_proved(self.member)
        proof = self.proof(self.member, uses=True)
        proof["items"] = [item for item in proof["items"] if item["seq"] != event["seq"]]
        for verdict in self.verdicts(proof):
            self.bad(verdict)

    def test_ocsf_tells_a_refund_from_a_check(self):
        seq = self.events(self.member, "KeysUsed")[-1]["seq"]
        (event,) = self.expect(self.root.get(f"/v1/events?format=ocsf&from={seq}&limit=1"))["items"]
        self.assertEqual((event["activity_name"], event["api"]["operation"]), ("Refund", "refund"))
        self.assertEqual(event["resources"][0]["data"]["refunded"], 15)


class AfterRemoval(PrunedCase, RefundStory):
    def test_a_restored_ledger_exports_the_same_rows(self):
        backup, data = self.place("usage-backup"), self.place("usage-restored")
        self.take(backup)
        self.restore(backup, data, "--log-key", self.log_key)
        restored = self.serve(data)
        for by in ("key", "account"):
            path = f"/v1/workspaces/{self.home}/usage:export?by={by}&bucket=1d&since=-99d"
            clients = self.root, restored.client(restored.root_token)
            here, there = (client.get(path).body.splitlines()[:-1] for client in clients)
            self.assertGreater(len(here), 1)
            self.assertEqual(there, here)

    def test_summaries_keep_what_can_be_refunded(self):
        self.assert_same_after_restore()
        self.assert_same_after_replay()
        keys = self.prepaid, self.indebted, self.metered, self.member
        self.assertEqual([self.refund(key, 99)["refunded"] for key in keys], [3, 14, 7, 48])
        self.assertEqual([self.remaining(key) for key in self.keys()], [100, 70, 10, 9])
        self.assertIn("\nkeyledger_summary_mismatch 0\n", self.root.get("/metrics").body.decode())


class FirstRefund(OldLedgerCase, LimitSteps, BackupCase):
    recording = "credits"

    def documents(self):
        return [self.document(key["id"]) for key in self.notes["keys"]]

    def refunded(self, name):
        return self.act(self.notes[name], "refund", {"cost": 99})["refunded"]

    def test_credits_that_were_spent_before_format_4_are_refunded(self):
        self.assertEqual(self.documents(), self.notes["keys"])
        self.assertEqual(self.refunded("prepaid"), 3)
        before = self.documents()
        self.server.stop()
        self.verified(self.server.data, "--derived")
        self.server.start()
        self.rebuild()
        self.assertEqual(self.documents(), before)
        self.assertEqual(self.refunded("indebted"), 14)
