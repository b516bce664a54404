"""One server's IDs ascend in the order of their creation, also within a millisecond."""

import hashlib

from harness.cases import LedgerCase

COUNT = 200


class IdOrder(LedgerCase):
    def test_keys_customers_and_events_of_one_command_ascend(self):
        slug = self.workspace()
        home = f"/v1/workspaces/{slug}"
        self.expect(self.root.post(f"{home}/plans", {"slug": "free", "name": "Free"}), 201)
        self.expect(self.root.patch(home, {"defaultPlan": "free"}))
        keys = [
            {
                "digest": "sha256:" + hashlib.sha256(f"{slug}-{number}".encode()).hexdigest(),
                "environment": "live",
                "name": "imported",
                "owner": f"owner-{number}",
                "scopes": ["a:read"],
            }
            for number in range(COUNT)
        ]
        self.assertLess(self.root.post(f"{home}/keys:import", {"items": keys}).status, 300)

        listed = self.expect(self.root.get(f"/v1/events?workspace={slug}&limit=1000"))["items"]
        created = [event for event in listed if event["type"] == "KeyCreated"]
        created.sort(key=lambda event: event["seq"])
        self.assertEqual(len({event["time"] for event in created}), 1)
        origins = {event["data"]["origin"] for event in created}
        self.assertEqual(len(origins), 2, "there are keys and customers")
        runs = [[e["data"]["keyId"] for e in created if e["data"]["origin"] == o] for o in origins]
        for ids in (*runs, [event["id"] for event in created]):
            self.assertGreaterEqual(len(ids), COUNT)
            self.assertEqual(ids, sorted(ids))
            self.assertEqual(len({each[-12:] for each in ids}), len(ids), "the ends are random")
