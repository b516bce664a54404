"""The README and the manual: their examples run, and they agree with the code."""

import itertools
import re
import shutil
import unittest

from harness.program import ROOT

from repository.pages import INTERPRETERS, Block, Reader, agrees, blocks_of
from repository.tree import PRODUCT

PAGES = [ROOT / "README.md", *sorted((ROOT / "docs").rglob("*.md"))]
README_LINES_MAX = 120
SCREEN_LINES = 35


def runs(block):
    """Whether a reader would run it here."""
    known = block.language == "sh" or block.language in INTERPRETERS
    return known and "norun" not in block.marks


class Examples(unittest.TestCase):
    def follow(self, page):
        """Runs the page's blocks, and compares what they print with what the page shows."""
        reader = Reader()
        self.addCleanup(reader.close)
        blocks = blocks_of(page)
        if not any("serve" in b.marks or "keyledger init" in b.text for b in filter(runs, blocks)):
            reader.have_server()
        for block, following in itertools.pairwise([*blocks, Block(0, "", {}, "")]):
            if not runs(block):
                continue
            if block.language != "sh":
                interpreter = INTERPRETERS[block.language].split()[0]
                self.assertTrue(shutil.which(interpreter), f"{interpreter} is missing: install it")
            outcome = reader.run(block)
            where = f"{page.relative_to(ROOT)}:{block.line}\n{block.text}"
            wanted = int(block.marks.get("exit", 0))
            self.assertEqual(outcome.code, wanted, f"{where}\n{outcome.printed}\n{outcome.errors}")
            if following.language == "text":
                what = f"{where}\nprinted:\n{outcome.printed}"
                self.assertTrue(agrees(following.text, outcome.printed), what)


def add_examples():
    """A test for each page that has something to run."""
    for page in PAGES:
        if any(map(runs, blocks_of(page))):
            name = "test_the_examples_run_of_" + re.sub(r"\W", "_", page.stem.lower())
            setattr(Examples, name, lambda self, page=page: self.follow(page))


add_examples()


class Links(unittest.TestCase):
    def test_the_pictures_of_the_readme_are_there_and_small(self):
        pictures = re.findall(r'src(?:set)?="([^"]+)"', (ROOT / "README.md").read_text())
        self.assertEqual(len(pictures), 2)
        for picture in pictures:
            self.assertLess((ROOT / picture).stat().st_size, 150_000, picture)

    def test_the_readme_stays_short(self):
        lines = (ROOT / "README.md").read_text().count("\n")
        self.assertLessEqual(lines, README_LINES_MAX)

    def test_the_first_screen_of_the_readme_has_the_commands_and_the_picture(self):
        screen = "\n".join((ROOT / "README.md").read_text().splitlines()[:SCREEN_LINES])
        for text in ("tools/serve", "tools/test", "</picture>"):
            self.assertIn(text, screen)


class Development(unittest.TestCase):
    def test_the_life_of_a_request_names_functions_where_they_are(self):
        page = (ROOT / "docs/contributing/development.md").read_text()
        rows = re.findall(r"^\| `([^|]*)` \| `([^`|]*)` \|", page, re.MULTILINE)
        self.assertGreater(len(rows), 10)
        for functions, path in rows:
            source = (ROOT / path).read_text()
            found = re.search(rf"\b{functions.rpartition(':')[2]}\(", source)
            self.assertTrue(found, f"{functions} in {path}")


class Errors(unittest.TestCase):
    """docs/reference/errors.md has each code, and names nothing that is gone."""

    page = (ROOT / "docs/reference/errors.md").read_text()

    def named(self, heading):
        """What the first column has, below a heading."""
        section = self.page.partition(f"\n## {heading}\n")[2].partition("\n## ")[0]
        rows = re.sub(r"^\|.*\n\|-.*\n", "", section, flags=re.MULTILINE)  # without tables' heads
        cells = re.findall(r"^\| *([^|]*?) *\|", rows, re.MULTILINE)
        return {name for cell in cells for name in re.findall(r"\w+", cell)}

    def test_each_code_of_the_api_is_explained(self):
        description = (ROOT / "http" / "openapi.yaml").read_text()
        denials = re.search(r"DenialCode:.*?enum: \[(.*?)\]", description, re.DOTALL)[1]
        rules = re.search(r"The rule that rejected.*?enum: \[(.*?)\]", description, re.DOTALL)[1]
        codes = re.search(r"Errors of the API: (.*?)\.\s+For\s+denials", description, re.DOTALL)[1]
        for heading, text in (("Denials", denials), ("Rules", rules), ("API errors", codes)):
            self.assertEqual(self.named(heading), set(re.findall(r"\w+", text)), heading)

    def test_each_exit_code_is_explained(self):
        (header,) = (ROOT / "tools").rglob("exit_codes.hpp")
        codes = re.findall(r"^ +\w+ = (\d+),", header.read_text(), re.MULTILINE)
        self.assertEqual(self.named("Exit codes"), set(codes))

    def test_the_log_events_exist(self):
        sources = "".join(
            path.read_text() for folder in PRODUCT for path in (ROOT / folder).rglob("*.cpp")
        )
        for event in self.named("Log events"):
            self.assertRegex(sources, rf'"{event}[ "]')


class Output(unittest.TestCase):
    def test_what_differs_from_run_to_run_is_not_compared(self):
        old, new = "key_01MAFKSEHJEMV8C8J7RBQ98477", "key_01MAFKT636FMV89Q62DW1HSV22"
        self.assertTrue(agrees(f"ID {old}\nvalid  yes\n", f"ID {new}\nvalid  yes\n"))
        self.assertFalse(agrees("valid  yes\n", "valid  no\n"))
        self.assertTrue(agrees("first\n...\nlast\n", "first\na\nb\nlast\n"))
        self.assertFalse(agrees("first\n...\nlast\n", "first\na\nb\n"))
