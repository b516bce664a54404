"""The customer portal, in the words of both example products: in a frame of the company's own page,
and as a page of its own."""

import http.server
import re
import threading
import unittest
import urllib.parse

from browser_case import BrowserCase, expect

AGENTS = [{"kind": "agent", "id": "agent_123", "label": "Soporte"}, None]


class CompanyPage(http.server.BaseHTTPRequestHandler):
    """A page that frames the address in its query, and keeps what the frame tells it."""

    def do_GET(self):
        url = urllib.parse.unquote(urllib.parse.urlsplit(self.path).query)
        page = f"""<!doctype html><title>Company</title>
            <iframe src="{url}" title="API keys" width="900" height="700"></iframe>
            <input aria-label="Paste here"><script>
            const heard = [];
            addEventListener("message", ({{ data }}) => heard.push(data));
            </script>""".encode()
        self.send_response(200)
        self.send_header("Content-Type", "text/html")
        self.send_header("Content-Length", str(len(page)))
        self.end_headers()
        self.wfile.write(page)

    def log_message(self, *_):
        """Says nothing."""


class PortalCase(BrowserCase):
    @classmethod
    def start(cls):
        super().start("--profile", "horneross")
        company = http.server.ThreadingHTTPServer(("127.0.0.1", 0), CompanyPage)
        threading.Thread(target=company.serve_forever, daemon=True).start()
        cls.addClassCleanup(company.server_close)
        cls.addClassCleanup(company.shutdown)
        # Another site than the server's 127.0.0.1.
        cls.company = f"http://localhost:{company.server_port}"
        for workspace in ("hostreach", "horneross"):
            portal = {"origins": [cls.company]}
            changed = cls.root.patch(f"/v1/workspaces/{workspace}", {"portal": portal})
            assert changed.status == 200, changed.body

    def session(self, workspace="hostreach", client=None, **fields):
        """The token of a new session."""
        body = {"owner": self.id(), **fields}
        path = f"/v1/workspaces/{workspace}/portal-sessions"
        opened = (client or self.root).post(path, body)
        self.assertEqual(opened.status, 201, opened.body)
        self.assertTrue(
            opened.json["url"].endswith(f"/portal/{workspace}/#session=" + opened.json["token"])
        )
        return opened.json["token"]

    def address(self, token, workspace="hostreach"):
        return f"http://{self.server.host}:{self.server.port}/portal/{workspace}/#session={token}"

    def open(self, workspace="hostreach", context=None, **fields):
        """The portal as a page of its own."""
        page = self.page(context)
        page.goto(self.address(self.session(workspace, **fields), workspace))
        expect(page.get_by_role("heading", level=1)).to_be_visible()
        return page

    def framed(self, workspace="hostreach", **fields):
        """The company's page, and the portal in it."""
        page = self.page()
        address = self.address(self.session(workspace, **fields), workspace)
        page.goto(f"{self.company}/?{urllib.parse.quote(address)}")
        return page, page.frame_locator("iframe")

    def create(self, portal, name, button="New API key"):
        portal.get_by_role("button", name=button).click()
        portal.get_by_role("dialog").get_by_role("textbox").first.fill(name)


class Products(PortalCase):
    def test_hostreach_creates_and_revokes_in_a_frame(self):
        page, portal = self.framed(rights=["create", "revoke"], locale="en")
        expect(portal.get_by_role("heading", name="Acceso API")).to_be_visible()
        self.create(portal, "Lead import")
        expect(portal.get_by_text("this key will have full access")).to_be_visible()
        portal.get_by_label("leads:read").check()
        expect(portal.get_by_text("this key will have full access")).to_have_count(0)
        portal.get_by_role("button", name="Create key").click()
        token = portal.get_by_label("The new token").inner_text()
        self.assertTrue(self.verify(token)["valid"])

        # The frame has no permission for the clipboard.
        self.copy_key(portal)
        portal.get_by_role("button", name="I have stored the token").click()
        page.get_by_label("Paste here").press("Control+V")
        expect(page.get_by_label("Paste here")).to_have_value(token)

        expect(portal.get_by_role("button", name="Rotate Lead import")).to_have_count(0)
        # The list doesn't know of this check yet.
        self.anonymous.post("/v1/verify", {"token": token, "durable": True})
        portal.get_by_role("button", name="Revoke Lead import").click()
        expect(portal.get_by_role("dialog")).to_contain_text("just now")
        expect(portal.get_by_text("This can’t be undone.")).to_be_visible()
        portal.get_by_role("button", name="Revoke key").click()
        expect(portal.get_by_text("“Lead import” is revoked.")).to_be_visible()
        self.assertEqual(self.verify(token)["code"], "revoked")
        expect(portal.get_by_text("No keys yet")).to_be_visible()
        self.assert_quiet("Clipboard API has been blocked")

    def test_a_key_with_other_scopes_than_the_sessions_can_only_be_revoked(self):
        for name, scopes in (("Narrow", ["leads:read"]), ("Wide", [])):
            body = {"name": name, "environment": "live", "scopes": scopes, "owner": self.id()}
            made = self.root.post("/v1/workspaces/hostreach/keys", body)
            self.assertEqual(made.status, 201, made.body)
        portal = self.open(scopes=["leads:read"], locale="en")
        expect(portal.get_by_role("button", name="Rotate Narrow")).to_be_visible()
        expect(portal.get_by_role("button", name="Rotate Wide")).to_have_count(0)
        portal.get_by_role("button", name="Revoke Wide").click()
        portal.get_by_role("button", name="Revoke key").click()
        expect(portal.get_by_text("“Wide” is revoked.")).to_be_visible()
        self.assertEqual(self.verify(made.json["token"])["code"], "revoked")

    def code_for_agent(self, token):
        resource = {"kind": "agent", "id": "agent_123"}
        return self.anonymous.post("/v1/verify", {"token": token, "resource": resource}).json[
            "code"
        ]

    def test_horneross_binds_a_key_to_an_agent_and_renews_it(self):
        _, portal = self.framed(
            "horneross", locale="es", environments=["production"], resources=AGENTS
        )
        expect(portal.get_by_role("heading", name="API Keys")).to_be_visible()
        self.create(portal, "Producción", "Nueva API Key")
        expect(portal.get_by_text("production")).to_have_count(0)
        portal.get_by_role("checkbox", name="Crear y modificar agentes").check()
        portal.get_by_role("radio", name="Agent-Specific API Key").check()
        expect(portal.get_by_role("checkbox")).to_have_count(3)
        portal.get_by_role("button", name="Crear clave").click()
        expect(portal.get_by_text("Hay que elegir al menos uno.")).to_be_visible()
        portal.get_by_role("checkbox", name="Enviar mensajes").check()
        portal.get_by_role("button", name="Crear clave").click()
        old = portal.get_by_role("status", name="El nuevo token").inner_text()
        portal.get_by_role("button", name="El token está guardado").click()
        expect(portal.get_by_role("cell", name="Soporte")).to_be_visible()
        self.assertEqual(self.verify(old)["code"], "wrong_resource")
        self.assertEqual(self.code_for_agent(old), "valid")

        portal.get_by_role("button", name="Renovar Producción").click()
        dialog = portal.get_by_role("dialog", name="¿Renovar «Producción»?")
        dialog.get_by_role("button", name="Renovar clave").click()
        new = portal.get_by_role("status", name="El nuevo token").inner_text()
        self.assertNotEqual(self.code_for_agent(old), "valid")
        self.assertEqual(self.code_for_agent(new), "valid")
        portal.get_by_role("button", name="El token está guardado").click()
        portal.get_by_role("button", name="Producción", exact=True).click()
        expect(portal.get_by_text("Token reemplazado")).to_be_visible()
        expect(portal.get_by_role("main")).not_to_contain_text(re.compile("rota", re.I))
        portal.get_by_role("button", name="Revocar Producción").click()
        expect(portal.get_by_text("No se puede deshacer.")).to_be_visible()
        portal.get_by_role("button", name="Revocar clave").click()
        expect(portal.get_by_text("«Producción» está revocada.")).to_be_visible()
        self.assertEqual(self.code_for_agent(new), "revoked")
        self.assert_quiet()


class Sessions(PortalCase):
    def test_keys_of_others_are_neither_listed_nor_found(self):
        other, _ = self.key(name="Theirs", owner="another")
        own, _ = self.key(name="Mine", owner=self.id())
        token = self.session()
        client = self.server.client(token)
        self.assertEqual(client.get(f"/portal/hostreach/v1/keys/{own['id']}").status, 200)
        self.assertEqual(client.get(f"/portal/hostreach/v1/keys/{other['id']}").status, 404)
        page = self.page()
        page.goto(self.address(token))
        expect(page.get_by_role("button", name="Mine", exact=True)).to_be_visible()
        expect(page.get_by_text("Theirs")).to_have_count(0)

    def test_a_page_of_its_own_clears_its_address_and_can_be_reloaded(self):
        page = self.open()
        self.assertNotIn("#", page.url)
        page.reload()
        expect(page.get_by_role("heading", name="Acceso API")).to_be_visible()
        other = self.page(page.context)
        other.goto(page.url)
        expect(other.get_by_role("heading", name="Open this page from")).to_be_visible()

    def test_a_frame_keeps_its_session_and_tells_its_height(self):
        page, portal = self.framed()
        self.create(portal, "Kept")
        portal.get_by_role("button", name="Create key").click()
        portal.get_by_role("button", name="I have stored the token").click()
        (frame,) = page.frames[1:]
        frame.evaluate("location.reload()")
        expect(portal.get_by_role("button", name="Kept", exact=True)).to_be_visible()
        page.wait_for_function("heard.some((data) => data.type === 'height' && data.height > 200)")

    def test_only_the_pages_that_the_workspace_names_can_frame_it(self):
        page = self.page()
        address = urllib.parse.quote(self.address(self.session()))
        with page.expect_console_message(lambda line: "frame-ancestors" in line.text):
            page.goto(f"{self.company.replace('localhost', '127.0.0.1')}/?{address}")

    def test_a_form_survives_the_end_of_its_session(self):
        admin = {"name": "company", "environment": "admin", "scopes": ["keys:write"]}
        made = self.root.post("/v1/workspaces/system/keys", admin).json
        company = self.server.client(made["token"])
        page, portal = self.framed(client=company)
        self.create(portal, "Half typed")
        self.root.post(f"/v1/keys/{made['key']['id']}:revoke", {})
        portal.get_by_role("button", name="Create key").click()
        expect(portal.get_by_role("alert").get_by_text("Your session has ended")).to_be_visible()
        page.wait_for_function("heard.some((data) => data.type === 'session-ended')")
        # The company's page gives the frame a new session: only the fragment changes.
        address = self.address(self.session())
        page.evaluate("(url) => { document.querySelector('iframe').src = url; }", address)
        token = portal.get_by_label("The new token").inner_text()
        self.assertTrue(self.verify(token)["valid"])

    def test_the_limit_of_keys_is_explained(self):
        self.key(name="The only one", owner=self.id())
        page = self.open(keysMax=1)
        self.create(page, "One too many")
        page.get_by_role("button", name="Create key").click()
        expect(page.get_by_text("This account can have 1 key at most.")).to_be_visible()


class Refusals(PortalCase):
    def test_a_suspended_customer_is_told_whom_to_ask(self):
        customer = f"/v1/workspaces/hostreach/customers/{self.id()}"
        self.root.put(customer, {})
        self.key(name="Working", owner=self.id())
        self.key(name="Unpaid", owner=self.id())
        self.root.post(f"{customer}:suspend", {})
        for locale, sentence in (
            ("en", "Your account is suspended.* Contact Hostreach"),
            ("es", "Su cuenta está suspendida.* contacte con Hostreach"),
        ):
            with self.subTest(locale):
                page = self.open(locale=locale)
                page.locator("button.primary").click()
                page.get_by_role("dialog").get_by_role("textbox").first.fill("Another")
                page.keyboard.press("Enter")
                expect(page.get_by_role("alert")).to_contain_text(re.compile(sentence))
                self.assert_accessible(page)
        page = self.open(locale="en")
        page.get_by_role("button", name="Rotate Unpaid").click()
        page.get_by_role("button", name="Rotate key").click()
        expect(page.get_by_text("key’s access is not active. Contact Hostreach")).to_be_visible()
        page = self.open(locale="en")
        # The server answers so for a key that has expired since the page listed it.
        refusal = {"status": 403, "json": {"rule": "owner_suspended"}}
        page.route("**/*:rotate", lambda route: route.fulfill(**refusal))
        page.get_by_role("button", name="Rotate Working").click()
        page.get_by_role("button", name="Rotate key").click()
        expect(page.get_by_role("alert")).to_contain_text("Your account is suspended")

    def test_limits_that_allow_no_further_key_point_to_adoption(self):
        self.key(owner=self.id(), quota={"limit": 10, "window": "30d"})
        for locale, sentence in (
            ("en", "can’t share your limits yet. Ask Hostreach to adopt your keys"),
            ("es", "con otra clave. Pida a Hostreach que adopte sus claves"),
        ):
            with self.subTest(locale):
                page = self.open(locale=locale)
                page.locator("button.primary").click()
                page.get_by_role("dialog").get_by_role("textbox").first.fill("Another")
                page.keyboard.press("Enter")
                expect(page.get_by_role("alert")).to_contain_text(sentence)

    def test_keys_that_are_not_listed_count_for_the_limit(self):
        self.key(name="Elsewhere", owner=self.id())
        page = self.open(keysMax=1, environments=["test"])
        expect(page.get_by_text("No keys yet")).to_be_visible()
        self.create(page, "One too many")
        page.get_by_role("button", name="Create key").click()
        expect(page.get_by_role("alert")).to_contain_text("Keys that aren’t shown here count too.")

    def test_the_page_sends_only_what_a_customer_may_set(self):
        page = self.open()
        self.create(page, "Plain")
        page.get_by_role("button", name="Create key").click()
        page.get_by_role("button", name="I have stored the token").click()
        page.get_by_role("button", name="Rotate Plain").click()
        page.get_by_role("button", name="Rotate key").click()
        expect(page.get_by_label("The new token")).to_be_visible()
        created, renewed = (one.post_data_json for one in self.asked if one.method == "POST")
        self.assertEqual(sorted(created), ["environment", "name", "scopes"])
        self.assertEqual(renewed, {"grace": "0s"})


class Use(PortalCase):
    def test_everything_can_be_done_by_keyboard(self):
        page = self.open()
        expect(page.get_by_text("No keys yet")).to_be_visible()
        page.keyboard.press("Tab")
        page.keyboard.press("Enter")
        expect(page.get_by_label("Name", exact=True)).to_be_focused()
        page.keyboard.type("By hand")
        page.keyboard.press("Enter")
        shown = page.get_by_label("The new token")
        expect(shown).to_be_visible()
        for _ in range(4):
            page.keyboard.press("Escape")
        token = shown.inner_text()
        page.keyboard.press("Tab")
        page.keyboard.press("Enter")
        expect(page.get_by_role("dialog")).to_have_count(0)
        self.assertNotIn(token, page.content())
        page.get_by_role("button", name="By hand", exact=True).press("Enter")
        expect(page.get_by_text("No requests in this period")).to_be_visible()
        page.get_by_role("button", name="Revoke By hand").press("Enter")
        page.keyboard.press("Escape")
        expect(page.get_by_role("button", name="Revoke By hand")).to_be_focused()
        self.assertTrue(self.verify(token)["valid"])

    def test_what_is_shown_is_accessible_in_both_languages(self):
        for workspace, locale, close in (
            ("hostreach", "en", "Cancel"),
            ("horneross", "es", "Cancelar"),
        ):
            scopes = ["leads:read"] if workspace == "hostreach" else ["agents:read"]
            environment = "live" if workspace == "hostreach" else "production"
            body = {"name": "Nightly " * 20, "environment": environment, "scopes": scopes}
            made = self.root.post(f"/v1/workspaces/{workspace}/keys", {**body, "owner": self.id()})
            self.assertTrue(self.verify(made.json["token"])["valid"])
            context = self.context(viewport={"width": 320, "height": 700})
            bound = {"resources": AGENTS} if workspace == "horneross" else {}
            page = self.open(workspace, context, locale=locale, **bound)
            row = page.get_by_role("button", name=re.compile("^Nightly"))
            with self.subTest(locale):
                row.click()
                expect(page.locator("svg.bars")).to_be_visible()
                self.assert_accessible(page)
                wide = "document.documentElement.scrollWidth - innerWidth"
                self.assertEqual(page.evaluate(wide), 0)
                self.assertEqual(page.evaluate("document.documentElement.lang"), locale)
                page.locator("button.primary").click()
                self.assert_accessible(page)
                page.get_by_role("button", name=close).click()
                page.locator("button.danger").click()
                self.assert_accessible(page)
        self.assert_quiet()


if __name__ == "__main__":
    unittest.main()
