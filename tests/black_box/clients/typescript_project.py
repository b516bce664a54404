"""Installs the TypeScript library in a new project, and compiles the drivers against it."""

import atexit
import functools
import json
import os
import pathlib
import shutil
import tempfile
import unittest.mock

from harness.program import ROOT, runtime

from clients.client_driver import code_blocks, run

FOLDER = "tools/clients/typescript"
LIBRARY = ROOT / FOLDER
README = LIBRARY / "README.md"
PROGRAMS = ROOT / "tests" / "black_box" / "clients" / "drivers" / "typescript"
MODULES = ROOT / "build" / "client-typescript" / "node_modules"


def set_up_node():
    """For `setUpModule`."""
    # Several files of tests may start at once.
    MODULES.parent.parent.mkdir(exist_ok=True)
    run("flock", f"{MODULES.parent}.lock", LIBRARY / "generate", "--tools")
    # Nothing else is downloaded, and Node parses these certificates at each start, for 0.25 s.
    unittest.enterModuleContext(unittest.mock.patch.dict(os.environ))
    os.environ.pop("NODE_EXTRA_CA_CERTS", None)
    os.environ["PATH"] = f"{runtime('node')}:{os.environ['PATH']}"


def scratch():
    place = pathlib.Path(tempfile.mkdtemp(prefix="keyledger-typescript-"))
    atexit.register(shutil.rmtree, place, ignore_errors=True)
    return place


def npm(*arguments, cwd):
    return run("npm", "--no-audit", "--no-fund", "--no-update-notifier", *arguments, cwd=cwd)


@functools.cache
def tarball():
    place = scratch()
    return place / npm("pack", "--silent", LIBRARY, cwd=place).strip()


def new_project(place, *source):
    place.mkdir(exist_ok=True)
    (place / "package.json").write_text(json.dumps({"name": "app", "private": True}))
    npm("install", *source, cwd=place)
    return place


@functools.cache
def compiled_project(*more_options):
    """A project with the package, and the test programs compiled against its types."""
    # The frameworks are found in the parent folder, so npm leaves them alone.
    parent = scratch()
    project = new_project(parent / "app", tarball())
    (parent / "node_modules").symlink_to(MODULES)
    shutil.copytree(PROGRAMS, project, dirs_exist_ok=True)
    (project / "example.mts").write_text(code_blocks(README, "js")[0])
    options = ("--strict", "--target", "es2022", "--module", "nodenext", "--skipLibCheck")
    run(MODULES / ".bin" / "tsc", *options, *more_options, *project.glob("*.mts"), cwd=project)
    return project
