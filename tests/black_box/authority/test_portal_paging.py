"""A customer's cursor loses no key, and is of no use to anybody else."""

from harness.cases import LedgerCase


class PortalPaging(LedgerCase):
    def customer(self, home, owner):
        """Returns a function that gets a page of two keys."""
        opened = self.root.post(f"/v1/workspaces/{home}/portal-sessions", {"owner": owner})
        token = self.expect(opened, 201)["token"]
        path = f"/portal/{home}/v1/workspaces/{home}/keys?limit=2"
        return lambda query="": self.root.get(path + query, token=token)

    def test_no_key_is_skipped_after_a_change_of_owner_and_a_restart(self):
        for order, step, new_owner in (("oldest", 1, "bo"), ("newest", -1, "ana")):
            with self.subTest(order):
                home = self.workspace()
                moved = self.key(home, owner="ana" if new_owner == "bo" else "bo").id
                keys = [moved, *(self.key(home, owner="ana").id for _ in range(3))]
                get = self.customer(home, "ana")
                first = self.expect(get(f"&order={order}"))
                self.expect(self.root.patch(f"/v1/keys/{moved}", {"owner": new_owner}))
                self.restart()
                second = self.expect(get(f"&order={order}&cursor={first['nextCursor']}"))
                shown = [key["id"] for key in first["items"] + second["items"]]
                self.assertEqual(shown, keys[::step])

    def test_the_cursor_of_another_caller_is_refused(self):
        home, away = self.workspace(), self.workspace()
        for _ in range(3):
            self.key(home, owner="ana")
        ana = self.customer(home, "ana")
        own = self.expect(ana())["nextCursor"]
        of_admin = self.expect(self.root.get(f"/v1/workspaces/{home}/keys?limit=1"))["nextCursor"]
        for get, cursor in (
            (self.customer(home, "bo"), own),
            (self.customer(away, "ana"), own),
            (ana, of_admin),
            (ana, own[:-4]),
            (ana, "A" * len(own)),
        ):
            self.problem(get(f"&cursor={cursor}"), 400)
