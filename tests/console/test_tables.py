"""What the console's lists share: rows that open, and layouts that survive long names."""

import hashlib
import re

from browser_case import BrowserCase, expect
from harness.program import eventually
from job_case import PHONE, TOO_WIDE

CELL_EDGES = "(row) => [...row.cells].map((cell) => Math.round(cell.getBoundingClientRect().x))"
IS_LAID_OUT = "(row) => row.cells[0].checkVisibility({ contentVisibilityAuto: true })"
HEIGHTS_PER_ROW = "(groups) => groups.map((group) => group.offsetHeight / group.rows.length)"
IS_GROUP_LAID_OUT = "(row) => row.checkVisibility({ contentVisibilityAuto: true })"


class LongTables(BrowserCase):
    def test_rows_out_of_sight_are_skipped_but_still_within_reach(self) -> None:
        key = {"environment": "live", "scopes": ["leads:read"]}
        items = [key | {"name": f"row-{n:03}", "digest": f"sha256:{n:064x}"} for n in range(150)]
        items[-1]["scopes"] = ["campaigns:write", "leads:read"]  # needs a wider column
        self.root.post("/v1/workspaces/hostreach/keys:import", {"items": items})
        page = self.signed_in("#/keys?order=name")
        rows, head = page.locator("tbody tr"), page.locator("thead tr")
        for count in (100, 150):
            page.locator(".pages button").click()
            expect(rows).to_have_count(count)
        eventually(lambda: not rows.first.evaluate(IS_LAID_OUT))
        expect(head).to_be_in_viewport()
        self.assertTrue(page.evaluate("find('row-003', false, false, true)"))
        page.get_by_role("checkbox", name="row-000").press("Space")
        page.keyboard.press("ArrowDown")
        expect(rows.nth(1).get_by_role("checkbox")).to_be_focused()
        rows.nth(139).get_by_role("checkbox").click(modifiers=["Shift"])
        expect(page.locator("tbody :checked")).to_have_count(140)
        for width in (1280, 800, 375):
            page.set_viewport_size({"width": width, "height": 720})
            eventually(lambda: page.evaluate(TOO_WIDE) == 0)
            rows.last.scroll_into_view_if_needed()
            if width > 375:
                eventually(lambda: rows.last.evaluate(CELL_EDGES) == head.evaluate(CELL_EDGES))

    def test_the_rows_of_a_long_table_behave_as_one_list(self) -> None:
        key = {"environment": "live", "scopes": ["leads:read"]}
        items = [key | {"name": f"tall-{n:03}", "digest": f"sha256:f{n:063}"} for n in range(250)]
        self.root.post("/v1/workspaces/hostreach/keys:import", {"items": items})
        page = self.signed_in("#/keys?order=name&q=tall-")
        rows = page.locator("tbody tr")
        for count in (100, 150, 200, 250):
            page.locator(".pages button").click()
            expect(rows).to_have_count(count)
        eventually(lambda: not rows.first.evaluate(IS_GROUP_LAID_OUT))
        page.get_by_role("checkbox", name="tall-100").press("ArrowUp")
        focused = page.get_by_role("checkbox", name="tall-099")
        expect(focused).to_be_focused()
        # A new first row shifts the focused one, which is the last of its group.
        self.key(name="tall-0")
        page.evaluate("document.dispatchEvent(new Event('visibilitychange'))")
        expect(rows.first.get_by_role("rowheader")).to_have_text("tall-0")
        expect(focused).to_be_focused()
        page.keyboard.press("Space")
        rows.last.get_by_text("Active").click()
        self.assertNotIn("key_", page.evaluate("location.hash"))
        focused.uncheck()
        page.set_viewport_size({"width": 375, "height": 720})
        eventually(lambda: rows.first.bounding_box()["height"] > 100)
        heights = page.locator("tbody").evaluate_all(HEIGHTS_PER_ROW)
        self.assertGreater(min(heights), 0.95 * max(heights))
        rows.last.get_by_text("Active").click()
        expect(page.get_by_role("heading", name="tall-248")).to_be_visible()

    def test_each_page_of_rows_shows_the_weeks_of_its_own_keys(self) -> None:
        items = [
            {"name": f"week-{n:02}", "environment": "live", "scopes": ["leads:read"]}
            | {"digest": "sha256:" + hashlib.sha256(b"week-%d" % n).hexdigest()}
            for n in range(60)
        ]
        self.root.post("/v1/workspaces/hostreach/keys:import", {"items": items})
        for number in (0, 59, 59):
            self.anonymous.post("/v1/verify", {"token": f"week-{number}", "durable": True})
        page = self.signed_in("#/keys?order=name&q=week-")
        page.locator(".pages button").click()
        weeks = page.locator("tbody .week")
        expect(weeks).to_have_text([re.compile(f"{n}$") for n in (1, *[0] * 58, 2)])
        expect(weeks.locator("rect")).to_have_count(2)
        page.get_by_role("button", name="Name", exact=True).click()
        expect(weeks).to_have_text([re.compile(f"{n}$") for n in (2, *[0] * 49)])


class Tables(BrowserCase):
    def test_a_click_opens_a_row_unless_rows_are_selected(self) -> None:
        self.key(name="Clicked")
        page = self.signed_in("#/keys")
        row = page.get_by_role("row", name="Clicked")
        row.get_by_role("checkbox").check()
        row.get_by_text("Active").click()
        self.assertNotIn("key_", page.evaluate("location.hash"))
        row.get_by_role("checkbox").uncheck()
        row.get_by_text("Active").click()
        expect(page.get_by_role("heading", name="Clicked")).to_be_visible()
        page.goto(self.url + "#/events")
        row.locator("time").click()
        expect(page.locator("pre")).to_contain_text("KeyCreated")

    def test_the_headings_stay_in_view(self) -> None:
        for _ in range(20):
            self.key()
        page = self.signed_in("#/keys")
        page.get_by_role("rowheader").nth(19).scroll_into_view_if_needed()
        expect(page.get_by_role("columnheader", name="Owner")).to_be_in_viewport()

    def test_long_names_squeeze_nothing_on_a_phone(self) -> None:
        self.root.patch("/v1/workspaces/hostreach", {"name": "W" * 100})
        key, _ = self.key()
        _, token = self.admin_key("A" * 100)
        self.server.client(token).post(f"/v1/keys/{key['id']}:suspend", {})
        page = self.signed_in("#/events", context=self.context(**PHONE))
        change = page.get_by_role("row", name="A" * 100).get_by_role("cell", name="Suspensión")
        self.assertGreater(change.bounding_box()["width"], 150)
        page.goto(self.url + "#/audit")
        expect(page.locator(".question")).to_contain_text("W" * 100)
        self.assertEqual(page.evaluate(TOO_WIDE), 0)

    def test_a_silent_node_with_a_long_host_name_fits_a_phone(self) -> None:
        cluster = self.root.get("/v1/cluster").json
        silent = {"id": "2", "role": "follower", "live": False, "api": f"https://{'n' * 60}.test"}
        cluster["nodes"].append(cluster["nodes"][0] | silent)
        context = self.context(**PHONE)
        context.route("**/v1/cluster", lambda route: route.fulfill(json=cluster))
        page = self.signed_in("#/cluster", context=context)
        expect(page.get_by_role("heading", name="n" * 60)).to_be_visible()
        self.assertEqual(page.evaluate(TOO_WIDE), 0)
