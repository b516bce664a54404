"""The key list: the security team's two jobs, health, and changes to many keys."""

import csv
import hashlib
import io
import time
import unittest

from browser_case import console_of, expect
from harness.moved_clock import DAY, ServerClock
from harness.program import DevServer
from job_case import TOO_WIDE, JobCase

KEYS = "/v1/workspaces/hostreach/keys"


def button(page, name):
    return page.get_by_role("button", name=name, exact=True)


class ListCase(JobCase):
    def imported(self, name, count=1, **fields):
        usual = {"environment": "live", "scopes": ["leads:read"]}
        items = [
            usual
            | {"name": one, "digest": f"sha256:{hashlib.sha256(one.encode()).hexdigest()}"}
            | fields
            for one in (f"{name} {number}" for number in range(count))
        ]
        made = self.root.post(f"{KEYS}:import", {"items": items})
        self.assertEqual(made.status, 201, made.body)

    def counts(self, owner):
        return self.root.get(f"{KEYS}?owner={owner}&counts=true&limit=1").json["counts"]


class RiskyKeys(ListCase):
    @classmethod
    def start(cls):
        cls.server = DevServer("hostreach")
        cls.addClassCleanup(cls.server.close)
        cls.clock = ServerClock(cls.server, time.time() - 50 * DAY)
        cls.server.environment |= cls.clock.environment
        cls.root = cls.server.start().client(cls.server.root_token)
        cls.url = console_of(cls.server)

    def test_security_finds_and_exports_risky_keys(self):
        self.imported("=Risky", 60, scopes=["*"])
        self.imported("Expiring", scopes=["*"], expiresAt="300d")
        self.imported("Narrow")
        self.clock.move(10 * DAY)
        self.imported("Recent", scopes=["*"])
        self.clock.move(40 * DAY)
        job = self.job()
        page = job.page
        job.open("Keys")
        job.click("button", "Never expires 62")
        job.click("button", "Full access 61")
        job.fill("Days unused", "45")
        expect(page.get_by_text("The first 50 keys of 60")).to_be_visible()
        with page.expect_download() as saved:
            rows = list(csv.DictReader(io.StringIO(job.download("button", "Export CSV"))))
        self.assertRegex(
            saved.value.suggested_filename,
            r"^keys-hostreach-active-never-expires-full-access-unused-since-[\d-]+\.csv$",
        )
        self.assertCountEqual([row["name"] for row in rows], [f"'=Risky {n}" for n in range(60)])
        self.assertEqual({(row["fullAccess"], row["expiresAt"]) for row in rows}, {("true", "")})
        job.done(clicks=5)
        page.reload()
        expect(page.get_by_text("The first 50 keys of 60")).to_be_visible()
        expect(page.get_by_label("Days unused")).to_have_value("45")


class KeyList(ListCase):
    def test_security_revokes_forty_pasted_keys_by_keyboard(self):
        made = [self.key(name=f"Leak {number}", owner="leaky") for number in range(41)]
        entries = [key["id"] for key, _ in made[:20]] + [token for _, token in made[19:40]]
        mistyped = made[40][1][:-3]
        pasted = "".join(entry + ",; |\t"[at % 5] for at, entry in enumerate(entries))
        job = self.job(keyboard=True)
        page = job.page
        job.open("Keys")
        job.click("button", "Paste a list…")
        job.fill("IDs or tokens", f"{pasted}\n{mistyped}")
        job.click("button", "Find keys")
        expect(page.get_by_text("Found 40 keys from your list")).to_be_focused()
        expect(page.get_by_text("Duplicates: 1.")).to_be_visible()
        expect(page.locator("main [role=alert]")).to_contain_text(
            "1 entry was not found in Hostreach"
        )
        expect(page.get_by_text(f"Line 2: {mistyped[:12]}…")).to_be_visible()
        self.screenshot(page, "keys-pasted")
        job.click("button", "Revoke…")
        listed = page.get_by_role("dialog").get_by_role("listitem")
        hint = made[39][0]["hint"]  # By its name alone, "Leak 3" with a hint "9…" would match too.
        expect(listed.filter(has_text=hint)).to_contain_text(f"Leak 39{hint}leaky")
        job.click("radio", "Leaked")
        job.click("button", "Revoke 40 keys")
        expect(page.get_by_text("No node accepts the 40 keys any more.")).to_be_visible()
        expect(page.get_by_role("cell", name="Revoked", exact=True)).to_have_count(40)
        job.done(clicks=7)
        codes = [self.verify(token)["code"] for _, token in made]
        self.assertEqual(codes, ["revoked"] * 40 + ["valid"])
        visible = page.content() + page.url + "".join(request.url for request in self.asked)
        self.assertEqual([token for _, token in made if token[:-3] in visible], [])

    def test_a_phone_shows_a_whole_key_on_its_first_screen(self):
        self.imported("Pocket", owner="pocket")
        desktop = self.signed_in("#/keys?workspace=hostreach&owner=pocket")
        expect(desktop.get_by_label("Days unused")).to_be_visible()
        expect(button(desktop, "Options")).to_be_hidden()
        page = self.on_a_phone(desktop)
        expect(page.get_by_role("row", name="Pocket 0")).to_be_in_viewport(ratio=1)
        self.screenshot(page, "keys-folded")
        button(page, "Opciones").click()
        page.get_by_label("Entorno").select_option("live")
        expect(button(page, "Exportar CSV")).to_be_visible()
        expect(page.get_by_label("Ordenar")).to_be_visible()
        self.assertEqual(page.evaluate(TOO_WIDE), 0)
        self.screenshot(page, "keys-unfolded")
        button(page, "Opciones (1)").click()
        expect(page.get_by_label("Entorno")).to_be_hidden()

    def test_a_list_in_the_search_field_replaces_the_selection(self):
        key, token = self.key(name="W" * 100, owner="long-" + "o" * 150)
        self.key(name="Bystander")

        def revoke(page):
            page.get_by_role("searchbox").fill(f"{token} {key['id'][:-1]}")
            page.locator("dialog .primary").click()
            expect(page.locator(".not-found")).to_contain_text(key["id"][:-1])
            self.assert_accessible(page)
            page.locator(".selection .danger").click()
            expect(page.locator("dialog li strong")).to_have_text([key["name"]])

        page = self.signed_in()
        page.get_by_label("Select Bystander").check()
        revoke(page)
        self.assert_presentable(page, "keys-revoke", revoke)
        self.assert_quiet()

    def test_a_key_that_cannot_work_is_not_shown_as_active(self):
        body = {"name": "Globex", "environment": "live", "quota": {"limit": 2}}
        account = self.root.post("/v1/workspaces/hostreach/accounts", body).json["id"]
        self.key(name="Health: idle", account=account)
        _, busy = self.key(name="Health: busy", account=account)
        _, narrow = self.key(name="Health: narrow", environment="test")
        self.key(name="Health: " + "W" * 90, owner="o" * 200, expiresAt="10d", scopes=["*"])
        for token, scope in [(busy, "leads:read")] * 2 + [(narrow, "leads:write")]:
            self.anonymous.post("/v1/verify", {"token": token, "scopes": [scope], "durable": True})
        page = self.signed_in("#/keys?q=health")
        expect(page.get_by_role("row", name="Health: idle")).to_contain_text("Quota used up")
        expect(page.get_by_role("row", name="WWW")).to_contain_text("In 10 days")
        refused = page.get_by_role("row", name="Health: narrow")
        expect(refused).to_contain_text("Being deniedMissing scope")
        expect(refused.get_by_title("Environment")).to_have_text("test")
        expect(refused.get_by_role("img", name="1 check, 1 denied")).to_be_visible()
        self.assertEqual(sum("usage:rank" in request.url for request in self.asked), 1)
        self.assert_presentable(page, "keys")
        button(page, "Being denied 1").click()
        expect(page.get_by_role("rowheader")).to_have_text(["Health: narrow"])
        page.get_by_label("Search keys").fill(busy)
        expect(page.locator(".empty")).to_contain_text("Quota used up")
        self.assert_quiet()

    def test_a_search_changes_the_counts_and_keeps_the_selection(self):
        for name in ("Pear", "Apple", "Quince"):
            self.key(name=name, owner="orchard")
        page = self.signed_in("#/keys?owner=orchard")
        expect(button(page, "Active 3")).to_be_visible()
        page.get_by_label("Select Pear").check()
        button(page, "Name").click()
        expect(page.get_by_role("rowheader")).to_have_text(["Apple", "Pear", "Quince"])
        page.get_by_label("Search keys").fill("quince")
        expect(button(page, "Active 1")).to_be_visible()
        page.get_by_label("Select Quince").check()
        expect(page.get_by_text("2 keys selected (1 not shown)")).to_be_visible()
        button(page, "Set expiry…").click()
        page.get_by_role("radio", name="7 days").check()
        button(page, "Set the expiry of 2 keys").click()
        expect(page.get_by_text("Changed 2 keys.")).to_be_visible()
        page.get_by_label("Search keys").fill("")
        button(page, "Expiring within 7 days 2").click()
        expect(page.get_by_role("rowheader")).to_have_text(["Pear", "Quince"])
        self.assert_quiet()

    def test_a_change_to_all_matches_continues_after_a_failure(self):
        self.imported("Fleet", 520, owner="fleet")
        page = self.signed_in("#/keys?owner=fleet")

        def refuse_the_last_batch(route):
            if len(route.request.post_data_json["ids"]) == 20:
                route.fulfill(status=507, json={"detail": "The disk is full."})
            else:
                route.continue_()

        page.route("**/keys:update", refuse_the_last_batch)
        page.get_by_label("Select Fleet 519").check()
        button(page, "Select all matches (520)").click()
        expect(page.get_by_text("520 keys selected")).to_be_visible()
        button(page, "Suspend…").click()
        button(page, "Suspend 520 keys").click()
        expect(page.locator("main [role=alert]")).to_have_text("The disk is full.")
        expect(page.get_by_role("dialog")).to_contain_text("500 of 520 keys done.")
        expect(page.get_by_text("20 keys selected", exact=True)).to_be_visible()
        self.screenshot(page, "keys-failure")
        self.assertEqual(self.counts("fleet")["suspended"], 500)
        page.unroute("**/keys:update")
        button(page, "Suspend 20 keys").click()
        expect(button(page, "Suspended 520")).to_be_visible()
        page.get_by_label("Select all rows shown").check()
        button(page, "Resume…").click()
        button(page, "Resume 50 keys").click()
        expect(button(page, "Active 50")).to_be_visible()
        self.assert_quiet("507")

    def test_the_key_that_limits_a_common_expiry_is_named(self):
        renewed, _ = self.key(owner="capped")
        self.imported("Veteran", owner="capped")
        self.root.post(f"/v1/keys/{renewed['id']}:rotate", {})
        self.root.patch("/v1/workspaces/hostreach", {"maxKeyLifetime": "20d"})
        self.addCleanup(self.root.patch, "/v1/workspaces/hostreach", {"maxKeyLifetime": None})
        page = self.signed_in("#/keys?owner=capped")
        page.get_by_label("Select all rows shown").check()
        button(page, "Set expiry…").click()
        expect(page.get_by_text("Veteran 0 has the oldest token")).to_be_visible()
        button(page, "Set the expiry of 2 keys").click()
        expect(page.locator("main [role=alert]")).to_be_visible()
        self.screenshot(page, "keys-expiry")
        self.assertEqual(self.counts("capped")["neverExpires"], 2)
        page.get_by_role("radio", name="7 days").check()
        button(page, "Set the expiry of 2 keys").click()
        expect(button(page, "Never expires 0")).to_be_visible()
        self.assert_quiet("400")

    def test_a_reader_finds_and_exports_but_cannot_select(self):
        key, _ = self.key(name="Read only")
        bound = {"kind": "workspace", "id": "hostreach"}
        _, token = self.admin_key("reader", ["keys:read", "workspaces:read"], resource=bound)
        job = self.job(token)
        job.open("Keys")
        job.click("button", "Paste a list…")
        job.fill("IDs or tokens", key["id"])
        job.click("button", "Find keys")
        expect(job.page.get_by_text("Found 1 key from your list")).to_be_visible()
        self.assertIn(f"{key['id']},Read only,", job.download("button", "Export CSV"))
        expect(job.page.locator("[type=checkbox], .selection")).to_have_count(0)
        job.done(clicks=5)

    def test_editing_metadata_keeps_the_other_fields_exactly(self):
        key, token = self.key(name="Tagged", metadata={"crm": 2**60 + 1, "old": "gold"})
        page = self.signed_in(f"#/keys/{key['id']}")
        button(page, "Metadata…").click()
        field = page.get_by_label("Metadata", exact=True)
        edited = field.input_value().replace('"old"', '"tier"')
        field.fill(edited[:-1])
        button(page, "Save changes").click()
        expect(page.locator("main [role=alert]")).to_contain_text("Enter a JSON object")
        self.assert_accessible(page)
        self.screenshot(page, "keys-metadata")
        field.fill(edited)
        button(page, "Save changes").click()
        expect(page.locator("aside")).to_contain_text('"tier": "gold"')
        self.assertEqual(self.verify(token)["metadata"], {"crm": 2**60 + 1, "tier": "gold"})
        self.assert_quiet()


if __name__ == "__main__":
    unittest.main()
