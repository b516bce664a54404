"""What the browser tests of the console share: one server and one browser, and for each test a new
context, which is like a browser that somebody has just installed."""

import json
import pathlib
import shutil
import sys
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "black_box"))

from axe_playwright_python.sync_playwright import Axe
from harness import PATIENCE, DevServer
from playwright.sync_api import expect, sync_playwright

WAIT_MS = 10_000 * PATIENCE
# Nothing but the page is asked for.
FLAGS = ("--no-sandbox", "--disable-background-networking", "--no-first-run")

expect.set_options(timeout=WAIT_MS)


def start_server():
    return DevServer("hostreach").start()


def console_of(server):
    return f"http://{server.host}:{server.port}/console/"


class BrowserCase(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        playwright = sync_playwright().start()
        cls.addClassCleanup(playwright.stop)
        cls.browser = playwright.chromium.launch(
            executable_path=shutil.which("chromium"), args=FLAGS
        )
        cls.addClassCleanup(cls.browser.close)
        cls.start()

    @classmethod
    def start(cls):
        cls.server = start_server()
        cls.addClassCleanup(cls.server.stop)
        cls.root = cls.server.client(cls.server.root_token)
        cls.anonymous = cls.server.client()
        cls.url = console_of(cls.server)

    def setUp(self):
        self.said = []
        self.asked = []

    def context(self, **options):
        context = self.browser.new_context(**{"locale": "en-GB", **options})
        context.set_default_timeout(WAIT_MS)
        self.addCleanup(context.close)
        return context

    def page(self, context=None):
        page = (context or self.context()).new_page()
        page.on("pageerror", lambda error: self.said.append(str(error)))
        page.on("console", lambda line: line.type == "error" and self.said.append(line.text))
        page.on("request", lambda request: self.asked.append(request))
        return page

    def signed_in(self, screen="#/keys", person="Ana", token=None, context=None):
        page = self.page(context)
        page.goto(self.url + screen)
        page.get_by_label("Admin key").fill(token or self.server.root_token)
        page.get_by_label("Your name").fill(person)
        page.get_by_role("button", name="Sign in").click()
        expect(page.get_by_role("button", name="Account:")).to_be_visible()
        return page

    def key(self, **fields):
        """A new key of the workspace, made without the console."""
        body = {"name": "Zapier", "environment": "live", "scopes": ["leads:read"], **fields}
        made = self.root.post("/v1/workspaces/hostreach/keys", body)
        self.assertEqual(made.status, 201, made.body)
        return made.json["key"], made.json["token"]

    def admin_key(self, name, scopes=("*",), **fields):
        """A new admin key and its token."""
        body = {"name": name, "environment": "admin", "scopes": list(scopes), **fields}
        made = self.root.post("/v1/workspaces/system/keys", body)
        self.assertEqual(made.status, 201, made.body)
        return made.json["key"], made.json["token"]

    def verify(self, token):
        return self.anonymous.post("/v1/verify", {"token": token}).json

    def assert_accessible(self, page):
        """No rule of axe is broken, in either colour scheme."""
        for scheme in ("light", "dark"):
            page.emulate_media(color_scheme=scheme, reduced_motion="reduce")
            found = Axe().run(page).response["violations"]
            broken = [(one["id"], [node["html"][:200] for node in one["nodes"]]) for one in found]
            self.assertEqual(broken, [], f"{scheme}: {json.dumps(broken, indent=2)}")

    def assert_quiet(self, *expected):
        """The page threw nothing, and its policy has refused nothing."""
        unexpected = [line for line in self.said if not any(one in line for one in expected)]
        self.assertEqual(unexpected, [])
