"""The Markdown of the examples that record_examples.py has recorded."""

import sys
import textwrap
from typing import Any

Node = dict[str, Any]

FENCES = {"curl": "sh", "Python": "python", "TypeScript": "typescript", "Go": "go"}
INSTRUCTIONS = """\
Start a temporary server with `keyledger serve --dev`. It prints an `export` line that sets
`KEYLEDGER_URL` and `KEYLEDGER_TOKEN`, the two variables that the examples use. Run that line in a
second terminal, and set up your client:

{setup}

The examples follow Acme, which sells an API for sales leads, and its customer Globex. To try them,
first create {first_steps}. Replace IDs and tokens with those that your own server
returns. The libraries' examples expect such values in variables, for example `token`.

When this site was built, each example was run against a temporary ledger exactly as it is shown.
That ledger has been deleted, so the tokens on these pages are worthless. Addresses on `127.0.0.1`
belong to local stand-ins for a webhook's receiver, an identity provider or another node.

Responses leave out routine headers, such as `Date`, `X-Request-Id` and `X-Ledger-Seq`. Their JSON
is indented for reading, and `…` marks each place where a long response is cut.
"""
FIRST_STEPS = {
    "createWorkspace": "the workspace `acme`",
    "createPlan": "its plan `pro`",
    "setCustomer": "the customer `globex`",
}
NOTICE = "**Example notice** · The signature covers the body as it was sent, without indentation."
CURL_SETUP = "curl --version  # must be 7.82 or later, which has --json"


def block(language: str, text: str) -> str:
    return f"```{language}\n{text}\n```"


def tabs(texts: dict[str, str]) -> str:
    """`texts` are by the name of their tab. A single one needs no tab."""
    blocks = {name: block(FENCES[name], text) for name, text in texts.items()}
    if len(blocks) == 1:
        return blocks.popitem()[1]
    return "\n\n".join(
        f'=== "{name}"\n\n{textwrap.indent(text, "    ")}' for name, text in blocks.items()
    )


def message(example: Node) -> list[str]:
    texts = [block("http", example["head"])]
    if example["body"]:
        texts.append(block(example["language"], example["body"]))
    if example.get("output"):
        texts.append(f"The body is binary, and is saved in `{example['output']}`.")
    return texts


class Examples:
    def __init__(self, recording: Node) -> None:
        self.examples: dict[str, list[Node]] = recording.get("examples", {})
        self.reasons: dict[str, str] = recording.get("reasons", {})
        self.snippets: dict[str, dict[str, str]] = recording.get("snippets", {})
        self.setup: dict[str, str] = recording.get("setup", {})
        self.everyday = list(self.snippets)

    def rank(self, operation: str) -> int:
        """The place among the everyday operations. All others share the last place."""
        return self.everyday.index(operation) if operation in self.snippets else len(self.everyday)

    def instructions(self, addresses: dict[str, str]) -> str:
        """`addresses` has the link to each operation."""
        steps = (
            f"[{text}]({addresses[op]})" for op, text in FIRST_STEPS.items() if op in addresses
        )
        setup = tabs({"curl": CURL_SETUP} | self.setup)
        return INSTRUCTIONS.format(setup=setup, first_steps=", then ".join(steps))

    def section(self, operation: str) -> str:
        """Ends the build unless the operation has either examples or a reason."""
        if (operation in self.examples) == (operation in self.reasons):
            sys.exit(
                f"tools/site: {operation} needs either an example in tools/manual/api_examples/, "
                "or a reason in unrecorded.py there"
            )
        if operation in self.reasons:
            return f"**No recorded example.** {self.reasons[operation]}"
        texts = []
        for number, example in enumerate(self.examples[operation]):
            if "command" not in example:
                texts += [NOTICE, *message(example)]
                continue
            snippets = {} if number else self.snippets.get(operation, {})
            title = f" · {example['title']}" if example["title"] else ""
            texts += [f"**Example request**{title}", example["note"]]
            texts += [tabs({"curl": example["command"]} | snippets)]
            texts += ["**Example response**", *message(example)]
        return "\n\n".join(filter(None, texts))
