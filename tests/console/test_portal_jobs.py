"""A company makes the portal its own, and a customer looks after their plan and keys in it."""

import base64
import os
import pathlib
import re
import subprocess
import time
import unittest

from browser_case import expect
from harness.prefix_proxy import PrefixProxy
from harness.program import PATIENCE, run_command
from harness.recorded import wait_until_recorded
from job_case import PHONE, TOO_WIDE, Job, JobCase, settle
from test_customer_portal import PortalCase

HOME = "/v1/workspaces/hostreach"
RIGHTS = ["create", "rotate", "revoke", "origins"]
SHOP = "https://shop.example.com"
LOGO = """<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 150 32">{}
    <circle cx="16" cy="16" r="14" fill="#5b3df5"/>
    <text x="38" y="23" font-family="sans-serif" font-size="20">Hostreach</text></svg>"""


def logo_file(inside=""):
    return {"name": "logo.svg", "mimeType": "image/svg+xml", "buffer": LOGO.format(inside).encode()}


def logo_url(inside=""):
    return "data:image/svg+xml;base64," + base64.b64encode(logo_file(inside)["buffer"]).decode()


class PortalJobCase(PortalCase, JobCase):
    def configure(self, **portal):
        changed = self.root.patch(HOME, {"portal": portal})
        self.assertEqual(changed.status, 200, changed.body)


class Company(PortalJobCase):
    def test_the_portal_gets_our_look_and_goes_into_our_page(self):
        self.configure(origins=[], brand=None, maxGrace=None)
        job = self.job()
        page = job.page
        job.open("Settings", "Portal")
        expect(page.get_by_text("The frame stays empty")).to_be_visible()
        self.screenshot(page, "portal-settings-empty")
        job.fill("Brand color", "5B3DF5")
        with page.expect_file_chooser() as chooser:
            job.click(page.get_by_label("Logo", exact=True))
        chooser.value.set_files(logo_file(" " * 50_000))  # too large to be stored as it is
        job.fill("Font", "'DejaVu Serif', serif")
        job.fill(page.get_by_role("slider"), "14")
        job.fill(page.get_by_label("Sites that may embed"), self.company + "/settings")
        self.assert_look(page.get_by_role("img", name="light scheme"))
        discard, save = page.locator(".portal-unsaved button").all()
        self.assertEqual(discard.bounding_box()["y"], save.bounding_box()["y"])
        job.click("button", "Save changes")
        expect(page.get_by_text("The portal is saved.")).to_be_visible()
        job.done(clicks=8)
        self.assert_presentable(page, "portal-settings")

        page.get_by_label("Let customers set").check()
        command, frame = page.locator("pre").all_inner_texts()
        ours = self.page()
        ours.goto(self.company + "/?about:blank")
        ours.set_content(frame.replace("SESSION_URL", self.link_from(command)))
        portal = ours.frame_locator("iframe")
        self.assert_look(portal)
        expect(ours.locator("iframe")).not_to_have_attribute("height", "800")
        portal.get_by_role("button", name="New API key").click()
        expect(portal.get_by_role("radio", name="On a website")).to_be_attached()
        self.assert_quiet()

    def test_a_trial_of_the_portal_is_not_attributed_to_the_customer(self):
        key, _ = self.key(owner="tried")
        job = self.job()
        job.open("Settings", "Portal")
        job.click("button", "Try it as a customer…")
        job.fill("Owner", "tried")
        with job.page.context.expect_page() as opened:
            job.click("button", "Open the portal")
        portal = opened.value
        portal.get_by_role("button", name="Rotate").click()
        portal.get_by_role("dialog").get_by_role("button", name="Rotate").click()
        expect(portal.get_by_role("dialog")).to_contain_text("hr_live_")
        job.page.goto(job.page.url.split("#")[0] + f"#/keys/{key['id']}")
        expect(job.page.get_by_text("root (for “console trial” in the portal")).to_be_visible()
        job.done(clicks=5)

    def link_from(self, command):
        environment = {"PATH": os.environ["PATH"], "KEYLEDGER_TOKEN": self.server.root_token}
        said = run_command(
            ["sh", "-c", command],
            env=environment,
            text=True,
            timeout=120 * PATIENCE,
            stdout=subprocess.PIPE,
            check=True,
        ).stdout
        return re.search(r'"url":"(.*?)"', said)[1]

    def assert_look(self, portal):
        button = portal.locator(".primary")
        expect(button).to_have_css("background-color", "rgb(91, 61, 245)")
        expect(button).to_have_css("border-radius", "14px")
        expect(button).to_have_css("font-family", re.compile('^"DejaVu Serif", serif'))
        expect(portal.get_by_alt_text("Hostreach")).to_have_js_property("naturalHeight", 96)

    def test_mistakes_are_named_and_a_reader_changes_nothing(self):
        job = self.job(keyboard=True)
        page = job.page
        job.open("Settings", "Portal")
        page.get_by_label("Logo", exact=True).set_input_files(logo_file("<"))
        expect(page.get_by_text("“logo.svg” is not an image")).to_be_visible()
        job.fill("Font", "url(font.woff2)")
        job.click("button", "Save changes")
        expect(page.get_by_label("Font")).to_have_attribute("aria-invalid", "true")
        job.click("button", "Discard")
        job.select(page.get_by_label("Overlap"), "Up to 7 days")
        job.fill("Title in Spanish", "Mis claves")
        job.click("button", "Save changes")
        expect(page.get_by_text("The portal is saved.")).to_be_visible()
        portal = self.root.get(HOME).json["portal"]
        self.assertEqual((portal["maxGrace"], portal["texts"]["es"]["title"]), ("7d", "Mis claves"))
        bound = {"kind": "workspace", "id": "hostreach"}
        _, token = self.admin_key("reader", ["workspaces:read"], resource=bound)
        expect(self.signed_in("#/portal", token=token).get_by_label("Font")).to_be_disabled()

    def test_the_code_works_under_a_prefix(self):
        proxy = PrefixProxy({"/keys": self.server})
        self.addCleanup(proxy.close)
        page = self.page()
        page.goto(proxy.url + "/keys/console/#/portal")
        page.locator("[type=password]").fill(self.server.root_token)
        page.keyboard.press("Enter")
        page.goto(self.link_from(page.locator(".portal-embed pre").first.inner_text()))
        expect(page.get_by_text("No keys yet")).to_be_visible()
        self.assertEqual(page.url, proxy.url + "/keys/portal/hostreach/")

    def test_a_brand_runs_nothing_and_loads_nothing(self):
        active = f'<script>console.error("ran")</script><image href="{self.company}/pixel"/>'
        brand = {
            "color": "#ffe600",
            "font": "Ours",
            "logo": logo_url(active),
            "darkLogo": logo_url(),
        }
        self.configure(origins=[self.company], brand=brand)
        page, portal = self.framed()
        for scheme, name in (("dark", "darkLogo"), ("light", "logo")):
            page.emulate_media(color_scheme=scheme)
            logo = portal.get_by_role("img", name="Hostreach")
            expect(logo).to_have_attribute("src", brand[name])
            logo.evaluate("image => image.decode()")
        font = min(pathlib.Path("/usr/share/fonts").rglob("*.[ot]tf")).read_bytes()
        page.wait_for_function("heard.some((data) => data.type === 'ready')")
        page.evaluate(
            """(file) => frames[0].postMessage({ type: 'font', family: 'Ours',
                bytes: Uint8Array.from(atob(file), (c) => c.charCodeAt(0)).buffer }, '*')""",
            base64.b64encode(font).decode(),
        )
        frame = page.frames[1]
        frame.wait_for_function("() => [...document.fonts][0]?.status === 'loaded'")
        self.assertEqual({one.resource_type for one in self.asked}, {"document", "fetch"})
        self.assert_quiet()
        with page.expect_console_message(lambda line: "img-src" in line.text):
            frame.evaluate("(url) => { document.images[0].src = url; }", self.company + "/pixel")
        alone = self.open()
        settle(alone)
        self.screenshot(alone, "portal-empty")
        self.assert_accessible(alone)


class Customer(PortalJobCase):
    def setUp(self):
        super().setUp()
        self.configure(maxGrace="7d", brand={"color": "#5b3df5", "logo": logo_url()})
        # The window doesn't end during the test, whatever the date.
        quota = {
            "limit": 100,
            "window": "month",
            "anchor": 1 if 9 < time.gmtime().tm_mday < 20 else 15,
        }
        self.root.post(HOME + "/plans", {"slug": "pro", "name": "Pro", "quota": quota})
        body = {"name": "Globex", "environment": "live", "owner": self.id(), "plan": "pro"}
        self.account = self.root.post(HOME + "/accounts", body).json["id"]

    def owned(self, name, **fields):
        return self.key(name=name, owner=self.id(), account=self.account, **fields)[1]

    def code(self, token, **fields):
        body = {"token": token, "durable": True, **fields}
        return self.anonymous.post("/v1/verify", body).json["code"]

    def test_the_meter_a_renewal_and_a_widgets_websites(self):
        old, widget = self.owned("backend"), self.owned("chat", allowedOrigins=[SHOP])
        self.code(old, cost=62)
        page = self.open(rights=RIGHTS)
        usage = page.get_by_role("region", name="Your usage")
        expect(usage).to_contain_text(re.compile(r"Plan: Pro.*62 of 100 usedResets on \d"))

        job = Job(self, page, keyboard=True)
        job.click("button", "Rotate backend")
        expect(page.get_by_role("option")).to_contain_text(["At once", "1 hour", "1 day", "7 days"])
        self.screenshot(page, "portal-rotate")
        job.click("button", "Rotate key")
        new = page.get_by_label("The new token").inner_text()
        expect(page.get_by_role("dialog")).to_contain_text("The old token works until")
        job.click("button", "I have stored the token")
        job.done(clicks=3)
        self.assertEqual((self.code(old), self.code(new)), ("valid", "valid"))

        job = Job(self, page, keyboard=True)
        job.click("button", "Websites chat")
        job.fill("Allowed websites", "Blog.example.com/post?id=1")
        self.assert_accessible(page)
        job.click("button", "Save")
        expect(page.get_by_text("The websites of “chat” are saved.")).to_be_visible()
        job.done(clicks=3)
        self.assertEqual(self.code(widget, origin="https://blog.example.com"), "valid")
        self.assertEqual(self.code(widget, origin=SHOP), "origin_not_allowed")

        wait_until_recorded(self.server)
        page.reload()
        expect(page.get_by_text("Being denied: website not allowed")).to_be_visible()
        self.assert_accessible(page)
        self.screenshot(page, "portal-dark")
        page.get_by_role("button", name="Stop it now").click()
        page.get_by_role("button", name="Stop old token").click()
        expect(page.get_by_text("The old token works until")).to_have_count(0)
        self.assertEqual([self.code(one) == "valid" for one in (old, new)], [False, True])

    def test_a_lost_answer_does_not_end_the_overlap(self):
        old, page = self.owned("backend"), self.open()

        def answer_with_the_repeat(route):
            route.fetch()
            route.fulfill(response=route.fetch())

        page.route("**/*:rotate", answer_with_the_repeat, times=1)
        page.get_by_role("button", name="Rotate backend").click()
        page.get_by_role("button", name="Rotate key").click()
        page.get_by_role("dialog", name="lost on the way").get_by_text("Rotate key").click()
        new = page.get_by_label("The new token").inner_text()
        self.assertEqual((self.code(old), self.code(new)), ("valid", "valid"))

    def test_a_widget_key_is_created_in_a_frame_without_scrolling_to_the_button(self):
        self.assertEqual(self.root.put(f"{HOME}/customers/{self.id()}", {}).status, 201)
        page, portal = self.framed(rights=RIGHTS)
        page.set_viewport_size({"width": 1280, "height": 800})
        page.locator("iframe").evaluate("one => { one.width = 1260; one.height = 800; }")
        self.create(portal, "chat")
        create = portal.get_by_role("button", name="Create key")
        expect(create).to_be_in_viewport(ratio=1)
        self.screenshot(page, "portal-create")
        portal.get_by_role("radio", name="On a website").check()
        portal.get_by_label("Allowed websites").fill("shop.example.com\na*b")
        create.click()
        expect(portal.get_by_text("Choose at least one.")).to_be_in_viewport()
        portal.get_by_text("Read leads").click()
        create.click()
        expect(portal.get_by_text("“https://a*b” is not the address")).to_be_in_viewport()
        portal.get_by_label("Allowed websites").fill("shop.example.com")
        create.click()
        token = portal.get_by_label("The new token").inner_text()
        self.assertEqual(self.code(token, origin=SHOP), "valid")
        self.assertEqual(self.code(token), "origin_not_allowed")

    def test_the_overage_of_a_quota_is_shown_and_can_be_capped(self):
        customer, quota = f"{HOME}/customers/ada", {"limit": 100, "window": "month", "overage": 80}
        daily = {"daily": {"kind": "quota", "meter": "cost", "limit": 900, "window": "day"}}
        self.assertEqual(
            self.root.put(customer, {"quota": quota, "namedLimits": daily}).status, 201
        )
        self.key(owner="ada")
        self.root.post(f"{customer}:credit", {"units": 20})
        self.root.post(f"{customer}:charge", {"cost": 150})
        page = self.open(owner="ada")
        card = page.get_by_role("region", name="Your usage")
        for said in ("150 of 120 used", "Overage: 30 (at most 80)", "20 from credits"):
            expect(card).to_contain_text(said)
        expect(page.get_by_text("In overage")).to_be_visible()
        expect(page.get_by_text(re.compile("denied|used up"))).to_have_count(0)
        self.screenshot(page, "portal-overage")
        phone = self.open(context=self.context(**PHONE), owner="ada")
        for said in ("Consumo: 150 de 120", "Exceso: 30 (hasta 80)", "Con exceso"):
            expect(phone.get_by_text(said)).to_be_visible()
        expect(phone.get_by_text(re.compile("deniegan|agotada"))).to_have_count(0)
        self.assertEqual(phone.evaluate(TOO_WIDE), 0)
        self.screenshot(phone, "portal-overage-phone")

        for cap, most in (("30", "at most 30"), ("0", "no more is allowed"), ("", "at most 80")):
            page.get_by_role("button", name="Overage cap").click()
            page.get_by_role("textbox", name="Overage cap").fill(cap)
            page.get_by_role("button", name="Save").click()
            expect(card).to_contain_text(f"Overage: 30 ({most})")
            expect(card).to_contain_text("150 of 120 used")
            expect(card.get_by_text("Raise it to continue")).to_have_count(1 if cap else 0)
        self.root.post(f"{customer}:charge", {"cost": 57})
        page.reload()
        for said in ("207 of 120 used", "Overage: 87 (no more", "denied until it resets"):
            expect(card).to_contain_text(said)
        self.root.patch(customer, {"quota": {"overage": "unlimited"}})
        page.reload()
        expect(card).to_contain_text("Overage: 87 (unlimited)")
        expect(card).not_to_contain_text("denied")

    def test_a_used_up_account_in_spanish_on_a_phone(self):
        self.code(self.owned("Sincronización" * 12, allowedOrigins=[SHOP]), cost=100, origin=SHOP)
        page = self.open(context=self.context(**PHONE), rights=RIGHTS)
        expect(page.get_by_role("heading", name="Acceso API")).to_be_visible()
        expect(page.get_by_role("rowheader")).to_contain_text("Cuota agotada")
        expect(page.get_by_role("meter")).to_have_attribute("aria-valuenow", "100")
        used = page.locator("td time").bounding_box()
        renew = page.get_by_role("button", name="Rotar").bounding_box()
        self.assertLessEqual(used["y"] + used["height"], renew["y"])
        self.screenshot(page, "portal-phone")
        self.assert_accessible(page)
        self.create(page, "Chat", "Nueva clave")
        page.get_by_role("radio", name="En un sitio web").check()
        self.screenshot(page, "portal-create-phone")
        expect(page.get_by_role("button", name="Crear clave")).to_be_in_viewport(ratio=1)
        self.assertEqual(page.evaluate(TOO_WIDE), 0)


if __name__ == "__main__":
    unittest.main()
