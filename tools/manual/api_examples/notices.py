"""Webhooks, and the notices that the other examples cause."""

import secrets

from recording.operations import Node
from recording.recorder import Recorder
from recording.stand_ins import Receiver

from api_examples.everyday import CHECK, READ, new_key
from api_examples.keys import digest_of
from api_examples.unrecorded import REASONS


class Notices:
    """Subscribes when it is created, so create it before the examples that cause notices."""

    def __init__(self, api: Recorder, receiver: Receiver, url: str, kinds: Node) -> None:
        """`kinds` is `webhooks` of openapi.yaml."""
        self.api, self.receiver, self.url = api, receiver, f"{url}/keyledger"
        operations = {kind: item["post"]["operationId"] for kind, item in kinds.items()}
        self.operations = {kind: name for kind, name in operations.items() if name not in REASONS}
        types = [kind for kind in self.operations if kind != "ping"]
        self.collector = api.call("createWebhook", body={"url": self.url, "types": types})["id"]

    def record(self) -> None:
        self.cause_the_rest()
        for kind, operation in self.operations.items():
            self.api.recording.add(operation, self.receiver.notice(kind).shown())
        self.api.call("removeWebhook", id=self.collector)
        self.webhooks()

    def cause_the_rest(self) -> None:
        api = self.api
        key, _ = new_key(api, "Trial", expiresAt="5d", quota={"limit": 1000, "window": "never"})
        api.call("chargeKey", id=key, body={"cost": 800})
        api.call("openReview", body={"name": "All keys", "workspace": "acme", "dueAt": "2s"})
        token = secrets.token_hex(20)
        expired = {"digest": digest_of(token), "name": "Old CRM", "expiresAt": "-2d"} | READ
        api.call("importKeys", body={"items": [expired]})
        api.call("verify", body={"token": token} | CHECK)
        api.call("testWebhook", id=self.collector)

    def webhooks(self) -> None:
        api = self.api
        types = ["api_key.revoked", "api_key.quota_reached"]
        settings = {"name": "billing", "url": self.url, "workspace": "acme", "types": types}
        webhook = api.show("createWebhook", 201, body=settings)["id"]
        api.show("testWebhook", id=webhook)
        api.show("getWebhook", id=webhook)
        api.show("listWebhooks")
        api.show("compareWebhook", body=settings)
        api.show("changeWebhook", id=webhook, body={"types": [*types, "api_key.expiring"]})
        api.show("rotateWebhook", id=webhook, body={"grace": "24h"})
        api.show("removeWebhook", 204, id=webhook)
