"""Runs Python code that uses the libraries of tools/packages/peers-pypi.txt."""

import fcntl
import json
import subprocess

from harness.program import ROOT, run_command


def run_with_libraries(code, given):
    """`code` finds `given` as a variable of that name, and prints JSON, which is returned."""
    (ROOT / "build").mkdir(exist_ok=True)
    with open(ROOT / "build" / "peers.lock", "w") as lock:  # test files run in parallel
        fcntl.flock(lock, fcntl.LOCK_EX)
        subprocess.run([ROOT / "tools" / "python-tools", "peers"], check=True)
    program = f"import json, sys\ngiven = json.load(sys.stdin)\n{code}"
    result = run_command(
        [ROOT / "build" / "peers" / "bin" / "python", "-c", program],
        input=json.dumps(given),
        capture_output=True,
        text=True,
    )
    if result.returncode != 0:
        raise AssertionError(result.stderr)
    return json.loads(result.stdout)
