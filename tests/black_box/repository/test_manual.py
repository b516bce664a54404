"""The manual as a whole: its length, its contents, and the paths that programs print."""

import re

from harness.program import ROOT

from repository.tree import PRODUCT, Tree, TreeCase

DOCS = ROOT / "docs"
# Releases up to 0.3.0 name docs/NAME.md, and these headings, in their messages, alert rules,
# dashboard, units, chart and npm package.
RELEASED = {
    "audits": ["Outside witnesses"],
    "backup": [],
    "clients": [],
    "cluster": ["Renew certificates"],
    "containers": [],
    "edges": [],
    "erasure": [],
    "errors": [],
    "identity": ["Outages and limits"],
    "leaks": [],
    "migrating": [],
    "monitoring": [],
    "quick-start": [],
    "retention": ["Disk space"],
    "runbooks": [
        "A clock is wrong",
        "A disk is full",
        "A light edge can't report",
        "A light edge is silent or stale",
        "A light edge is slow",
        "A light edge reports a mismatch",
        "A node is down",
        "All nodes stopped",
        "Backups have stopped",
        "Two ledgers are running",
    ],
    "upgrading": [],
    "webhooks": ["Secrets", "Send again, or skip", "Slow down, or stop", "When deliveries fail"],
}
# These pages only point to their successors.
MOVED = {"operate/older-ledgers.md", *(f"{name}.md" for name in RELEASED)}


class Manual(TreeCase):
    def test_every_page_is_in_the_navigation(self):
        listed = re.findall(r"(?m)^- \[.+?\]\((.+?)\)", (DOCS / "README.md").read_text())
        known = {"README.md", *listed, *MOVED}
        self.assert_none({str(page.relative_to(DOCS)) for page in DOCS.rglob("*.md")} - known)

    def test_what_released_programs_print_leads_to_a_page_and_its_heading(self):
        for name, headings in RELEASED.items():
            with self.subTest(name):
                pointer = (DOCS / f"{name}.md").read_text()
                (page,) = re.findall(r"\AThis page is now \[.*\]\((.*)\)\.\n\Z", pointer)
                found = re.findall(r"(?m)^#+ (.*)", (DOCS / page).read_text())
                self.assert_none(set(headings) - set(found))

    def test_the_other_pages_that_released_programs_name_exist(self):
        pages = ("tools/gateways/kubernetes.md", "replication/edges/README.md")
        self.assert_none(page for page in pages if not (ROOT / page).exists())

    def test_the_sources_name_pages_by_their_present_paths(self):
        tree = Tree()
        pages = set(tree.files) - {f"docs/{page}" for page in MOVED}
        self.assert_none(
            f"{path}: {page}"
            for path in tree.files
            if path.startswith((*PRODUCT, "docs")) and not path.endswith(".md")
            for page in re.findall(r"docs/[\w/-]+\.md", tree.text(path))
            if page not in pages
        )
