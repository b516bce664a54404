"""Prints the incompatible changes between two folders of the Python library, for library_api.

Public are the names in `keyledger.__all__` with their members, inherited ones too, and
`keyledger.schema`. griffe compares names, parameters and their defaults, but no annotations.
"""

import importlib
import re
import sys

# It is installed only in the virtual environment that runs this file.
griffe = importlib.import_module("griffe")


def main() -> None:
    old, new = (
        griffe.load("keyledger", search_paths=[folder], try_relative_path=False)
        for folder in sys.argv[1:]
    )
    if not old.exports:
        sys.exit("the release's library exports nothing")
    for name, module in old.modules.items():
        module.public = name == "schema"
    for breakage in griffe.find_breaking_changes(old, new):
        name = breakage.obj.path.split(".", 2)[-1]
        # The explanation has colors, and begins with a file and a line.
        explanation = re.sub(r"\x1b\[\d+m", "", breakage.explain(griffe.ExplanationStyle.ONE_LINE))
        print(f"{name}: {explanation.split(': ', 1)[1].removeprefix(name).lstrip(': ')}")


if __name__ == "__main__":
    main()
