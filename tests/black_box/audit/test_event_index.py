"""Searches give the answers of a plain scan, whatever state the index is in."""

import time

from harness.cases import LedgerCase, rfc3339
from harness.moved_clock import DAY
from harness.program import run_program
from retention.erased_data import PATH, finished

from audit.plain_scan import all_items, streamed
from audit.random_ledger import RandomLedger


class EventIndex(RandomLedger, LedgerCase):
    def audit(self):
        return run_program("audit", "verify", "--data", self.server.data, "--derived")

    def damage_index_files(self):
        for file in self.server.data.glob("ledger/*.sst"):
            content = bytearray(file.read_bytes())
            if b"namedefault" in content:  # the property that names its column family
                content[10] ^= 1
                file.write_bytes(content)

    def compare_after_start(self, scan):
        self.connect()
        for _ in range(5):  # while the index catches up
            query = self.random_query(scan)
            scan.compare(streamed(self.root, **query), query)
        self.open_session()
        self.change_keys(10)
        self.wait_until_recorded()
        self.compare_past_lists()
        return self.compare_events()

    def test_answers_equal_a_scan_after_a_crash_an_erasure_and_a_rebuild(self):
        self.begin()
        self.add_accounts()
        self.open_session()
        for padding in (4000, 3950):
            self.pad(padding)
            self.change_keys(80)
        scan = self.compare_events()
        self.compare_past_lists()
        for order in ("oldest", "newest"):
            query = {"workspace": self.bulk, "from": 3500, "order": order}
            scan.compare(streamed(self.root, **query), query)

        home = self.homes[0]
        bound = self.admin(["events:read"], resource={"kind": "workspace", "id": home})
        reader = self.server.client(bound.token)
        scan.compare(all_items(reader, "/v1/events"), {"workspace": home})
        self.assertEqual(all_items(reader, "/v1/events", workspace=self.bulk), [])

        self.server.crash()
        scan = self.compare_after_start(scan)
        erasure = self.root.post(PATH, {"owner": "ana", "keys": "keep"})
        finished(self.root, erasure.json["seq"])
        path = f"/v1/workspaces/{home}/keys"
        self.assertEqual(all_items(self.root, path, owner="ana", asOf=self.moments[0]), [])
        self.compare_past_lists()

        self.server.stop()
        self.assertEqual(self.audit().returncode, 0)
        self.damage_index_files()
        self.assertNotEqual(self.audit().returncode, 0)
        self.server.arguments.append("--rebuild")
        self.server.start()
        self.server.arguments.remove("--rebuild")
        self.server.crash()
        self.compare_after_start(scan)

        self.server.stop()
        verified = self.audit()
        self.server.start()
        self.connect()
        self.assertEqual(verified.returncode, 0, verified)

    def test_a_past_status_is_found_whatever_has_happened_to_the_key_since(self):
        tomorrow, later = (rfc3339(time.time() + days * DAY) for days in (1, 2))
        for status, field in (("pending", "notBefore"), ("expired", "expiresAt")):
            for is_redated in (False, True):
                home = self.workspace()
                key = self.key(home, **{field: tomorrow})
                seq = key.document["seq"]
                if is_redated:
                    self.expect(self.root.patch(f"/v1/keys/{key.id}", {field: None}))
                revoked = self.act(key.id, "revoke")["seq"]
                then = f"{seq}@{later}" if status == "expired" else seq
                for asked, moment in ((status, then), ("revoked", revoked)):
                    path = f"/v1/workspaces/{home}/keys"
                    found = all_items(self.root, path, status=asked, asOf=moment)
                    self.assertEqual([item["id"] for item in found], [key.id], (asked, is_redated))

    def test_rare_events_take_one_page_however_many_lie_between(self):
        self.begin()
        for _ in range(2):  # more than a page may read
            self.pad(8300)
        key = self.keys[0]
        self.expect(self.root.post(f"/v1/keys/{key.id}:revoke", {}, **self.callers[0]))
        self.wait_until_recorded()
        for query in (
            "type=KeyRevoked",
            f"actor={self.admins[0].id}",
            f"workspace={self.homes[0]}",
        ):
            for order in ("oldest", "newest"):
                page = self.expect(self.root.get(f"/v1/events?{query}&order={order}"))
                self.assertIsNone(page.get("nextCursor"), query)
                self.assertIn("KeyRevoked", [event["type"] for event in page["items"]])
