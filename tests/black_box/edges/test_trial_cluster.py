"""tools/cluster starts voters and edges, and the commands that it suggests work."""

import pathlib
import re
import tempfile
import unittest

from harness.program import BINARY, PATIENCE, ROOT, Child, eventually, free_port, run_program


class TrialCluster(unittest.TestCase):
    def test_a_light_edge_checks_a_key_and_nothing_is_left_afterwards(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        settings = {"PORT": free_port(14), "TMPDIR": folder, "KEYLEDGER_BINARY": BINARY}
        environment = {name: str(value) for name, value in settings.items()}
        log = folder / "log"
        script = Child([], log, environment, binary=ROOT / "tools" / "cluster")
        try:
            self.assertTrue(script.wait_for_line(re.compile("edges list"), 120), log.read_text())
            setup = [line for line in script.lines if line.startswith(("  export", "  alias"))]
            steps = "\n".join([*setup, *script.lines[-3:]])

            def works():
                said = run_program("-ec", steps, binary="sh")
                return said.returncode == 0 and said.stdout

            # On a busy machine, an election may interrupt the steps.
            said = eventually(works, 40, "a successful run of the suggested commands")
            self.assertCountEqual(re.findall(r"edge-\d", said), ["edge-0", "edge-1"])
        finally:
            script.process.terminate()
            script.wait(60 * PATIENCE)
        self.assertEqual(list(folder.iterdir()), [log])
