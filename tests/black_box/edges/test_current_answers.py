"""A caller can require a current answer, which a stale node declines for free."""

from harness.cluster import quick_election
from harness.cluster_cases import ClusterCase
from harness.light_edge import EdgeCase
from harness.program import eventually

CURRENT = {"X-Keyledger-Require": "current"}
TWICE_AN_HOUR = {"limit": 2, "window": "1h"}


def check(node, key, headers=(), caller=None):
    return node.client(caller).post("/v1/verify", {"token": key.token}, headers=headers)


def readiness(node):
    queries = "", "?require=current", "?require=answers"
    return [node.client(None).get("/readyz" + query).status for query in queries]


class AtLightEdges(EdgeCase):
    def test_an_unknown_requirement_is_refused(self):
        key = self.key(self.workspace())
        for value, status in (("fresh", 400), ("", 200), ("Current", 200)):
            self.assertEqual(check(self.server, key, {"X-Keyledger-Require": value}).status, status)
        for query, status in (("require=fresh", 400), ("probe=%zz", 200), ("require=answers", 200)):
            self.assertEqual(self.root.get("/readyz?" + query).status, status)


class AtCutOffEdges(EdgeCase):
    election = quick_election("it waits until a cut-off edge is stale", 0.5)

    def test_every_route_declines_what_it_would_answer_from_stale_tables(self):
        serving, denying = self.workspace(onStale="serve", staleFor="1h"), self.workspace()
        key, strict, link = self.key(serving), self.key(denying), self.link()
        gateway = self.admin(["keys:verify"]).token
        edge = self.edge(self.group(serving, denying), upstreams=link)
        eventually(lambda: check(edge, key, CURRENT).json["code"] == "valid", 20, "a lease")
        link.cut()
        new = self.key(serving)  # it doesn't wait for the end of the edge's lease
        authorize, ext_authz = f"/v1/authorize/{serving}", f"/v1/ext-authz/{serving}/-/_/"
        self.problem(edge.client(new.token).get(authorize, headers=CURRENT), 503, "not_current")
        self.assertEqual(check(edge, new, CURRENT).status, 503)  # this one names no workspace
        eventually(lambda: readiness(edge) == [200, 503, 200], 20, "the end of the lease")

        for caller in (None, gateway):
            self.problem(check(edge, key, CURRENT, caller), 503, "not_current")
            self.problem(check(edge, strict, CURRENT, caller), 503, "stale")
            self.assertEqual(check(edge, key, (), caller).json["code"], "valid")
        for who, path in ((key, "/v1/me"), (key, authorize), (new, authorize), (new, ext_authz)):
            answer = edge.client(who.token).get(path, headers=CURRENT)
            self.problem(answer, 503, "not_current")
            self.assertEqual(answer.header("X-Keyledger-Code"), "not_current")
        batch = {"checks": [{"token": one.token} for one in (key, strict)]}
        results = edge.client(gateway).post("/v1/verify:batch", batch, headers=CURRENT).json
        self.assertEqual([r["body"]["code"] for r in results["results"]], ["not_current", "stale"])


class AtMembers(ClusterCase):
    arguments = quick_election("it waits until a cut-off edge is stale")
    voters, edges = 1, 1

    def test_a_declined_check_takes_nothing_from_the_key(self):
        leader, edge = self.cluster.nodes
        slug = self.workspace(leader)
        change = {"onStale": "serve", "staleFor": "1h"}
        self.expect(leader.root().patch(f"/v1/workspaces/{slug}", change))
        key = self.key(leader, slug, rateLimit=TWICE_AN_HOUR)
        eventually(lambda: edge.client(key.token).get("/v1/me").status == 200, 20, "the key")
        leader.stop()
        eventually(lambda: readiness(edge) == [503, 503, 200], 20, "the end of the lease")
        for _ in range(3):
            self.assertEqual(check(edge, key, CURRENT).json["code"], "not_current")
        self.assertEqual([check(edge, key).json["code"] for _ in range(2)], ["valid"] * 2)

        edge.restart()  # it no longer knows how old its tables are
        self.assertEqual(check(edge, key, CURRENT).json["code"], "stale")
        self.assertEqual(readiness(edge), [503, 503, 503])
