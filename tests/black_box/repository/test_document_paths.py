"""Every path and relative link in a Markdown file leads to something that exists."""

import fnmatch
import pathlib
import re

from repository.tree import FOLDERS, Tree, TreeCase

CODE = re.compile(r"^```.*?^```$|`[^`\n]*`", re.MULTILINE | re.DOTALL)
HEADING = re.compile(r"^#+ +(.*)$", re.MULTILINE)
LINK = re.compile(r'(?:\]\(|^\[[^\]]+\]: +|\b(?:src|srcset|href)=")([^)"\s]+)', re.MULTILINE)
FROM_ROOT = re.compile(rf"(?<![\w/.$-])(?:\./)?((?:{'|'.join(FOLDERS)})/[\w./*-]*[\w*])")
# Pages also name a source file by the end of its path, as in `base/time.hpp`.
SOURCE_NAME = re.compile(r"`([\w*][\w./*-]*\.(?:cpp|hpp|capnp|py|tsx?))`")
# A README's table of components names folders in the same way.
FOLDER_NAME = re.compile(r"^\| `(\w[\w/-]*)/`", re.MULTILINE)
# These only look like paths of the repository: the reader's own files, a Git tag, and a removed
# file that the changelog names.
NOT_PATHS = {"app.py", "invoices.py", "website.py", "tools/clients/go/vVERSION"}
NOT_PATHS |= {"verify_key_proof.py"}


def anchors_of(text):
    """What GitHub calls the headings of a page."""
    seen = {}
    for heading in HEADING.findall(re.sub(r"^```.*?^```$", "", text, flags=re.M | re.S)):
        words = re.sub(r"\[([^\]]*)\]\([^)]*\)", r"\1", heading)
        name = re.sub(r"[^\w\- ]", "", words.strip().lower()).replace(" ", "-")
        seen[name] = seen.get(name, -1) + 1
        yield name if seen[name] == 0 else f"{name}-{seen[name]}"


def broken_links(tree):
    for page in tree.ending_in(".md"):
        for target in LINK.findall(CODE.sub("", tree.text(page))):
            if re.match(r"[a-z]+:", target):
                continue
            path, _, anchor = target.partition("#")
            linked = (tree.root / page).parent / path if path else tree.root / page
            if not linked.exists() or (anchor and anchor not in anchors_of(linked.read_text())):
                yield f"{page}: {target}"


def missing_paths(tree):
    """A path may have wildcards. Without an extension it may name a module: `ledger/base/time`."""
    known = {
        f"/{name}"
        for path in map(pathlib.PurePath, tree.files)
        for name in (path, path.with_suffix(""), *path.parents)
    }

    def exists(pattern):
        return pattern in known or fnmatch.filter(known, pattern)

    for page in tree.ending_in(".md"):
        text, folder = tree.text(page), pathlib.PurePath(page).parent
        paths, names = FROM_ROOT.findall(text), SOURCE_NAME.findall(text)
        if page.endswith("README.md"):
            names += FOLDER_NAME.findall(text)
        missing = {
            path for path in paths if not (exists(f"/{path}") or exists(f"/{folder}/{path}"))
        }
        missing |= {name for name in names if not exists(f"*/{name}")}
        yield from (f"{page}: {path}" for path in sorted(missing - NOT_PATHS))


class Documents(TreeCase):
    def test_links_lead_to_files_and_headings_that_exist(self):
        self.assert_none(broken_links(Tree()))

    def test_the_paths_exist(self):
        self.assert_none(missing_paths(Tree()))


class PlantedOffences(TreeCase):
    def offences(self, check, text):
        tree = self.plant({"http/README.md": text, "http/a/b.cpp": "", "README.md": "# A title"})
        return [offence.removeprefix("http/README.md: ") for offence in check(tree)]

    def test_a_broken_link_is_found(self):
        good = "[a](a/b.cpp) [b](../README.md#a-title) [c](https://example.com) `[d](code)`\n"
        bad = '[`a`](b.cpp) [b](#title) ![c](c.svg) <img src="d.png">\n[e]: e.md'
        found = self.offences(broken_links, good + bad)
        self.assertEqual(found, ["b.cpp", "#title", "c.svg", "d.png", "e.md"])

    def test_a_missing_path_is_found(self):
        good = "| `a/` | `http/a/`, `http/a/b`, `http/*/*.cpp`, `b.cpp`, /v1/ledger/key, http/a.\n"
        bad = "| `c/` | `http/b.cpp`, `a/b.hpp`\n\n    ./tools/gone --help\n"
        found = self.offences(missing_paths, good + bad)
        self.assertEqual(found, ["a/b.hpp", "c", "http/b.cpp", "tools/gone"])
