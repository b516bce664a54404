"""Every notice arrives, although the receiver fails now and then and its secret is replaced."""

from harness.receiver import Message, Receiver

from soak.feature import Feature
from soak.world import assert_settles

ANNOUNCED = "KeyCreated,KeyScoped,KeyChanged,KeyRotated,KeySuspended,KeyResumed,KeyRevoked"
ANNOUNCED += ",KeyCredited,NoticeRaised"
TYPES = ("created", "updated", "rotated", "suspended", "resumed", "revoked")
TYPES += ("expiring", "quota_reached", "used_after_end")


class Webhooks(Feature):
    acts_max = 1

    def begin(self) -> None:
        self.secret, self.failures_left = "", 0
        self.receiver = self.world.cleanup.enter_context(Receiver(self.answer))
        made = self.world.post("/v1/webhooks", url=self.receiver.url, workspace="soak")
        self.path = f"/v1/webhooks/{made['id']}"
        self.replace_secret()

    def answer(self, message: Message) -> int:
        """Knows only the newest secret, so a node that signs with an older one delivers nothing."""
        if not message.is_signed_with(self.secret):
            return 401
        self.failures_left -= 1
        return 500 if self.failures_left >= 0 else 200

    def replace_secret(self) -> None:
        while not (secret := self.world.post(f"{self.path}:rotate", grace="1h")["secret"]):
            pass
        assert secret != self.secret
        self.secret = secret

    def act(self) -> None:
        self.failures_left = self.random.randint(1, 10)
        self.replace_secret()

    def undelivered(self) -> list:
        events = self.world.items("/v1/events", f"workspace=soak&type={ANNOUNCED}")
        due, rotations = set(), set()
        for event in events:
            key = event["data"]["keyId"]
            if event["type"] == "KeyRotated":
                # To end one of several older tokens takes several events, but is one notice.
                if (key, event["requestId"]) in rotations:
                    continue
                rotations.add((key, event["requestId"]))
            if event["data"].get("origin") != "import":
                due.add((event["seq"], key))
        notices = [message.json for message in self.receiver.accepted()]
        missing = due - {(notice["seq"], notice["data"]["keyId"]) for notice in notices}
        unseen = {f"api_key.{name}" for name in TYPES} - {notice["type"] for notice in notices}
        return sorted(missing) + sorted(unseen)

    def check(self) -> None:
        self.failures_left = 0
        # A successful test ends the wait of the notices that have failed.
        self.world.post(f"{self.path}:test")
        assert_settles(self.undelivered)
        bodies: dict[str, bytes] = {}
        for message in self.receiver.messages():
            assert bodies.setdefault(message.id, message.body) == message.body, message
        assert any(message.status == 500 for message in self.receiver.messages())
