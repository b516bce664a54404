"""Access reviews over HTTP and from a shell."""

import concurrent.futures

from harness.cases import MovedClockCase
from harness.cluster import quick_election
from harness.cluster_cases import ClusterCase
from harness.identity_provider import SERVE_FLAGS
from harness.moved_clock import HOUR
from harness.program import eventually, run_program
from harness.receiver import ALLOW_LOOPBACK, Receiver
from harness.terminal import TerminalCase

from reviews.review_steps import ReviewSteps


class Reviews(ReviewSteps, TerminalCase):
    arguments = (*SERVE_FLAGS, "--snapshot-every-events", "50")

    def setUp(self):
        self.sign_on()
        self.home = self.workspace(emptyScopes="all")

    def test_the_list_has_the_matching_keys_that_were_not_revoked(self):
        scopes = (["a:read"], ["a:*"], [], ["b:read"], ["a:read"])
        exact, wild, empty, other, gone = (self.key(self.home, scopes=one).id for one in scopes)
        test = self.key(self.home, environment="test", scopes=["a:read"]).id
        self.act(gone, "revoke")
        self.act(wild, "suspend")
        account = {"name": "a", "environment": "live"}
        self.expect(self.root.post(f"/v1/workspaces/{self.home}/accounts", account), 201)
        whole = self.open(self.home)
        narrow = self.open(self.home, environment="live", scope="a:read")
        late = self.key(self.home).id
        listed = self.items(whole, "limit=2")
        self.assertEqual(list(listed), sorted([exact, wild, empty, other, test]))
        self.assertCountEqual(self.items(narrow), [exact, wild, empty])
        self.refused(self.decide(whole, {late: "keep"}), 400, "not_in_review")

    def test_the_list_is_of_one_event_while_keys_change(self):
        self.import_keys(self.home, 60)
        path = f"/v1/workspaces/{self.home}/keys?status=active,suspended&limit=1000"
        client = self.server.client(self.server.root_token)
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            for i, key in enumerate(self.pages(path)):
                pool.submit(client.post, f"/v1/keys/{key['id']}:{('revoke', 'suspend')[i % 2]}", {})
            reviews = [self.open(self.home) for _ in range(8)]
        for review in reviews:
            then = self.pages(f"{path}&asOf={self.review(review)['asOf']}")
            listed = {key: item["listedRevision"] for key, item in self.items(review).items()}
            self.assertEqual(listed, {key["id"]: key["revision"] for key in then})

    def test_signing_needs_every_decision_and_is_final(self):
        kept, doomed, elsewhere = (self.key(self.home) for _ in range(3))
        review = self.open(self.home)
        self.expect(self.decide(review, {kept.id: "keep", doomed.id: "keep"}))
        self.expect(self.decide(review, {doomed.id: "revoke"}, reason="unused"))
        self.assertEqual((self.code(kept.token), self.code(doomed.token)), ("valid", "revoked"))
        self.refused(self.close(review), 409, "review_incomplete")
        self.assertEqual(list(self.items(review, "decision=pending")), [elsewhere.id])
        self.act(elsewhere.id, "revoke")
        self.expect(self.decide(review, {elsewhere.id: "keep"}))
        signed = self.expect(self.close(review))
        counts = {"total": 3, "pending": 0, "kept": 1, "revoked": 1, "alreadyRevoked": 1}
        self.assertEqual((signed["counts"], signed["closedBy"]["name"]), (counts, "Ada"))
        item = self.items(review)[doomed.id]
        self.assertEqual((item["decidedBy"], item["reason"]), (signed["closedBy"], "unused"))
        self.refused(self.decide(review, {kept.id: "revoke"}), 409, "review_closed")
        self.refused(self.close(review, "cancel"), 409, "review_closed")

    def test_a_changed_key_refuses_the_whole_request(self):
        first, changed = self.key(self.home), self.key(self.home, scopes=["a:read"])
        review = self.open(self.home)
        self.act(changed.id, "suspend")
        answer = self.decide(review, {first.id: "revoke", changed.id: "keep"})
        self.refused(answer, 412, "stale_revision")
        self.assertEqual(answer.json["errors"][0]["pointer"], "/items/1/revision")
        self.assertEqual(self.code(first.token), "valid")
        self.expect(self.decide(review, {changed.id: "keep"}, revision=2))
        self.expect(self.root.put(f"/v1/keys/{changed.id}/scopes", {"scopes": ["*"]}))
        item = self.items(review)[changed.id]
        seen = item["scopes"], item["listedRevision"], item["revision"], item["currentRevision"]
        self.assertEqual(seen, (["*"], 1, 3, 3))

    def test_only_people_decide_and_within_their_scopes(self):
        keeper = self.server.client(self.session("kim", "keepers"))
        reviewer = self.server.client(self.session("ren", "reviewers"))
        body = {"name": "job", "scopes": ["*"], "trust": self.provider.trust()}
        workload = self.expect(self.root.post("/v1/workloads", body), 201)["id"]
        exchanged = self.expect(self.provider.exchange(self.anonymous, workload))
        weak = self.admin(["events:read"]).id
        review = self.open("system")
        for client in (self.root, self.server.client(exchanged["access_token"])):
            self.refused(self.decide(review, {weak: "keep"}, client), 403, "person_required")
            self.refused(self.close(review, client=client), 403, "person_required")
        items = self.items(review)
        self.assertEqual({item["kind"] for item in items.values()}, {"key", "person", "workload"})
        self.assertNotIn("session", [(one["resource"] or {}).get("kind") for one in items.values()])
        kim = next(key for key, item in items.items() if item["name"] == "Kim")
        self.refused(self.decide(review, {kim: "keep"}, keeper), 403, "own_request")
        self.refused(self.decide(review, {weak: "revoke"}, keeper), 403, "beyond_authority")
        self.refused(self.decide(review, {workload: "revoke"}, reviewer), 403, "beyond_authority")
        root = self.expect(self.root.get("/v1/me"))["id"]
        self.refused(self.decide(review, {root: "revoke"}), 409, "last_administrator")
        self.expect(self.decide(review, {kim: "revoke"}, reviewer))
        self.expect(keeper.get("/v1/reviews"), 401)

    def test_a_bound_caller_sees_only_its_workspace(self):
        other = self.workspace()
        resource = {"kind": "workspace", "id": self.home}
        key = self.admin(["events:read", "reviews:write"], resource=resource)
        bound = self.server.client(key.token)
        own, foreign = self.open(self.home, client=bound), self.open(other)
        self.assertEqual([one["id"] for one in bound.get("/v1/reviews").json["items"]], [own])
        for rest in ("", "/items", "/receipts"):
            self.refused(bound.get(f"/v1/reviews/{foreign}{rest}"), 404, "review_not_found")
        self.refused(self.close(foreign, "cancel", bound), 404, "review_not_found")
        self.refused(self.try_open(other, bound), 403, "beyond_authority")
        self.expect(self.close(own))
        report = self.report(own, token=key.token)
        self.verifies(report, "its 0 keys")
        self.assertNotIn("ada@example.com", report)

    def test_bad_requests_name_their_cause(self):
        for field, value in {"dueAt": "-1d", "environment": "prod", "name": "", "scope": 1}.items():
            self.blames(self.try_open(self.home, **{field: value}), f"/{field}")
        self.refused(self.try_open("nowhere"), 404, "workspace_not_found")
        item = {"keyId": self.key(self.home).id, "revision": 1, "decision": "keep"}
        path = f"/v1/reviews/{self.open(self.home)}:decide"
        self.blames(self.ada.post(path, {"items": [item, item]}), "/items/1")
        self.blames(self.ada.post(path, {"items": [item] * 501}), "/items")

    def test_closed_reviews_make_room_and_stay_listed(self):
        key = self.key(self.home).id
        reviews = [self.open(self.home) for _ in range(10)]
        self.refused(self.try_open(self.home), 409, "too_many_reviews")
        self.expect(self.close(reviews[3], "cancel", self.root))
        body = {"name": "again", "workspace": self.home, "dueAt": "+1d"}
        once = {"Idempotency-Key": "review-1"}
        last = self.expect(self.root.post("/v1/reviews", body, headers=once), 201)
        self.assertEqual(self.expect(self.root.post("/v1/reviews", body, headers=once)), last)
        path = f"/v1/reviews?workspace={self.home}&limit=3"
        self.assertEqual([one["id"] for one in self.pages(path)], [last["id"], *reviews[::-1]])
        self.assertEqual(self.pages(f"{path}&status=cancelled"), [self.review(reviews[3])])
        self.act(key, "revoke")
        self.assertIsNone(self.items(reviews[3])[key]["decision"])
        self.refused(self.root.get(f"/v1/reviews/{reviews[3]}/receipts"), 409, "review_not_signed")

    def test_reviews_survive_a_crash_a_snapshot_and_a_rebuild(self):
        keys = [self.key(self.home).id for _ in range(3)]
        reviews = self.open(self.home), self.open(self.home)
        self.expect(self.decide(reviews[0], {keys[0]: "keep", keys[1]: "revoke"}))
        self.expect(self.close(reviews[1], "cancel"))
        self.import_keys(self.home, 60)
        before = [(self.review(one), self.items(one)) for one in reviews]
        for start in (self.crash, self.restart, self.rebuild):
            start()
            self.assertEqual([(self.review(one), self.items(one)) for one in reviews], before)
        self.expect(self.decide(reviews[0], {keys[2]: "keep"}))
        result = run_program("audit", "verify", "--data", self.server.data, "--derived")
        self.assertEqual(result.returncode, 0, result.stderr)

    def rebuild(self):
        self.server.arguments.append("--rebuild")
        self.addCleanup(self.server.arguments.remove, "--rebuild")
        self.restart()

    def test_the_command_line_reviews_more_keys_than_a_request_takes(self):
        self.import_keys(self.home, 503)
        flags = ("--workspace", self.home, "--name", "Q1", "--due-at", "+14d", "--quiet")
        review = self.cli("reviews", "create", *flags).stdout.strip()
        doomed, changed, *rest = (one["keyId"] for one in self.many("reviews", "items", review))
        self.act(changed, "suspend")
        decide = ("reviews", "decide", review, "--keep", "\r\n".join(rest), "--revoke", doomed)
        stale = self.cli(*decide, "--keep", changed, "--yes", token=self.ada_token, status=5)
        self.assertIn(f"{changed}@2", stale.stderr)
        self.assertIn("--yes", self.cli(*decide, token=self.ada_token, status=2).stderr)
        self.assertEqual(self.one("reviews", "get", review)["counts"]["pending"], 503)
        self.cli(*decide, "--keep", f"{changed}@2", "--yes", token=self.ada_token)
        self.cli("reviews", "sign", review, "--yes", token=self.ada_token)
        listed = self.cli("reviews", "list", "--workspace", self.home, "-o", "table").stdout
        self.assertRegex(listed, r"signed .* 503 +0 +Q1")
        self.verifies(self.report(review), "502 kept, 1 revoked")

    def test_the_command_line_reads_decisions_from_files(self):
        first, second, doomed = (self.key(self.home).id for _ in range(3))
        path = self.server.directory / "approved.csv"
        decide = ("reviews", "decide", self.open(self.home), "--yes", "--keep-file")
        path.write_text(f"{first}\n\n{second};revoke\n")
        self.assertIn("line 3", self.cli(*decide, path, token=self.ada_token, status=2).stderr)
        path.write_text(f'"{first}";\r\n;\r\n{second}@1;\r\n', "utf-16")
        named = {"token": self.ada_token, "text_in": doomed}
        self.cli(*decide, "-", "--revoke-file", "-", status=2, **named)
        self.assertEqual(self.one(*decide, "-", "--keep-file", path, **named)["counts"]["kept"], 3)
        counts = self.one(*decide, path, "--revoke-file", "-", **named)["counts"]
        self.assertEqual((counts["kept"], counts["revoked"]), (2, 1))


class Size(ReviewSteps, TerminalCase):
    def test_a_review_has_up_to_10000_keys(self):
        home = self.workspace()
        self.import_keys(home, 10_000)
        self.key(home, environment="test")
        self.refused(self.try_open(home), 409, "review_too_large")
        review = self.open(home, environment="live")
        cancelled = self.expect(self.close(review, "cancel", self.root))
        self.assertEqual(cancelled["counts"]["pending"], 10_000)
        self.assertEqual(self.items(review, "decision=keep"), {})


class Overdue(ReviewSteps, MovedClockCase):
    arguments = ALLOW_LOOPBACK

    def test_an_overdue_review_is_announced_once_and_revokes_nothing(self):
        home, receiver = self.workspace(), self.enterContext(Receiver())
        key = self.key(home)
        body = {"url": receiver.url, "workspace": home, "types": ["review.overdue"]}
        self.expect(self.root.post("/v1/webhooks", body), 201)
        self.expect(self.close(self.open(home), "cancel", self.root))
        first, second = self.open(home), self.open(home, dueAt="+3h")
        self.clock.move(2 * HOUR)
        receiver.wait_for(1)
        due, url = self.review(first)["dueAt"], f"/v1/reviews/{first}"
        data = receiver.messages()[0].json["data"]
        self.assertEqual(data, {"reviewId": first, "dueAt": due, "url": url})
        self.assertEqual([self.review(one)["overdue"] for one in (first, second)], [True, False])
        self.restart()
        self.clock.move(2 * HOUR)
        eventually(lambda: any(second.encode() in one.body for one in receiver.messages()), 10)
        raised = self.pages("/v1/events?type=NoticeRaised")
        self.assertEqual([one["data"]["reviewId"] for one in raised], [first, second])
        self.assertEqual(self.code(key.token), "valid")


class InACluster(ReviewSteps, ClusterCase):
    arguments = (
        *SERVE_FLAGS,
        *quick_election("it waits for the election after a leader is killed"),
    )
    edges = 1

    def test_a_review_goes_on_through_a_full_edge_and_a_new_leader(self):
        leader = self.cluster.wait_for_leader()
        self.server = self.cluster.nodes[-1]
        self.root = self.server.patient_root()
        self.sign_on()
        home = self.workspace(leader)
        kept, doomed = self.key(leader, home), self.key(leader, home)
        review = self.open(home)
        self.expect(self.decide(review, {doomed.id: "revoke"}))
        self.assertEqual(
            {self.code(node, doomed.token) for node in self.cluster.nodes}, {"revoked"}
        )
        leader.kill()
        self.cluster.wait_for_leader(other_than=leader)
        eventually(lambda: self.decide(review, {kept.id: "keep"}).status == 200, 20, "a decision")
        self.expect(self.close(review))
        self.cluster.wait_until_applied(self.server)
        self.verifies(self.report(review), "1 kept, 1 revoked")
