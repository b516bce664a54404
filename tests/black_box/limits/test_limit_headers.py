"""Several limits on one key: which of them denies, and what the headers say."""

import itertools

from harness.cases import seconds_of

from limits.limit_cases import LONG_SECONDS, LimitCase, listed_limits, quota, rate

NAMES = ("default", "account", "quota", "account-quota")
CODES = dict(zip(NAMES, ["rate_limited"] * 2 + ["quota_exceeded"] * 2, strict=True))


class SeveralLimits(LimitCase):
    def key_with(self, limits):
        """A key with all four limits: 10, 20, 30 and 40 unless `limits` says otherwise."""
        limits = dict(zip(NAMES, (10, 20, 30, 40), strict=True)) | limits
        account = self.account(
            rateLimit=rate(limits["account"]), quota=quota(limits["account-quota"], "month")
        )
        fields = {"rateLimit": rate(limits["default"]), "account": account.id}
        return self.limited(limits["quota"], "month", **fields)

    def left(self, answer):
        return {name: one["r"] for name, one in listed_limits(answer.header("RateLimit")).items()}

    def legacy(self, answer):
        return [answer.header(f"X-RateLimit-{name}") for name in ("Limit", "Remaining", "Reset")]

    def test_all_four_limits_are_listed(self):
        key = self.key_with({})
        answer = self.authorize(key)
        self.assertEqual(
            listed_limits(answer.header("RateLimit-Policy")),
            {
                "default": {"q": 10, "w": LONG_SECONDS},
                "account": {"q": 20, "w": LONG_SECONDS},
                "quota": {"q": 30},
                "account-quota": {"q": 40},
            },
        )
        self.assertEqual(self.left(answer), dict(zip(NAMES, (9, 19, 29, 39), strict=True)))
        self.assertEqual(self.legacy(answer)[:2], ["10", "9"])
        until_reset = seconds_of(self.quota_of(key)["resetsAt"]) - self.clock.now()
        for name in ("quota", "account-quota"):
            shown = listed_limits(answer.header("RateLimit"))[name]["t"]
            self.assertAlmostEqual(shown, until_reset, delta=30)

    def test_the_limit_that_denies_is_named_and_the_others_lose_nothing(self):
        for name in NAMES:
            with self.subTest(name):
                key = self.key_with({name: 2})
                self.spend(key)
                left = self.left(self.authorize(key))
                for _ in range(3):
                    self.assertEqual(self.denial(key), (CODES[name], name))
                answer = self.authorize(key)
                self.assertEqual(answer.status, 429)
                self.assertEqual(answer.header("X-Keyledger-Code"), CODES[name])
                self.assertEqual(self.left(answer), left)
                limit, remaining, reset = self.legacy(answer)
                self.assertEqual((limit, remaining), ("2", "0"))
                wait = int(answer.header("Retry-After"))
                self.assertEqual(wait, listed_limits(answer.header("RateLimit"))[name]["t"])
                self.assertAlmostEqual(int(reset), self.clock.now() + wait, delta=30)

    def test_rate_limits_come_before_quotas_and_the_key_before_its_account(self):
        for first, name in enumerate(NAMES):
            with self.subTest(name):
                key = self.key_with(dict.fromkeys(NAMES[first:], 1))
                self.spend(key)
                self.assertEqual(self.denial(key), (CODES[name], name))

    def test_verify_shows_the_limits_of_the_key_and_of_its_account(self):
        key = self.key_with({"account-quota": 7})
        for verdict in (self.spend(key, 5), self.verify(key.token, cost=5)):
            account = verdict["account"]
            self.assertEqual(account["id"], key.document["account"])
            limits = verdict["rateLimit"], account["rateLimit"], verdict["quota"], account["quota"]
            self.assertEqual([limit["remaining"] for limit in limits], [9, 19, 25, 2])
            self.assertEqual("exceeded" in verdict, not verdict["valid"])
        self.assertNotIn("account", self.spend(self.key(self.home)))

    def test_there_is_no_retry_after_where_waiting_does_not_help(self):
        without_window, too_small = self.limited(0), self.limited(0, "month")
        shared = self.key(self.home, account=self.account(quota=quota(0)).id)
        for key in (without_window, too_small, shared):
            answer = self.authorize(key)
            self.assertEqual((answer.status, answer.header("Retry-After")), (429, None))
        self.assertEqual(self.legacy(self.authorize(shared)), ["0", "0", None])
        self.assertEqual(self.authorize(shared).header("RateLimit"), '"account-quota";r=0')

    def test_retry_after_is_the_longest_wait_of_the_limits_that_are_used_up(self):
        for short, long in itertools.permutations(NAMES, 2):
            with self.subTest(short=short, long=long):
                limits = {name: quota(9, "366d") for name in NAMES}
                limits |= {short: quota(1, "1d"), long: quota(1, "30d")}
                account = self.account(rateLimit=limits["account"], quota=limits["account-quota"])
                own = {"rateLimit": limits["default"], "quota": limits["quota"]}
                key = self.key(self.home, account=account.id, **own)
                self.spend(key)
                answer = self.authorize(key)
                wait = listed_limits(answer.header("RateLimit"))[long]["t"]
                self.assertEqual(int(answer.header("Retry-After")), wait)

    def test_retry_after_depends_on_the_cost_of_the_check(self):
        key = self.limited(10, "month", rateLimit=quota(1, "1d"))
        self.spend(key, 6)
        for cost, name in ((4, "default"), (5, "quota"), (11, None)):
            headers = self.verify(key.token, cost=cost, answer=True)["answer"]["headers"]
            wait = name and str(listed_limits(headers["RateLimit"])[name]["t"])
            self.assertEqual(headers.get("Retry-After"), wait)

    def test_a_debt_is_shown_as_zero_and_numbers_have_at_most_fifteen_digits(self):
        indebted = self.limited(5, "month")
        self.charge(indebted, 9)
        answer = self.authorize(indebted)
        self.assertEqual((self.left(answer), self.legacy(answer)[1]), ({"quota": 0}, "0"))
        rich = self.limited(10**15)
        self.credit(rich, 10**15)
        answer = self.authorize(rich)
        self.assertEqual(answer.header("RateLimit-Policy"), f'"quota";q={"9" * 15}')
        self.assertEqual(answer.header("RateLimit"), f'"quota";r={"9" * 15}')
