"""Builds the site with MkDocs, for tools/site: build_site.py ROOT PROGRAM OUTPUT RECORDING.

RECORDING is the file that record_examples.py has written.
"""

import json
import logging
import os
import re
import shutil
import sys
import tempfile
from pathlib import Path
from typing import Any

import yaml  # type: ignore[import-untyped]
from api_pages import api_pages
from linked_pages import copy_linked
from mkdocs.commands.build import build  # type: ignore[import-not-found]
from mkdocs.config import load_config  # type: ignore[import-not-found]
from mkdocs.exceptions import Abort  # type: ignore[import-not-found]
from program_pages import command_pages, settings_page
from split_pages import RULES, split

HERE = Path(__file__).parent
REDIRECT = """<!doctype html>
<title>keyledger</title>
<script>location.replace("{0}" + location.hash)</script>
<a href="{0}">Continue to the page</a>
"""


def main(root: Path, program: Path, output: Path, recording: Path) -> None:
    logging.basicConfig(format="tools/site: %(message)s")
    description = yaml.load((root / "http/openapi.yaml").read_text(), yaml.CSafeLoader)
    references = api_pages(description, json.loads(recording.read_text()))
    references |= command_pages(program) | settings_page(program)
    generated = {f"docs/reference/{name}": text for name, text in references.items()}
    for page, rule in RULES.items():
        if page in generated or (root / page).exists():
            generated |= split(page, generated.get(page) or (root / page).read_text(), rule)
    pages = [str(file.relative_to(root)) for file in sorted((root / "docs").rglob("*.md"))]
    with tempfile.TemporaryDirectory() as folder:
        copy_linked(root, ["README.md", *pages], generated, Path(folder))
        for name in ("site.css", "site.js"):
            shutil.copy(HERE / name, folder)
        nav = navigation((root / "docs/README.md").read_text(), generated)
        config = load_config(
            str(HERE / "mkdocs.yml"), docs_dir=folder, site_dir=str(output), nav=nav
        )
        try:
            build(config)
        except Abort:
            sys.exit("tools/site: the build failed; see the messages above")
    write_printed_paths(pages, output)


def navigation(contents: str, generated: dict[str, str]) -> list[Any]:
    """A tab for each heading of docs/README.md."""
    tabs: list[Any] = [{"Home": [{"Overview": "README.md"}, {"Contents": "docs/README.md"}]}]
    for part in contents.split("\n## ")[1:]:
        links = re.findall(r"^- \[(.+?)\]\((.+?)\)", part, re.MULTILINE)
        pages = ((title, os.path.normpath(f"docs/{link}")) for title, link in links)
        tabs.append({part.partition("\n")[0]: [entry(*page, generated) for page in pages]})
    return tabs


def entry(title: str, page: str, generated: dict[str, str]) -> dict[str, Any]:
    """Below a page come the pages of its folder, and the parts that it was split into."""
    stem = page.removesuffix(".md")
    titles = {name: text.partition("\n")[0].removeprefix("# ") for name, text in generated.items()}
    below = []
    for name, heading in titles.items():
        whole, _, part = heading.partition(": ")
        if name.startswith(f"{stem}/") and not part:
            below.append(entry(heading, name, generated))
        elif name.startswith(f"{stem}-") and whole == titles.get(page):
            below.append({part[:1].upper() + part[1:]: name})
    return {title: [{"Overview": page}, *below] if below else page}


def write_printed_paths(pages: list[str], output: Path) -> None:
    """Makes a path that a program prints, such as docs/operate/backup.md, a site address."""
    for page in pages:
        target = Path(page.replace("README.md", "index.md")).with_suffix(".html")
        (output / page).mkdir()
        (output / page / "index.html").write_text(REDIRECT.format(os.path.relpath(target, page)))


if __name__ == "__main__":
    main(*(Path(argument).resolve() for argument in sys.argv[1:]))
