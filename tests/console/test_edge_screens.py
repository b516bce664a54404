"""Light edges on the console's cluster page."""

import unittest

from browser_case import BrowserCase, expect
from harness.cluster import STEADY_ELECTION
from harness.light_edge import LightEdge, make_group


class LightEdges(BrowserCase):
    election = STEADY_ELECTION

    @classmethod
    def start(cls):
        super().start()
        group = make_group(cls.server, "us-east", ["hostreach"], ["owner"])
        edge = LightEdge(cls.server, group, "--edge-name", "gateway-1")
        cls.addClassCleanup(edge.close)
        edge.start()

    def test_a_running_edge_is_shown_in_spanish_on_a_phone(self):
        phone = self.context(viewport={"width": 360, "height": 740})
        page = self.signed_in("#/cluster", context=phone)
        page.evaluate("localStorage.setItem('keyledger-language', 'es')")
        page.reload()
        expect(page.get_by_role("heading", name="Nodos ligeros")).to_be_visible()
        expect(page.get_by_role("row", name="gateway-1")).to_contain_text("Al día")
        self.assertLessEqual(page.evaluate("document.documentElement.scrollWidth"), 360)
        self.assert_quiet()

    def test_among_500_edges_those_in_trouble_come_first_and_any_can_be_found(self):
        (real,) = self.root.get("/v1/edges").json["items"]
        edges = [real | {"id": str(n), "name": f"pod-{n}", "state": "current"} for n in range(500)]
        edges[300]["state"], edges[400]["state"] = "slow", "silent"
        edges[200]["keepsRestrictions"] = edges[300]["renewalsFail"] = True
        context = self.context()
        context.route("**/v1/edges", lambda route: route.fulfill(json={"items": edges}))
        page = self.signed_in("#/cluster", context=context)
        expect(page.get_by_text("Current: 498")).to_be_visible()
        expect(page.get_by_role("note")).to_contain_text("may miss revocations")
        names = page.get_by_role("table", name="Light edges").get_by_role("rowheader")
        expect(names).to_have_text([f"pod-{n}" for n in (400, 300, 200, *range(17))])
        expect(page.get_by_role("row", name="pod-200")).to_contain_text("Keeps restrictions")
        expect(page.get_by_role("row", name="pod-300")).to_contain_text("Slow · renewals fail")
        self.assert_accessible(page)
        page.get_by_role("button", name="Show more").click()
        expect(page.get_by_text("120 of 500")).to_be_visible()
        page.get_by_label("Name, group or version").fill("POD-499")
        expect(names).to_have_text(["pod-499"])
        self.assert_quiet()


if __name__ == "__main__":
    unittest.main()
