"""The console on a node that does not lead."""

import re
import unittest

from browser_case import BrowserCase, console_of, expect
from harness.cluster import Cluster
from harness.program import PATIENCE, eventually

SLOW_SECONDS = 30 * PATIENCE


class OnAFollower(BrowserCase):
    @classmethod
    def start(cls):
        cls.cluster = Cluster()
        cls.addClassCleanup(cls.cluster.close)
        cls.leader = cls.cluster.wait_for_leader()
        cls.root = cls.leader.root()
        document = {
            "slug": "hostreach",
            "name": "Hostreach",
            "prefix": "hr",
            "environments": [{"name": "live", "tag": "live"}],
            "scopes": [{"name": "leads:read"}],
        }
        made = cls.root.post("/v1/workspaces", document)
        assert made.status == 201, made

    def setUp(self):
        """Who follows depends on the nodes that earlier tests have stopped."""
        super().setUp()
        eventually(lambda: self.cluster.has(3), 30, "a whole cluster")
        eventually(lambda: all(node.is_ready() for node in self.cluster.nodes), 30, "all answers")
        self.server, self.other = self.cluster.followers()
        self.url = console_of(self.server)

    def verify_there(self, token):
        return self.other.client().post("/v1/verify", {"token": token}).json["code"]

    def test_a_key_revoked_here_is_refused_by_all_nodes(self):
        page = self.signed_in("#/keys/new", token=self.leader.root_token)
        page.get_by_label("Name", exact=True).fill("Everywhere")
        page.get_by_label("leads:read").check()
        page.get_by_role("button", name="Create key").click()
        token = page.get_by_label("The new token").inner_text()
        eventually(lambda: self.verify_there(token) == "valid", 5)
        page.get_by_role("button", name="I have stored the token").click()
        page.get_by_role("button", name="Revoke…").click()
        page.get_by_text("Replaced", exact=True).click()
        name = page.locator("#typed")
        expect(page.get_by_role("button", name="Revoke key")).to_be_enabled()
        if name.count():
            name.fill("Everywhere")
        page.get_by_role("button", name="Revoke key").click()
        expect(page.get_by_text("No node accepts Everywhere any more.")).to_be_visible()
        self.assertEqual(self.verify_there(token), "revoked")

    def lose(self, node):
        node.stop()
        self.addCleanup(lambda: node.is_running() or node.start())

    def test_the_console_goes_on_without_the_leader(self):
        page = self.signed_in("#/keys/new", token=self.leader.root_token)
        page.get_by_label("Name", exact=True).fill("Patient")
        page.get_by_label("leads:read").check()
        self.lose(self.cluster.wait_for_leader())

        later = self.page(page.context)
        later.goto(self.url)
        expect(later.get_by_role("heading", name="Overview"), SLOW_SECONDS).to_be_visible()
        expect(later.get_by_text(re.compile("^(No keys yet|Active keys)$"))).to_be_visible()

        # The last node alone can't save anything. What was typed stays until there are two.
        last = next(node for node in self.cluster.running() if node is not self.server)
        self.lose(last)
        create = page.get_by_role("button", name="Create key")
        create.click()
        # The node may wait 10 seconds for a leader before it answers.
        alerts = page.get_by_role("alert").filter(has_text=re.compile("\\w"))
        expect(alerts, SLOW_SECONDS).not_to_have_count(0)
        self.assert_accessible(page)
        # A leader refuses the change as it steps down, which may be before its read lease ends.
        eventually(lambda: not self.server.is_ready(), 30, "the end of the read lease")
        later.reload()
        lost = later.get_by_text("This node has no contact with the cluster.")
        expect(lost, SLOW_SECONDS).to_be_visible()
        last.start()
        self.cluster.wait_for_leader()
        expect(later.get_by_role("heading", name="Overview"), SLOW_SECONDS).to_be_visible()
        page.get_by_role("button", name="Send it again").or_(create).first.click()
        # The nodes may have agreed on the first request after all: then its secret is lost.
        made = page.get_by_label("The new token")
        replace = page.get_by_role("button", name="Create a new token")
        expect(made.or_(replace)).to_be_visible()
        if replace.is_visible():
            replace.click()
        # A new token ends the old one, so the new leader waits out the absent node's read lease.
        expect(made, SLOW_SECONDS).to_be_visible()
        found = self.server.client(self.leader.root_token).get(
            "/v1/workspaces/hostreach/keys?q=Patient"
        )
        self.assertEqual(len(found.json["items"]), 1)

    def test_a_follower_imports_a_table_and_reports_it(self):
        page = self.signed_in("#/data/import", token=self.leader.root_token)
        table = f"digest,name,scopes\n{'ab' * 32},From a table,leads:read".encode()
        file = {"name": "keys.csv", "mimeType": "text/csv", "buffer": table}
        page.locator("input[type=file]").set_input_files(file)
        page.get_by_role("button", name="Import 1 key").click()
        expect(page.get_by_text("1 key was imported")).to_be_visible()
        page.goto(self.url + "#/reports/inventory")
        page.get_by_role("row", name="From a table").get_by_role("button").click()
        page.get_by_role("link", name="History of a key").click()
        expect(page.get_by_role("row", name="Created")).to_contain_text("Yes")

    def test_a_node_that_is_down_is_shown_with_what_to_do(self):
        page = self.signed_in("#/cluster", token=self.leader.root_token)
        expect(page.get_by_text("All 3 voting nodes are available.")).to_be_visible()
        self.assert_accessible(page)
        self.other.stop()
        self.addCleanup(self.other.start)
        expect(page.get_by_text("2 of 3 voting nodes are available."), SLOW_SECONDS).to_be_visible()
        expect(page.get_by_role("heading", name="does not respond")).to_be_visible()
        self.assert_accessible(page)
        page.goto(self.url + "#/data")
        page.get_by_label("Other names").fill("Ana")
        page.keyboard.press("Enter")
        page.get_by_role("button", name="Erase permanently").click()
        expect(page.get_by_role("dialog"), SLOW_SECONDS).to_contain_text("Nodes finished: 2 of 3")
        waiting = page.get_by_role("listitem").filter(has_text="Not yet deleted")
        expect(waiting).to_contain_text(str(self.other.port))


if __name__ == "__main__":
    unittest.main()
