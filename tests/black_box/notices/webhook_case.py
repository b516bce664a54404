"""The test case of a server that may call receivers on loopback."""

from harness.cases import LedgerCase
from harness.program import eventually
from harness.receiver import ALLOW_LOOPBACK, Receiver


class WebhookCase(LedgerCase):
    """Each test has a workspace, `home`, and a receiver of its own."""

    arguments = ALLOW_LOOPBACK

    def setUp(self):
        self.home = self.workspace()
        self.receiver = self.enterContext(Receiver())

    def webhook(self, **fields):
        body = {"url": self.receiver.url, "workspace": self.home, **fields}
        made = self.expect(self.root.post("/v1/webhooks", body), 201)
        self.addCleanup(lambda: self.root.delete(f"/v1/webhooks/{made['id']}"))
        return made

    def shown(self, webhook):
        return self.expect(self.root.get(f"/v1/webhooks/{webhook['id']}"))

    def shown_when(self, webhook, condition, what):
        def found():
            document = self.shown(webhook)
            return document if condition(document) else None

        return eventually(found, 10, what)

    def change(self, webhook, **fields):
        return self.expect(self.root.patch(f"/v1/webhooks/{webhook['id']}", fields))

    def ping(self, webhook):
        """By a key of its own, since each has ten tests a minute."""
        tester = self.server.client(self.admin(["workspaces:write", "events:read"]).token)
        return self.expect(tester.post(f"/v1/webhooks/{webhook['id']}:test"))
