"""Builds the applications of test_billing_drill.py on the working tree's client libraries.

They start as drivers do, with the settings `url`, `token` and `workspace`. `/leads` has one guard
and costs 1; `/export` has two and costs 3. Their handler prints `handled ID` for the query's `id`,
and obeys its `does`: 200, 500, throw, slow-200 or slow-500. In Go and Hono, slow work lasts until a
hang-up cancels it, as in a proxy.
"""

import shutil
import sys

from harness.program import ROOT, runtime

from clients.client_driver import run

SOURCES = ROOT / "tests" / "black_box" / "clients" / "drivers" / "billing"
LIBRARIES = ROOT / "tools" / "clients"
PACKAGES = ROOT / "tools" / "packages"


def finished_install(name, package_list):
    """The frameworks of a library's own tests, or None. Those may be installing them just now."""
    stamp = ROOT / "build" / name / "packages.txt"
    is_current = stamp.is_file() and stamp.read_text() == package_list.read_text()
    return stamp.parent if is_current else None


def node_command(scratch):
    wanted = PACKAGES / "client-typescript-npm.txt"
    place = scratch / "node"
    shutil.copytree(LIBRARIES / "typescript", place / "app" / "node_modules" / "keyledger")
    if tools := finished_install("client-typescript", wanted):
        (place / "node_modules").symlink_to(tools / "node_modules")
    else:
        names = [line for line in wanted.read_text().splitlines() if line and line[0] != "#"]
        run("npm", "install", "--no-audit", "--ignore-scripts", "--prefix", place, *names)
    app = shutil.copy(SOURCES / "app.mjs", place / "app")
    return [runtime("node") / "node", "--liftoff-only", app]


def python_command(scratch):
    wanted = PACKAGES / "client-python-pypi.txt"
    if not (tools := finished_install("client-python", wanted)):
        tools = scratch / "python"
        run(sys.executable, "-m", "venv", tools)
        run(tools / "bin" / "pip", "install", "--quiet", "--no-compile", "--requirement", wanted)
    library = f"PYTHONPATH={LIBRARIES / 'python'}"
    return ["env", library, tools / "bin" / "python", SOURCES / "app.py"]


def go_command(scratch):
    place, module = scratch / "go", "keyledger.example/keyledger"
    place.mkdir()
    shutil.copy(SOURCES / "app.go", place)
    (place / "go.mod").write_text(
        f'module app\ngo 1.27\nrequire {module} v0.0.0\nreplace {module} => "{LIBRARIES / "go"}"\n'
    )
    run(ROOT / "tools" / "run-go", "build", "-buildvcs=false", "-o", "app", cwd=place)
    return [place / "app"]
