"""No layer is built from a file that it takes out of tools/: the top CMakeLists.txt hands it in.

The unit tests check C++ includes. Texts for people may mention a tool.
"""

import re

from repository.tree import PRODUCT, Tree, TreeCase

LOWER_LAYERS = tuple(f"{layer}/" for layer in PRODUCT if layer != "tools")
IN_BUILD_FILE = re.compile(r"^[^#]*\btools(?![a-z])")
IN_SOURCE = re.compile(r"\.\./tools\b|\b(?:from|import|require)\W+tools/")


def uses_of_tools(tree):
    for pattern, paths in (
        (IN_BUILD_FILE, tree.ending_in(".txt", ".cmake")),
        (IN_SOURCE, tree.ending_in(".ts", ".tsx", ".css", ".json", ".html", "go.mod")),
    ):
        for path in paths:
            if path.startswith(LOWER_LAYERS):
                lines = enumerate(tree.text(path).splitlines(), 1)
                yield from (f"{path}:{number}" for number, line in lines if pattern.search(line))


class BuildDirection(TreeCase):
    def test_no_lower_layer_takes_a_file_from_tools(self):
        self.assert_none(uses_of_tools(Tree()))

    def test_an_import_a_path_and_a_library_are_found(self):
        tree = self.plant(
            {
                "http/CMakeLists.txt": "# tools/a\nset(a ${ROOT}/tools)\nlink(a tools_base)",
                "http/a.ts": "import a from '../tools/a';\nimport 'tools/b';\nsay('run tools/c');",
                "CMakeLists.txt": "add_subdirectory(tools)",
            }
        )
        self.assertEqual(
            list(uses_of_tools(tree)),
            ["http/CMakeLists.txt:2", "http/CMakeLists.txt:3", "http/a.ts:1", "http/a.ts:2"],
        )
