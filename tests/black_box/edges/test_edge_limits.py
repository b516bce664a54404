"""Rate limits, quotas and durable checks at light edges."""

import base64
import contextlib
import hashlib
from collections.abc import Callable

from audit.forgery import Signer
from harness.cases import Key, usage_counts
from harness.cluster import patient, quick_election
from harness.cluster_cases import ClusterCase
from harness.light_edge import EdgeCase, LightEdge, make_group, short_leases
from harness.program import eventually, in_threads
from harness.recorded import wait_until_recorded

LEASED = {"limit": 1000, "window": None, "lease": True}


def daily(limit):
    return {"limit": limit, "window": "1d"}


def send(node, *request, **named):
    with contextlib.closing(node.client()) as client:
        return client.request(*request, **named)


def check(node, key, headers=(), **fields):
    return send(node, "POST", "/v1/verify", {"token": key.token, **fields}, headers=headers)


def drain(node, key, **fields):
    """Returns how many checks are allowed before the first that is not."""
    allowed = 0
    with contextlib.closing(node.client()) as client:
        while client.post("/v1/verify", {"token": key.token, **fields}).json.get("valid"):
            allowed += 1
    return allowed


def knows(edge: LightEdge, key: Key) -> bool:
    return send(edge, "GET", "/v1/me", token=key.token).status == 200


def shares_limits(edge: LightEdge) -> bool:
    """Whether it has a lease, and the leader has answered since the last draw that failed."""
    log = edge.log_path.read_text()
    return log.rfind("rate_limits_local") <= log.rfind("rate_limits_shared") and edge.is_ready()


def signs_of_outage(edge: LightEdge) -> tuple[int, float]:
    given_up = edge.log_path.read_text().count("rate_limits_local")
    return given_up, edge.metric("keyledger_checks_stale_total")


def watching[T](edges: list[LightEdge], play: Callable[[], T]) -> tuple[T, bool]:
    """Returns the result of `play`, and whether all edges shared their rate limits throughout.

    An edge allows a whole limit by itself while it is stale, and after a draw that took 400 ms.
    A busy machine can cause either.
    """
    before = list(map(signs_of_outage, edges))
    eventually(lambda: all(map(shares_limits, edges)), 45, "edges that share their rate limits")
    result = play()
    return result, list(map(signs_of_outage, edges)) == before


class LimitsCase(EdgeCase):
    def fleet(self, count, **workspace):
        """Only the first edge is behind `self.line`."""
        self.home = self.workspace(**workspace)
        self.own_group, self.line = self.group(self.home), self.link()
        self.edge(self.own_group, upstreams=self.line)
        for _ in range(count - 1):
            self.edge(self.own_group)
        return list(self.edges)

    def tearDown(self):
        """A killed edge would still count, and shrink the shares of the next test."""
        for edge in self.edges:
            if edge.is_running():
                edge.stop()

    def draws(self):
        return self.line.sent.count(b"POST /v1/edge/allowance")

    def wait_until_first_edge_knows_all(self):
        def has_a_share_of_one():
            key, before = self.key(self.home, rateLimit=daily(len(self.edges))), self.draws()
            for _ in range(2):
                check(self.edges[0], key)
            has_drawn = self.draws() > before
            drain(self.edges[0], key)
            return has_drawn

        eventually(has_a_share_of_one)

    def while_shared[T](self, play: Callable[[], T]) -> T:
        """The result of the first `play` that no edge took for an outage. Each needs new keys."""

        def conclusive() -> list[T]:
            result, was_shared = watching(self.edges, play)
            return [result] if was_shared else []

        return eventually(conclusive, 30, "a round in which all edges share their rate limits")[0]

    def account(self, **fields):
        body = {"name": "Acme", "environment": "live", **fields}
        return self.expect(self.root.post(f"/v1/workspaces/{self.home}/accounts", body), 201)["id"]

    def authorize(self, edge, key, scope=""):
        return send(edge, "GET", f"/v1/authorize/{self.home}{scope}", token=key.token)

    def post_as(self, edge, path, body):
        signer = Signer.of_file(edge.data / "edge.key")
        boot = int((edge.data / "edge.run").read_text())
        token = hashlib.sha256(edge.group.token.encode()).hexdigest()
        content = hashlib.sha256(f"POST {path}\n".encode() + body).hexdigest()
        signature = signer.sign(f"keyledger edge request v1\n{token}\n{boot}\n{content}\n".encode())
        headers = {"Keyledger-Edge": f"1 {boot} {signer.public.hex()} {signature.hex()}"}
        return send(self.server, "POST", path, body, headers=headers, token=edge.group.token)

    def remaining(self, key):
        return self.document(key.id)["quota"]["remaining"]


class Rates(LimitsCase):
    def test_one_edge_gets_the_whole_limit_and_counts_it_down(self):
        edge, *_ = self.fleet(2)
        self.wait_until_first_edge_knows_all()
        key = self.key(self.home, rateLimit=daily(30))
        left = [check(edge, key).json["rateLimit"]["remaining"] for _ in range(30)]
        self.assertEqual(left, list(range(29, -1, -1)))
        denied = self.authorize(edge, key)
        self.assertEqual(denied.status, 429)
        wait = denied.headers["Retry-After"]
        self.assertEqual(denied.headers["RateLimit"], f'"default";r=0;t={wait}')
        self.used(key.id, {"valid": 30, "rate_limited": 1})
        self.expect(self.root.patch(f"/v1/keys/{key.id}", {"rateLimit": daily(45)}))
        self.assertEqual(drain(edge, key), 15)
        self.assertEqual(drain(edge, self.key(self.home, rateLimit=daily(60), quota=LEASED)), 60)

    def test_a_burst_at_all_edges_keeps_the_bound_of_a_key_and_of_an_account(self):
        edges = self.fleet(4)

        def burst(keys: list[Key]) -> int:
            return sum(in_threads(12, lambda i: drain(edges[i % 4], keys[i % 3])))

        def of_a_key() -> int:
            return burst([self.key(self.home, rateLimit=daily(50))] * 3)

        def of_an_account() -> int:
            fields = {"account": self.account(rateLimit=daily(50)), "rateLimit": daily(40)}
            return burst([self.key(self.home, **fields) for _ in range(3)])

        def of_a_single_place() -> int:
            key = self.key(self.home, rateLimit=daily(1))
            return sum(drain(edge, key) for edge in edges)

        self.assertIn(self.while_shared(of_a_key), range(50, 2 * 50 + 1))
        self.assertIn(self.while_shared(of_an_account), range(50, 2 * 50 + 1))
        self.assertIn(self.while_shared(of_a_single_place), (1, 2))

    def test_edges_that_come_and_go_get_no_new_share(self):
        (edge,) = self.fleet(1)
        key = self.key(self.home, rateLimit=daily(20))
        self.assertEqual(drain(edge, key), 20)
        edge.stop()
        self.assertEqual(drain(self.edge(self.own_group), key), 0)

    def test_a_callers_own_limit_is_drawn_too(self):
        edge, _ = self.fleet(2)
        self.wait_until_first_edge_knows_all()
        caller = self.admin(["keys:verify"], rateLimit=daily(6))
        body = {"token": self.key(self.home).token}
        answers = [send(edge, "POST", "/v1/verify", body, token=caller.token) for _ in range(7)]
        self.assertEqual([answer.status for answer in answers], [200] * 6 + [429])


class RatesInAnOutage(LimitsCase):
    election = short_leases("it waits until a cut-off edge is stale")

    def test_a_cut_off_edge_allows_the_whole_limit_before_and_after_its_lease_ends(self):
        edge, other = self.fleet(2, onStale="serve")
        early, late = (self.key(self.home, rateLimit=daily(20)) for _ in range(2))
        self.wait_until_first_edge_knows_all()
        self.line.cut()
        self.assertEqual(drain(edge, early), 20)
        edge.wait_until_stale()
        self.assertEqual(drain(edge, late), 20)
        self.line.mend()

        def drain_at_both() -> tuple[int, int]:
            key = self.key(self.home, rateLimit=daily(20))
            eventually(lambda: knows(edge, key) and knows(other, key), 20, "the key at both edges")
            return drain(other, key), drain(edge, key)

        self.assertEqual(self.while_shared(drain_at_both), (20, 10))
        self.assertEqual(check(edge, late).json["code"], "rate_limited")


class Quotas(LimitsCase):
    def test_all_of_a_quota_is_spent_and_no_more(self):
        nodes = [*self.fleet(2), self.server]
        for fields, checks in (
            ({"quota": daily(120)}, 30),
            ({"quota": LEASED}, 250),
            ({"account": self.account(quota=LEASED)}, 250),
        ):
            key, allowed = self.key(self.home, **fields), []

            def is_spent(key=key, allowed=allowed, checks=checks):
                allowed += in_threads(6, lambda i: drain(nodes[i % 3], key, cost=4))
                return sum(allowed) >= checks

            eventually(is_spent, 15)
            is_spent()
            self.assertEqual(sum(allowed), checks)

    def test_answers_show_charges_credits_and_checks_made_elsewhere(self):
        (edge,) = self.fleet(1)
        key = self.key(self.home, quota={"limit": 10, "window": "month"})
        self.verify(key.token, cost=3)
        self.assertEqual(send(edge, "GET", "/v1/me", token=key.token).json["quota"]["remaining"], 7)
        self.act(key.id, "charge", {"cost": 12})
        self.assertEqual(check(edge, key).json["quota"], self.verify(key.token)["quota"])
        denied = self.authorize(edge, key).headers
        self.assertEqual(denied["RateLimit"], f'"quota";r=0;t={denied["Retry-After"]}')
        self.act(key.id, "credit", {"units": 25})
        quota = check(edge, key).json["quota"]
        self.assertEqual((quota["remaining"], quota["credits"]), (19, 19))
        self.assertNotIn("RateLimit", self.authorize(edge, key, "/other:scope").headers)

    def test_an_edge_knows_anchors_and_passes_refunds_on(self):
        caller = self.admin(["keys:verify"])
        (edge,) = self.fleet(1)
        key = self.key(self.home, quota={"limit": 10, "window": "year", "anchor": "03-17"})
        self.assertEqual(check(edge, key, cost=10).json["quota"]["anchor"], "03-17")
        answer = edge.client(caller.token).post(f"/v1/keys/{key.id}:refund", {"cost": 3})
        self.assertEqual(self.expect(answer)["refunded"], 3)
        self.assertEqual(drain(edge, key), 3)

    def test_an_edge_follows_the_billing_day_and_a_plan_whose_quota_comes_back(self):
        (edge,) = self.fleet(1)
        plans, yearly = f"/v1/workspaces/{self.home}/plans", LEASED | {"window": "year"}
        self.expect(self.root.post(plans, {"slug": "pro", "quota": yearly}), 201)
        key = self.key(self.home, plan="pro", billingAnchor="2024-02-29")
        end = key.document["limits"]["quota"]["resetsAt"]
        self.assertEqual(check(edge, key).json["quota"]["resetsAt"], end)
        leases = f"/v1/events?type=QuotaLeased&workspace={self.home}"
        eventually(lambda: self.expect(self.root.get(leases))["items"])
        for quota in (None, yearly):
            self.expect(self.root.patch(f"{plans}/pro", {"quota": quota}))
        self.act(key.id, "charge", {"cost": 995})
        self.assertEqual(drain(edge, key), 4)  # the first check still counts
        edge.stop()
        self.assertEqual(self.code(key.token), "quota_exceeded")

    def lease(self, edge):
        """A key for which the edge holds units, after one check."""
        key = self.key(self.home, quota=LEASED)
        self.assertEqual(check(edge, key).json["code"], "valid")
        eventually(lambda: self.remaining(key) == 989, 10, "a lease")
        me = ("GET", "/v1/me")
        eventually(lambda: send(edge, *me, token=key.token).json["quota"]["remaining"] == 999)
        return key

    def test_a_slow_key_is_paid_at_the_edge_and_a_stop_returns_the_rest(self):
        (edge,) = self.fleet(1)
        key = self.lease(edge)
        # The client libraries send an Idempotency-Key with every check.
        sent = ({}, {"Idempotency-Key": "a"}, {"Idempotency-Key": "b"})
        left = [check(edge, key, headers).json["quota"]["remaining"] for headers in sent]
        self.assertEqual(left, [998, 997, 996])
        self.assertEqual(self.line.sent.count(b"POST /v1/edge/check"), 1)
        for _ in range(2):
            repeated = check(edge, key, {"Idempotency-Key": "order-1"}, durable=True)
            self.assertEqual(repeated.json["quota"]["remaining"], 995)
        edge.stop()
        self.assertEqual(self.remaining(key), 995)

    def test_idle_units_come_back_for_a_debt_or_a_costly_check(self):
        (edge,) = self.fleet(1)
        charged, costly = self.lease(edge), self.lease(edge)
        self.act(charged.id, "charge", {"cost": 2000})
        eventually(lambda: self.code(costly.token, cost=999) == "valid", 10)
        eventually(lambda: self.remaining(charged) == -1001, 10)
        self.assertEqual((drain(edge, charged), drain(edge, costly)), (0, 0))

    def test_a_check_whose_answer_is_lost_is_spent_once(self):
        (edge,) = self.fleet(1)
        key = self.key(self.home, quota=daily(10))

        def lose_answer(headers, left):
            def work(thread):
                if thread == 0:
                    return check(edge, key, headers)
                eventually(lambda: self.remaining(key) == left)
                return self.line.mend()

            self.line.cut(answers_only=True)
            return in_threads(2, work)[0]

        self.assertEqual(self.expect(lose_answer({}, 9))["quota"]["remaining"], 9)
        repeat = {"Idempotency-Key": "order-1"}
        lose_answer(repeat, 8)
        eventually(lambda: check(edge, key, repeat).headers.get("Idempotent-Replayed"))
        self.assertEqual(check(self.server, key, repeat).json["quota"]["remaining"], 8)
        self.problem(check(edge, key, repeat, cost=2), 422)

    def test_a_durable_check_survives_a_crash_of_the_edge(self):
        (edge,) = self.fleet(1)
        key = self.key(self.home, rateLimit=daily(5))
        self.assertEqual(drain(edge, key, durable=True), 5)
        self.assertEqual(drain(edge, key), 0)
        edge.kill()
        self.assertEqual(self.usage(key.id)["valid"], 5)

    def test_a_rehash_needs_a_well_formed_body_and_the_right_token_of_the_group(self):
        def imported(workspace, token):
            item = {"name": "old", "environment": "live", "scopes": []}
            item["hash"] = "sha512:" + hashlib.sha512(token).hexdigest()
            answer = self.root.post(f"/v1/workspaces/{workspace}/keys:import", {"items": [item]})
            return self.expect(answer, 201)["items"][0]["id"]

        def line(workspace, token):
            return workspace.encode() + b" " + base64.b64encode(token) + b"\n"

        (edge,), other = self.fleet(1), self.workspace()
        own, foreign, last = (word * 8 for word in (b"own-", b"foreign-", b"last-"))
        untouched = [imported(self.home, own), imported(other, foreign)]
        replaced, good = imported(self.home, last), line(self.home, own)
        for status, body in (
            (400, good + b"shop"),
            (400, good + b"shop !!!!"),
            (400, good + b"\0\xff \xff\0"),
            (400, good * 101),
            (204, b""),
            (204, line(self.home, own + b"x") + line(self.home, b"\0\xff" * 9000)),
            (204, line(other, foreign) + line(self.home, foreign)),
            (204, line(self.home, last) * 100),
        ):
            self.assertEqual(self.post_as(edge, "/v1/edge/rehash", body).status, status, body[:99])
        eventually(lambda: "KeyRehashed" in self.life(replaced), 20)
        for key_id in untouched:
            self.assertNotIn("KeyRehashed", self.life(key_id))

    def test_an_edge_spends_and_leases_only_the_keys_of_its_group(self):
        (edge,) = self.fleet(1)
        for number, workspace, left in ((1, self.home, 1000 - 7 - 20), (2, self.workspace(), 1000)):
            key = self.key(workspace, quota=LEASED)
            digest = hashlib.sha256(key.token.encode()).digest()
            digits = ["0123456789ABCDEFGHJKMNPQRSTVWXYZ".index(c) for c in key.id[4:]]
            uuid = sum(digit << 5 * i for i, digit in enumerate(digits[::-1])).to_bytes(16, "big")
            check = b"\1" + digest + bytes([0, 0, 0, 0, 0, 0, 7, 0, 0, 0])
            for path, body in (
                ("/v1/edge/check", b"\2" + 32 * b"s" + bytes([0, number, 0, 1]) + check + b"\0"),
                ("/v1/edge/allowance", b"\1\0\1" + uuid + bytes([0, 1, 20, 1]) + uuid),
            ):
                answer = self.post_as(edge, path, body)
                self.assertEqual((answer.status, uuid in answer.body), (200, left < 1000))
                self.problem(self.post_as(edge, path, body + b"\0"), 400)
            self.assertEqual(self.remaining(key), left)


class NewLeader(ClusterCase):
    arguments = quick_election("it waits for the election after a leader is killed")

    def test_limits_hold_across_a_change_of_leader(self):
        leader = self.cluster.wait_for_leader()
        home = self.workspace(leader)
        group = make_group(leader, "all", [home])
        first, second = edges = [LightEdge(node, group) for node in self.cluster.followers()]
        for edge in edges:
            self.addCleanup(edge.close)
            edge.start()
        limited = self.key(leader, home, rateLimit=daily(20))
        leased = self.key(leader, home, quota=LEASED)
        drained = []  # the edge may not know the key yet, or be stale for a moment
        eventually(lambda: drained.append(drain(first, limited)) or sum(drained) >= 20, 20)
        self.assertEqual(sum(drained), 20)
        costly = {"token": leased.token, "cost": 10}
        allowed = [patient(first).post("/v1/verify", costly).json["valid"]]
        wait_until_recorded(self.cluster, first)
        usage = self.expect(leader.patient_root().get(f"/v1/keys/{limited.id}/usage"))
        self.assertEqual(usage_counts(usage)["valid"], 20)

        leader.kill()
        self.cluster.wait_for_leader(other_than=leader)
        eventually(lambda: check(second, leased, cost=0).status == 200, 20)
        eventually(
            lambda: allowed.append(drain(second, leased, cost=10)) or sum(allowed) >= 100, 20
        )
        self.assertEqual(sum(allowed) + drain(first, leased, cost=10), 100)
        again, was_shared = watching([second], lambda: drain(second, limited))
        self.assertLessEqual(again, 10 if was_shared else 20)
