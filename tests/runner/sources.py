"""Which files a step's result depends on, so that `tools/test --resume` can keep the others.

Every step depends on the product, which is every file that APART doesn't match. A file that is
apart counts for a step in two cases:

- The step's command `files` lists it. Those are the tests that the step runs.
- A file that counts refers to it: it imports the module, names the document or script, or names
  the folder, as in `tests/golden`. A folder stands for its data and scripts, not for its tests.

For example, test_runbooks.py imports runbook_site.py, which names runbooks.md. So an edit of that
page repeats the steps that run test_runbooks.py. Where a name is ambiguous, every match counts.
"""

import ast
import dataclasses
import fnmatch
import functools
import hashlib
import os
import pathlib
import posixpath
import re
import subprocess
from collections.abc import Iterable

APART = re.compile(
    r"tests/(?!runner/)[^/]+/.*|tests/[^/]+_test\.cpp|tests/CMakeLists\.txt|tests/runner/steps\.py"
    r"|tools/(bench|manual)/.*|\.github/.*|docs/.*\.(svg|webp|png)"
    r"|(?!tools/gateways/).*\.md"  # The program has the gateways' recipes in it.
)
TEST = re.compile(r".*/test_\w+\.py|.*_test\.(py|cpp|ts)")
# The topics of the black-box tests are folders in their own right.
FOLDER = re.compile(r"\b(?:tests/black_box|tests|tools)/\w+")
FILE_NAME = re.compile(r"[\w-]+\.(?:md|py)\b")
COMMENT_LINE = re.compile(r"^ *(//|# ).*", re.M)
IMPORT_ROOT = "tests/black_box"


@dataclasses.dataclass(frozen=True)
class Sources:
    """The files of a clone, committed or not, each with a digest of its mode and content."""

    root: pathlib.Path
    digests: dict[str, str]

    @functools.cached_property
    def product(self) -> str:
        return self.digest_of(path for path in self.digests if not APART.fullmatch(path))

    def digest_of(self, paths: Iterable[str]) -> str:
        lines = sorted(f"{path}\0{self.digests.get(path)}" for path in paths)
        return hashlib.sha256(os.fsencode("\0".join(lines))).hexdigest()

    def changed_in(self, other: "Sources") -> set[str]:
        return {path for path, _ in self.digests.items() ^ other.digests.items()}

    def inputs(self, patterns: list[str]) -> set[str]:
        """Returns the files that are apart and match a pattern, and all that those refer to."""
        found = {path for pattern in patterns for path in fnmatch.filter(self._apart, pattern)}
        unread = list(found) if len(found) < len(self._apart) else []
        while unread:
            path = unread.pop()
            if path not in self._references:
                self._references[path] = self._read_references(path)
            unread += self._references[path] - found
            found |= self._references[path]
        return found

    @functools.cached_property
    def _apart(self) -> set[str]:
        return set(filter(APART.fullmatch, self.digests))

    @functools.cached_property
    def _references(self) -> dict[str, set[str]]:
        return {}

    @functools.cached_property
    def _by_name(self) -> dict[str, set[str]]:
        """Maps the name of a file, or the path of a folder, to the files that it stands for."""
        named: dict[str, set[str]] = {}
        for path in self._apart:
            if TEST.fullmatch(path):
                continue  # A test counts only if it is listed or imported.
            named.setdefault(posixpath.basename(path), set()).add(path)
            in_package = f"{posixpath.dirname(path)}/__init__.py" in self.digests
            is_module = in_package and path.endswith(".py")
            folder = FOLDER.match(path)
            if folder and not is_module and not path.endswith(".md"):
                named.setdefault(folder[0], set()).add(path)
        return named

    def _read_references(self, path: str) -> set[str]:
        if path.endswith((".md", ".xz")) or not (self.root / path).is_file():
            return set()
        text, here = (self.root / path).read_text(errors="replace"), posixpath.dirname(path)
        modules = ["__init__"]
        if path.endswith(".py") or text.startswith("#!/usr/bin/env python"):
            imported, text = read_python(text)
            modules += imported
        else:
            text = COMMENT_LINE.sub("", text)
        names = FOLDER.findall(text) + FILE_NAME.findall(text)
        # Scripts and modules reach their neighbours by relative paths. C++ never does.
        names += [] if path.endswith("pp") else FOLDER.findall(here)[:1]
        found = {each for name in names for each in self._by_name.get(name, ())}
        for module in modules:
            for base in (IMPORT_ROOT, here):
                found.update((f"{base}/{module}.py", f"{base}/{module}/__init__.py"))
        return found & self._apart


def read_python(source: str) -> tuple[list[str], str]:
    """Returns the modules that it may import, as paths, and its strings without the docstrings.

    Slashes join the strings, so that `"tests" / "golden"` reads as one path.
    """
    try:
        nodes = list(ast.walk(ast.parse(source)))
    except (SyntaxError, ValueError):
        return [], source  # It imports nothing, since it can't run.
    docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
    imported, strings = [], []
    for node in nodes:
        if isinstance(node, ast.Import):
            imported += [alias.name for alias in node.names]
        elif isinstance(node, ast.ImportFrom):
            imported += [f"{node.module or ''}.{alias.name}".lstrip(".") for alias in node.names]
        elif isinstance(node, ast.Constant) and node not in docstrings:
            strings.append((node.lineno, node.col_offset, str(node.value)))
    # Another program may be told to import a module.
    imported += [text for _, _, text in strings if re.fullmatch(r"\w+\.\w+", text)]
    dotted = [name.split(".") for name in imported]
    modules = ["/".join(parts[: end + 1]) for parts in dotted for end in range(len(parts))]
    return modules, "/".join(text for _, _, text in sorted(strings))


def read_sources(root: pathlib.Path) -> Sources | None:
    """Returns None outside of a clone, where nothing tells the sources from other files."""

    def git(*arguments: str) -> str:
        result = subprocess.run(["git", *arguments], cwd=root, capture_output=True, check=True)
        return os.fsdecode(result.stdout)

    digests = {}
    try:
        if pathlib.Path(git("rev-parse", "--show-toplevel").strip()) != root.resolve():
            return None
        for name in git("ls-files", "-zco", "--exclude-standard").split("\0")[:-1]:
            if (path := root / name).is_file():
                is_executable = bool(path.stat().st_mode & 0o100)
                digests[name] = f"{is_executable} {hashlib.sha256(path.read_bytes()).hexdigest()}"
    except (OSError, subprocess.CalledProcessError):
        return None
    return Sources(root, digests)
