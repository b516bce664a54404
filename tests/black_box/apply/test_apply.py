"""`keyledger apply` changes what differs, and nothing else."""

import hashlib
import http.server
import json
import threading

from harness.terminal import CONFLICT, ERROR, NOT_AUTHORISED, USAGE

from apply.apply_case import DIFFERS, UNCHANGED, ApplyCase


class Changes(ApplyCase):
    def test_a_dry_run_and_a_second_run_write_nothing(self):
        before = self.changes()
        self.assertIn(
            f"create webhook {self.slug}\n",
            self.apply(self.everything, "--dry-run", status=DIFFERS),
        )
        self.assertEqual(self.changes(), before)
        self.apply(self.everything, "--reason", "review 7")
        self.restart()
        self.assertEqual(self.apply(self.everything), UNCHANGED)
        self.assertEqual(
            [one["reason"] for one in self.changes() if one not in before], ["review 7"] * 3
        )
        secret = self.secrets / f"webhook-{self.slug}.secret"
        self.assertEqual(secret.stat().st_mode & 0o777, 0o600)
        self.assertTrue(self.ping().is_signed_with(secret.read_text().strip()))

    def test_values_are_normalized_and_omitted_fields_get_their_defaults(self):
        limit = self.shop["environments"][0]["rateLimit"] = {"limit": 5, "window": "1m"}
        self.workspace(**self.shop, locale="es", maxKeyLifetime="1d")
        limit.update(limit=6, window="60s")
        self.assertEqual(
            self.apply({"workspaces": [self.shop]}).splitlines()[1:-1],
            [
                "  ~ environments[live].rateLimit.limit: 5 -> 6",
                '  ~ locale: "es" -> "en"',
                '  - maxKeyLifetime: "1d"',
            ],
        )
        self.assertNotIn("maxKeyLifetime", self.root.get(self.path).json)

    def test_an_error_template_can_gain_and_lose_a_null(self):
        for body in ({"data": 1}, {"data": None}, {"other": 1}):
            self.apply({"workspaces": [self.shop | {"errors": {"body": body}}]})
            self.assertEqual(self.root.get(self.path).json["errors"]["body"], body)
        self.blames(self.root.put(self.path, self.shop | {"slug": self.workspace()}), "/slug")
        self.problem(self.root.put(self.path, self.shop, headers={"If-Match": '"1"'}), 412)

    def test_it_asks_on_a_terminal(self):
        command = "apply", "--file", self.file({"workspaces": [self.shop]})
        for reply, code, status in (("n\n", ERROR, 404), ("y\n", 0, 200)):
            self.assertEqual(
                self.on_terminal(*command, replies=[("Apply 1 change?", reply)])[0], code
            )
            self.expect(self.root.get(self.path), status)

    def test_without_a_terminal_only_a_loss_needs_yes(self):
        command = "apply", "--prune", "--secrets-to", self.secrets, "--file"
        for name in ("Created", "Changed"):
            self.shop["name"] = name
            self.cli(*command, self.file(self.everything))
            self.assertEqual(self.root.get(self.path).json["name"], name)
        before, self.shop["name"] = self.changes(), "Refused"
        for loss in ({"webhooks": []}, {"edgeGroups": []}, {"retention": {"details": "9d"}}):
            said = self.cli(*command, self.file(self.everything | loss), status=USAGE)
            self.assertIn("use --yes", said.stderr)
        self.assertEqual(self.changes(), before)

    def test_keeping_less_needs_yes_even_on_a_terminal(self):
        rule = {"details": "90d", "reads": "forever", "archive": "required"}
        self.apply({"retention": rule})
        for change, code in (
            ({"details": "89d"}, USAGE),
            ({"reads": "900d"}, USAGE),
            ({"archive": "optional"}, USAGE),
            ({"details": "91d"}, 0),
        ):
            file = self.file({"retention": rule | change})
            self.assertEqual(
                self.on_terminal("apply", "--file", file, replies=[("?", "y\n")])[0], code
            )
        self.assertEqual(self.root.get("/v1/ledger/retention").json["details"], "91d")

    def test_prune_removes_only_named_objects_of_listed_sections(self):
        self.apply(self.everything)
        unnamed = self.one("webhooks", "create", "--to", self.receiver.url)["id"]
        self.assertIn(f"# Left out webhook {unnamed}", self.cli("apply", "--export").stdout)
        self.assertIn(UNCHANGED, self.apply({"webhooks": []}))
        self.apply({"webhooks": []}, "--prune")
        self.assertEqual([one["id"] for one in self.items("webhooks")], [unnamed])
        self.assertEqual(len(self.items("edge-groups")), 1)
        self.apply({"edgeGroups": []}, "--prune")
        self.assertEqual(self.items("edge-groups"), [])

    def test_what_the_ledger_would_refuse_is_found_before_the_first_write(self):
        used = self.workspace()
        self.key(used, environment="test")
        scopes = [{"name": f"s{n}:read", "description": "x" * 400} for n in range(100)]
        for second, pattern in (
            (self.shop | {"slug": used}, "environments: .*test"),
            (self.shop | {"slug": "system"}, "system"),
            (self.shop | {"slug": "large", "scopes": scopes}, "32400"),
            (self.shop, "already defined at .*k.yaml:3"),
        ):
            self.refused({"workspaces": [self.shop, second]}, pattern)
        for slug in ("nowhere", "system"):
            self.group["workspaces"] = [slug]
            self.refused(self.everything, rf"workspaces\[0\]: .*{slug}")

    def test_a_missing_scope_is_found_before_the_first_write(self):
        key = self.admin(["workspaces:*", "events:read", "cluster:read"])
        self.refused(
            self.everything, "lacks the scope cluster:write", NOT_AUTHORISED, token=key.token
        )

    def test_a_bound_admin_manages_only_its_workspace(self):
        other = {"name": "other", "url": self.receiver.url}
        self.apply(self.everything | {"webhooks": [self.hook, other]})
        scopes = ["workspaces:read", "workspaces:write", "events:read"]
        token = self.admin(scopes, resource={"kind": "workspace", "id": self.slug}).token
        export = self.cli("apply", "--export", token=token).stdout
        self.assertIn("# Left out retention", export)
        self.assertIn(UNCHANGED, self.apply(export, "--prune", token=token))
        self.refused({"webhooks": [other]}, "already a webhook named", CONFLICT, token=token)
        for beyond in (
            {"webhooks": [other | {"name": "all"}]},
            {"workspaces": [self.shop | {"slug": "new"}]},
        ):
            self.refused(beyond, "bound to the workspace", NOT_AUTHORISED, token=token)
        self.apply(
            {"workspaces": [self.shop | {"name": "B"}], "webhooks": []}, "--prune", token=token
        )
        self.assertEqual([one["name"] for one in self.items("webhooks")], ["other"])

    def test_hidden_urls_and_headers_are_compared_kept_and_replaced(self):
        self.file(self.hook.pop("url").encode("utf-16"), "url")
        self.file("X-A: hush1\r\nX-B: hush2\r\n", "headers")
        self.hook.update(urlFile="url", headersFile="headers")
        self.apply(self.everything)
        self.file("X-B: hush2\nX-A: hush1", "headers")
        self.assertEqual(self.apply(self.everything), UNCHANGED)
        self.file("X-B: hush2\nX-A: hush3", "headers")
        self.assertNotIn("url:", self.apply(self.everything))
        self.file(self.receiver.origin, "url")
        self.apply(self.everything)
        self.assertEqual(self.apply(self.everything), UNCHANGED)
        del self.hook["headersFile"]
        kept = self.hook | {"headerNames": ["X-A", "X-B"], "types": ["api_key.revoked"]}
        self.apply({"webhooks": [kept]})
        message = self.ping()
        self.assertEqual((message.path, message.headers["x-a"]), ("/", "hush3"))
        self.file(self.receiver.url, "url")
        self.refused({"webhooks": [kept]}, "needs its headers again")
        self.refused({"webhooks": [self.hook | {"workspace": "system"}]}, "can't be changed")
        self.refused({"webhooks": [{"name": "new", "origin": self.receiver.origin}]}, "no such URL")
        self.assertIn("- headers", self.apply(self.everything))
        self.assertNotIn("x-a", self.ping().headers)

    def test_no_secret_is_lost_silently(self):
        self.assertIn(
            "--secrets-to",
            self.cli("apply", "--file", self.file(self.everything), "--yes", status=USAGE).stderr,
        )
        self.secrets.mkdir()
        name = f"secrets/webhook-{self.slug}.secret"
        older = self.file("older", name)
        self.refused(self.everything, "may hold another secret", ERROR)
        self.assertEqual(older.read_text(), "older")
        self.file("", name)
        self.apply(self.everything)
        self.file("", name)
        self.refused(self.everything, "secret was not saved; rotate it", ERROR)

    def test_a_webhooks_name_is_unique_and_survives_a_rotation(self):
        create = "webhooks", "create", "--to", self.receiver.url
        first, second = self.one(*create, "--name", "a")["id"], self.one(*create)["id"]
        self.assertEqual(self.one("webhooks", "rotate", first)["name"], "a")
        self.cli(*create, "--name", "a", status=CONFLICT)
        self.cli(*create, "--name", "../a", status=USAGE)
        self.cli("webhooks", "update", second, "--name", "a", status=CONFLICT)
        self.assertNotIn("name", self.one("webhooks", "update", first, "--name", ""))
        self.assertEqual(self.one("webhooks", "update", second, "--name", "a")["name"], "a")

    def test_only_writers_compare_and_only_mismatches_are_limited(self):
        self.apply(self.everything)
        path = "/v1/webhooks:compare"
        self.problem(self.root.post(path, self.hook, token=self.admin(["events:read"]).token), 403)
        for _ in range(30):
            self.assertTrue(self.expect(self.root.post(path, self.hook))["same"])
            self.assertFalse(
                self.expect(self.root.post(path, self.hook | {"url": self.receiver.url}))["same"]
            )
        self.problem(self.root.post(path, self.hook), 429)


class Interference(ApplyCase):
    def through(self, interfere):
        """Returns the environment for a proxy that loses the answer if `interfere` says so."""
        server = self.server

        class Proxy(http.server.BaseHTTPRequestHandler):
            def relay(self):
                body = json.loads(
                    self.rfile.read(int(self.headers.get("Content-Length", 0))) or "null"
                )
                is_lost = interfere(self.command, self.path)
                headers = {
                    name: self.headers[name]
                    for name in ("If-Match", "Idempotency-Key")
                    if name in self.headers
                }
                client = server.client(server.root_token)
                answer = client.request(self.command, self.path, body, headers)
                client.close()
                self.send_response_only(503 if is_lost else answer.status)
                self.send_header("Retry-After", "0")
                self.end_headers()
                self.wfile.write(b"" if is_lost else answer.body)

            do_GET = do_POST = do_PATCH = do_PUT = do_DELETE = relay

        proxy = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Proxy))
        threading.Thread(target=proxy.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(proxy.shutdown)
        return {"KEYLEDGER_URL": f"http://127.0.0.1:{proxy.server_port}"}

    def test_a_concurrent_change_stops_it_and_is_kept(self):
        self.apply(self.everything)
        cases = (
            ({"workspaces": [self.shop | {"name": "Mine"}]}, "name", "Theirs"),
            ({"edgeGroups": [self.group | {"disclose": ["name"]}]}, "disclose", ["owner"]),
            ({"webhooks": [self.hook | {"url": self.receiver.url}]}, "types", ["api_key.created"]),
            ({"webhooks": []}, "types", ["api_key.revoked"]),
            ({"retention": {"details": "9d"}}, "details", "99d"),
        )
        for number, (content, field, value) in enumerate(cases):
            paths = []

            def change_first(method, path, field=field, value=value, paths=paths):
                if method not in ("GET", "POST"):
                    paths.append(path)
                    self.root.request(method.replace("DELETE", "PATCH"), path, {field: value})

            content.setdefault("workspaces", []).insert(0, self.shop | {"slug": f"w{number}"})
            said = self.apply(
                content, "--prune", status=CONFLICT, environment=self.through(change_first)
            )
            self.assertRegex(said, f": applied: create workspace w{number}\n.*: not applied: ")
            self.assertEqual(self.root.get(paths[0]).json[field], value)

    def test_lost_answers_cost_no_secret_and_create_nothing_twice(self):
        posts = []

        def lose_first(method, path):
            posts.append((method, path))
            return method == "POST" and ":" not in path and posts.count((method, path)) == 1

        self.apply(self.everything, environment=self.through(lose_first))
        token, secret = (file.read_text().strip() for file in sorted(self.secrets.iterdir()))
        (group,) = self.items("edge-groups")
        self.assertEqual(
            (group["tokenId"], group["olderToken"]),
            (hashlib.sha256(token.encode()).hexdigest()[:12], None),
        )
        self.assertTrue(self.ping().is_signed_with(secret))

    def test_an_unknown_outcome_is_reported_and_so_is_its_secret(self):
        environment = self.through(lambda *call: call == ("POST", "/v1/webhooks"))
        self.assertIn(
            "possibly applied: create webhook",
            self.apply(self.everything, status=7, environment=environment),
        )
        self.refused(self.everything, "secret was not saved", ERROR)
