"""The manual as a whole: its length, its contents, and the paths that programs print."""

import re

from harness.program import ROOT

from repository.tree import PRODUCT, Tree, TreeCase

DOCS = ROOT / "docs"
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
        known = {"README.md", *listed}
        self.assert_none({str(page.relative_to(DOCS)) for page in DOCS.rglob("*.md")} - known)

    def test_the_sources_name_pages_that_exist(self):
        tree = Tree()
        self.assert_none(
            f"{path}: {page}"
            for path in tree.files
            if path.startswith((*PRODUCT, "docs")) and not path.endswith(".md")
            for page in re.findall(r"docs/[\w/-]+\.md", tree.text(path))
            if page not in tree.files
        )
