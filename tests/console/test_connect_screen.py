"""The Connect screen. Real gateways and libraries run the files that it shows."""

import contextlib
import json
import pathlib
import re
import shutil
import tempfile
import zipfile
from unittest import mock

from browser_case import expect
from clients.client_driver import run
from gateways import gateways
from gateways.envoy_gateway import EnvoyGateway
from gateways.istio import Istio
from gateways.preflights import PREFLIGHT
from harness.budget import budget
from harness.client import Client
from harness.program import ROOT, Child, eventually, free_port, path_with_go
from job_case import Job, JobCase

ODD_TEXT = """It's "$host" {$HOME} {env.HOME} {{ . }} %[src] 9%  `a` \\n\n]=] # ñ 🔑 hostreach"""
ERRORS = {"body": {"n": "{status}", "it's": "{message}"}, "messages": {"404": ODD_TEXT}}
SCOPES = ["orders:read", "orders:write", "v1.files:export", *(f"area{n}:read" for n in range(12))]
GATEWAYS = ("nginx", "Caddy", "HAProxy", "Traefik", "Envoy")
LIBRARIES = ROOT / "tools" / "clients"


def listing(page, name):
    return page.get_by_role("group", name=name, exact=True).text_content()


def done_steps(page):
    return page.get_by_role("heading", name="(done)")


def answers(port):
    """Traefik listens before it knows its routes."""
    with contextlib.suppress(OSError), contextlib.closing(Client("127.0.0.1", port)) as client:
        return client.get("/orders").status != 404
    return False


class ConnectCase(JobCase):
    def setUp(self):
        super().setUp()
        self.app = self.enterContext(contextlib.closing(gateways.App()))
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def workspace(self, slug, **fields):
        body = {"slug": slug, "name": slug, "prefix": "sh", "errors": ERRORS}
        body["environments"] = [{"name": name, "tag": name} for name in ("live", "test")]
        body["scopes"] = [{"name": name} for name in SCOPES]
        made = self.root.post("/v1/workspaces", body | fields)
        self.assertEqual(made.status, 201, made)

    def token(self, slug, scope="orders:read", environment="live"):
        body = {"name": "Ada", "environment": environment, "scopes": [scope]}
        return self.root.post(f"/v1/workspaces/{slug}/keys", body).json["token"]

    def make_own_key(self, job):
        job.click("button", "Create its key")
        job.fill(job.page.locator("#confirming-key"), self.server.root_token)
        job.click("button", "Confirm")
        token = job.page.get_by_label("The new token").inner_text()
        job.click("button", "I have stored the token")
        expect(job.page.get_by_label("The key from step 2")).to_have_value(token)
        return token

    def download(self, job, name):
        with job.page.expect_download() as started:
            job.click(job.page.get_by_role("button", name="Download"))
        saved = self.folder / name / started.value.suggested_filename
        started.value.save_as(saved)
        if saved.suffix == ".zip":
            with zipfile.ZipFile(saved) as archive:
                archive.extractall(saved.parent)
            saved.unlink()
        shown = job.page.locator(".listing pre").first
        file = saved.parent / shown.get_attribute("aria-label")
        self.assertEqual(file.read_text(), shown.text_content())
        return saved.parent

    def client(self, port):
        return self.enterContext(contextlib.closing(Client("127.0.0.1", port)))

    def gateway(self, job, kind, host="127.0.0.1"):
        port = free_port()
        job.fill("The gateway listens on", f"127.0.0.1:{port}")
        job.fill("Your application listens on", f"{host}:{self.app.port}")
        folder = self.download(job, kind.recipe)

        class Downloaded(kind):
            answers = staticmethod(answers)

            def _copy_recipe(self):
                self.hostreach = self.horneross = port
                shutil.copytree(folder, self.directory, dirs_exist_ok=True)

        self.addCleanup(Downloaded(self.server.port, self.app.port).close)
        return self.client(port)

    def assert_guards(self, client, slug):
        reader, exporter = self.token(slug), self.token(slug, "v1.files:export")
        self.app.seen.clear()
        self.assertEqual(client.get("/orders").status, 401)
        self.assertEqual(client.get("/orders", token=self.key()[1]).status, 401)
        tester = self.token(slug, environment="test")
        self.assertEqual(client.get("/orders", token=tester).status, 403)
        self.assertEqual(client.post("/orders", token=reader).status, 403)
        self.assertEqual(client.get("/area11", token=reader).status, 403)
        for path in ("/leads", "/me", "/ordersx", "/v1xfiles-export"):
            self.assertIn(client.get(path, token=exporter).status, (403, 404))
        self.assertIn(client.request("OPTIONS", "/area11", headers=PREFLIGHT).status, (200, 204))
        self.assertEqual(self.app.seen, [])
        self.assertEqual(client.put("/v1.files-export", token=exporter).status, 200)
        passed = client.get("/orders/7?a=b", token=reader)
        self.assertEqual(passed.status, 200, passed)
        headers = {name.lower(): value for name, value in passed.json["headers"]}
        self.assertEqual(headers["x-key-name"], "Ada")
        self.assertFalse({"authorization", "x-keyledger-caller"} & set(headers))


class WithOwnKey(ConnectCase):
    @classmethod
    def start(cls):
        """The gateways' address is not trusted, so only their key lets them check."""
        super().start("--trusted-networks", "127.9.9.9")

    def test_an_engineer_puts_the_first_key_behind_nginx(self):
        self.workspace("acme")
        job = self.job(keyboard=True)
        page = job.page
        job.select("Current workspace", "acme")
        job.open("Keys")
        job.click(page.get_by_role("link", name="New API key").first)
        job.fill("Name", "First")
        job.click(page.get_by_label("orders:read"))
        job.click("button", "Create key")
        token = page.get_by_label("The new token").inner_text()
        self.screenshot(page, "connect-offer")
        self.assertEqual(self.anonymous.get("/v1/me", token=token).status, 200)  # It ticks no step.
        job.click("button", "Stored. Connect my API")
        expect(done_steps(page)).to_have_count(1)
        own_token = self.make_own_key(job)
        expect(done_steps(page)).to_have_count(2)
        client = self.gateway(job, gateways.Nginx)
        expect(done_steps(page)).to_have_count(3)
        request = listing(page, "With the key from step 1 in $API_KEY")
        answer = run("sh", "-c", request, environment={"API_KEY": token})
        self.assertEqual(json.loads(answer)["target"], "/orders")
        expect(done_steps(page)).to_have_count(4)
        job.done(clicks=14)

        self.assert_presentable(page, "connect")
        self.assert_guards(client, "acme")
        self.assertEqual(client.get("/").json, {"n": 404, "it's": ODD_TEXT})
        own = self.anonymous.get("/v1/me", token=own_token).json
        self.assertEqual((own["scopes"], own["resource"]["id"]), (["keys:check"], "acme"))
        expect(page.get_by_text("can check keys, and nothing else")).to_be_visible()
        page.reload()
        expect(done_steps(page)).to_have_count(4)
        self.assertNotIn(own_token, page.content())

    def test_each_gateway_runs_its_files(self):
        slug = "9-horneross-leads-read-hostreach-".ljust(64, "x")
        self.workspace(slug)
        job = Job(self, self.signed_in(f"#/connect?workspace={slug}"))
        self.make_own_key(job)
        for name in GATEWAYS:
            with self.subTest(name):
                job.click("radio", name)
                client = self.gateway(job, getattr(gateways, name.capitalize()))
                self.assert_guards(client, slug)
                if name != "Traefik":
                    self.assertEqual(client.get("/").json, {"n": 404, "it's": ODD_TEXT})
        job.click("radio", "APISIX")
        apisix = mock.Mock(directory=self.download(job, "apisix"))
        *routes, _ = Istio.read(apisix, "apisix.yaml")["routes"]
        asked = [one["plugins"]["forward-auth"]["uri"].split("/authorize/")[1] for one in routes]
        self.assertEqual(asked, [f"environment=live/{slug}/{scope}" for scope in SCOPES])
        self.assert_quiet()

    def test_each_library_runs_its_example(self):
        self.workspace("shop")
        tester = self.token("shop", "orders:write", "test")
        reader, writer = self.token("shop"), self.token("shop", "orders:write")
        job = self.job()
        job.select("Current workspace", "shop")
        job.click(job.page.get_by_role("link", name="Connect your API").first)
        self.make_own_key(job)
        environment = {"REPO": str(ROOT), "PYTHONPATH": str(LIBRARIES / "python"), "GOPROXY": "off"}
        environment["PATH"] = path_with_go()
        (self.folder / "node_modules").mkdir()
        (self.folder / "node_modules" / "keyledger").symlink_to(LIBRARIES / "typescript")
        for name in ("TypeScript", "Go", "Python"):
            with self.subTest(name):
                port = free_port()
                job.click("radio", name)
                job.fill("Your application listens on", f"127.0.0.1:{port}")
                folder = self.download(job, name)
                shown = job.page.locator(".listing pre").first
                expect(shown).to_contain_text(re.compile("refund_?on.*status >= 500", re.I))
                *install, start = listing(job.page, "Run this in the same folder").splitlines()
                if name == "Go":  # Ending `go run` would leave its program running.
                    build = " && ".join([*install, "go build -o main main.go"])
                    run("sh", "-c", build, cwd=folder, environment=environment)
                    start = start.replace("go run main.go", "./main")
                child = Child(start.split(), folder / "log", environment, "env", cwd=folder)
                self.addCleanup(child.end)
                eventually(lambda port=port: answers(port), 20, f"{name} listens")
                client = self.client(port)
                self.assertEqual(client.get("/", token=writer).body, b"Hello, Ada\n")
                self.assertEqual(client.get("/", token=reader).status, 403)
                self.assertEqual(client.get("/", token=tester).status, 403)
        self.screenshot(job.page, "connect-library")
        job.done(clicks=6 + 3 * 3)


class FromTrustedAddress(ConnectCase):
    def test_each_recipe_takes_another_environment_or_none(self):
        self.workspace("sandbox")
        job = Job(self, self.signed_in("#/connect?workspace=sandbox"))
        for name in (*GATEWAYS, "APISIX", "Envoy Gateway", "TypeScript", "Python", "Go"):
            job.click("radio", name)
            shown = job.page.locator(".listing pre").first
            job.page.get_by_label("Admit the keys of").select_option("test")
            expect(shown).to_contain_text(re.compile('environment=test|"test"'))
            job.page.get_by_label("Admit the keys of").select_option("")
            expect(shown).not_to_contain_text(re.compile('[="](live|test)'))
        self.assert_quiet()

    def test_the_form_of_a_key_for_a_resource_offers_only_its_scopes(self):
        self.workspace("bound", resourceScopes={"shop": ["orders:read"]})
        page = self.signed_in("#/keys/new?workspace=bound")
        page.get_by_label("Name", exact=True).fill("Shop")
        for scope in ("orders:read", "orders:write"):
            page.get_by_label(scope).check()
        page.locator("form summary").last.click()
        page.get_by_placeholder("campaign/81").fill("shop/1")
        expect(page.get_by_label("orders:write")).to_have_count(0)
        page.get_by_role("button", name="Create key").click()
        expect(page.get_by_label("The new token")).to_be_visible()
        (key,) = self.root.get("/v1/workspaces/bound/keys").json["items"]
        self.assertEqual(key["scopes"], ["orders:read"])

    def test_envoy_runs_the_translated_manifests(self):
        self.workspace("app")
        job = Job(self, self.signed_in("#/connect?workspace=app"))
        for name, kind in (("Istio", Istio), ("Envoy Gateway", EnvoyGateway)):
            with self.subTest(name), mock.patch.object(gateways, "RECIPES", self.folder):
                job.click("radio", name)
                self.download(job, kind.recipe)
                # The translation finds the gateway by this name.
                gateway = kind(self.server.port, self.app.port, {"api-app": "hostreach"})
                self.addCleanup(gateway.close)
                self.assert_guards(self.client(gateway.hostreach), "app")

    def test_a_workspace_without_scopes_guards_every_path(self):
        self.workspace("plain", scopes=[], errors=None)
        token = self.token("plain", "*")
        job = Job(self, self.signed_in("#/connect?workspace=plain&with=go"))
        for name in budget(GATEWAYS[:1], GATEWAYS):
            with self.subTest(name):
                job.click("radio", name)
                client = self.gateway(job, getattr(gateways, name.capitalize()), "localhost")
                for path in ("/", "/a/b"):
                    self.assertEqual(client.get(path).status, 401)
                    self.assertEqual(client.get(path, token=token).status, 200)
        expect(done_steps(job.page)).to_have_count(3)

    def test_wrong_routes_and_addresses_give_no_files(self):
        self.workspace("empty", name="W" * 100, scopes=[], errors=None)
        page = self.signed_in("#/connect?workspace=empty")
        page.get_by_text("Edit the routes (1)").click()
        self.assert_presentable(page, "connect-empty")
        expect(done_steps(page)).to_have_count(0)
        routes = page.get_by_label("Routes", exact=True)
        download = page.get_by_role("button", name="Download")
        routes.fill("GET /a a:read\nGET /a/b a:write")
        expect(page.get_by_text("Line 2 overlaps")).to_be_visible()
        expect(download).to_have_count(0)
        routes.fill("get /v2/a a:read")
        self.assertIn('GET) /v2/a(?:[/?]|$)" "a:read"', listing(page, "conf.d/api-empty.conf"))
        page.get_by_label("Your application listens on").fill("app:80; more")
        expect(page.get_by_text("Enter a host and a port")).to_be_visible()
        expect(download).to_have_count(0)

    def test_a_token_is_tried_without_being_sent_or_counted(self):
        limits = {"allowedOrigins": ["https://*.example.org"], "allowedIps": ["127.0.0.0/8"]}
        key, token = self.key(name="Widget" * 20, quota={"limit": 1}, **limits)
        page = self.signed_in("#/connect?workspace=hostreach")

        def check(label, value, verdict, role="textbox"):
            page.get_by_role(role, name=label).fill(value)
            page.keyboard.press("Enter")
            expect(page.get_by_role("status").filter(has_text=verdict)).to_be_visible()

        check("Token", "nonsense", "No key that you may see")
        check("Token", f"Bearer {token}", "passes now")
        check("Scopes asked for", "leads:write", "missing scope", "combobox")
        check("Origin", "https://example.com", "origin not allowed")
        self.screenshot(page, "connect-token")
        self.assert_accessible(page)
        self.root.post(f"/v1/keys/{key['id']}:rotate", {"grace": "0s"})
        check("Token", token, "revoked or replaced")
        self.assertFalse([one for one in self.asked if token in one.url + (one.post_data or "")])
        self.assertEqual(self.root.get(f"/v1/keys/{key['id']}").json["quota"]["remaining"], 1)

        page.get_by_label("The key from step 2").fill("kl_admin_secret")
        page.context.clear_cookies()
        expect(page.get_by_label("Token", exact=True)).to_have_value("")
        expect(page.get_by_label("The key from step 2")).to_have_value("")

    def test_a_newcomer_is_offered_a_key_and_sees_the_download_before_the_first_file(self):
        self.key()
        page = self.signed_in("#/connect?workspace=hostreach")
        download = page.get_by_role("button", name="Download").bounding_box()
        self.assertLess(download["y"], page.locator(".listing").first.bounding_box()["y"])
        expect(page.get_by_text("The newest key is")).to_be_visible()
        page.get_by_role("link", name="New API key").click()
        expect(page.get_by_role("button", name="Create key")).to_be_visible()

    def test_bound_and_reading_admins_get_the_files_but_no_key(self):
        _, token = self.key()
        bound = self.admin_key("bound", resource={"kind": "workspace", "id": "hostreach"})
        for _, admin in (bound, self.admin_key("reader", ["keys:read", "workspaces:read"])):
            page = self.signed_in("#/connect?workspace=hostreach", token=admin)
            expect(page.get_by_role("button", name="Download")).to_be_visible()
            expect(page.get_by_role("button", name="Create")).to_have_count(0)
            page.get_by_label("Token", exact=True).fill(token)
            page.keyboard.press("Enter")
            expect(page.get_by_text("This token belongs to the key Zapier")).to_be_visible()
        self.assert_quiet()

    def test_the_command_of_a_new_token_names_an_allowed_origin(self):
        page = self.signed_in()
        for origin in ("https://a.example", "https://*.example.org:*", "moz-extension://*"):
            key, _ = self.key(name=origin, allowedOrigins=[origin])
            page.goto(f"{self.url}#/keys/{key['id']}")
            expect(page.locator("h1")).to_have_text(origin)
            page.get_by_role("button", name="Rotate").click()
            page.get_by_role("dialog").get_by_role("button", name="Rotate").click()
            token = page.get_by_label("The new token").inner_text()
            command = page.locator("dialog pre").inner_text()
            answer = run("sh", "-c", command, environment={"API_KEY": token})
            self.assertEqual(json.loads(answer).get("id"), key["id"], answer)
            page.get_by_role("button", name="I have stored the token").click()
