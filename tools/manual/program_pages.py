"""The references of commands and settings, from what the program prints."""

import re
import subprocess
import sys
from pathlib import Path


def printed(program: Path, *arguments: str) -> str:
    return subprocess.check_output([program, *arguments], env={}, text=True)


def command_pages(program: Path) -> dict[str, str]:
    """An overview, and a page for each noun. The man page has a heading for every command."""
    manual = printed(program, "help", "--man").replace("\\-", "-")
    nouns: dict[str, list[str]] = {}
    for command in re.findall(r"^\.SS keyledger ([a-z][a-z -]*[a-z])(?= |$)", manual, re.MULTILINE):
        nouns.setdefault(command.split()[0], []).append(command)
    if not nouns:
        sys.exit("tools/site: `keyledger help --man` lists no commands")
    overview = f"# Commands\n\n```text\n{printed(program, '--help')}```\n\n"
    overview += "## All commands\n\n| Command | Purpose |\n|---|---|\n"
    pages = {}
    for noun, commands in sorted(nouns.items()):
        page = f"commands/{noun}.md"
        pages[page] = f"# {noun}\n"
        for command in commands:
            title, _, rest = printed(program, *command.split(), "--help").partition("\n\n")
            purpose = " ".join(title.partition(": ")[2].split())
            pages[page] += f"\n## keyledger {command}\n\n{purpose}.\n\n```text\n{rest}```\n"
            anchor = f"keyledger {command}".replace(" ", "-")
            overview += f"| [`{command}`]({page}#{anchor}) | {purpose} |\n"
    return {"commands.md": overview} | pages


def settings_page(program: Path) -> dict[str, str]:
    """Turns each row of the table into a section, which a search result can lead to."""
    text = ""
    for line in printed(program, "config", "table").splitlines():
        if not line.startswith("|"):
            text += line.replace("in this table", "listed below") + "\n"
        elif "`" in line:
            cells = (cell.strip() for cell in re.split(r"(?<!\\)\|", line)[1:-1])
            name, flag, variable, value, default, meaning = cells
            meaning = re.sub(r"docs/([\w/-]+\.md)", r"[\g<0>](../\1)", meaning)
            facts = {"Value": value, "Default": default, "Flag": flag, "Variable": variable}
            text += f"## {name or flag or variable}\n\n{meaning}.\n\n"
            text += "<br>".join(f"{label}: {fact}" for label, fact in facts.items() if fact)
            text += "\n\n"
    return {"settings.md": text}
