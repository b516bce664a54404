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
MOVED = {
    "administer/siem.md",
    "build/adoption.md",
    "build/billing.md",
    "build/unused-keys.md",
    "operate/older-ledgers.md",
    *(f"{name}.md" for name in RELEASED),
}
POINTER = re.compile(r"This page is now \[.*\]\((.*)\)\.\n")
GUIDES = ("start", "build", "administer", "operate")
GUIDES_WORDS_MAX = 42_000
GUIDE_WORDS_MAX = 1_400
RUNBOOKS_WORDS_MAX = 3_000
REFERENCE_WORDS_MAX = 16_000


def count_words(text):
    """Leaves out code blocks, the targets of links, and the syntax of tables and lists."""
    text = re.sub(r"(?ms)^ *```.*?^ *```", "", text)
    text = re.sub(r"\]\([^)]*\)", "]", text)
    return sum(1 for word in text.replace("|", " ").split() if re.search(r"\w", word))


def words_by_page(*folders):
    pages = (page for folder in folders for page in (DOCS / folder).rglob("*.md"))
    return {str(page.relative_to(DOCS)): count_words(page.read_text()) for page in pages}


class Length(TreeCase):
    def test_the_guides_together_are_short_enough(self):
        self.assertLessEqual(sum(words_by_page(*GUIDES).values()), GUIDES_WORDS_MAX)

    def test_each_guide_is_short_enough(self):
        self.assert_none(
            f"{page}: {words} words"
            for page, words in words_by_page(*GUIDES).items()
            if words > (RUNBOOKS_WORDS_MAX if page == "operate/runbooks.md" else GUIDE_WORDS_MAX)
        )

    def test_the_written_reference_is_short_enough(self):
        self.assertLessEqual(sum(words_by_page("reference").values()), REFERENCE_WORDS_MAX)

    def test_only_what_a_reader_reads_as_prose_counts(self):
        text = "# One\n\n- [two three](a b.md)\n\n|four|`five`|\n|---|---|\n\n```sh\nls\n```\nsix"
        self.assertEqual(count_words(text), 6)


class Manual(TreeCase):
    def test_every_page_is_in_the_navigation(self):
        listed = re.findall(r"(?m)^- \[.+?\]\((.+?)\)", (DOCS / "README.md").read_text())
        known = {"README.md", *listed, *MOVED}
        self.assert_none({str(page.relative_to(DOCS)) for page in DOCS.rglob("*.md")} - known)

    def test_a_moved_page_is_the_line_that_the_site_turns_into_a_redirect(self):
        for name in MOVED:
            with self.subTest(name):
                pointer = POINTER.fullmatch((DOCS / name).read_text())
                self.assertTrue(pointer)
                successor = ((DOCS / name).parent / pointer[1]).read_text()
                self.assertFalse(POINTER.fullmatch(successor))

    def test_what_released_programs_print_leads_to_a_page_and_its_heading(self):
        for name, headings in RELEASED.items():
            with self.subTest(name):
                page = POINTER.fullmatch((DOCS / f"{name}.md").read_text())[1]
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
