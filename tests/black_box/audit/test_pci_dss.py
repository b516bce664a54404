"""The commands of docs/administer/audit-trail.md find the events and fields its tables name."""

import re
import shlex

from harness.cases import made_up_token
from harness.program import ROOT, eventually, free_port
from harness.receiver import ALLOW_LOOPBACK, Receiver
from harness.terminal import TerminalCase

CLIENT = "192.0.2.7"


def table(heading):
    """The rows under this first heading: the first cell, and the code spans of each other cell."""
    page = (ROOT / "docs/administer/audit-trail.md").read_text()
    text = page.split(f"| {heading} |")[1].split("\n\n")[0]
    rows = [line.strip("| ").split(" | ") for line in text.splitlines()[2:]]
    return [(name, *(re.findall("`(.+?)`", cell) for cell in cells)) for name, *cells in rows]


def value_at(event, path):
    for name in path.split("."):
        event = event[name][0] if name == "rows" else event[name]
    return event


class Requirement(TerminalCase):
    arguments = (*ALLOW_LOOPBACK, "--usage-detail", "each")

    @classmethod
    def prepare_server(cls):
        cls.server.arguments += ["--peer-listen", f"127.0.0.1:{free_port()}", "--peer-insecure"]

    def change_credentials(self, key):
        self.expect(self.root.put(f"/v1/keys/{key}/scopes", {"scopes": ["*"]}))
        self.expect(self.root.patch(f"/v1/keys/{key}", {"name": "renamed"}))
        self.expect(self.root.put("/v1/identity", {"breakGlass": [key]}))
        for action in "rotate", "suspend", "resume", "revoke":
            self.act(key, action)

    def change_system_objects(self, home):
        receiver = Receiver()
        self.addCleanup(receiver.close)
        self.expect(self.root.post("/v1/webhooks", {"url": receiver.url, "workspace": home}), 201)
        self.expect(self.root.post("/v1/edge-groups", {"name": "us", "workspaces": [home]}), 201)
        peer = f"127.0.0.1:{free_port()}"
        self.cli("cluster", "add", "--id", "7", "--peer", peer, "--api", f"http://{peer}", "--edge")
        self.cli("cluster", "remove", "7", "--yes")
        self.cli("retention", "set", "--details", "400d")

    def test_each_item_has_its_events(self):
        self.crash()
        home, admin = self.workspace(), self.admin(["keys:read"])
        key = self.key(home)
        self.assertEqual(self.code(key.token), "valid")
        self.assertEqual(self.code(key.token, scopes=["cards:read"]), "insufficient_scope")
        self.expect(self.server.client(admin.token).get(f"/v1/keys/{key.id}"))
        self.problem(self.server.client(made_up_token("kl", "admin")).get("/v1/workspaces"), 401)
        self.history(key.id)
        self.change_credentials(admin.id)
        self.change_system_objects(home)
        self.restart()
        rows = table("Item")
        items = {"10.2.1", *(f"10.2.1.{number}" for number in range(1, 8))}
        self.assertEqual({row[0] for row in rows}, items)
        for item, _, types, (command,) in rows:
            with self.subTest(item):
                words = shlex.split(
                    command.replace("KEY", key.id).replace(" ADMIN", f" {admin.id}")
                )
                self.assertTrue(types)
                self.assertLessEqual(set(types), {one["type"] for one in self.many(*words[1:])})

    def test_a_record_has_each_detail(self):
        admin, key = self.admin(["keys:read"]), self.key(self.workspace(), scopes=["cards:read"])
        client = self.server.client(admin.token, source="127.0.0.9")
        self.problem(client.post(f"/v1/keys/{key.id}:revoke", {}), 403)
        card = {"kind": "card", "id": "7"}
        self.verify(key.token, scopes=["cards:read"], ip=CLIENT, resource=card)
        (request,) = eventually(
            lambda: self.many("events", "list", "--refused", "--actor", admin.id)
        )
        (check,) = eventually(
            lambda: self.many("events", "list", "--type", "KeysUsed", "--key", key.id)
        )
        rows = check["data"]["rows"]
        rows[:] = [row for row in rows if row["keyId"] == key.id]
        found = {
            detail: [value_at(request, path) for path in left]
            + [value_at(check, path) for path in right]
            for detail, left, right in table("Detail")
        }
        for time, event in zip(found.pop("date and time"), (request, check), strict=True):
            self.assertTrue(key.document["createdAt"] <= time <= event["time"], time)
        expected = {
            "user": [admin.id, key.id],
            "type of event": ["POST", "/v1/keys/{id}:revoke", "KeysUsed", "cards:read"],
            "success or failure": [403, "insufficient_scope", "valid"],
            "origin": ["127.0.0.9", CLIENT],
            "affected resource": [key.id, "card/7"],
        }
        self.assertEqual(found, expected)
