"""What the browser tests of the console share: one browser, a server for each class, and for each
test a new context, which is like a browser that somebody has just installed."""

import atexit
import functools
import json
import os
import pathlib
import shutil
import sys
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "black_box"))
sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "tools"))

import watch_console
from axe_playwright_python.base import AXE_SCRIPT
from harness.budget import budget
from harness.program import PATIENCE, Deadline, DevServer
from playwright import sync_api

WAIT_SECONDS = 10 * PATIENCE
# An action can't be tried twice, so it gets what a Deadline gives on the busiest machine.
ACTION_MS = 10 * WAIT_SECONDS * 1000
# The same engine, but the shell builds no costly window around each context.
BROWSERS = ("chromium-headless-shell", "chromium")
FLAGS = (
    *("--no-sandbox", "--no-first-run"),
    "--disable-background-networking",  # nothing but the page is asked for
    *("--disable-gpu", "--disable-software-rasterizer"),  # else a graphics card is emulated
)
FROM_SOURCE = bool(os.environ.get("CONSOLE_FROM_SOURCE"))
FROM_THE_CONSOLE = {"X-Keyledger-Console": "1", "Sec-Fetch-Site": "same-origin"}
MARK_AS_SIGNED_IN = "if (location.host) localStorage.setItem('keyledger-signed-in', '1')"
# The schemes differ in nothing but colours.
DARK_RULES = budget({"runOnly": ["color-contrast", "link-in-text-block"]}, {})
# Otherwise axe spends a fifth of a scan on parsing the same few colours for every element.
PARSE_COLOURS_ONCE = """() => {
    const { prototype } = axe.commons.color.Color;
    const parse = prototype.parseString;
    const known = new Map();
    prototype.parseString = function (text) {
        if (known.has(text)) return Object.assign(this, known.get(text));
        const { r, g, b, alpha } = parse.call(this, text);
        known.set(text, { r, g, b, alpha });
        return this;
    };
    for (const _ of ["parsed", "known"]) {
        const hex = new axe.commons.color.Color().parseString("rgb(1, 2, 3)").toHexString();
        if (hex !== "#010203") throw new Error("axe has changed how it stores a colour");
    }
}"""
VIOLATIONS = """async (options) => {
    const { violations } = await axe.run({ resultTypes: ["violations"], ...options });
    return violations.map(({ id, nodes }) => [id, nodes.map(({ html }) => html.slice(0, 200))]);
}"""


class Expectation:
    """Playwright's assertions, which wait until a Deadline and not by the wall clock."""

    def __init__(self, subject, seconds=WAIT_SECONDS):
        self.assertions, self.seconds = sync_api.expect(subject), seconds

    def __getattr__(self, name):
        return functools.partial(self._wait, getattr(self.assertions, name))

    def _wait(self, assertion, *arguments, **named):
        deadline = Deadline(self.seconds)
        while True:
            try:
                return assertion(*arguments, **named, timeout=1000 * max(deadline.left(), 1))
            except AssertionError as failure:
                # Others, such as a locator that fits two elements, must not be waited out.
                if "with timeout" not in str(failure) or "strict mode" in str(failure):
                    raise
                if deadline.left() <= 0:
                    raise


expect = Expectation


@functools.cache
def browser():
    program = next(filter(None, map(shutil.which, BROWSERS)), None)
    if not program:
        raise AssertionError(f"Chromium is missing: install {' or '.join(BROWSERS)}")
    playwright = sync_api.sync_playwright().start()
    atexit.register(playwright.stop)
    launched = playwright.chromium.launch(executable_path=program, args=FLAGS)
    atexit.register(launched.close)
    return launched


bundle_once = functools.cache(watch_console.bundle)


def serve_from_source(route):
    """Replaces the program's page with one of the current sources, which saves a build."""
    response = route.fetch(max_redirects=0)
    headers, body = response.headers, response.body()
    if response.status == 200 and "content-security-policy" in headers:
        parts = bundle_once(watch_console.page_at(route.request.url))
        body, policy = watch_console.swap(body, headers["content-security-policy"], parts)
        headers = {"content-type": headers["content-type"], "content-security-policy": policy}
    route.fulfill(status=response.status, headers=headers, body=body)


def navigate(page, *names):
    """Follows links of the navigation, such as "Settings" and then "Plans"."""
    for name in names:
        navigation_link(page, name).click()


def navigation_link(page, name):
    return page.get_by_role("navigation").get_by_role("link", name=name, exact=True)


def console_of(server):
    return f"http://{server.host}:{server.port}/console/"


class BrowserCase(unittest.TestCase):
    election = ()  # as in LedgerCase

    @classmethod
    def setUpClass(cls):
        cls.browser = browser()
        cls.start()

    @classmethod
    def start(cls, *arguments):
        cls.server = DevServer("hostreach", [*arguments, *cls.election])
        cls.addClassCleanup(cls.server.close)
        cls.server.start()
        cls.addClassCleanup(cls.server.stop)
        cls.root = cls.server.client(cls.server.root_token)
        cls.anonymous = cls.server.client()
        cls.url = console_of(cls.server)

    def setUp(self):
        self.said = []
        self.asked = []

    def context(self, **options):
        usual = {"locale": "en-GB", "reduced_motion": budget("reduce", "no-preference")}
        context = self.browser.new_context(**usual | options)
        context.set_default_timeout(ACTION_MS)
        if FROM_SOURCE:
            bundle_once("console")  # an error inside a route would leave the page hanging
            context.route(watch_console.PAGE, serve_from_source)
        self.addCleanup(context.close)
        return context

    def page(self, context=None):
        page = (context or self.context()).new_page()
        page.on("pageerror", lambda error: self.said.append(str(error)))
        page.on("console", lambda line: line.type == "error" and self.said.append(line.text))
        page.on("request", lambda request: self.asked.append(request))
        return page

    def signed_in(self, screen="#/keys", person="Ana", token=None, context=None):
        """With what the form leaves in a browser. test_signing_in.py goes through the form."""
        page = self.page(context)
        opened = page.request.post(
            self.url.replace("/console/", "/v1/sessions"),
            headers=FROM_THE_CONSOLE
            | {"Authorization": f"Bearer {token or self.server.root_token}"},
            data={"person": person} if person else {},
        )
        self.assertEqual(opened.status, 201, opened.text())
        page.add_init_script(MARK_AS_SIGNED_IN)
        page.goto(self.url + screen)
        expect(page.locator("[popovertarget=me]")).to_be_visible()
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

    def copy_key(self, page):
        """The button says "Copied" for two seconds, which a test on a busy machine would miss."""
        button = page.get_by_role("button", name="Copy token")
        button.evaluate(
            """(button) => new MutationObserver(() => {
                if (button.textContent.includes("Copied")) button.dataset.saidCopied = "";
            }).observe(button, { subtree: true, childList: true, characterData: true })"""
        )
        button.click()
        expect(page.locator("button[data-said-copied]")).to_be_visible()

    def assert_accessible(self, page):
        """No rule of axe is broken, in either colour scheme."""
        if not page.evaluate("'axe' in window"):
            page.evaluate(AXE_SCRIPT)
            page.evaluate(PARSE_COLOURS_ONCE)
        for scheme, options in (("light", {}), ("dark", DARK_RULES)):
            page.emulate_media(color_scheme=scheme, reduced_motion="reduce")
            broken = page.evaluate(VIOLATIONS, options)
            self.assertEqual(broken, [], f"{scheme}: {json.dumps(broken, indent=2)}")

    def assert_quiet(self, *expected):
        """The page threw nothing, and its policy has refused nothing."""
        unexpected = [line for line in self.said if not any(one in line for one in expected)]
        self.assertEqual(unexpected, [])
