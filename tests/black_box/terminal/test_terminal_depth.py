"""What the server takes, the program shows: metadata as deep as a body may be."""

from harness.terminal import TerminalCase


def nested(levels):
    return {"a": nested(levels - 1)} if levels > 1 else {}


class Depth(TerminalCase):
    def deepest_key(self, home):
        """A key with the deepest metadata that the server takes."""
        path = f"/v1/workspaces/{home}/keys"
        for levels in range(40, 20, -1):
            body = {"name": "deep", "environment": "live", "scopes": [], "metadata": nested(levels)}
            answer = self.root.post(path, body)
            if answer.status == 201:
                return answer.json["key"]["id"], levels
            self.assertEqual(answer.status, 400, answer)
        self.fail("the server takes no deep metadata")

    def test_a_key_with_deep_metadata_breaks_no_command(self):
        home = self.workspace()
        key, levels = self.deepest_key(home)
        changed = {"metadata": nested(levels - 1) | {"b": 1}}
        self.expect(self.root.patch(f"/v1/keys/{key}", changed))
        self.assertEqual([k["id"] for k in self.many("keys", "list", "--workspace", home)], [key])
        self.assertEqual(self.one("keys", "get", key)["metadata"]["a"], nested(levels - 1))
        events = self.many("events", "list", "--key", key)
        self.assertEqual([event["type"] for event in events], ["KeyCreated", "KeyChanged"])
        self.assertEqual(len(self.many("keys", "events", key)), 2)
        self.cli("audit", "report", "inventory", "--workspace", home)
        status, shown = self.on_terminal("keys", "get", key)
        self.assertEqual(status, 0, shown)
        status, shown = self.on_terminal("events", "list", "--key", key)
        self.assertEqual(status, 0, shown)
