"""Copies pages and everything that they link to, so that the site needs no repository.

Files keep their paths. A link to a missing file stays as it is, and MkDocs reports it.
"""

import os
import re
import sys
from collections.abc import Iterable
from pathlib import Path

from search_hints import UNSEARCHED, front_matter

# The first two alternatives skip code.
LINK = re.compile(
    r'^ *```.*?^ *```$|`[^`\n]*`|(\]\(|\b(?:src|srcset)=")(?![a-z]+:|/)([^)"#\s]+)',
    re.MULTILINE | re.DOTALL,
)
PRIVATE = re.compile(r"(^|/)(\.|__pycache__|secrets\.d)|\.(key|pem)$")
PICTURES = (".svg", ".webp", ".png")
# A larger file is only offered as a download.
SHOWN_BYTES_MAX = 100_000
REPLACED = {"tools/SETTINGS.md": "docs/reference/settings.md"}


def copy_linked(root: Path, pages: Iterable[str], generated: dict[str, str], output: Path) -> None:
    """`generated` has texts by path, which take the place of the repository's."""
    texts = dict(generated)
    waiting = {*pages, *generated}
    done: set[str] = set()

    def write(name: str, content: bytes) -> None:
        (output / name).parent.mkdir(parents=True, exist_ok=True)
        (output / name).write_bytes(content)

    def follow(link: re.Match[str]) -> str:
        if not link[2]:
            return link[0]
        folder = Path(page).parent
        name = os.path.normpath(folder / link[2])
        name = REPLACED.get(name, name)
        file = root / name
        if name.startswith("..") or not file.exists():
            if link[1] != "](":  # MkDocs doesn't check HTML.
                sys.exit(f"tools/site: {page} shows {link[2]}, which is missing")
            return link[0]
        if file.is_dir():
            if not (file / "README.md").exists():
                texts[f"{name}/README.md"] = folder_page(name, file)
            name += "/README.md"
            waiting.add(name)
        elif file.suffix == ".md":
            waiting.add(name)
        else:
            write(name, file.read_bytes())
            if file.suffix not in PICTURES and file.stat().st_size <= SHOWN_BYTES_MAX:
                write(f"{name}.md", source_page(name, file).encode())
                name += ".md"
        return link[1] + os.path.relpath(name, folder)

    while waiting - done:
        page = min(waiting - done)
        done.add(page)
        text = LINK.sub(follow, texts.get(page) or (root / page).read_text())
        write(page, (front_matter(page) + for_mkdocs(text)).encode())


def folder_page(name: str, folder: Path) -> str:
    files = sorted(str(file.relative_to(folder)) for file in folder.rglob("*") if file.is_file())
    links = (f"- [{file}]({file})\n" for file in files if not PRIVATE.search(file))
    return f"# {name}\n\n{''.join(links)}"


def source_page(name: str, file: Path) -> str:
    return (
        f"{UNSEARCHED}# {name}\n\n[Download]({file.name}){{download}}\n\n"
        f"``````{file.suffix[1:]}\n{file.read_text()}\n``````\n"
    )


def for_mkdocs(text: str) -> str:
    """Removes marks such as `norun`, and the backslash that GitHub needs before a table's `|`."""
    text = re.sub(r"^( *```\w+) .*", r"\1", text, flags=re.MULTILINE)
    return "\n".join(
        re.sub("`[^`]*`", lambda code: code[0].replace(r"\|", "|"), line)
        if line.startswith("|")
        else line
        for line in text.split("\n")
    )
