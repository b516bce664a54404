"""Fills a ledger at random, and compares its searches with a plain scan."""

import random
import secrets
import time

from harness.budget import SANITIZED, SEED, budget
from harness.cases import rfc3339
from harness.moved_clock import DAY

from audit.plain_scan import PlainScan, all_items, streamed

OWNERS = ("ana", "Bo  Chen", "chloé", "dev")
SCOPES = ("orders:read", "orders:*", "bills:read")
SOON, LATE = (rfc3339(time.time() + days * DAY) for days in (10, 20))
TYPES = ("KeyChanged", "KeyScoped", "KeySuspended", "KeyResumed", "KeysUsed", "HistoryRead")


class RandomLedger:
    """For a LedgerCase. Sessions and accounts are optional, since not every release has them."""

    def begin(self):
        self.random = random.Random(SEED)
        self.bulk, *self.homes = [self.workspace() for _ in range(3)]
        self.admins = [self.admin(["keys:read", "keys:write"]) for _ in range(2)]
        self.keys = [self.key(home, owner=owner) for home in self.homes for owner in OWNERS]
        self.callers = [{"token": admin.token} for admin in self.admins]
        self.accounts, self.moments = {}, []

    def open_session(self):
        """Its cookie is named after the port, so each start needs another."""
        opened = self.root.post("/v1/sessions", {"person": "Eve"}, token=self.admins[0].token)
        cookie = opened.header("Set-Cookie").split(";")[0]
        headers = {"X-Keyledger-Console": "1", "Sec-Fetch-Site": "same-origin", "Cookie": cookie}
        self.callers[2:] = [{"token": None, "headers": headers}]

    def add_accounts(self):
        for home in self.homes:
            body = {"name": "an account", "environment": "live"}
            made = self.expect(self.root.post(f"/v1/workspaces/{home}/accounts", body), 201)
            self.accounts[home] = made["id"]

    def pad(self, count):
        """Adds that many events. A segment of the index has 4,096."""
        digests = (f"sha256:{secrets.token_hex(32)}" for _ in range(count))
        items = [{"digest": d, "name": "k", "environment": "live", "scopes": []} for d in digests]
        # Under the thread sanitizer, a larger batch can outlast the client's timeout.
        size = 500 if SANITIZED else count
        for start in range(0, count, size):
            body = {"items": items[start : start + size]}
            answer = self.root.post(f"/v1/workspaces/{self.bulk}/keys:import", body)
            self.assertIn(answer.status, (200, 201), answer)

    def change_keys(self, count):
        choose = self.random.choice
        for _ in range(count):
            key = choose(self.keys)
            changes = [
                ("PATCH", "", {"owner": choose(OWNERS)}),
                ("PUT", "/scopes", {"scopes": self.random.sample(SCOPES, choose((0, 1, 2)))}),
                ("PATCH", "", {"expiresAt": choose((None, SOON, LATE))}),
                ("POST", choose((":suspend", ":resume")), {}),
            ]
            if account := self.accounts.get(key.document["workspace"]):
                changes.append(("PATCH", "", {"account": choose((account, None))}))
            method, action, body = choose(changes)
            path = f"/v1/keys/{key.id}{action}"
            answer = self.root.request(method, path, body, **choose(self.callers))
            self.assertIn(answer.status, (200, 409), answer)
            self.moments.append(answer.seq)
            self.verify(choose(self.keys).token, durable=choose((True, False)))

    def random_query(self, scan):
        choose = self.random.choice
        early, late = sorted(self.random.sample(self.moments, 2))
        narrow = {
            "type": ",".join(self.random.sample(TYPES, choose((1, 3)))),
            "workspace": choose([*self.homes, "system"]),
            "actor": choose(self.admins).id,
            "key": choose(self.keys).id,
        }
        wide = {
            "since": scan.events[early]["time"],
            "until": scan.events[late]["time"],
            "from": early,
            "checks": choose(("denied", "none")),
        }
        return dict(
            self.random.sample(list(narrow.items()), choose((1, 1, 2, 3)))
            + self.random.sample(list(wide.items()), choose((0, 1, 2))),
            order=choose(("oldest", "newest")),
        )

    def compare_events(self):
        scan, found = PlainScan(self.root), 0
        for _ in range(budget(30, 150)):
            query = self.random_query(scan)
            if self.random.choice((True, False)):
                events = all_items(self.root, "/v1/events", limit=17, **query)
            else:
                events = streamed(self.root, **query)
            found += scan.compare(events, query)
        self.assertGreater(found, 0, f"seed {SEED}")
        return scan

    def compare_past_lists(self):
        for seq in self.random.sample(self.moments, budget(4, 20)):
            home = self.random.choice(self.homes)
            path = f"/v1/workspaces/{home}/keys"
            keys = all_items(self.root, path, asOf=seq)
            filters = [("status", "suspended"), *(("owner", key["owner"]) for key in keys)]
            for name, value in [*filters, ("account", self.accounts.get(home))]:
                if value:
                    expected = [key for key in keys if key.get(name) == value]
                    found = all_items(self.root, path, asOf=seq, limit=2, **{name: value})
                    self.assertEqual(found, expected, f"seed {SEED}: {name} at {seq}")
            ending = [key for key in keys if key["expiresAt"] == SOON]
            found = all_items(self.root, path, asOf=seq, expiresBefore=LATE)
            self.assertEqual(found, ending, f"seed {SEED}: expiry at {seq}")
            readers = [key for key in keys if set(key["scopes"]) & set(SCOPES[:2])]
            found = all_items(self.root, path, asOf=seq, scope=SCOPES[0], order="newest")
            self.assertEqual(found, readers[::-1], f"seed {SEED}: scope at {seq}")
