"""Every time zone, from slim and from fat files, compared with Python's zoneinfo."""

import itertools
import subprocess

from harness.budget import budget
from harness.cases import rfc3339
from harness.moved_clock import DAY
from harness.program import tool

from limits.limit_cases import LimitCase, quota
from limits.zone_files import window_end

UNITS = budget(("month",), ("day", "week", "month"))
# Steps of the clock, in days. Fat files list transitions until 2037, and then have only a rule.
STEPS = budget((0, 120, 70, 14 * 365), (0, *[1] * 366, 14 * 365, *[30] * 12))


class SlimFiles(LimitCase):
    kind = "slim"

    @classmethod
    def prepare_server(cls):
        super().prepare_server()
        folder = cls.server.directory / "zones"
        zic = [tool("/usr/sbin/zic", "libc-bin"), "-b", cls.kind, "-d", folder]
        subprocess.run([*zic, "/usr/share/zoneinfo/tzdata.zi"], check=True)
        cls.zones = [str(path.relative_to(folder)) for path in folder.rglob("*") if path.is_file()]
        cls.server.environment |= {"TZDIR": str(folder)}

    def keys_in_all_zones(self, unit, numbers):
        """The path of their list."""
        path = f"/v1/workspaces/{self.workspace()}/keys"
        common = {"name": "k", "environment": "live", "scopes": []}
        items = [
            common | {"digest": f"sha256:{next(numbers):064x}", "quota": quota(1, unit, zone)}
            for zone in self.zones
        ]
        self.expect(self.root.post(f"{path}:import", {"items": items}), 201)
        return f"{path}?limit=1000"

    def test_windows_end_when_zoneinfo_says(self):
        self.assertGreater(len(self.zones), 400)
        numbers = itertools.count(1)
        lists = {unit: self.keys_in_all_zones(unit, numbers) for unit in UNITS}
        for days in STEPS:
            self.clock.move(days * DAY)
            for unit, path in lists.items():
                before = self.clock.now()
                quotas = [key["quota"] for key in self.expect(self.root.get(path))["items"]]
                moments = (before, self.clock.now())
                ends = {one["timeZone"]: one["resetsAt"] for one in quotas}
                wrong = {
                    zone: ends[zone]
                    for zone in self.zones
                    if all(ends[zone] != rfc3339(window_end(unit, zone, at)) for at in moments)
                }
                self.assertEqual(wrong, {}, f"the {unit} of {rfc3339(before)}")


class FatFiles(SlimFiles):
    kind = "fat"
