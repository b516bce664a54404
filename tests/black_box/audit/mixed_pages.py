"""A real proof in pages, and the mix-ups of its pages that every verifier must reject."""

import base64
import hashlib
import json
import time

from harness.cases import wait_past
from harness.program import DevServer

from audit.paged_proof import check_durably, followed, page_of


def as_file(pages):
    return "".join(json.dumps(page, ensure_ascii=False) + "\n" for page in pages)


def relinked(pages):
    """The pages with new numbers and digests, which anybody can compute."""
    previous, result = pages[0]["previous"], []
    for number, page in enumerate(pages, 1):
        cursor = "more" if number < len(pages) else None
        result.append(page | {"page": number, "previous": previous, "nextCursor": cursor})
        digest = hashlib.sha256(base64.b64decode(previous))
        for item in page["items"] + page["leases"]:
            digest.update(hashlib.sha256(b"\0" + base64.b64decode(item["entry"])).digest())
        previous = base64.b64encode(digest.digest()).decode()
    return result


class CheckedKey:
    """A key with eight events, each at its own time: created, 3 checks, renamed, 3 checks."""

    def __init__(self, server):
        self.root = server.client(server.root_token)
        body = {"name": "José", "environment": "live", "scopes": ["leads:read"]}
        made = self.root.post("/v1/workspaces/hostreach/keys", body).json
        self.id = made["key"]["id"]
        for step in range(7):
            wait_past(time.time())
            if step == 3:
                self.root.patch(f"/v1/keys/{self.id}", {"name": "Renamed"})
            else:
                check_durably(self.root, made["token"])
        self.events = self.root.get(f"/v1/keys/{self.id}/events?uses=true").json["items"]
        self.times = [event["time"] for event in self.events]

    def pages(self, query="uses=true", limit=2):
        query = f"&{query}&limit={limit}&covers={self.events[-1]['seq']}"
        return followed(self.root, page_of(self.root, self.id, query), limit)


def pages_of_another_ledger():
    server = DevServer("hostreach", ())
    try:
        server.start()
        return CheckedKey(server).pages()
    finally:
        server.close()


def mix_ups(key, other_key):
    """Lists of pages, by what is wrong with them."""
    one, two, three, four = key.pages()
    other = other_key.pages()
    # With the right ID on them, only their contents give them away.
    foreign = [page | {"keyId": key.id} for page in pages_of_another_ledger()]
    return {
        "first missing": [two, three, four],
        "middle missing": [one, three, four],
        "last missing": [one, two, three],
        "only the first": [one],
        "repeated": [one, two, two, three, four],
        "swapped": [one, three, two, four],
        "one too many": [one, two, three, four, four | {"page": 5}],
        "another key": [one, other[1], three, four],
        "another ledger": [one, foreign[1], three, four],
        "first of another ledger": [foreign[0], two, three, four],
        "middle missing, relinked": relinked([one, three, four]),
        "last missing, relinked": relinked([one, two, three]),
        "another ledger, relinked": relinked([one, two | {"items": foreign[1]["items"]}]),
    }
