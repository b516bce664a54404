"""Splits long pages into parts, in such a way that their old addresses and anchors still work.

A part is a page beside the one that it came from, so relative links stay correct. That page keeps
a link for each heading that has left it, with the heading's anchor as its own ID. If an address
names such a link, the script in theme/main.html follows it.
"""

import re
from collections import Counter
from collections.abc import Callable
from pathlib import PurePath

# Takes a section's number and heading, and names its part. An empty name leaves it where it is.
Rule = Callable[[int, str], str]

# The first alternative skips code.
HEADING = re.compile(r"^```.*?^```$|^(#{2,}) ([^\n]+)", re.MULTILINE | re.DOTALL)


def by_heading(patterns: dict[str, str]) -> Rule:
    def rule(_: int, heading: str) -> str:
        name = heading.strip("`")
        return next((part for part, pattern in patterns.items() if re.match(pattern, name)), "")

    return rule


RULES: dict[str, Rule] = {
    "CHANGELOG.md": lambda number, heading: heading.split()[0] if number >= 2 else "",
    "docs/reference/settings.md": by_heading(
        {
            "clusters and edges": r"peer_|join|edge|api_address|election_|upstream|feed_",
            "limits and storage": r"(usage|limits|snapshot|disk)\.",
        }
    ),
    "tools/bench/RESULTS.md": by_heading(
        {
            "clusters and edges": r"revoke|copy|syncs|edge|fleet|cluster|outages",
            "jobs and audits": r"replay|audit|jobs|append|ranking|statements|plan-change|pages"
            r"|inventory|disk|proofs|offline",
        }
    ),
}


def part_page(page: str, part: str) -> str:
    """The path of a page's part. The empty part is the page itself."""
    return f"{page.removesuffix('.md')}-{part.lower().replace(' ', '-')}.md" if part else page


def moved_link(text: str, page: str, anchor: str) -> str:
    return f"[{text}]({page}#{anchor}){{#{anchor} .moved}}"


def split(page: str, text: str, rule: Rule) -> dict[str, str]:
    """Returns the texts of the page and its parts, by their paths."""
    name = PurePath(page).name
    title = text.partition("\n")[0]
    headings = [match for match in HEADING.finditer(text) if match[1]]
    starts = [*(match.start() for match in headings), len(text)]
    texts = {"": ""}
    links: dict[str, list[str]] = {}
    homes: dict[str, str] = {}
    seen: Counter[str] = Counter()
    part, number = "", 0
    for match, end in zip(headings, starts[1:], strict=True):
        if match[1] == "##":
            part, number = rule(number, match[2]), number + 1
        # MkDocs numbers repeated headings within a page, so each is given the anchor that it had.
        words = re.sub(r"\[([^\]]*)\]\([^)]*\)", r"\1", match[2])
        slug = re.sub(r"[^\w\- ]", "", words.lower()).replace(" ", "-")
        anchor = f"{slug}_{seen[slug]}" if seen[slug] else slug
        seen[slug] += 1
        homes[anchor] = part_page(name, part)
        texts.setdefault(
            part, f"{title}: {part}\n\nThis page is part of [{title[2:]}]({name}).\n\n"
        )
        texts[part] += f"{match[0]} {{#{anchor}}}{text[match.end() : end]}"
        if part:
            links.setdefault(part, []).append(moved_link(words, homes[anchor], anchor))
    contents = "".join(
        f"- **[{part[0].upper()}{part[1:]}]({part_page(name, part)}):** {', '.join(moved)}\n"
        for part, moved in links.items()
    )
    contents = contents and f"\nThese parts have pages of their own:\n\n{contents}\n"
    texts[""] = text[: starts[0]] + contents + texts[""]

    def to_its_page(link: re.Match[str]) -> str:
        return f"]({homes.get(link[1], name)}#{link[1]})"

    return {
        part_page(page, part): re.sub(r"\]\(#([^)]+)\)", to_its_page, written)
        for part, written in texts.items()
    }
