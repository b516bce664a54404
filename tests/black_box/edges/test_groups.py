"""Edge groups, their tokens, and what the ledger keeps about light edges."""

import hashlib
import json

from audit.auditor import run_script
from harness.cases import MovedClockCase, numbers
from harness.light_edge import EdgeCase, short_leases
from harness.moved_clock import HOUR
from harness.program import eventually, run_program
from storage.backups import BackupCase

GROUPS = "/v1/edge-groups"


class GroupCase(EdgeCase):
    def setUp(self):
        self.home = self.workspace()

    def body(self, **fields):
        return {"name": f"us-{next(numbers)}", "workspaces": [self.home]} | fields

    def items(self, path):
        return self.expect(self.root.get(path))["items"]

    def running(self, group):
        return [edge for edge in self.items("/v1/edges") if edge["groupId"] == group.id]

    def is_accepted(self, token):
        client = self.server.client(token)
        status = client.open("GET", "/v1/edge/feed").status
        client.close()
        self.assertIn(status, (200, 401))
        return status == 200


class Groups(GroupCase):
    def test_a_group_is_created_changed_and_removed(self):
        body, once = self.body(disclose=["owner"]), {"Idempotency-Key": self.home}
        answer = self.root.post(GROUPS, body, headers=once)
        made, path = self.expect(answer, 201), answer.header("Location")
        self.assertEqual(made | body, made)
        token = made.pop("token")
        self.assertEqual(self.expect(self.root.get(path)), made)
        self.assertIn(made, self.items(GROUPS))
        again = self.expect(self.root.post(GROUPS, body, headers=once))
        self.assertEqual(again, made | {"token": None})
        self.problem(self.root.post(GROUPS, body), 409)
        self.assertEqual(self.expect(self.root.patch(path, made)), made)
        changed = self.root.patch(path, {"disclose": None}, headers={"If-Match": '"7", "1"'})
        self.assertEqual((self.expect(changed)["disclose"], changed.header("ETag")), ([], '"2"'))
        self.problem(self.root.patch(path, made), 412)
        self.problem(self.root.delete(path, headers={"If-Match": '"1"'}), 412)
        self.assertTrue(self.is_accepted(token))
        for _ in range(2):
            self.expect(self.root.delete(path, headers=once), 204)
        self.problem(self.root.get(path), 404)
        self.assertFalse(self.is_accepted(token))
        events = self.items("/v1/events?type=EdgeGroupSet&order=newest&limit=3")
        self.assertEqual([event["data"]["removed"] for event in events], [True, False, False])
        self.assertNotIn(token, json.dumps(events) + self.server.log_tail())

    def test_a_wrong_field_is_named(self):
        for fields, pointer in (
            ({"name": "two words"}, "/name"),
            ({"name": None}, "/name"),
            ({"workspaces": []}, "/workspaces"),
            ({"workspaces": None}, "/workspaces"),
            ({"workspaces": ["system"]}, "/workspaces"),
            ({"workspaces": [self.home] * 2}, "/workspaces/1"),
            ({"disclose": ["reason"]}, "/disclose/0"),
            ({"token": "mine"}, "/token"),
        ):
            with self.subTest(fields):
                self.blames(self.root.post(GROUPS, self.body(**fields)), pointer)
        self.blames(self.root.post(GROUPS, {}), "/name")
        self.problem(self.root.post(GROUPS, self.body(workspaces=["missing"])), 404)

    def test_a_caller_gets_no_token_that_can_do_more_than_the_caller(self):
        def admin(**fields):
            return self.server.client(self.admin(["cluster:write"], **fields).token)

        other = self.workspace()
        path = f"{GROUPS}/{self.group(self.home, other, disclose=['name']).id}"
        bound = admin(resource={"kind": "workspace", "id": self.home})
        expiring = admin(expiresAt="2999-01-01T00:00:00Z")
        self.expect(expiring.patch(path, {"workspaces": [self.home], "disclose": []}))
        for caller in (bound, expiring, admin(allowedIps=["127.0.0.0/8"])):
            self.problem(caller.post(GROUPS, self.body()), 403)
            self.problem(caller.post(f"{path}:rotate", {}), 403)
            self.problem(caller.patch(path, {"workspaces": [other]}), 403)
            self.problem(caller.patch(path, {"disclose": ["name"]}), 403)
        self.expect(admin().post(GROUPS, self.body()), 201)
        self.expect(expiring.delete(path), 204)

    def test_a_group_token_is_no_key_and_a_key_is_no_group_token(self):
        group = self.group(self.home)
        client = self.server.client(group.token)
        for path in (GROUPS, "/v1/edges", "/v1/me", "/v1/events", "/v1/cluster"):
            self.assertEqual(client.get(path).status, 401, path)
        self.problem(client.post("/v1/cluster/nodes", {}), 401)
        self.assertEqual(self.code(group.token), "unknown")
        self.assertFalse(self.is_accepted(self.server.root_token))
        for signature in ("", "1 1", f"1 1 {'00' * 32} {'00' * 64}", f"1 1 {'58' + '66' * 31} 00"):
            for route in ("lease", "usage", "allowance", "check"):
                answer = client.post(f"/v1/edge/{route}", {}, headers={"Keyledger-Edge": signature})
                self.problem(answer, 401)


class Removal(GroupCase):
    election = short_leases("the removal waits out the leases of the group's edges")

    def test_removing_a_group_ends_the_runs_of_its_edges(self):
        key, group = self.key(self.home), self.group(self.home)
        edge = self.edge(group, "--edge-name", "us-1")
        (listed,) = self.running(group)
        self.assertEqual((listed["name"], listed["group"]), ("us-1", group.name))
        self.expect(self.root.delete(f"{GROUPS}/{group.id}"), 204)
        self.assertEqual(edge.client().post("/v1/verify", {"token": key.token}).status, 503)
        self.assertEqual(self.running(group), [])
        stop, gap = self.items("/v1/events?type=UsageGap,EdgeStopped&order=newest&limit=2")
        self.assertEqual((gap["data"]["node"], stop["data"]["clean"]), (listed["id"], False))


class LeakCase(GroupCase):
    def report(self, token, **scanner):
        client = self.server.client(self.admin(["keys:verify"], **scanner).token)
        answer = client.post("/v1/leaks", {"items": [{"token": f"TOKEN={token}"}]})
        (item,) = self.expect(answer)["items"]
        return item["result"], item.get("edgeGroupId")

    def rotate(self, group):
        return self.expect(self.root.post(f"{GROUPS}/{group.id}:rotate", {}))["token"]


class SecondRotation(LeakCase):
    def test_it_ends_no_token_in_its_grace_period_unless_told_which(self):
        group = self.group(self.home)
        path, tokens = f"{GROUPS}/{group.id}:rotate", [group.token, self.rotate(group)]
        self.assertEqual(self.problem(self.root.post(path, {}), 409)["rule"], "grace_unfinished")
        self.assertEqual(list(map(self.is_accepted, tokens)), [True, True])
        tokens.append(self.expect(self.root.post(path, {"end": "current"}))["token"])
        self.assertEqual(list(map(self.is_accepted, tokens)), [True, False, True])
        tokens.append(self.expect(self.root.post(path, {"grace": "0s"}))["token"])
        self.assertEqual(list(map(self.is_accepted, tokens)), [False, False, False, True])

    def test_a_groups_only_token_gets_its_grace_period_whichever_is_to_end(self):
        group = self.group(self.home)
        body = {"end": "current", "grace": "1h"}
        new = self.expect(self.root.post(f"{GROUPS}/{group.id}:rotate", body))["token"]
        self.assertEqual(list(map(self.is_accepted, (group.token, new))), [True, True])


class Leaks(LeakCase):
    def test_a_replaced_token_ends_alone_and_a_holder_can_end_the_current_one(self):
        group = self.group(self.home)
        current = self.rotate(group)
        self.assertEqual(self.report(group.token), ("secret_ended", group.id))
        self.assertEqual(list(map(self.is_accepted, (group.token, current))), [False, True])
        form, kind = f"token={current}".encode(), "application/x-www-form-urlencoded"
        self.assertEqual(self.anonymous.post("/v1/revoke", form, content_type=kind).status, 200)
        self.assertFalse(self.is_accepted(current))

    def test_a_digest_ends_a_token_only_for_a_caller_that_manages_groups(self):
        group = self.group(self.home)
        body = {"digests": ["sha256:" + hashlib.sha256(group.token.encode()).hexdigest()]}
        for scopes, status, state in (([], 403, "active"), (["cluster:write"], 200, "revoked")):
            caller = self.admin(["keys:write", *scopes], expiresAt="2999-01-01T00:00:00Z")
            self.expect(self.server.client(caller.token).post("/v1/tokens:revoke", body), status)
            (found,) = self.expect(self.root.post("/v1/tokens:find", body))["items"]
            self.assertEqual((found["edgeGroupId"], found["tokenStatus"]), (group.id, state))


class ReportedTokens(LeakCase):
    election = short_leases("it waits until an edge with a leaked token is stale")

    def test_a_reported_token_stops_its_edges_until_they_get_a_new_one(self):
        key, group = self.key(self.home), self.group(self.home)
        edge, bound = self.edge(group), {"kind": "workspace", "id": self.home}
        self.assertEqual(self.report(group.token, resource=bound), ("unknown", None))
        for result in ("revoked", "already_revoked"):
            self.assertEqual(self.report(group.token), (result, group.id))
        edge.wait_until_stale()
        edge.token_file.write_text(self.rotate(group))
        self.assertFalse(self.is_accepted(group.token))
        edge.wait_until_ready()
        self.assertTrue(self.verify(key.token, edge.client())["valid"])


class Erasures(GroupCase):
    election = short_leases("an erasure waits out the leases of absent edges")
    arguments = ("--snapshot-every-events", "1")

    def test_an_erasure_waits_only_for_running_edges_that_had_the_value(self):
        key = self.key(self.home, owner="ana@example.com")
        told, once_told = (self.group(self.home, disclose=["owner"]) for _ in range(2))
        elsewhere = self.group(self.workspace(), disclose=["owner"])
        link = self.link()
        cut_off = self.edge(told, "--edge-name", "cut-off", upstreams=link)
        self.edge(told).stop()
        self.edge(once_told, "--edge-name", "dead").kill()
        self.edge(elsewhere).kill()
        self.edge(self.group(self.home)).kill()
        link.cut()
        self.expect(self.root.patch(f"{GROUPS}/{once_told.id}", {"disclose": []}))
        begun = self.root.post("/v1/erasures", {"owner": "ana@example.com", "keys": "keep"})
        path = f"/v1/erasures/{self.expect(begun, 202)['seq']}"

        def awaited():
            erasure = self.expect(self.root.get(path))
            self.assertFalse(erasure["finished"])
            return sorted(node["api"] for node in erasure["nodes"] if not node["finished"])

        self.restart()
        eventually(lambda: awaited() == ["cut-off", "dead"], 20, "the voter's part")
        link.mend()
        eventually(lambda: awaited() == ["dead"], 20, "the edge's confirmation")
        cut_off.wait_until_ready()
        self.assertNotIn("ana@", json.dumps(self.verify(key.token, cut_off.client())))
        alive, dead = (f"/v1/edges/{self.running(one)[0]['id']}" for one in (told, once_told))
        self.assertEqual(self.problem(self.root.delete(alive), 409)["rule"], "edge_not_silent")
        eventually(lambda: self.running(once_told)[0]["state"] == "silent", 10, "a silent edge")
        self.expect(self.root.delete(dead), 204)
        self.problem(self.root.delete(dead), 404)
        self.assertTrue(self.expect(self.root.get(path))["finished"])


class OverTime(GroupCase, BackupCase, MovedClockCase):
    def test_a_replaced_token_works_until_its_grace_period_ends(self):
        group = self.group(self.home)

        def rotate(grace, **more):
            answer = self.root.post(f"{GROUPS}/{group.id}:rotate", {"grace": grace} | more)
            return self.expect(answer)["token"]

        tokens = [group.token, rotate("0s")]
        self.assertEqual(list(map(self.is_accepted, tokens)), [False, True])
        tokens += [rotate("1h"), rotate("1h", end="older")]
        self.assertEqual(list(map(self.is_accepted, tokens)), [False, False, True, True])
        self.clock.move(HOUR + 1)
        self.assertEqual(list(map(self.is_accepted, tokens)), [False, False, False, True])
        rotate("1h")

    def test_the_progress_of_an_edge_outlives_its_reports(self):
        key, group = self.key(self.home), self.group(self.home)
        edge = self.edge(group)
        self.assertTrue(self.verify(key.token, edge.client())["valid"])
        self.used(key.id, {"valid": 1})
        edge.kill()
        report = self.items("/v1/events?type=UsageReported")[-1]["seq"]
        self.assertEqual(self.items("/v1/events?type=UsageReported&checks=none"), [])
        self.remove_details()
        eventually(lambda: self.root.get(f"/v1/ledger/entries/{report}").status == 410, 20)
        (before,) = self.running(group)
        self.assertGreater(before["lastReport"], 0)

        self.take(self.place("backup"))
        self.restore(self.place("backup"), self.place("data"), "--log-key", self.log_key)
        self.verified(self.place("data"), "--derived")
        restored = self.serve(self.place("data"), "--rebuild").client(self.server.root_token)
        self.assertEqual(self.expect(restored.get(GROUPS))["items"], self.items(GROUPS))
        (after,) = self.expect(restored.get("/v1/edges"))["items"]
        for name in ("id", "lastReport", "reportedUntil"):
            self.assertEqual(after[name], before[name])

    def remove_details(self):
        # Details are removed in bundles of 256 events.
        items = [
            {"digest": f"sha256:{i:064x}", "name": "k", "environment": "live", "scopes": []}
            for i in range(256)
        ]
        self.expect(
            self.root.post(f"/v1/workspaces/{self.home}/keys:import", {"items": items}), 201
        )
        self.expect(self.root.put("/v1/ledger/retention", {"details": "1d"}))

        def rule():
            return self.expect(self.root.get("/v1/ledger/retention"))

        # Larger steps would look like a wrong clock. An hour must pass after each summary.
        for hours in (40, 12, *[2] * 6):
            summary = rule()["summary"]
            self.clock.move(hours * HOUR)
            eventually(
                lambda old=summary: rule()["removed"]["details"] or rule()["summary"] != old, 20
            )
            if rule()["removed"]["details"]:
                return


class Exports(GroupCase):
    config = 'seal_interval = "200ms"\n'

    def test_the_events_of_edges_are_exported_and_verified(self):
        key, group = self.key(self.home), self.group(self.home)
        edge = self.edge(group)
        self.assertTrue(self.verify(key.token, edge.client())["valid"])
        edge.stop()
        eventually(lambda: self.items("/v1/events?type=FeedSealed"), 10, "a sealed feed")
        bound = self.admin(["events:read"], resource={"kind": "workspace", "id": "system"})
        seen = self.server.client(bound.token).get("/v1/events?type=EdgeGroupSet,UsageReported")
        self.assertEqual(self.expect(seen)["items"], [])
        self.server.stop()
        self.addCleanup(self.server.start)
        export = ("audit", "export", "--data", self.server.data, "--format")
        exported = run_program(*export, "ocsf")
        self.assertEqual(exported.returncode, 0, exported)
        lines = exported.stdout.splitlines()
        types = {json.loads(line)["metadata"]["event_code"] for line in lines}
        self.assertLess({"EdgeGroupSet", "EdgeStarted", "EdgeStopped", "UsageReported"}, types)
        tiles = self.server.directory / "tiles"
        self.assertEqual(run_program(*export, "tiles", "--to", tiles).returncode, 0)
        verified = run_script("--key", group.key, tiles)
        self.assertEqual(verified.returncode, 0, verified)
