"""The files of the repository, or of a small tree in which a test plants an offence."""

import pathlib
import tempfile
import unittest

from harness.program import ROOT

PRODUCT = ("ledger", "projections", "replication", "http", "tools")
FOLDERS = (*PRODUCT, "tests", "docs")
GENERATED = {"__pycache__", "node_modules"}


class Tree:
    """`files` are relative to `root`. Git isn't asked, since a source archive has no history."""

    def __init__(self, root=ROOT):
        self.root = root
        found = [*root.iterdir(), *(path for name in FOLDERS for path in (root / name).rglob("*"))]
        files = (path.relative_to(root) for path in found if path.is_file())
        self.files = sorted(str(path) for path in files if GENERATED.isdisjoint(path.parts))

    def ending_in(self, *suffixes):
        return [path for path in self.files if path.endswith(suffixes)]

    def text(self, path):
        return (self.root / path).read_text(errors="replace")


class TreeCase(unittest.TestCase):
    def plant(self, texts):
        """A temporary tree with these texts, by path."""
        root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for path, text in texts.items():
            (root / path).parent.mkdir(parents=True, exist_ok=True)
            (root / path).write_text(text)
        return Tree(root)

    def assert_none(self, offences):
        if offences := list(offences):
            self.fail("\n" + "\n".join(offences))
