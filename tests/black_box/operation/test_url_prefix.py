"""A server that a proxy publishes under a prefix."""

from harness.cluster import Cluster
from harness.light_edge import EdgeCase
from harness.prefix_proxy import PrefixProxy
from harness.program import eventually, run_program

CONSOLE = {"X-Keyledger-Console": "1", "Sec-Fetch-Site": "same-origin"}


class UrlPrefix(EdgeCase):
    def publish(self, server):
        proxy = PrefixProxy({"/our%20team/keys": server})
        self.addCleanup(proxy.close)
        return proxy.url + "/our%20team/keys"

    def cli(self, url, *words, status=0):
        token = {"KEYLEDGER_TOKEN": self.server.root_token}
        result = run_program(*words, "--url", url, environment=token)
        self.assertEqual(result.returncode, status, result.stderr)
        return result.stdout + result.stderr

    def test_commands_use_it_and_print_it(self):
        url, key = self.publish(self.server), self.key(self.workspace())
        self.cli(url + "/", "keys", "revoke", key.id, "--yes")
        self.assertEqual(self.document(key.id)["status"], "revoked")
        self.cli(url, "health")
        self.cli(url, "backup", "--to", self.server.directory / "copy")
        self.assertIn(f"{url}/v1/workspaces", self.cli(url, "workspaces", "list", "--curl"))
        self.assertIn(f"{url}/console/#/link/", self.cli(url, "console"))

    def test_mistakes_are_named(self):
        url = self.publish(self.server)
        for end in ("/v1", "/console/", "?a=b", "#a", " a", "\r\nA: b"):
            self.assertIn("[/PREFIX]", self.cli(url + end, "workspaces", "list", status=2))
        said = self.cli(url, "webhooks", "update", "wh_01J00000000000000000000000", status=2)
        self.assertIn("--to the receiver", said)

    def test_an_edge_follows_the_ledger(self):
        home = self.workspace()
        key = self.key(home, quota={"limit": 5})
        edge = self.edge(self.group(home), upstreams=self.publish(self.server))

        def code():
            return edge.client().post("/v1/verify", {"token": key.token}).json["code"]

        eventually(lambda: code() == "valid", 20, "a valid key")
        self.act(key.id, "revoke")
        eventually(lambda: code() == "revoked", 20, "the revocation")

    def test_a_node_joins_and_signs_in(self):
        cluster = Cluster(voters=1)
        self.addCleanup(cluster.close)
        node = cluster.make_node()
        cluster.nodes.append(node)
        token = node.directory / "token"
        token.write_text(cluster.token)
        node.start(join=["--join", self.publish(cluster.nodes[0]), "--join-token-file", token])
        cluster.wait_until_applied()
        base = {"X-Keyledger-Base": "/keys/"}
        answer = node.client(cluster.token).post("/v1/sessions", {}, headers=base)
        self.assertIn("; Path=/keys/;", answer.header("Set-Cookie"))

    def test_a_script_gets_the_cookie_of_the_root_on_any_port(self):
        for origin, name in (
            ("https://example.com:8471", "__Host-keyledger"),
            (f"http://127.0.0.1:{self.server.port}", f"keyledger-{self.server.port}"),
        ):
            headers = CONSOLE | {"Origin": origin}
            answer = self.root.post("/v1/sessions", {}, headers=headers)
            self.expect(answer, 201)
            cookie = answer.header("Set-Cookie")
            self.assertRegex(cookie, f"^{name}=[^;]+; Path=/;")
            headers["Cookie"] = cookie.split(";")[0]
            self.expect(self.anonymous.get("/v1/session", headers=headers))
            page = {"X-Keyledger-Base": "8471/keys/"}
            self.problem(self.anonymous.get("/v1/session", headers=headers | page), 401)

    def test_each_prefix_and_port_has_a_cookie_of_its_own(self):
        def page(base):
            return CONSOLE | {"Origin": "https://example.com", "X-Keyledger-Base": base}

        paths = {"/": "/", "8471/": "/", "/a/": "/a/", "8471/a/": "/a/", "/a;b/": "/"}
        jar, names = {}, {}
        for base, path in paths.items():
            answer = self.root.post("/v1/sessions", {"person": base}, headers=page(base))
            pair, attributes = answer.header("Set-Cookie").split("; ", 1)
            self.assertEqual(attributes, f"Path={path}; HttpOnly; SameSite=Strict; Secure")
            self.assertRegex(pair, "^__Host-" if path == "/" else "^__Secure-")
            names[base] = pair.split("=")[0]
            jar[names[base]] = pair
        for base in paths:
            headers = page(base) | {"Cookie": "; ".join(jar.values())}
            session = self.expect(self.anonymous.get("/v1/session", headers=headers))
            self.assertEqual(session["person"], base)
            ended = self.anonymous.request("DELETE", "/v1/session", headers=headers)
            self.assertIn(f"{names[base]}=; Path={paths[base]};", ended.header("Set-Cookie"))
