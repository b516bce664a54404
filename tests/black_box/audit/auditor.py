"""What the tests of an auditor's work share: a ledger with a history, and its verdicts."""

import base64
import contextlib
import hashlib
import io
import pathlib
import subprocess
import sys

from harness.cases import LedgerCase
from harness.program import PATIENCE, ROOT, eventually, run_program

sys.path.insert(0, str(ROOT / "tools"))
import verify_export  # noqa: E402

INTEGRITY = 6
SCRIPT = ROOT / "tools" / "verify_export.py"


def contents(directory):
    """Every file below it, with all that a change would change."""
    return {
        str(path.relative_to(directory)): (path.read_bytes(), path.stat().st_mtime_ns)
        for path in sorted(pathlib.Path(directory).rglob("*"))
        if path.is_file()
    }


def run_script(*arguments, hide_cryptography=False):
    """Runs verify_export.py in this process, because starting it costs more than a verification.

    It replaces the streams of the whole process meanwhile, and has no timeout.
    """
    if hide_cryptography:
        return run_script_process(*arguments, hide_cryptography=True)
    # With the encoding of a process's streams, so that what it can't print fails here too.
    out = io.TextIOWrapper(io.BytesIO(), "utf-8")
    errors = io.TextIOWrapper(io.BytesIO(), "utf-8", "backslashreplace")
    with contextlib.redirect_stdout(out), contextlib.redirect_stderr(errors):
        try:
            code = verify_export.run(list(map(str, arguments)))
        except SystemExit as stop:
            code = stop.code
    said = (stream.detach().getvalue().decode() for stream in (out, errors))
    return subprocess.CompletedProcess(arguments, code, *said)


def run_script_process(*arguments, hide_cryptography=False):
    """Runs verify_export.py as an auditor does. It has a timeout, for input that may block."""
    command = [sys.executable]
    if hide_cryptography:
        command += ["-c", "import sys, runpy; sys.modules['cryptography'] = None; "
                    f"sys.argv = sys.argv[1:]; sys.path.insert(0, {str(SCRIPT.parent)!r}); "
                    f"runpy.run_path({str(SCRIPT)!r}, run_name='__main__')"]
        arguments = (SCRIPT, *arguments)
    else:
        command.append(str(SCRIPT))
    return run_program(*command[1:], *arguments, binary=command[0], timeout=60 * PATIENCE)


def cosigners(note, vkeys):
    """Which of these keys have cosigned a note (C2SP tlog-cosignature); one that did so badly raises."""
    text, signatures = note.rsplit("\n\n", 1)
    text += "\n"
    signed = [line.split(" ")[1:] for line in signatures.splitlines()]
    found = []
    for vkey in vkeys:
        name, key_id, key = vkey.split("+", 2)
        typed = base64.b64decode(key, validate=True)
        digest = hashlib.sha256(name.encode() + b"\n" + typed).digest()
        assert typed[0] == 4 and digest[:4].hex() == key_id, vkey
        for signer, data in signed:
            data = base64.b64decode(data, validate=True)
            if signer != name or data[:4] != digest[:4]:
                continue
            time = int.from_bytes(data[4:12], "big")
            message = f"cosignature/v1\ntime {time}\n{text}".encode()
            assert verify_export.is_signed(typed[1:], data[12:], message), f"bad: {vkey}"
            found.append(vkey)
    return found


class AuditCase(LedgerCase):
    """A ledger with a history, whose server a test may stop."""

    config = 'seal_interval = "200ms"\n'

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        case = cls("workspace")
        cls.home = case.workspace()
        cls.busy = case.key(cls.home)
        for _ in range(3):
            case.verify(cls.busy.token)
        case.act(cls.busy.id, "suspend", {"reason": "for the audit"})
        items = [{"digest": f"sha256:{i:064x}", "name": f"import {i}", "environment": "live",
                  "scopes": []} for i in range(600)]
        made = cls.root.post(f"/v1/workspaces/{cls.home}/keys:import", {"items": items})
        case.assertEqual(made.status, 201, made)
        cls.vkey = cls.anonymous.get("/v1/ledger/key").body.decode().strip()
        seq = case.history(cls.busy.id)[-1]["seq"] + 600
        eventually(lambda: case.checkpoint_size() > seq, 5, "a checkpoint over all of it")

    def checkpoint_size(self):
        return int((self.server.data / "checkpoint").read_text().split("\n")[1])

    @property
    def data(self):
        return self.server.data

    def good(self, result):
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertTrue(result.stdout.startswith("verified: "), result.stdout)
        return result.stdout

    def bad(self, result, *words):
        self.assertEqual(result.returncode, INTEGRITY, result.stdout + result.stderr)
        self.assertEqual(result.stdout, "")
        self.assertNotRegex(result.stderr, r"internal error|Traceback|\b[A-Z]\w*Error\b|Wrong")
        for word in words:
            self.assertIn(word, result.stderr)

    def answer_of_200(self, path):
        """What the server says once a checkpoint covers it."""

        def found():
            answer = self.root.get(path)
            self.assertIn(answer.status, (200, 202), answer)
            return answer if answer.status == 200 else None

        return eventually(found, 10, path)
