"""Reads a C2SP tlog-policy and applies it, as a client of the ledger does."""

import base64

from harness.client import Client

from audit.auditor import cosigners, verify_export


class Policy:
    def __init__(self, text: str):
        self.log: list[str] = []
        self.witnesses: dict[str, str] = {}
        self.urls: dict[str, str] = {}
        self.groups: dict[str, tuple[int, list[str]]] = {}
        self.quorum = ""
        for line in text.splitlines():
            kind, *words = line.split(" ")
            if kind == "log":
                self.log.append(words[0])
            elif kind == "witness":
                self.witnesses[words[0]] = words[1]
                self.urls[words[0]] = words[2] if len(words) > 2 else ""
            elif kind == "group":
                name, needed, *members = words
                count = len(members) if needed == "all" else int(needed)
                self.groups[name] = count, members
            else:
                assert kind == "quorum" and not self.quorum, line
                self.quorum = words[0]

    @classmethod
    def of(cls, client: Client) -> Policy:
        return cls(client.get("/v1/ledger/policy").body.decode())

    def accepts(self, note: str) -> bool:
        """Whether the log and enough witnesses have signed. A bad signature raises."""
        verify_export.open_checkpoint(note, self.log)
        signed = set(cosigners(note, self.witnesses.values()))

        def has_signed(name: str) -> bool:
            if name in self.witnesses:
                return self.witnesses[name] in signed
            needed, members = self.groups[name]
            return sum(map(has_signed, members)) >= needed

        return self.quorum == "none" or has_signed(self.quorum)


def checkpoint_of(receipt: bytes) -> str:
    """The checkpoint at the end of a C2SP tlog-proof."""
    return receipt.decode().split("\n\n", 1)[1]


def size_of(note: str) -> int:
    return int(note.splitlines()[1])


def root_of(note: str) -> bytes:
    return base64.b64decode(note.splitlines()[2], validate=True)
