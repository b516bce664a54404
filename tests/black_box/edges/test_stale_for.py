"""`staleFor` bounds how long a cut-off node answers, and revocations say when that ends."""

import time

from harness.cases import seconds_of, wait_past
from harness.cluster import QUICK_LEASE_SECONDS, quick_election
from harness.cluster_cases import ClusterCase
from harness.light_edge import EdgeCase, short_leases
from harness.program import eventually, run_program

BY = "X-Ledger-Effective-By"


def check(node, key, caller=None):
    return node.client(caller).post("/v1/verify", {"token": key.token})


class StoppedEdges(EdgeCase):
    def test_a_revocation_names_a_stopped_edge_that_could_start_from_disk(self):
        slug = self.workspace(onStale="serve", staleFor="1m")
        key = self.key(slug)
        self.edge(self.group(slug)).stop()
        answer = self.root.post(f"/v1/keys/{key.id}:revoke", {})
        (node,) = answer.json["staleNodes"]
        self.assertLessEqual(node["until"], answer.header(BY))


class StaleForCase(EdgeCase):
    def change(self, slug, **fields):
        return self.root.patch(f"/v1/workspaces/{slug}", fields)

    def revoke(self, key):
        answer = self.root.post(f"/v1/keys/{key.id}:revoke", {})
        return answer.header(BY), [node["until"] for node in answer.json.get("staleNodes", [])]


class AtLightEdges(StaleForCase):
    def test_the_setting_is_checked_stored_and_shown(self):
        slug = self.workspace()
        for wrong in ("0s", "31d", "soon", 5):
            self.blames(self.change(slug, staleFor=wrong), "/staleFor")
        self.problem(self.change("system", staleFor="1m"), 409)
        url = f"http://127.0.0.1:{self.server.port}"
        caller = {"KEYLEDGER_URL": url, "KEYLEDGER_TOKEN": self.server.root_token}
        update = "workspaces", "update", slug, "--stale-for", "15m"
        for flags, warns in (((), True), (("--on-stale", "serve"), False), ((), False)):
            said = run_program(*update, *flags, environment=caller)
            self.assertEqual((said.returncode, "has no effect" in said.stderr), (0, warns), said)
        edge = self.edge(self.group(slug))
        doctor = run_program("doctor", environment=caller)
        self.assertRegex(doctor.stdout, f"ok .*answers for 15m in {slug}.*denies exact quotas")
        edge.stop()
        self.restart()
        self.assertEqual(self.root.get(f"/v1/workspaces/{slug}").json["staleFor"], "15m")
        self.assertNotIn("staleFor", self.expect(self.change(slug, staleFor=None)))


class AtCutOffEdges(StaleForCase):
    election = short_leases("it waits until a cut-off edge is stale")

    def test_an_edge_goes_by_the_limit_that_it_saw_and_revocations_say_so(self):
        slugs = [self.workspace(onStale="serve", staleFor=limit) for limit in ("3s", "1h", None)]
        brief, shortened, unlimited = map(self.key, slugs)
        later, link = self.key(slugs[1]), self.link()
        gateway = self.admin(["keys:verify"])
        edge = self.edge(self.group(*slugs), upstreams=link)
        cut = time.time()
        link.cut()
        end, _ = self.revoke(brief)
        for slug in slugs[1:]:
            self.expect(self.change(slug, staleFor="1s"))
        by, until = self.revoke(shortened)
        self.assertEqual(until, [by])
        self.assertTrue(cut + 3600 < seconds_of(by) < time.time() + 3610)
        self.assertEqual(self.revoke(unlimited), (None, [None]))

        wait_past(seconds_of(end))
        for caller in (None, gateway.token):
            self.problem(check(edge, brief, caller), 503, "stale")
            self.assertEqual(check(edge, shortened, caller).json["code"], "valid")

        (listed,) = self.root.get("/v1/edges").json["items"]
        self.assertEqual(self.root.delete(f"/v1/edges/{listed['id']}").status, 204)
        (until,) = self.revoke(later)[1]
        self.assertGreater(seconds_of(until), cut + 3600)
        self.assertEqual(self.revoke(gateway), (None, [None]))


class AtMembers(ClusterCase):
    arguments = quick_election("it waits until a cut-off edge is stale")
    voters, edges = 1, 1

    def test_a_full_edge_refuses_after_the_limit_and_after_a_restart(self):
        leader, edge = self.cluster.nodes
        keys = []
        seconds = round(QUICK_LEASE_SECONDS + 1)  # the limit must outlast the lease
        for limit in (f"{seconds}s", "1h"):
            slug = self.workspace(leader)
            change = {"onStale": "serve", "staleFor": limit}
            self.expect(leader.root().patch(f"/v1/workspaces/{slug}", change))
            keys.append(self.key(leader, slug))
        eventually(lambda: check(edge, keys[1]).json["code"] == "valid", 20, "the keys")
        leader.stop()
        eventually(lambda: check(edge, keys[0]).status == 503, 20, "a refusal")
        self.assertGreaterEqual(int(check(edge, keys[1]).header("X-Ledger-Stale")), 1000 * seconds)
        edge.restart()
        self.assertEqual(check(edge, keys[1]).status, 503)
