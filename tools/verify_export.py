#!/usr/bin/env python3
"""Verify exports, receipts and proofs of a keyledger server, using only Python's standard library.

    verify_export.py [--key VKEY]... [--checkpoint KEPT]... DIRECTORY
        Verify an export: hashes, tree, signature, event chains, seals, access reviews, statements, daily
        sums, and the feeds and reports of edges. The verdict lists restores, and what retention has
        removed. Without --key, the key in the export itself is trusted. KEPT is an earlier checkpoint
        that the export must extend.
    verify_export.py --key VKEY [--witness VKEY]... [--quorum N] FILE...
        Verify receipts. All witnesses, or N of them, must have cosigned.
    verify_export.py --key VKEY [--id KEY] [--max-age 1h] [--checkpoint KEPT]
                     [--since TIME] [--until TIME] FILE...
        Verify proofs of key histories: they must be of this key, not older than that, and have all
        checks of that range. Each FILE holds all pages of one proof, in order.
    verify_export.py --key VKEY FILE...
        Verify reports of signed access reviews, from `keyledger audit report review ID -o json`.
    verify_export.py --key VKEY --id KEY --url URL [--since TIME] [--until TIME] [--limit N]
        Fetch the proof of a key's changes and checks, N events a page, and verify it as it arrives.
        The environment variable KEYLEDGER_TOKEN holds the admin key.

VKEY is the ledger's current verifier key. If a retired key signed a FILE or its KEPT, add
--archive DIRECTORY: a newer export, which must contain their trees.

Files are UTF-8, or what their byte-order mark declares. For a FILE that an editor has saved in another
encoding, add --encoding NAME, such as windows-1252.

A TIME is 2026-01-31T12:00:00Z, a relative time such as -30d, or a date in UTC; --until includes that day.

The formats: RFC 6962 (tree), C2SP signed-note, tlog-checkpoint and tlog-tiles; an entry is 8 bytes and a
canonical Cap'n Proto message. Exit codes: 0 verified, 6 verification failed, 2 usage error,
1 the ledger has a newer format than this script reads, the server did not deliver the proof, or a
partial export lacks a seal that it needs.
"""

import argparse
import base64
import bisect
import codecs
import collections
import contextlib
import datetime
import hashlib
import io
import itertools
import json
import marshal
import math
import os
import pathlib
import re
import stat
import struct
import sys
import time
import urllib.parse
from collections.abc import Iterable, Iterator

# More than a server writes, and than is read.
NOTE_BYTES, TILE_BYTES, BUNDLE_BYTES = 256 * 1024, 256 * 32, 256 * (2 + 65_535)


class Wrong(ValueError):
    """Something does not hold; the text says what and where."""


class Misuse(Wrong):
    """The arguments make no sense together."""


class Newer(Wrong):
    """An event has a type or field that this script doesn't know. That is no sign of tampering."""

    def __init__(self, event="an event"):
        super().__init__(
            f"{event} has a newer format than this script reads, so it can't be verified: "
            "it needs a newer version"
        )


class Unavailable(Wrong):
    """The server did not deliver a page, or an export lacks a seal. That is no sign of tampering either."""


def require(holds, what):
    if not holds:
        raise Wrong(what)


def said(wrong):
    """What is wrong, in words. Only a bug in this script shows the name of an exception."""
    if isinstance(wrong, MemoryError):
        return "out of memory; allow the process more memory, or give it a smaller input"
    if isinstance(wrong, OSError) and wrong.filename is not None:
        return f"{wrong.filename}: {wrong.strerror}"
    return str(wrong) if isinstance(wrong, (Wrong, OSError)) else f"internal error, {wrong!r}"


def printable(text):
    """The text may quote a file, which must not get to control the terminal."""
    return "".join(letter if letter.isprintable() else ascii(letter)[1:-1] for letter in text)


def said_of(path, wrong):
    """The same, with the file's name if it isn't there yet."""
    text = said(wrong)
    return text if str(path) in text else f"{path}: {text}"


def time_of(milliseconds: int) -> str:
    """As RFC 3339 writes it."""
    moment = datetime.datetime(1970, 1, 1) + datetime.timedelta(milliseconds=milliseconds)
    return moment.isoformat(timespec="milliseconds") + "Z"


def moment_of(text: str, name: str) -> int:
    """The milliseconds since 1970 of an RFC 3339 time, or of a day's start in UTC."""
    form = r"(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d:\d\d)(?:\.(\d+))?(?:Z|([+-]\d\d:\d\d)))?"
    if parts := re.fullmatch(form, text.upper(), re.ASCII):
        day, clock, fraction, zone = parts.groups("")
        with contextlib.suppress(ValueError):
            moment = datetime.datetime.fromisoformat(f"{day}T{clock or '00:00:00'}{zone or '+00:00'}")
            return int(moment.timestamp()) * 1000 + int(fraction[:3].ljust(3, "0"))
    raise Wrong(f"{name} must be a time such as 2026-01-31T00:00:00Z, or a day such as 2026-01-31")


def duration_of(text: str) -> "int | None":
    """The milliseconds of a duration such as 30d, or None if the text isn't one."""
    units = {"ms": 1, "s": 1000, "m": 60_000, "h": 3_600_000, "d": 86_400_000}
    parts = re.fullmatch("([0-9]{1,9})(ms|[smhd])", text)
    return int(parts[1]) * units[parts[2]] if parts else None


def absolute_time(text, flag):
    """Reads --since or --until as keyledger does: -30d counts from now, and --until DATE includes that day."""
    if text is None:
        return None
    if (distance := duration_of(re.sub("^[+-]", "", text))) is not None:
        moment = int(time.time() * 1000) + (distance if text[0] == "+" else -distance)
    else:
        moment = moment_of(text, flag)
        if flag == "--until" and len(text) == len("2026-01-31"):
            moment += duration_of("1d")
    require(0 <= moment <= moment_of("9999-01-01", flag), f"{flag} must be between 1970 and 9999")
    return time_of(moment)


def sha(*parts):
    return hashlib.sha256(b"".join(parts)).digest()


def opened(path):
    """Opens only regular files: a pipe would wait, and a device has no end."""
    require(stat.S_ISREG(os.stat(path).st_mode), f"{path} is not a regular file")
    return open(path, "rb")


def read(path, limit):
    with opened(path) as file:
        data = file.read(limit + 1)
    require(len(data) <= limit, f"{path} is too long")
    return data


MARKS = {  # that of UTF-32LE begins with that of UTF-16LE, so it comes first
    codecs.BOM_UTF8: "UTF-8-sig",
    codecs.BOM_UTF32_LE: "UTF-32",
    codecs.BOM_UTF32_BE: "UTF-32",
    codecs.BOM_UTF16_LE: "UTF-16",
    codecs.BOM_UTF16_BE: "UTF-16",
}


def line_at(file, offset, encoding):
    file.seek(0)
    pieces = (file.read(min(offset - at, 1 << 20)) for at in range(0, offset, 1 << 20))
    return 1 + sum(text.count("\n") for text in codecs.iterdecode(pieces, encoding, "replace"))


@contextlib.contextmanager
def decoded(file, named=None, remedy="save the file as UTF-8"):
    """Reads a binary file as text: as its byte-order mark declares, else as `named`, else as UTF-8."""
    start = file.read(4)
    file.seek(0)
    encoding = next((name for mark, name in MARKS.items() if start.startswith(mark)), named)
    with io.TextIOWrapper(file, encoding or "UTF-8", newline="") as text:
        has_nul = not encoding and b"\0" in start
        require(not has_nul, f"line 1 has a NUL byte, as UTF-16 without a byte-order mark does: {remedy}")
        try:
            yield text
        except UnicodeDecodeError as wrong:
            line = line_at(file, file.tell() - len(wrong.object) + wrong.start, text.encoding)
            raise Wrong(f"line {line} is not {text.encoding.removesuffix('-sig')}: {remedy}") from None


def bytes_of(text, size=None):
    """What base64 stands for, in its one spelling."""
    shown = f"{text!r:.60}"
    try:
        data = base64.b64decode(text, validate=True)
    except (TypeError, ValueError):  # not a text, or not of these characters
        raise Wrong(f"{shown} is not valid Base64") from None
    require(base64.b64encode(data).decode() == text, f"{shown} is not valid Base64")
    require(size in (None, len(data)), f"{shown} must have {size} bytes, not {len(data)}")
    return data


# Checkpoints: three lines or more, an empty one, and signatures.
NAME = r"([^\0-\x20\x7f-\xa0\s+]+)"
VKEY = re.compile(NAME + r"\+([0-9a-f]{8})\+([!-~]+)")
NOTE = re.compile(rf"((?:[^\0-\x1f]+\n){{3,}})\n((?:\u2014 {NAME} [!-~]+\n){{1,64}})")
SIZE = re.compile(r"0|[1-9][0-9]{0,18}")
LOG_SIGNATURE, COSIGNATURE = 1, 4  # the kinds of keys
DASHES = ("\u2014", "\u2013", "--", "-")


def as_signed(saved):
    """A note, or the text that ends in one, as it was signed: without what editors, mail and pages add to
    it (blanks, empty lines, quotation marks), and with the lines and dashes that they have changed."""
    lines = []
    for line in re.split("[\r\n]+", saved.replace("\u00a0", " ")):
        line = line.lstrip(" \t>").rstrip(" \t")
        words = lines[-1].split(" ") if lines else [""]
        if line and (words == ["extra"] or words[0] in DASHES and len(words) < 3):
            lines[-1] += " " + line
        elif line:
            lines.append(line)
    signed = [i for i, line in enumerate(lines) if line.split(" ")[0] in DASHES]
    for i in signed:
        lines[i] = DASHES[0] + lines[i][len(lines[i].split(" ")[0]) :]
    for i in (signed[0] - 3, signed[0]) if signed else ():
        if i > 0:
            lines[i] = "\n" + lines[i]
    return "".join(line + "\n" for line in lines)


def keys_of(text):
    """Verifier keys, with whatever blanks and line ends between them."""
    return re.findall("[^ \t\r\n\u00a0\ufeff]+", text)


def key_of(vkey, kind=LOG_SIGNATURE):
    """The name, key id and public key of a verifier key."""
    parts = VKEY.fullmatch(vkey)
    require(parts, f"{vkey!r} is not a verifier key")
    name, key_id, raw = parts[1], bytes.fromhex(parts[2]), bytes_of(parts[3], 33)
    good = raw[0] == kind and sha(name.encode(), b"\n", raw)[:4] == key_id
    require(good, f"{vkey} is not the verifier key of a {'ledger' if kind == LOG_SIGNATURE else 'witness'}")
    return name, key_id, raw[1:]


def open_checkpoint(saved, vkeys):
    """Size, root and signers of a checkpoint that one of the keys has signed, and none has badly."""
    try:
        return open_note(saved, vkeys)
    except Wrong:
        return open_note(as_signed(saved), vkeys)


def open_note(note, vkeys):
    parts = NOTE.fullmatch(note)
    require(parts, "this is not a checkpoint")
    origin, size, root = parts[1].split("\n")[:3]
    signers, signatures = [], []
    for line in parts[2].splitlines():
        _, name, text = line.split(" ")
        signatures.append((name, bytes_of(text)))
        require(len(signatures[-1][1]) >= 5, f"a signature by {name} is incomplete")
    keys = list(map(key_of, vkeys))
    own = [key for key in keys if key[0] == origin]  # a restore can rename the ledger
    if keys and not own:
        raise Wrong(f"the checkpoint belongs to the ledger {origin}, not to {keys[0][0]}")
    for name, key_id, public in own:
        for signer, data in signatures:
            if signer == name and data[:4] == key_id:
                good = len(data) == 68 and is_signed(public, data[4:], parts[1].encode())
                require(good, f"the signature by {name}+{key_id.hex()} is invalid")
                signers.append(f"{name}+{key_id.hex()}")
    require(signers, "the checkpoint is not signed by a known key")
    require(SIZE.fullmatch(size) and int(size) <= 2**62, f"{size}: not a valid size")
    in_order = (f"{name}+{data[:4].hex()}" for name, data in signatures)  # the newest key first
    return int(size), bytes_of(root, 32), dict.fromkeys(by for by in in_order if by in signers)


def note_parts(saved: str) -> "re.Match[str]":
    parts = NOTE.fullmatch(as_signed(saved)) or NOTE.fullmatch(saved)
    require(parts, "this is not a checkpoint")
    return parts


def stated_tree(saved: str) -> tuple[int, bytes]:
    """The size and root of a checkpoint whose signer isn't verified yet."""
    _, size, root = note_parts(saved)[1].split("\n")[:3]
    require(SIZE.fullmatch(size), f"{size}: not a valid size")
    return int(size), bytes_of(root, 32)


def key_name(vkey: str) -> str:
    return "+".join(vkey.split("+")[:2])


def check_signer(saved: str, vkeys: list[str], rotations: list[tuple[int, str, str]]) -> str:
    """Returns a signer, of `vkeys` or `rotations`, that wasn't retired within the signed tree.

    A thief can write any rotation into a copy. So the caller must also prove that the checkpoint
    and the rotations are part of one history, which one of `vkeys` has signed."""
    origin = note_parts(saved)[1].split("\n")[0]
    known = {*vkeys, *(key for _, *keys in rotations for key in keys)}
    size, _, signers = open_checkpoint(saved, [k for k in known if k.startswith(f"{origin}+")])
    retired = {key_name(before): seq for seq, before, _ in reversed(rotations)}
    for signer in signers:
        if size <= retired.get(signer, size):
            return signer
    raise Wrong(
        f"the checkpoint covers {size} events, but its signing key {signer} "
        f"was retired at event {retired[signer]}"
    )


def signed_by(signers: dict[str, None], given: list[str]) -> str:
    text = f"signed by {', '.join(signers)}"
    if all(key_name(vkey) in signers for vkey in given):
        return text
    return (
        f"{text}; warning: not every given key has signed, and a retired key proves nothing by "
        "itself; give only the current key"
    )


# The tree.
def leaf_hash(entry):
    return hashlib.sha256(b"\0" + entry).digest()


def fold(nodes):
    """The root over these; who has no neighbour goes up as it is."""
    while len(nodes) > 1:
        pairs = zip(nodes[::2], nodes[1::2])
        above = [hashlib.sha256(b"\1" + left + right).digest() for left, right in pairs]
        nodes = above + nodes[len(nodes) & ~1 :]
    return nodes[0] if nodes else sha()


class Tree:
    """Grows by leaf hashes; `on_tile` gets the level, index and hashes of each tile that is full."""

    def __init__(self, on_tile=lambda *_: None):
        self.size, self.tiles, self.on_tile = 0, [[]], on_tile

    def add(self, leaf):
        self.size += 1
        self.tiles[0].append(leaf)
        level = 0
        while len(tile := self.tiles[level]) == 256:
            self.on_tile(level, (self.size >> 8 * (level + 1)) - 1, tile)
            self.tiles[level] = []
            level += 1
            if level == len(self.tiles):
                self.tiles.append([])
            self.tiles[level].append(fold(tile))

    def last_tiles(self):
        for level, tile in enumerate(self.tiles):
            if tile:
                yield level, self.size >> 8 * (level + 1), tile

    def root(self):
        rest = []
        for tile in self.tiles:
            rest = [fold(tile + rest)] if tile or rest else []
        return fold(rest)


# Entries: where event.capnp has what ties an event to others.
FRAME = b"KL\0\1\0\0\0\1"
REMOVED_FRAME = b"KL\0\2"
ZEROS = (0,) * 25  # a struct has them behind its last number
USES_STREAM, AUDIT_STREAM = 2, 3  # retention removes only their events
LEDGER_STREAM, KEY_STREAM, KEYS_USED, HEADS_SEALED, QUOTA_LEASES = 0, 1, 9, 14, (19, 20, 48)

# Each struct of event.capnp: its name, its words of numbers, and the struct that each pointer leads to.
# The types of events come first, in the order of their numbers.
LAYOUT = """
WorkspaceCreated 0 WorkspaceDocument
WorkspaceChanged 0 WorkspaceDocument WorkspaceDocument
KeyCreated 1 Settings - - - - Resource Moment - KeyPast
KeyScoped 0 - -
KeyChanged 4 Settings Settings QuotaLimit QuotaLimit Moment
KeyRotated 2 - -
KeySuspended 2
KeyResumed 0
KeyRevoked 0
KeysUsed 3 [UseRow]
UsageGap 4
LedgerStarted 2 -
LedgerStopped 2
HistoryRead 8 - - -
StreamHeadsSealed 2 -
LogKeyRotated 0 - -
TablesDigest 3
NodeAdded 2 - - -
NodeRemoved 1
QuotaLeased 9
QuotaReturned 7
RetentionSet 3
UsageSummarized 2 [StatedUse] [StatedRun]
DetailsRemoved 3
EventsArchived 1 -
ValuesErased 0 [ErasedKey] [ErasedValue]
ErasureFinished 2
WebhookSet 5 - - EventSeq OlderWebhookSecret -
NoticeRaised 6 - -
DeliveriesStated 4 [EventSeq] [EventSeq]
KeyCredited 3 -
KeyRehashed 0 - -
EdgeGroupSet 3 - - - OlderEdgeToken
EdgeStarted 4 - - -
EdgeStopped 3
UsageReported 0 [ReportHeader]
FeedSealed 1 [SealedFeed]
IdentitySet 0 - SsoSettings [TrustedIssuer] [KeyRef]
ReviewOpened 5 - - - -
ReviewListed 3 [KeyRevision]
ReviewDecided 3 [KeyDecision] EffectiveAccess
ReviewClosed 8 [RuleEvent]
TokenKeySet 0 -
PlanSet 3 - PlanTerms PlanTerms [AnchoredEnd]
StatementsPosted 2 [FinalStatement] [CustomerBook]
RequestAnswered 6 - - - - - -
FormatRaised 1
SettingsStated 2 [NodeSetting]
QuotaRecounted 8
Event 10 - - - - - Idempotency - ActorIdentity
Idempotency 0 - - [SharedCheck]
SharedCheck 2 - -
KeyPast 1 Moment Moment -
OlderWebhookSecret 3
UseRow 25 - - - - - -
StatedUse 10 Moment [StatedLease] [StatedSecret] [DayOfUse] [PaidDay] -
PaidDay 5 -
StatedLease 7
StatedSecret 3
DayOfUse 5
StatedRun 4
ErasedKey 5
ErasedValue 3
Settings 0 - - - Moment RateLimit QuotaLimit [AddressRange] Resource Moment KeyRef - WorkloadTrust \
- - Moment Moment QuotaOverride - Moment [NamedLimit] [MeterAmount]
KeyRef 2
EventSeq 1
Moment 1
RateLimit 2
QuotaLimit 7 -
QuotaOverride 8 -
NamedLimit 5 - - - -
MeterAmount 1 -
AddressRange 3
Resource 0 - -
WorkspaceDocument 6 - - - [Environment] [ScopeEntry] ErrorDialect Portal [ResourceScopes] - \
[TokenPlace] [Meter]
Meter 0 - -
TokenPlace 0 - - -
ResourceScopes 0 - -
Portal 2 - [NamedText] [NamedText]
Environment 1 - - RateLimit
ScopeEntry 0 - -
ErrorDialect 0 - - [NamedText] [NamedText]
NamedText 0 - -
OlderEdgeToken 1 -
ReportHeader 6 - - -
SealedFeed 3 -
ActorIdentity 3
SsoSettings 1 - - - - - [ClaimRule] [RoleRule]
RoleRule 0 [ClaimRule] - - -
ClaimRule 1 - -
TrustedIssuer 0 - -
WorkloadTrust 1 - - [ClaimRule]
KeyRevision 3
EffectiveAccess 0 [ReviewedGrant]
ReviewedGrant 0 - - -
KeyDecision 4
RuleEvent 1
NodeSetting 0 - -
PlanTerms 0 - RateLimit QuotaLimit RateLimit [NamedLimit] PlanScopes
PlanScopes 0 -
AnchoredEnd 2
FinalStatement 3 Statement
CustomerBook 6 StatementTerms [Statement] Moment
Statement 8 StatementTerms [StatementLine] Moment [PlanSpan] -
PlanSpan 6 -
StatementTerms 1 - -
StatementLine 8 - -
"""
SHAPES = {
    name: (int(words), len(targets), [(i, to) for i, to in enumerate(targets) if to != "-"])
    for name, words, *targets in map(str.split, LAYOUT.strip().splitlines())
}
BODIES = list(SHAPES)[: list(SHAPES).index("Event")]


class Message:
    """The words of an entry; what a struct in it lacks is zero, and no pointer leads out of it."""

    def __init__(self, entry):
        if len(entry) > 8 and entry[:4] == FRAME[:4] and entry[:8] > FRAME:
            raise Newer
        good = entry[:8] == FRAME and len(entry) > 8 and len(entry) % 8 == 0
        require(good, "is not a valid event")
        self.entry, self.words = entry, struct.unpack(f"<{len(entry) // 8}Q", entry)

    def target(self, pointers, number, kind):
        """Where a pointer leads, and what else it says; nothing if it is null."""
        at = pointers[number] if number < len(pointers) else 0
        word = self.words[at] if at else 0
        if not word:
            return None
        require(word & 3 == kind, "has a pointer of another kind")
        offset = (word & 0xFFFF_FFFF ^ 0x8000_0000) - 0x8000_0000 >> 2
        return at + 1 + offset, word >> 32

    def struct(self, pointers, number):
        found = self.target(pointers, number, 0)
        require(found, "has no body")
        return self.inside(found[0], found[1] & 0xFFFF, found[1] >> 16)

    def inside(self, begin, words, pointers):
        """A struct's numbers, and the places of its pointers."""
        middle, end = begin + words, begin + words + pointers
        require(1 <= begin and end <= len(self.words), "has a pointer that leads out of it")
        return self.words[begin:middle] + ZEROS, range(middle, end)

    def digest(self, pointers, number):
        if not (found := self.target(pointers, number, 1)):
            return b""
        begin, size = found
        good = size == 32 << 3 | 2 and 1 <= begin <= len(self.words) - 4
        require(good, "has an invalid digest")
        return self.entry[8 * begin : 8 * begin + 32]

    def data(self, pointers: range, number: int) -> bytes:
        begin, size = self.target(pointers, number, 1) or (1, 2)
        end = 8 * begin + (size >> 3)
        require(size & 7 == 2 and 1 <= begin and end <= len(self.entry), "has an invalid text")
        return self.entry[8 * begin : end]

    def text(self, pointers, number):
        return self.data(pointers, number)[:-1]

    def texts(self, pointers, number):
        begin, size = self.target(pointers, number, 1) or (1, 6)
        require(size & 7 == 6, "has an invalid list")
        _, items = self.inside(begin, 0, size >> 3)
        return [self.text(items, i) for i in range(len(items))]

    def rows(self, pointers, number):
        """The numbers and pointers of each struct in a list of them."""
        if not (found := self.target(pointers, number, 1)):
            return
        begin, size = found
        require(size & 7 == 7 and 1 <= begin < len(self.words), "has an invalid list")
        count, words, pointers = struct.unpack_from("<IHH", self.entry, 8 * begin)
        require(words + pointers, "has a list with empty rows")
        for i in range(count >> 2):
            yield self.inside(begin + 1 + i * (words + pointers), words, pointers)

    def is_known(self, name, pointers, number):
        """Whether a struct, or a list of them, has only the fields of LAYOUT."""
        if number >= len(pointers) or not self.words[pointers[number]]:
            return True
        words, count, children = SHAPES[name.strip("[]")]
        found = self.rows(pointers, number) if name[0] == "[" else [self.struct(pointers, number)]
        for numbers, inner in found:
            if len(numbers) - len(ZEROS) > words or len(inner) > count:
                return False
            if not children:  # all rows of a list have the same size
                break
            if not all(self.is_known(child, inner, i) for i, child in children):
                return False
        return True


class Event:
    """What an entry says of its place, its stream and the uses of keys, or of the heads it seals."""

    def __init__(self, entry):
        message = Message(entry)
        numbers, pointers = message.struct((1,), 0)
        self.seq, self.time, self.revision, kinds = numbers[0], *numbers[3:6]
        stream, self.kind = kinds >> 32 & 0xFF, kinds >> 48
        is_known = stream < 4 and self.kind < len(BODIES) and message.is_known("Event", (1,), 0)
        if not (is_known and message.is_known(BODIES[self.kind], pointers, 6)):
            raise Newer(f"event {self.seq}")
        self.stream = numbers[6:8] if stream == KEY_STREAM else stream
        self.message, self.pointers, self.type = message, pointers, BODIES[self.kind]
        self.previous = message.digest(pointers, 1)
        self.uses = ()  # of each row: key, uses in it, uses so far, the key's event before
        if self.kind in (KEYS_USED, HEADS_SEALED, *QUOTA_LEASES):
            numbers, pointers = message.struct(pointers, 6)
        if self.kind == KEYS_USED:
            self.flush = numbers[:3]  # node or edge, boot, number
            self.rows = list(message.rows(pointers, 0))
            # A row without checks (a charge, or an account's part in a check) counts as one use,
            # so that a proof can't leave it out.
            self.uses = [(row[0:2], max(row[2] >> 32, 1), row[5], row[6]) for row, _ in self.rows]
        if self.kind in QUOTA_LEASES:
            self.of_key = numbers[0:2]
        if self.kind == HEADS_SEALED:
            self.keys, self.until, self.root = *numbers[:2], message.digest(pointers, 0)

    def body(self):
        return self.message.struct(self.pointers, 6)


class RemovedEvent:
    """What a partial export has in place of an event. Only its leaf hash is signed."""

    def __init__(self, entry: bytes) -> None:
        self.stream, unused, self.seq, self.revision, self.time = struct.unpack(">B3s3Q", entry[4:32])
        require(not any(unused), "is not a valid event")
        require(self.stream in (USES_STREAM, AUDIT_STREAM), "was removed, but no rule removes such events")


def is_removed(entry: bytes) -> bool:
    return len(entry) == 64 and entry.startswith(REMOVED_FRAME)


def exported_leaf(entry: bytes) -> bytes:
    return entry[32:] if is_removed(entry) else leaf_hash(entry)


def as_int64(word: int) -> int:
    return (word + 2**63) % 2**64 - 2**63


def stated_totals(summary: Event) -> list[tuple]:
    """Returns each key of a UsageSummarized, with its total of checks and its newest event."""
    return [(row[:2], row[2], row[3]) for row, _ in summary.message.rows(summary.body()[1], 0)]


def plan_id(event, slug):
    """Names a plan of the event's workspace among the sealed keys."""
    return struct.unpack(">2Q", b"\0\1" + sha(event.message.text(event.pointers, 0), b"/", slug)[2:16])


def plan_link(event):
    """The plan and the revision that a PlanSet is of."""
    numbers, pointers = event.body()
    return plan_id(event, event.message.text(pointers, 0)), numbers[0]


def tip_of(key, revision, last, total):
    """What a leaf of the tree of heads says of a key."""
    return struct.pack(">5Q", *key, revision, last, total)


class Heads:
    """The tree over the tips of all keys, in their order, as of an event; hashes only what changes."""

    def __init__(self):
        self.later = bytearray()  # tips that are in no tree yet, by their events
        self.keys, self.leaves, self.levels = [], {}, [[]]

    def root_at(self, seq):
        changed, seq_bytes = {}, seq.to_bytes(8, "big")
        end = 0
        while end < len(self.later) and self.later[end + 24 : end + 32] <= seq_bytes:
            changed[bytes(self.later[end : end + 16])] = self.later[end : end + 40]
            end += 40
        del self.later[:end]
        new = sorted(changed.keys() - self.leaves.keys())
        for key in new:
            bisect.insort(self.keys, key)
        self.leaves.update((key, leaf_hash(tip)) for key, tip in changed.items())
        dirty = {bisect.bisect_left(self.keys, key) for key in changed}
        if new:  # all that is behind has another place
            dirty.update(range(bisect.bisect_left(self.keys, new[0]), len(self.keys)))
        self.levels[0].extend([b""] * len(new))
        for i in dirty:
            self.levels[0][i] = self.leaves[self.keys[i]]
        for level, below in enumerate(self.levels):
            if len(below) < 2:
                return fold(below)
            if level + 1 == len(self.levels):
                self.levels.append([])
            above = self.levels[level + 1]
            above.extend([b""] * ((len(below) + 1) // 2 - len(above)))
            dirty = {i >> 1 for i in dirty}
            for i in dirty:
                above[i] = fold(below[2 * i : 2 * i + 2])


class Feed:
    """The hash chain over the events that one group of light edges receives."""

    def __init__(self):
        self.workspaces, self.disclose = [], 0
        self.heads = []  # seq and hash, from the last sealed head on

    def extend(self, seq, link, restarts=False):
        self.heads.append((seq, sha(bytes(32) if restarts else self.heads[-1][1], link)))

    def has_admin_key(self, scopes, workspace):
        only_checks = scopes in ([b"keys:verify"], [b"keys:check"])
        return only_checks and (workspace is None or workspace in self.workspaces)


class Feeds:
    """Recomputes the feed of each edge group, and compares it with each FeedSealed."""

    RESOURCE_CHANGED = 1 << 7

    def __init__(self):
        self.groups = {}
        self.admin_keys = {}  # the scopes of each, and the workspace that it is bound to
        self.identities = set()  # people and workloads, which no edge gets

    def add(self, event, leaf):
        message, feeds, moved = event.message, self.groups.values(), []
        if isinstance(event.stream, tuple):
            slug = message.text(event.pointers, 0)
            if slug == b"system":
                self.add_admin_key(event, leaf)
            else:
                moved = [feed for feed in feeds if slug in feed.workspaces]
        elif event.stream != LEDGER_STREAM:
            return
        elif event.type == "WorkspaceChanged":
            slug = message.text(message.struct(event.body()[1], 1)[1], 0)
            moved = [feed for feed in feeds if slug == b"system" or slug in feed.workspaces]
        elif event.type == "PlanSet":
            moved = [feed for feed in feeds if message.text(event.pointers, 0) in feed.workspaces]
        elif event.type == "TokenKeySet":
            moved = list(feeds)
        elif event.type == "ValuesErased":
            lost = {row[4] for row, _ in message.rows(event.body()[1], 0)}
            moved = [feed for feed in feeds if any(fields & feed.disclose for fields in lost)]
            leaf += b"\1"  # edges get only an excerpt
        elif event.type == "EdgeGroupSet":
            self.set_group(event, leaf)
        elif event.type == "FeedSealed":
            self.check_seal(event)
        for feed in moved:
            feed.extend(event.seq, leaf)

    def set_group(self, event, leaf):
        numbers, pointers = event.body()
        workspaces, disclose = event.message.texts(pointers, 1), numbers[2]
        feed = self.groups.setdefault(numbers[:2], Feed())
        if not workspaces:
            del self.groups[numbers[:2]]
        elif (feed.workspaces, feed.disclose) != (workspaces, disclose):
            feed.workspaces, feed.disclose = workspaces, disclose
            feed.extend(event.seq, leaf, restarts=True)

    @staticmethod
    def bound_workspace(message, pointers, number):
        """None if the key has no resource; empty if its resource is not a workspace."""
        if not message.target(pointers, number, 0):
            return None
        _, resource = message.struct(pointers, number)
        return message.text(resource, 1) if message.text(resource, 0) == b"workspace" else b""

    def add_admin_key(self, event, leaf):
        message, (numbers, body) = event.message, event.body()
        if event.type == "KeyCreated" and numbers[0] in (PERSON, WORKLOAD):
            self.identities.add(event.stream)
        if event.stream in self.identities:
            return
        scopes, workspace = before = self.admin_keys.get(event.stream, ([], b""))
        if event.type == "KeyCreated":
            scopes, workspace = message.texts(body, 4), self.bound_workspace(message, body, 5)
        elif event.type == "KeyScoped":
            scopes = message.texts(body, 1)
        elif event.type == "KeyChanged" and numbers[0] & self.RESOURCE_CHANGED:
            workspace = self.bound_workspace(message, message.struct(body, 1)[1], 7)
        self.admin_keys[event.stream] = scopes, workspace
        for feed in self.groups.values():
            had, has = feed.has_admin_key(*before), feed.has_admin_key(scopes, workspace)
            if had or has:
                feed.extend(event.seq, leaf, restarts=had != has and event.type != "KeyCreated")

    def check_seal(self, event):
        (until, *_), body = event.body()
        require(until < event.seq, "seals events that come after it")
        for numbers, pointers in event.message.rows(body, 0):
            # The group may have been removed while the seal was made.
            if feed := self.groups.get(numbers[:2]):
                at = bisect.bisect_left(feed.heads, (until + 1,)) - 1
                good = at >= 0 and feed.heads[at] == (numbers[2], event.message.digest(pointers, 0))
                require(good, "seals an edge group's feed that does not match the events before it")
                del feed.heads[:at]


class Reports:
    """Compares the checks of light edges with the reports that they signed. Each report must be
    there once, with all of its checks, unless a UsageGap declares a loss."""

    UNSIGNED = "follows checks of an edge that have no signed report"

    def __init__(self):
        self.runs = {}  # by edge and boot: the public key, and the number and seq of the last report
        self.flush, self.checks, self.gap = None, 0, None  # these precede the next report
        self.last_removed, self.lacks_rows = -1, False

    def skip_removed(self, seq: int) -> None:
        """The removed event may have been a report, or some checks of the next one."""
        self.flush, self.checks, self.gap = None, 0, None
        self.last_removed, self.lacks_rows = seq, True

    def add(self, event):
        if event.kind == KEYS_USED and event.flush[2] and event.flush[:2] in self.runs:
            require(self.flush in (None, event.flush), self.UNSIGNED)
            self.flush = event.flush
            self.checks += sum(count for _, count, _, _ in event.uses)
            # The leader adds rows without checks, which charge accounts and bill customers.
            self.checks -= sum(1 for row, _ in event.rows if not row[2] >> 32 and row[13] & 0xFFFFFFFF)
            return
        if event.type == "UsageGap":
            self.gap = event.body()[0][:2]
            return
        if event.type == "EdgeStarted":
            numbers, pointers = event.body()
            self.runs[numbers[:2]] = event.message.digest(pointers, 0), 0, event.seq
        elif event.type == "UsageReported":
            for numbers, pointers in event.message.rows(event.body()[1], 0):
                rows, r, s = (event.message.digest(pointers, i) for i in range(3))
                self.add_report(event.seq, numbers[:6], rows, r + s)
        require(self.flush is None, self.UNSIGNED)
        self.gap, self.lacks_rows = None, False

    def add_report(self, seq, header, rows, signature):
        run, number, checks = header[:2], header[2], header[5]
        require(run in self.runs, "has a report of an edge that never started")
        (public, last, last_seq), has_gap = self.runs[run], self.gap == run
        text = "".join(f"{line}\n" for line in ("keyledger edge usage report 1", *header, rows.hex()))
        require(is_signed(public, signature, text.encode()), "has a report that its edge did not sign")
        require(self.flush in (None, header[:3]), self.UNSIGNED)
        require(number > last, "repeats a report of an edge")
        require(number == last + 1 or has_gap or last_seq < self.last_removed, "skips a report of an edge")
        require(self.checks <= checks, "counts more checks than the edge reported")
        may_lack_checks = has_gap or self.lacks_rows
        require(self.checks == checks or may_lack_checks, "counts fewer checks than the edge reported")
        self.runs[run] = public, number, seq
        self.flush, self.checks, self.gap, self.lacks_rows = None, 0, None, False


# Access reviews.
ACCOUNT, PERSON, WORKLOAD = 2, 3, 4  # origins of keys
PARTY_KINDS = {PERSON: "person", WORKLOAD: "workload"}
ACTOR_IDENTITY = 7  # the pointer of an event


def id_text(prefix, halves):
    number = halves[0] << 64 | halves[1]
    return prefix + "".join(BASE32[number >> shift & 31] for shift in range(125, -1, -5))


def identity_of(event):
    """The ID and origin of the person or workload that caused the event, or two Nones."""
    if not event.message.target(event.pointers, ACTOR_IDENTITY, 0):
        return None, None
    numbers, _ = event.message.struct(event.pointers, ACTOR_IDENTITY)
    return numbers[:2], numbers[2]


def accounts_named(event):
    """The account that the event puts its key into, as a list of at most one ID."""
    place, account = {"KeyCreated": 0, "KeyChanged": 1}.get(event.type), 9
    if place is None or not event.message.target(event.body()[1], place, 0):
        return []
    _, settings = event.message.struct(event.body()[1], place)
    if not event.message.target(settings, account, 0):
        return []
    return [id_text("key_", event.message.struct(settings, account)[0])]


def root_of_list(revisions):
    return fold([leaf_hash(struct.pack(">3Q", *key, revisions[key])) for key in sorted(revisions)])


def rule_of(event):
    """What the event sets: an edge group by its ID, or the identity document. None for other events."""
    return event.body()[0][:2] if event.type == "EdgeGroupSet" else "identity" if event.type == "IdentitySet" else None


def words_at(message, pointers, number):
    return [text.decode() for text in message.texts(pointers, number)]


def rules_in(event):
    message, (numbers, body) = event.message, event.body()
    if event.type == "EdgeGroupSet":
        disclose = [name for bit, name in enumerate(("name", "owner", "metadata")) if numbers[2] >> bit & 1]
        name, workspaces = message.text(body, 0).decode(), words_at(message, body, 1)
        yield {"kind": "edge_group", "name": name, "workspaces": workspaces, "disclose": disclose}
        return
    if message.target(body, 1, 0):
        _, sso = message.struct(body, 1)
        for _, role in message.rows(sso, 6):
            claims = [*message.rows(sso, 5), *message.rows(role, 0)]
            yield {
                "kind": "sign_on",
                "name": message.text(sso, 0).decode(),
                "claims": [(message.text(one, 0) + b"=" + message.text(one, 1)).decode() for _, one in claims],
                "scopes": words_at(message, role, 2),
                "workspace": message.text(role, 3).decode() or None,
            }
    for _, issuer in message.rows(body, 2):
        yield {"kind": "issuer", "name": message.text(issuer, 0).decode()}


def effective_in(event):
    """The member `effective` of the keys that the event decides on, if it states one."""
    message, (_, body) = event.message, event.body()
    if event.type != "ReviewDecided" or not message.target(body, 1, 0):
        return {}
    grants = [
        {
            "scopes": words_at(message, grant, 0),
            "workspace": message.text(grant, 1).decode() or None,
            "unknown": message.text(grant, 2).decode() or None,
        }
        for _, grant in message.rows(message.struct(body, 1)[1], 0)
    ]
    return {"effective": grants}


class Review:
    """Follows the events of one access review."""

    def __init__(self, event):
        require(event.type == "ReviewOpened", "refers to a review that is not open")
        message, (numbers, pointers) = event.message, event.body()
        self.id, (self.due, self.as_of, self.count) = numbers[:2], numbers[2:5]
        self.name, self.environment, self.scope = (message.text(pointers, i) for i in range(3))
        self.root, self.workspace = message.digest(pointers, 3), message.text(event.pointers, 0)
        require(self.as_of < event.seq, "lists keys as of a later event")
        self.opened = self.last = event
        self.listed = {}  # the revision of each key
        self.decided = {}  # for each key: the revision, whether it revokes, and the event
        self.decisions, self.closed, self.is_signed = 0, None, False

    def add(self, event):
        numbers, pointers = event.body()
        is_its = event.type in ("ReviewListed", "ReviewDecided", "ReviewClosed") and numbers[:2] == self.id
        is_its = is_its and event.message.text(event.pointers, 0) == self.workspace
        require(is_its and not self.closed and event.seq > self.last.seq, "is not the review's next event")
        rows, self.last = [row for row, _ in event.message.rows(pointers, 0)], event
        if event.type == "ReviewListed":
            return self.extend(numbers[2], rows)
        require(len(self.listed) == self.count, "follows an incomplete list")
        if event.type == "ReviewDecided":
            return self.decide(event, numbers[2], rows)
        self.rules = [row[0] for row in rows]
        return self.close(event, *numbers[2:8])

    def extend(self, first, rows):
        require(first == len(self.listed) <= self.count - len(rows), "does not continue the review's list")
        for row in rows:
            require(row[:2] > next(reversed(self.listed), (0, 0)), "lists keys out of order")
            self.listed[row[:2]] = row[2]

    def decide(self, event, number, rows):
        require(number == self.decisions + 1, "does not follow the previous decision")
        person, origin = identity_of(event)
        require(origin == PERSON, "is a decision that no person made")
        self.decisions = number
        for row in rows:
            key, revision, revokes = row[:2], row[2], row[3]
            is_open = self.listed.get(key, math.inf) <= revision and self.outcome(key) != "revoke"
            require(is_open, "decides on a key that is not under review")
            require(revokes or key != person, "lets a person keep themselves")
            self.decided[key] = revision, revokes, event

    def close(self, event, is_signed, decisions, pending, kept, revoked, already):
        require(decisions == self.decisions, "does not follow the last decision")
        require(not is_signed or identity_of(event)[1] == PERSON, "is a sign-off that no person made")
        require(not (is_signed and pending), "signs an incomplete review")
        outcomes = list(map(self.outcome, self.listed))
        counted = tuple(map(outcomes.count, ("keep", "revoke", "already_revoked")))
        require(counted == (kept, revoked, pending + already), "has counts that do not match the decisions")
        self.closed, self.is_signed = event, is_signed
        self.counts = dict(total=self.count, pending=pending, kept=kept, revoked=revoked, alreadyRevoked=already)

    def outcome(self, key):
        """In a signed review, a key without a decision must turn out to be revoked."""
        if key not in self.decided:
            return "already_revoked"
        return "revoke" if self.decided[key][1] else "keep"

    def check_root(self):
        require(root_of_list(self.listed) == self.root, "the list does not match its root")

    def matches(self, key, empty_grants_all):
        is_session = self.workspace == b"system" and key.resource and key.resource[0] in (b"session", b"link")
        if key.is_revoked or key.origin == ACCOUNT or is_session:
            return False
        covers = any(
            one in (self.scope, b"*") or one.endswith(b":*") and self.scope.startswith(one[:-1])
            for one in key.scopes
        )
        has_scope = not self.scope or covers or empty_grants_all and not key.scopes
        return has_scope and self.environment in (b"", key.environment)


class KeyTerms:
    """What a key's events say about its access."""

    NAME, OWNER, EXPIRY, RESOURCE = 0, 1, 3, 7  # each is a pointer of Settings, and a bit of `changed`
    revision, is_revoked = 0, False

    def add(self, event, disclosed):
        message, (numbers, body) = event.message, event.body()
        self.revision = event.revision
        if event.type == "KeyCreated":
            self.origin, self.created = numbers[0], event.time
            self.environment, self.scopes = message.text(body, 1), message.texts(body, 4)
            self.change(message, message.struct(body, 0)[1], ~0, disclosed)
            self.bind(message, body, 5)
        elif event.type == "KeyChanged":
            self.change(message, message.struct(body, 1)[1], numbers[0], disclosed)
        elif event.type == "KeyScoped":
            self.scopes = message.texts(body, 1)
        elif event.type == "KeyRevoked":
            self.is_revoked = True

    def change(self, message, settings, changed, disclosed):
        if changed >> self.NAME & 1:
            self.name = disclosed.get("name")
        if changed >> self.OWNER & 1:
            self.owner = disclosed.get("owner")
        if changed >> self.EXPIRY & 1:
            self.expiry = moment_at(message, settings, self.EXPIRY)
        if changed >> self.RESOURCE & 1:
            self.bind(message, settings, self.RESOURCE)

    def bind(self, message, pointers, number):
        self.resource = None
        if message.target(pointers, number, 0):
            self.resource = [message.text(message.struct(pointers, number)[1], i) for i in (0, 1)]


def check_reviews(reviews, entries):
    """Reads an export again, to compare each review with the keys that its workspace had."""
    keys = {review.workspace: {} for review in reviews}
    grants_all, due, rules = {}, {}, {}

    def follow(event: Event) -> None:
        message = event.message
        if isinstance(event.stream, tuple) and (slug := message.text(event.pointers, 0)) in keys:
            keys[slug].setdefault(event.stream, KeyTerms()).add(event, {})
        elif event.type in ("WorkspaceCreated", "WorkspaceChanged"):
            numbers, pointers = message.struct(event.body()[1], int(event.type == "WorkspaceChanged"))
            grants_all[message.text(pointers, 0)] = numbers[0] >> 32 & 0xFFFF
        elif rule := rule_of(event):
            rules.pop(rule, None)
            if rule == "identity" or message.texts(event.body()[1], 1):
                rules[rule] = event.seq

    for review in reviews:
        review.check_root()
        for seq in {review.as_of, review.last.seq}:
            due.setdefault(seq, []).append(review)
    for seq, entry in enumerate(itertools.islice(entries, max(due, default=-1) + 1)):
        if not is_removed(entry):
            follow(Event(entry))
        for review in due.get(seq, ()):
            name, own = f"review {id_text('rev_', review.id)}", keys[review.workspace]
            if seq == review.as_of:
                empty = grants_all.get(review.workspace)
                found = {key: terms.revision for key, terms in own.items() if review.matches(terms, empty)}
                require(found == review.listed, f"{name} does not list the keys that matched at event {seq}")
            elif review.is_signed:
                is_settled = all(review.outcome(key) == "keep" or own[key].is_revoked for key in review.listed)
                require(is_settled, f"{name} was signed with a key that was neither kept nor revoked")
                require(review.rules in ([], [*rules.values()]), f"{name} does not name the rules that were in force")


# Restores and retention.
def stated_time(milliseconds: int) -> str:
    """Like time_of, for a field that may hold any number."""
    try:
        return time_of(milliseconds)
    except OverflowError:
        return f"{milliseconds} ms since 1970"


class LostHistory:
    """A UsageGap of node 0, which records a restore or a recovery. Its request ID has the details."""

    def __init__(self, event: Event) -> None:
        self.seq, self.kept, self.cause = event.seq, event.seq, "recovery"
        self.since, self.until = map(as_int64, event.body()[0][2:4])
        request = event.message.text(event.pointers, 2)
        if parts := re.fullmatch(rb"restore:(\d{1,20}):(\d{1,15}):\d{1,20}", request):
            self.kept = int(parts[1])
            self.cause = f"restore from the backup of {stated_time(int(parts[2]))}"
        elif parts := re.fullmatch(rb"recovery:(\d{1,20})", request):
            self.kept = int(parts[1])

    def __str__(self) -> str:
        return (
            f"event {self.seq} records a {self.cause}, which kept {self.kept} events; "
            f"anything from {stated_time(self.since)} to {stated_time(self.until)} may be missing"
        )


class UnrecordedLoss:
    """A restore or a recovery that only a LogKeyRotated shows."""

    def __init__(self, seq: int, kept: int, since: int) -> None:
        self.seq, self.kept, self.since = seq, kept, since

    def __str__(self) -> str:
        return (
            f"event {self.seq} shows a restore or recovery that has no record of its own; "
            f"anything from {stated_time(self.since)} to the next start may be missing"
        )


class Losses:
    """Finds the restores and recoveries among the events."""

    WRITTEN_BY_RESTORES = ("NodeAdded", "NodeRemoved", "UsageGap", "DetailsRemoved", "ValuesErased", "WebhookSet")

    def __init__(self) -> None:
        self.found: list[LostHistory | UnrecordedLoss] = []
        self.kept = 0, 0  # the number of events, and the time of the last, if a restore were under way
        self.awaits_start = False  # no node has started since the last loss

    def add(self, event: "Event | RemovedEvent") -> None:
        if isinstance(event, Event) and event.stream == LEDGER_STREAM:
            if event.type == "UsageGap" and event.body()[0][0] == 0:
                self.add_record(LostHistory(event))
            elif event.type == "LogKeyRotated" and not self.awaits_start:
                self.add_rotation(event)
            elif event.type == "LedgerStarted":
                self.awaits_start = False
            if event.type in self.WRITTEN_BY_RESTORES:
                return
        self.kept = event.seq + 1, event.time

    def add_record(self, record: LostHistory) -> None:
        last = self.found[-1] if self.found else None
        if isinstance(last, UnrecordedLoss) and last.seq >= record.kept and last.since < record.until:
            self.found.pop()  # it is the same restore
        self.found.append(record)
        self.awaits_start = True

    def add_rotation(self, event: Event) -> None:
        before, after = (event.message.text(event.body()[1], i) for i in (0, 1))
        is_ordinary = before != after and before.partition(b"+")[0] == after.partition(b"+")[0]
        if not is_ordinary and event.message.text(event.pointers, 2) != b"nothing-lost":
            self.found.append(UnrecordedLoss(event.seq, *self.kept))
            self.awaits_start = True


class RemovedDetails:
    """The removed events of one stream, and the newest DetailsRemoved that accounts for them."""

    def __init__(self, subject: str) -> None:
        self.subject, self.count, self.last = subject, 0, -1
        self.until, self.before = 0, 0
        self.revision = 0  # that the last one claims

    def __str__(self) -> str:
        return (
            f"{self.count} events of {self.subject} before {stated_time(self.before)} "
            "were removed by a rule, and only their hashes are verified"
        )


class LostTotals:
    """Reads ahead in a partial export, because later events tell what the removed checks came to."""

    def __init__(self, entries: Iterable[bytes]) -> None:
        self.entries, self.read_until = enumerate(entries), 0

    def before(self, seq: int) -> "dict | None":
        """Returns the total and newest event of each key that is named from `seq` to the end of the
        next whole summary. Returns None if there is no such summary before more removed checks."""
        if seq < self.read_until:
            return None
        totals, has_begun = {}, False
        # The main pass reports an unreadable event, with its own number.
        with contextlib.suppress(Wrong):
            for place, entry in self.entries:
                self.read_until = place + 1
                if place < seq:
                    continue
                if is_removed(entry):
                    if RemovedEvent(entry).stream == USES_STREAM:
                        return None
                    continue
                event = Event(entry)
                for key, count, total, last in event.uses:
                    totals.setdefault(key, (total - count, last))
                if event.type == "UsageSummarized":
                    for key, total, last in stated_totals(event):
                        totals.setdefault(key, (total, last))
                    first, following = event.body()[0][:2]
                    has_begun = has_begun or first == 0
                    if has_begun and following == 0:
                        return totals
        return None


FALSE_SEAL = "seals key histories that do not match the events before it"


class Chains:
    """Holds each event to those before it: time, its stream, keys' uses, and seals of all heads."""

    def __init__(self, lost: "LostTotals | None" = None):
        """Without `lost`, no event may be removed."""
        self.size, self.time, self.sealed = 0, 0, 0
        self.lost, self.losses = lost, Losses()
        self.removals = {USES_STREAM: RemovedDetails("checks"), AUDIT_STREAM: RemovedDetails("reads")}
        self.lacks_uses = False  # while it is set, the totals in `uses` may be too low
        self.known_from = 0  # a seal of an earlier state covers removed checks
        self.newest_seal: Event | None = None
        self.resumed = (0, b"")  # the last removed check, and the root of the keys' heads there
        self.interrupted = 0  # the last start, or the new signing key of a restore
        self.streams = {}  # revision and newest leaf
        self.uses = {}  # of a key: its newest event, the one before, and its uses
        self.heads, self.feeds, self.reports = Heads(), Feeds(), Reports()
        self.reviews = {}
        self.rotations = []  # of the signing key: seq, and the verifier keys before and after
        self.plans = {}  # the revision of each
        self.outdated = []  # seals of an older state than an earlier seal, for check_outdated_seals

    def add(self, entry: bytes, leaf: bytes) -> "Event | RemovedEvent":
        removed = is_removed(entry)
        require(self.lost or not removed, "was removed: only its hash is there")
        event = RemovedEvent(entry) if removed else Event(entry)
        revision, previous = self.streams.get(event.stream, (0, b""))
        require(event.seq == self.size, "contains the wrong seq")
        require(self.time <= event.time < 2**63, "is earlier than the one before it")
        goes_on = event.revision == revision + 1 and (removed or event.previous == previous)
        require(goes_on, "does not match the previous event of its stream")
        if removed and event.stream == USES_STREAM:
            self.lacks_uses = True
            self.reports.skip_removed(event.seq)
        elif self.lacks_uses and (totals := self.lost.before(event.seq)) is not None:
            self.resume_with(totals)
        self.size, self.time = event.seq + 1, event.time
        self.streams[event.stream] = event.revision, leaf
        if removed:
            removal = self.removals[event.stream]
            removal.count, removal.last, removal.revision = removal.count + 1, event.seq, event.revision
        else:
            self.add_content(event, leaf)
        self.losses.add(event)
        return event

    def resume_with(self, totals: dict) -> None:
        """Takes over what the removed checks came to, so that chains and seals are exact again."""
        self.lacks_uses, self.known_from = False, self.size - 1
        for key, (last, before, total) in self.uses.items():
            told_total, told_last = totals.get(key, (0, 0))
            if told_total > total:
                total = told_total
                if told_last < self.size:
                    last = max(last, told_last)
                else:  # the key was changed since, so nothing tells the seq of its last removed check
                    self.known_from = max(self.known_from, told_last)
            self.set_uses(key, last, before, total)
        self.resumed = self.size - 1, self.heads.root_at(self.size - 1)

    def add_content(self, event: Event, leaf: bytes) -> None:
        seq = event.seq
        if isinstance(event.stream, tuple):
            _, before, total = self.uses.get(event.stream, (0, 0, 0))
            self.set_uses(event.stream, seq, before, total)
        for use in event.uses:
            self.add_use(seq, *use)
        if event.type == "UsageSummarized":
            for stated in stated_totals(event):
                self.add_stated(seq, *stated)
        if event.type == "DetailsRemoved":
            details, until, before = event.body()[0][:3]
            if until <= seq and (removal := self.removals.get(USES_STREAM + details)):
                removal.until, removal.before = max(removal.until, until), as_int64(before)
        if event.type == "LogKeyRotated":
            keys = (event.message.text(event.body()[1], i).decode() for i in (0, 1))
            self.rotations.append((seq, *keys))
        if event.type in ("LedgerStarted", "LogKeyRotated"):
            self.interrupted = seq
        if event.type == "PlanSet":
            plan, revision = plan_link(event)
            require(revision == self.plans.get(plan, 0) + 1, "does not match the previous event of its plan")
            self.plans[plan] = revision
            self.heads.later += tip_of(plan, revision, seq, 0)
        self.reports.add(event)
        if event.kind == HEADS_SEALED:
            self.check_seal(seq, event)
        self.feeds.add(event, leaf)
        if event.type.startswith("Review"):
            if (review := event.body()[0][:2]) in self.reviews:
                self.reviews[review].add(event)
            else:
                self.reviews[review] = Review(event)

    def add_use(self, seq, key, count, total, before):
        require(key in self.uses, "counts checks of a key that does not exist")
        last, older, counted = self.uses[key]
        last = older if last == seq else last  # all rows of an event name the event before it
        is_next = before == last or self.lacks_uses and last < before < seq
        require(is_next, "skips an earlier event of a key")
        adds_up = total == counted + count or self.lacks_uses and total > counted + count
        require(adds_up, "has a wrong total of a key's checks")
        self.set_uses(key, seq, before, total)

    def add_stated(self, seq: int, key: tuple, total: int, newest: int) -> None:
        require(key in self.uses, "summarizes checks of a key that does not exist")
        last, before, counted = self.uses[key]
        is_later = self.lacks_uses and counted <= total and last <= newest < seq
        require((total, newest) == (counted, last) or is_later, "has a wrong summary of a key's checks")
        self.uses[key] = newest, before, total

    def set_uses(self, key, seq, before, total):
        self.uses[key] = seq, before, total
        self.heads.later += tip_of(key, self.streams[key][0], seq, total)

    def check_seal(self, seq, event):
        require(event.until < seq, "seals events that come after it")
        if not self.newest_seal or event.until > self.newest_seal.until:
            self.newest_seal = event
        if self.lacks_uses or event.until < self.known_from:
            return
        if event.until < self.sealed:
            self.outdated.append(event)
        else:
            require(self.matches(event), FALSE_SEAL)

    def matches(self, seal: Event) -> bool:
        root, self.sealed = self.heads.root_at(seal.until), seal.until
        return seal.keys == len(self.heads.keys) and seal.root == root

    def check_removals(self) -> None:
        """Call this after the last event."""
        for removal in self.removals.values():
            is_explained = removal.last < removal.until
            require(is_explained, f"event {removal.last} was removed, but no DetailsRemoved event says so")
        last = self.removals[USES_STREAM].last
        require(not self.lacks_uses, f"event {last} was removed before a summary stated its checks")

    def check_hidden_changes(self) -> None:
        """A hash could stand for a key's last change, unless its stream goes on or a seal was compared."""
        ends = [
            removal.last
            for stream, removal in self.removals.items()
            if removal.count and removal.revision == self.streams[stream][0]
        ]
        if ends and not self.is_sealed(max(ends)):
            raise Unavailable(
                f"event {max(ends)} was removed, and no later seal shows that it wasn't a "
                "change of a key: restart the server, and export again"
            )

    def is_sealed(self, seq: int) -> bool:
        """A server that kept running would have sealed any change after its newest seal."""
        seal, (resumed_at, root) = self.newest_seal, self.resumed
        if not seal or seal.until < min(seq, self.interrupted):
            return False
        return bool(seal.root == root if seal.until < resumed_at else seal.until >= self.known_from)


def check_outdated_seals(seals: list, entries: Iterator, lost: LostTotals) -> None:
    """Reads the events again, to compare each seal with the earlier state that it describes."""
    chains = Chains(lost)
    for seal in sorted(seals, key=lambda seal: seal.until):
        while chains.size <= seal.until or chains.lacks_uses:
            entry = next(entries)
            chains.add(entry, exported_leaf(entry))
        require(chains.matches(seal), f"event {seal.seq} {FALSE_SEAL}")


# Daily sums and statements. docs/contributing/metering.md gives the rules.
DAY_MS, LOW_HALF = 86_400_000, 0xFFFF_FFFF
OUTCOMES = """valid malformed unknown revoked suspended pending expired wrong_workspace wrong_environment
ip_not_allowed wrong_resource insufficient_scope rate_limited quota_exceeded missing origin_not_allowed"""
CHECKS_BY_OUTCOME = {number: f"{name} checks" for number, name in enumerate(OUTCOMES.split())}
UNITS, REFUNDED, EXCESS = "units", "refunded units", "units of excess"


def daily_figures(outcome: int, count: int, cost: int, refunded: int, excess: int) -> list[tuple[str, int]]:
    checks = CHECKS_BY_OUTCOME.get(outcome, "other checks")
    return [one for one in ((checks, count), (UNITS, cost), (REFUNDED, refunded), (EXCESS, excess)) if one[1]]


class DailySums:
    """Compares the days in each UsageSummarized with the rows of checks before it."""

    UNCOMMITTED_MS = 2000

    def __init__(self) -> None:
        # By key, day and figure: what no summary has stated yet, and how much of it one may lack.
        self.unstated, self.excused = collections.Counter(), collections.Counter()
        # The newest rows, now and when the day changed. A summary's author may not have seen them.
        self.recent, self.before_today = collections.deque(), ()
        self.today, self.begun = 0, None
        self.whole_from = 0  # the first day of which the export has all rows
        self.shelved = []  # past days of `unstated`, packed, because many ledgers never get a summary
        self.skippable_days = set()
        self.proved = self.unproved = self.incomplete = 0

    def add(self, event: "Event | RemovedEvent") -> None:
        if event.time // DAY_MS != self.today:
            self.today, self.before_today, self.recent = event.time // DAY_MS, self.recent, collections.deque()
            self.shelved.append(marshal.dumps(dict(self.unstated)))
            self.unstated.clear()
        while self.recent and event.time - self.recent[0][0] > self.UNCOMMITTED_MS:
            self.recent.popleft()
        if isinstance(event, RemovedEvent):
            if event.stream == USES_STREAM:
                self.whole_from = self.today + 1
        elif event.kind == KEYS_USED:
            for row, _ in event.rows:
                self.add_row(row, event.time)
        elif event.type == "LedgerStarted":
            self.recent, self.before_today = collections.deque(), ()
        elif event.type == "UsageSummarized":
            self.add_summary(event)

    def add_row(self, row: tuple, now: int) -> None:
        day, refunded = as_int64(row[4]) // DAY_MS, row[12] & LOW_HALF
        cost = 0 if refunded else row[8]
        for figure, amount in daily_figures(row[7] & LOW_HALF, row[2] >> 32, cost, refunded, row[15]):
            place = row[:2], day, figure
            self.unstated[place] += amount
            if day == self.today:
                self.recent.append((now, place, amount))
            else:
                self.excused[place] += amount

    def add_summary(self, event: Event) -> None:
        require(event.stream == LEDGER_STREAM, "is in the wrong stream")
        (first, following, *_), body = event.body()
        while self.shelved:
            self.unstated.update(marshal.loads(self.shelved.pop()))
        if first == 0:
            for _, place, amount in self.before_today:
                self.excused[place] += amount
            self.begun, self.before_today = self.today, ()
            if event.time % DAY_MS < 60_000:  # version 0.2.0 may have prepared it before midnight
                self.skippable_days.add(self.today - 1)
        for row, pointers in event.message.rows(body, 0):
            entries = (numbers for numbers, _ in event.message.rows(pointers, 3))
            for day, stated in itertools.groupby(entries, lambda numbers: numbers[0] & LOW_HALF):
                self.add_day(row[:2], day, stated)
        if following == 0 and self.begun is not None:
            self.end_summary()

    def add_day(self, key: tuple, day: int, stated: Iterable[tuple]) -> None:
        if day < self.whole_from:
            self.unproved += 1
            return
        self.proved += 1
        for numbers in stated:
            for figure, amount in daily_figures(numbers[0] >> 32, *numbers[1:5]):
                self.unstated[key, day, figure] -= amount
                if self.unstated[key, day, figure] < 0:
                    raise self.wrong_sum(key, day, figure)

    def end_summary(self) -> None:
        lacking = set()
        for (key, day, figure), rest in list(self.unstated.items()):
            if not rest or day < self.whole_from:
                del self.unstated[key, day, figure]
            # Summaries drop the excess of an account that has only its own charges.
            elif day < self.begun and figure != EXCESS:
                if day not in self.skippable_days and rest > self.excused[key, day, figure]:
                    raise self.wrong_sum(key, day, figure)
                lacking.add((key, day))
        for key, day, figure in list(self.excused):
            if day < self.begun and (key, day) not in lacking:
                del self.excused[key, day, figure]
        self.begun, self.incomplete = None, len(lacking)

    def wrong_sum(self, key: tuple, day: int, figure: str) -> Wrong:
        rest, date = self.unstated[key, day, figure], stated_time(day * DAY_MS).split("T")[0]
        return Wrong(
            f"has a daily sum for key {id_text('key_', key)} on {date} with "
            f"{abs(rest)} {'more' if rest < 0 else 'fewer'} {figure} than the events add up to"
        )


def meter_records(data: bytes, width: int, texts: int) -> Iterator[tuple]:
    """Reads a field `meters`: a count, and records of `width` values, first texts and then integers."""
    stream = io.BytesIO(data)

    def take(size: int) -> bytes:
        require(size <= len(data) - stream.tell(), "has invalid meters")
        return stream.read(size)

    def varint() -> int:
        number = 0
        for shift in range(0, 64, 7):
            byte = take(1)[0]
            number |= (byte & 0x7F) << shift
            if byte < 0x80:
                return number
        raise Wrong("has invalid meters")

    for _ in range(varint() if data else 0):
        names = [take(varint()) for _ in range(texts)]
        zigzags = [varint() for _ in range(width - texts)]
        yield *names, *(as_int64(code >> 1 ^ -(code & 1)) for code in zigzags)


def moment_at(message: Message, pointers: range, number: int) -> "int | None":
    return as_int64(message.struct(pointers, number)[0][0]) if message.target(pointers, number, 0) else None


# A figure of a statement is a subject, its name, a plan, a role, and one of PARTS or COUNTS.
ALL_LINES, OWN_COUNTS, ENVIRONMENT, METER = range(4)
USED, ADJUSTED, RAISE, CUT = range(4)  # the last two are amounts whose plan the rows don't determine
PARTS = UNITS, "units from credits", "units of overage", "units that only its lines have"
COUNTS = "allowed checks", "granted credits", EXCESS, PARTS[3]
METERS_MAX, CROWDED_MIN = 128, 64  # no book folds meters, or plans, with fewer lines


def line_of(subject: int, name: bytes, plan: bytes, role: int, *amounts: int) -> dict:
    return {(subject, name, plan, role, part): amount for part, amount in enumerate(amounts) if amount}


def counts_of(allowed: int = 0, granted: int = 0, excess: int = 0, moved: int = 0) -> dict:
    return line_of(OWN_COUNTS, b"", b"", USED, allowed, granted, excess, moved)


def line_name(name: bytes) -> str:
    return re.sub(rb"[^ -~]", b"?", name).decode() or "(none)"


def figure_text(subject: int, name: bytes, part: int) -> str:
    if subject in (ALL_LINES, OWN_COUNTS):
        return (PARTS if subject == ALL_LINES else COUNTS)[part]
    return f"{PARTS[part]} {'on the meter' if subject == METER else 'in the environment'} {line_name(name)}"


class StatedPeriod:
    """The figures of a final statement, or of an open period in a saved book."""

    def __init__(self, message: Message, numbers: tuple, pointers: range) -> None:
        self.since, self.until, self.is_extra = as_int64(numbers[0]), as_int64(numbers[1]), numbers[6]
        self.totals, self.lines = collections.Counter(counts_of(numbers[2], numbers[3], numbers[5])), []
        for line, texts in message.rows(pointers, 1):
            used, adjusted = (line[0] + line[6], *line[2:4], line[6]), (line[1] + line[7], *line[4:6], line[7])
            self.add_line((ENVIRONMENT, message.text(texts, 0), message.text(texts, 1)), used, adjusted)
            self.totals.update(counts_of(moved=line[6]))
        meters = list(meter_records(message.data(pointers, 4), width=8, texts=2))
        for line in meters:
            self.add_line((METER, *line[:2]), line[2:5], line[5:])
        self.spans = [(message.text(texts, 0), span[3:6]) for span, texts in message.rows(pointers, 3)]
        has_split = message.target(pointers, 2, 0)
        self.last_plan = message.text(message.struct(pointers, 0)[1], 0) if has_split else None
        # Books put the plans, and then the meters, that don't fit into an event under one name.
        plans = [plan for _, _, plan in self.lines] + [plan for plan, _ in self.spans]
        self.folded = {"plans"} if len(plans) >= CROWDED_MIN and b"*" in plans else set()
        if len(meters) > METERS_MAX and any(line[0] == b"*" for line in meters):
            self.folded.add("meters")

    def add_line(self, line: tuple, used: tuple, adjusted: tuple) -> None:
        self.lines.append(line)
        self.totals.update(line_of(*line, USED, *used) | line_of(*line, ADJUSTED, *adjusted))

    def check_own_lines(self, folded: set) -> None:
        require(len(set(self.lines)) == len(self.lines), "that repeats a line")
        if self.last_plan is None or "plans" in folded:
            return
        rest = collections.Counter()
        for (subject, _, plan, role, part), amount in self.totals.items():
            if (subject, role) == (ENVIRONMENT, USED) and part < 3:
                rest[plan, part] += amount
        for plan, amounts in self.spans:
            rest.subtract({(plan, part): amount for part, amount in enumerate(amounts)})
        # The last span has whatever the others lack.
        fits = all(plan == self.last_plan or not as_int64(amount) for (plan, _), amount in rest.items())
        require(fits, "whose plans don't match its lines")

    def has_right_adjustments(self, entries: Iterable[tuple], figures: list) -> bool:
        """Late units must be adjustments, and refunds may be."""
        stated, least, most = (collections.Counter() for _ in range(3))
        for (subject, name, _, role, part), amount in self.totals.items():
            if (role, part) == (ADJUSTED, 0):
                stated[name if subject == METER else None] += amount
        for seq, when, _, number, amount in entries:
            subject, name, _, role, part = figures[number]
            if subject == OWN_COUNTS or part:
                continue
            meter = name if subject == METER else None
            if role in (ADJUSTED, CUT) or seq and when < self.since:
                least[meter] += amount
            if role == ADJUSTED or role != CUT and seq and when <= self.since:
                most[meter] += amount
        return all(as_int64(least[m]) <= as_int64(stated[m]) <= as_int64(most[m]) for m in {*stated, *least})


class ComparedFigure:
    """One figure, under all plans."""

    def __init__(self) -> None:
        self.sums = [0, 0]  # stated and counted
        self.room = {RAISE: 0, CUT: 0}
        self.surplus = collections.Counter()  # stated beyond each plan's own amounts

    def wrong_plan(self) -> "bytes | None":
        """Returns the first plan whose difference the amounts without a plan can't make up."""
        room = {role: as_int64(amount) for role, amount in self.room.items()}
        for plan in sorted(self.surplus):
            amount = as_int64(self.surplus[plan])
            if not room[CUT] <= amount <= room[RAISE]:
                return plan
            room[RAISE if amount > 0 else CUT] -= amount
        return None


def compare_figures(stated: dict, counted: dict, folded: set) -> "tuple[str | None, str | None]":
    """Returns the first figure that differs, and else the tolerance that was needed.
    Sums wrap around at 64 bits, as the server's do."""
    figures, inexact, tolerance = collections.defaultdict(ComparedFigure), None, None
    for side, totals in enumerate((stated, counted)):
        for (subject, own_name, plan, role, part), amount in totals.items():
            name = b"*" if subject == METER and "meters" in folded else own_name
            # A statement lacks the checks from before they had a quota, and so ignores their refunds.
            if (subject, own_name, role) == (METER, b"checks", CUT):
                inexact = METER, name
            if subject == ENVIRONMENT:
                figures[ALL_LINES, b"", part].sums[side] += amount
            figure = figures[subject, name, part]
            figure.sums[side] += amount
            if role in figure.room:
                figure.room[role] += amount
            else:
                figure.surplus[b"*" if "plans" in folded else plan] += -amount if side else amount
    for name, figure in sorted(figures.items()):
        plan, (told, true) = figure.wrong_plan(), map(as_int64, figure.sums)
        if told != true:
            if plan is not None or name[:2] != inexact:
                return f"with {told} {figure_text(*name)}, but the events add up to {true}", None
            tolerance = "left out refunds or payments on the meter checks"
        elif plan is not None:
            return f"with a wrong number of {figure_text(*name)} under the plan {line_name(plan)}", None
    return None, "had too many plans or meters to compare each" if folded else tolerance


class Customer:
    """What was billed to a customer, and is on no final statement yet."""

    # A month can have millions of these: seq, the time billed, the time recorded, figure and amount.
    ENTRY = struct.Struct("<QqqIq")

    def __init__(self, event: Event) -> None:
        self.workspace = event.message.text(event.pointers, 0)
        self.pending, self.figures = bytearray(), {}
        self.closed = []  # from each closing to the next opening
        self.switches = []  # from when a next plan began to when that was recorded
        self.final_as_of = self.final_until = 0
        self.basis = event.seq  # `pending` depends on the rows from this event on
        self.is_lost, self.folded = False, set()
        self.was_restored_without_rows = False
        self.billable = collections.Counter()  # all positive amounts, less those of the final statements
        self.plan, self.plan_after = None, -math.inf  # unknown if an account had it before it was adopted
        self.tolerated = []  # why periods of the current posting match only within a tolerance
        self.trusted_until = -math.inf  # periods that have begun by then rest on an unproved book

    def book(self, seq: int, when: int, now: int, amounts: dict) -> None:
        for figure, amount in amounts.items():
            if amount:
                number = self.figures.setdefault(figure, len(self.figures))
                self.pending += self.ENTRY.pack(seq, min(as_int64(when), now), now, number, as_int64(amount))

    def entries(self) -> Iterator[tuple]:
        return self.ENTRY.iter_unpack(self.pending)

    def keep(self, entries: Iterable[tuple]) -> None:
        kept = bytearray()
        for entry in entries:
            kept += self.ENTRY.pack(*entry)
        self.pending = kept

    def book_line(self, event: Event, when: int, line: tuple, amounts: Iterable[int], names_plan: bool = False) -> None:
        has_plan = names_plan and self.plan is not None and not self.is_closed()
        has_plan = has_plan and min(as_int64(when), event.time) > self.plan_after
        for part, amount in enumerate(amounts):
            if amount:
                role = CUT if as_int64(amount) < 0 else USED if has_plan else RAISE
                if role != CUT and part < 3:
                    self.billable[line[0], part] += amount
                plan = self.plan if role == USED else b""
                self.book(event.seq, when, event.time, {(*line, plan, role, part): amount})

    def add_row(self, event: Event, row: tuple, pointers: range) -> None:
        first, last, units, has_split, used_at = row[3], row[4], row[18], row[21], row[24]
        refunded = (row[19] & LOW_HALF) + (row[19] >> 32)
        when = first if refunded or not used_at else used_at
        line, named = (ENVIRONMENT, event.message.text(pointers, 3)), event.message.text(pointers, 4)
        if units and named:  # a trade
            traded = refunded, *row[22:24], refunded
            self.book_line(event, when, line, traded)
            self.book_line(event, when, (ENVIRONMENT, named), (-amount for amount in traded))
        else:
            moved, is_new = refunded if named else 0, bool(has_split and units and not refunded)
            self.book_line(event, when, line, (units - refunded, *row[22:24], -moved), is_new)
            self.book_line(event, when, (ENVIRONMENT, b"" if named == b"*" else named), (0, 0, 0, moved))
            self.book(event.seq, when, event.time, counts_of(allowed=row[17], excess=row[15]))
        for meter, units, _, *paid, used_at in meter_records(event.message.data(pointers, 5), width=6, texts=1):
            if meter != b"cost":
                when = event.time if units < 0 else first if units > 0 else used_at or last
                self.book_line(event, when, (METER, meter), (units, *paid), units > 0)

    def is_closed(self) -> bool:
        return bool(self.closed) and self.closed[-1][1] == math.inf

    def set_closed(self, is_closed: bool, now: int) -> None:
        if is_closed and not self.is_closed():
            self.closed.append([now, math.inf])
        elif self.is_closed() and not is_closed:
            self.closed[-1][1] = now

    def openings_after(self, end: int) -> list[float]:
        """Returns when the customer came back, if they were closed at that time."""
        return [until for since, until in self.closed if since <= end <= until]

    def take_period(self, period: StatedPeriod, as_of: int) -> None:
        # Use after a closing counts in the period that the closing ended. A new calendar that is
        # recorded late moves the units since then to the running period.
        other_ends = self.openings_after(period.until)
        other_ends += [since for since, until in self.switches if since <= period.until <= until]
        wrong = self.take_until(period, period.until, as_of)
        if wrong and all(self.take_until(period, end, as_of) for end in other_ends):
            raise Wrong(wrong)

    def take_until(self, period: "StatedPeriod | None", end: float, as_of: int) -> "str | None":
        """Removes the entries before `end` if they add up to the period, or to nothing. Otherwise says what differs."""
        figures, counted = list(self.figures), collections.Counter()
        # A change that ends a period shares its millisecond with events on both sides.
        tied = collections.defaultdict(collections.Counter)
        for seq, when, now, number, amount in self.entries():
            if seq < as_of and (when < end or when == now == end):
                (counted if when < end else tied[seq])[figures[number]] += amount
        first_wrong = None
        for last_tied in (-1, *sorted(tied)):
            counted.update(tied[last_tied])
            wrong, tolerance = compare_figures(period.totals if period else {}, counted, self.folded)
            if not wrong:
                break
            first_wrong = first_wrong or wrong
        else:
            return first_wrong

        def is_taken(entry: tuple) -> bool:
            seq, when, now = entry[:3]
            return seq < as_of and when < end or seq <= last_tied and when == now == end

        if period:
            self.tolerated += [tolerance] if tolerance else []
            # A node whose time zone data differs from the last leader's books the difference this way.
            is_all_late = period.is_extra and self.openings_after(period.since)
            if not is_all_late and not period.has_right_adjustments(filter(is_taken, self.entries()), figures):
                self.tolerated.append("moved units between cost and adjustments")
        self.keep(itertools.filterfalse(is_taken, self.entries()))
        return None


def shows_restore(event: Event) -> bool:
    if event.type == "LogKeyRotated":  # earlier releases only begin another origin
        before, after = (event.message.text(event.body()[1], i).split(b"+")[0] for i in (0, 1))
        return before != after
    return event.type == "UsageGap" and event.body()[0][0] == 0


class Statements:
    """Compares the statements and saved books in each StatementsPosted with the customers' rows."""

    PLAN, CUSTOMER_SINCE, CLOSED_AT = 12, 14, 15  # each is a pointer of Settings, and a bit of `changed`

    def __init__(self) -> None:
        self.customers = {}
        self.posted, self.last_removed = 0, -1
        self.needed_from = 0  # saved books replace the rows before this event
        self.unsaved_until = 0  # of a removal since the last start that no books replace
        self.tolerated = {}  # by reason: how many periods, and the event of the first
        self.proved = self.from_saved = self.unproved = self.incomplete = 0

    def add(self, event: "Event | RemovedEvent") -> None:
        if isinstance(event, RemovedEvent):
            if event.stream == USES_STREAM:
                self.last_removed = event.seq
        elif event.kind == KEYS_USED:
            for row, pointers in event.rows:
                if row[16] >> 32 and (customer := self.customers.get(row[:2])):
                    customer.add_row(event, row, pointers)
        elif event.type in ("KeyCreated", "KeyChanged"):
            self.add_change(event)
        elif event.type == "KeyCredited" and (customer := self.customers.get(event.stream)):
            (units, withdrawn, *_), body = event.body()
            if not event.message.text(body, 0):
                customer.book(event.seq, event.time, event.time, counts_of(granted=units - withdrawn))
        elif event.type == "DetailsRemoved":
            details, until = event.body()[0][:2]
            if details == 0 and until > self.needed_from:
                self.unsaved_until = until
        elif event.type == "LedgerStarted":
            self.unsaved_until = 0
        elif self.unsaved_until and shows_restore(event):
            # Only a restore to an earlier point leaves the server without rows that its books need.
            for customer in self.customers.values():
                if customer.basis < self.unsaved_until:
                    customer.is_lost = customer.was_restored_without_rows = True
        elif event.type == "StatementsPosted":
            self.add_posting(event)

    def add_change(self, event: Event) -> None:
        message, (numbers, body), is_change = event.message, event.body(), event.type == "KeyChanged"
        _, settings = message.struct(body, int(is_change))
        if event.stream not in self.customers:
            if not message.target(settings, self.CUSTOMER_SINCE, 0):
                return
            if not self.customers:
                self.needed_from = event.seq
            self.customers[event.stream] = Customer(event)
        customer = self.customers[event.stream]
        if is_change and (effective := moment_at(message, body, 4)) is not None:
            customer.switches.append((effective, event.time))
        if not is_change or numbers[0] >> self.PLAN & 1:
            customer.plan = message.text(settings, self.PLAN)
        if is_change and numbers[0] & (1 << self.PLAN | 1 << self.CLOSED_AT):
            customer.plan_after = event.time
        if not is_change or numbers[0] >> self.CLOSED_AT & 1:
            customer.set_closed(bool(message.target(settings, self.CLOSED_AT, 0)), event.time)

    def add_posting(self, event: Event) -> None:
        require(event.stream == LEDGER_STREAM, "is in the wrong stream")
        message, ((as_of, saved_until, *_), body) = event.message, event.body()
        follows = self.posted < as_of <= event.seq and saved_until <= as_of
        require(follows, "has statements that don't follow the previous ones")
        for number, (kind, add) in enumerate((("statement", self.add_final), ("saved book", self.add_book))):
            for numbers, pointers in message.rows(body, number):
                customer = self.customers.get(numbers[:2])
                try:
                    is_known = customer and customer.workspace == message.text(event.pointers, 0)
                    require(is_known, "that its workspace does not have")
                    customer.is_lost |= self.last_removed >= max(customer.basis, self.needed_from)
                    add(customer, message, numbers, pointers, as_of)
                except Wrong as wrong:
                    raise Wrong(f"has a {kind} for customer {id_text('key_', numbers)} {wrong}") from None
                while customer.tolerated:
                    self.tolerated.setdefault(customer.tolerated.pop(), [0, event.seq])[0] += 1
        self.posted, self.needed_from = event.seq, max(self.needed_from, saved_until)

    def add_final(self, customer: Customer, message: Message, numbers: tuple, pointers: range, as_of: int) -> None:
        period, end = StatedPeriod(message, *message.struct(pointers, 0)), customer.final_until
        follows = not customer.final_as_of or period.since == end or period.since > end and customer.openings_after(end)
        follows = follows and period.since < period.until and numbers[2] == customer.final_as_of
        require(follows, "that does not follow their previous one")
        customer.final_as_of, customer.final_until = as_of, period.until
        customer.folded |= period.folded
        for (subject, _, _, _, part), amount in period.totals.items():
            if subject != OWN_COUNTS and part < 3:
                customer.billable[subject, part] -= amount
        # The events don't say which rows a restored server still had, but it can't have had more than all.
        if customer.was_restored_without_rows and self.last_removed < 0:
            fits = all(as_int64(rest) >= 0 for rest in customer.billable.values())
            require(fits, "with more units than the events have, which a restore can't explain")
        if customer.is_lost:
            self.unproved += 1
            return
        customer.take_period(period, as_of)
        period.check_own_lines(customer.folded)
        if period.since <= customer.trusted_until:
            self.from_saved += 1
        else:
            self.proved += 1
        self.incomplete += any(now < period.until for _, _, now, _, _ in customer.entries())

    def add_book(self, customer: Customer, message: Message, numbers: tuple, pointers: range, as_of: int) -> None:
        follows = (as_int64(numbers[2]), numbers[3]) == (customer.final_until, customer.final_as_of)
        require(follows, "that does not follow their last statement")
        periods = [StatedPeriod(message, *one) for one in message.rows(pointers, 1)]
        customer.folded.update(*(period.folded for period in periods))
        if not customer.is_lost:
            for period in periods:
                customer.take_period(period, as_of)
            if wrong := customer.take_until(None, math.inf, as_of):
                raise Wrong(wrong)
        elif periods:
            customer.trusted_until = periods[-1].since
        customer.is_lost, customer.basis = False, as_of
        customer.keep(entry for entry in customer.entries() if entry[0] >= as_of)
        for period in periods:
            # The later time of recording keeps these out of the period that ends at `since`.
            customer.book(0, period.since, as_int64(period.since + 1), period.totals)


class Sums:
    """Keeps the first wrong sum until the end, because any other damage would explain it."""

    def __init__(self) -> None:
        self.days, self.statements, self.wrong = DailySums(), Statements(), None

    def add(self, event: "Event | RemovedEvent") -> None:
        if self.wrong:
            return
        try:
            self.days.add(event)
            self.statements.add(event)
        except Wrong as wrong:
            self.wrong = f"event {event.seq} {wrong}"

    def findings(self) -> list[str]:
        require(not self.wrong, self.wrong)
        saved = ", from the totals that the server saved before it removed checks"
        removed = ", whose checks were removed; only the signature vouches for the numbers"
        postponed = " left usage that was recorded in time to the next one"
        return [
            f"{label}: {count} {thing}{'' if count == 1 else 's'}{rest}"
            for label, count, thing, rest in (
                ("recomputed", self.statements.proved, "statement", ""),
                ("recomputed", self.days.proved, "daily sum", ""),
                ("partly recomputed", self.statements.from_saved, "statement", saved),
                ("not recomputed", self.statements.unproved, "statement", removed),
                ("not recomputed", self.days.unproved, "daily sum", removed),
                ("incomplete", self.statements.incomplete, "statement", postponed),
                ("incomplete", self.days.incomplete, "daily sum", " missed checks that were recorded late"),
                *(
                    ("tolerated", count, "statement", f" {reason}, first in event {seq}")
                    for reason, (count, seq) in sorted(self.statements.tolerated.items())
                ),
            )
            if count
        ]


# An export.
def tile_path(level, index, width):
    path = f"{index % 1000:03d}"
    while index := index // 1000:
        path = f"x{index % 1000:03d}/{path}"
    return f"tile/{level}/{path}" + (f".p/{width}" if width < 256 else "")


def entries_of(directory, size):
    for begin in range(0, size, 256):
        width = min(256, size - begin)
        path = directory / tile_path("entries", begin // 256, width)
        bundle, at = read(path, BUNDLE_BYTES), 0
        for _ in range(width):
            end = at + 2 + int.from_bytes(bundle[at : at + 2], "big")
            require(at + 2 <= len(bundle) and end <= len(bundle), f"{path} is incomplete")
            yield bundle[at + 2 : end]
            at = end
        require(at == len(bundle), f"{path} has more than {width} entries")


@contextlib.contextmanager
def naming(path) -> Iterator[None]:
    try:
        yield
    except Wrong as wrong:
        raise Wrong(said_of(path, wrong)) from wrong


def note_in(path) -> str:
    with naming(path), decoded(io.BytesIO(read(path, NOTE_BYTES))) as text:
        return text.read()


def tiles_in(directory: pathlib.Path) -> tuple[pathlib.Path, bool]:
    """Returns the folder with an export's checkpoint and tiles, and whether the export is partial."""
    if (directory / "partial/partial.json").exists() and not (directory / "checkpoint").exists():
        directory /= "partial"
    return directory, (directory / "partial.json").exists() and not (directory / "manifest.json").exists()


def check_kept(trees: list[tuple], roots: dict[int, bytes], losses: Losses) -> None:
    """Compares kept checkpoints with the export's roots. A restore is named, but excuses nothing."""
    exported = max(roots)
    for path, size, root in trees:
        if size > exported:
            what = f"event seq={exported} is missing: {path} covers {size} events"
        elif size == exported:
            what = f"{path} belongs to a different history"
        else:
            what = f"the first {size} events do not match the signed checkpoint"
        if restores := "".join(f"; {lost}" for lost in losses.found if lost.kept < size):
            what += f"{restores}. That may explain the difference, but does not show what was lost, or why"
        require(roots.get(size) == root, what)


def edited_event(directory: pathlib.Path, size: int, root: bytes) -> int | None:
    """The first entry that differs from its tile of hashes. Raises if those tiles weren't signed."""
    stated, edited, entries = Tree(), None, entries_of(directory, size)
    for begin in range(0, size, 256):
        width = min(256, size - begin)
        hashes = read(directory / tile_path(0, begin // 256, width), TILE_BYTES)
        for at in range(0, 32 * width, 32):
            if edited is None and exported_leaf(next(entries)) != hashes[at : at + 32]:
                edited = stated.size
            stated.add(hashes[at : at + 32])
    require(stated.root() == root, "the export's hashes do not match the signed checkpoint either")
    return edited


@contextlib.contextmanager
def tracing_edit(directory: pathlib.Path, size: int, root: bytes) -> Iterator[None]:
    """An edited event usually shows only at a later one that links to it, or at the root."""
    try:
        yield
    except Wrong as wrong:
        try:
            edited = edited_event(directory, size, root)
        except (Wrong, OSError) as untraced:
            if not re.match(r"event \d", str(wrong)):
                raise wrong from None
            hint = "so the change may be in this event or in any earlier one"
            raise Wrong(f"{wrong}; {said(untraced)}, {hint}") from wrong
        if edited is None:
            raise
        raise Wrong(f"event {edited} differs from the event that was signed") from wrong


def verify_export(directory, vkeys=(), kept=(), linked=None):
    """With `linked`, the checkpoint in a file, it returns only the end of that file's verdict."""
    directory, is_partial = tiles_in(directory)
    given, vkeys = vkeys, vkeys or keys_of(note_in(directory / "key"))
    own_key = ", with the key from the export itself: compare it with one that you trust"
    notes = [(path, note_in(path)) for path in (directory / "checkpoint", *kept)]
    notes += [] if linked is None else [("its checkpoint", linked)]
    with naming(notes[0][0]):
        size, root, signers = open_checkpoint(notes[0][1], vkeys)
    kept_trees = []
    for path, note in notes[1:]:
        with naming(path):
            kept_trees.append((path, *stated_tree(note)))
    missing = []

    def compare(level, index, tile):
        path = directory / tile_path(level, index, len(tile))
        if not os.path.lexists(path):
            missing.append(path)
        else:
            require(read(path, TILE_BYTES) == b"".join(tile), f"{path} does not match its entries")

    tree, sums, roots, entries = Tree(compare), Sums(), {}, entries_of(directory, size)
    chains = Chains(LostTotals(entries_of(directory, size)) if is_partial else None)
    newer = None  # from there on only the tree is checked, which tells whether that event was signed
    with tracing_edit(directory, size, root):
        for end in sorted({size, *(min(older, size) for _, older, _ in kept_trees)}):
            for entry in itertools.islice(entries, end - tree.size):
                leaf = exported_leaf(entry)
                try:
                    if not newer:
                        sums.add(chains.add(entry, leaf))
                except Newer:
                    newer = Newer(f"event {tree.size}")
                except Exception as wrong:
                    raise Wrong(f"event {tree.size} {said(wrong)}") from wrong
                tree.add(leaf)
            roots[end] = tree.root()
        require(roots[size] == root, f"the first {size} events do not match the signed checkpoint")
    check_kept(kept_trees, roots, chains.losses)
    next(entries, None)  # what is behind the last one
    for tile in tree.last_tiles():
        compare(*tile)
    if newer:
        raise newer
    chains.check_removals()
    check_outdated_seals(chains.outdated, entries_of(directory, size), LostTotals(entries_of(directory, size)))
    check_reviews(chains.reviews.values(), entries_of(directory, tree.size))
    for path, note in notes:
        with naming(path):
            signer = check_signer(note, vkeys, chains.rotations)
    findings = [removal for removal in chains.removals.values() if removal.count]
    findings += sums.findings() + [f"lost history: {lost}" for lost in chains.losses.found]
    chains.check_hidden_changes()
    if linked is not None:
        return f"signed by {signer}; it is part of {directory}, {signed_by(signers, given)}"
    lacks = f"; {len(missing)} tiles of hashes are missing, {missing[0]} first" if missing else ""
    matches = "checkpoint matches" if len(kept) == 1 else "checkpoints match"
    held = f", {len(kept)} earlier {matches}" if kept else ""
    for seal in chains.outdated:
        held += f"; event {seal.seq} is an outdated seal, and matches the key histories at event {seal.until}"
    if chains.reviews:
        held += f"; access reviews that left out no key: {len(chains.reviews)}"
    held += "".join(f"; {finding}" for finding in findings)
    return (
        f"{tree.size} events in {len(chains.streams)} streams, newest of {time_of(chains.time)}, root {base64.b64encode(root).decode()}{held}{lacks}; "
        f"{signed_by(signers, given)}{'' if given else own_key}"
    )


# Ed25519 (RFC 8032), slow and plain: for where the package `cryptography` is not installed.
P, L = 2**255 - 19, 2**252 + 27742317777372353535851937790883648493
D = -121665 * pow(121666, -1, P) % P


def point_sum(p, q):
    product = D * p[0] * q[0] * p[1] * q[1]
    x = (p[0] * q[1] + q[0] * p[1]) * pow(1 + product, -1, P)
    y = (p[1] * q[1] + p[0] * q[0]) * pow(1 - product, -1, P)
    return x % P, y % P


def point_times(number, p):
    total = (0, 1)
    while number:
        total, p, number = point_sum(total, p) if number & 1 else total, point_sum(p, p), number >> 1
    return total


def point_of(data):
    y, sign = int.from_bytes(data, "little") & (2**255 - 1), data[31] >> 7
    square = (y * y - 1) * pow(D * y * y + 1, -1, P) % P
    x = pow(square, (P + 3) // 8, P)
    if (x * x - square) % P:
        x = x * pow(2, (P - 1) // 4, P) % P
    require(y < P and (x * x - square) % P == 0 and (x or not sign), "a point is not on the curve")
    return (x if x & 1 == sign else P - x), y


def is_signed_slowly(public, signature, text):
    base = point_of((4 * pow(5, -1, P) % P).to_bytes(32, "little"))
    s = int.from_bytes(signature[32:], "little")
    h = int.from_bytes(hashlib.sha512(signature[:32] + public + text).digest(), "little") % L
    right = point_sum(point_of(signature[:32]), point_times(h, point_of(public)))
    return s < L and point_times(s, base) == right


def is_signed(public, signature, text):
    """Whether these 64 bytes are the key's signature of the text."""
    try:
        from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey
    except ImportError:
        Ed25519PublicKey = None
    try:
        if not Ed25519PublicKey:
            return is_signed_slowly(public, signature, text)
        Ed25519PublicKey.from_public_bytes(public).verify(signature, text)
        return True
    except Exception:  # InvalidSignature, or bytes that are not a point of the curve
        return False


# Receipts (C2SP tlog-proof), and proofs of a key's history.
#
# A proof (GET /v1/keys/{id}/events?proof=true) holds the key's events, each with its way to the signed
# root, and an event that has sealed the heads of all keys: the root of a tree over (key id, revision,
# last seq, uses counted), a leaf a key, in their order. The key's own head shows that nothing was left
# out up to that event; two heads that stand next to each other show that there is no key between them.
# Names, owners and the like are in an event only as SHA-256(salt || value): the proof discloses them.
# Where a rule has removed old checks, the proof has the event that says so, and their number.
# A long proof comes in pages, which all rest on the checkpoint and the seal of the first.
# Whether a seal is true, only an export and `keyledger audit watch` show.
PAGE_BYTES, RECEIPT_BYTES = 64 * 1024 * 1024, 512 * 1024
RECEIPT = re.compile(
    r"c2sp\.org/tlog-proof@v1\nextra ([!-~]+)\nindex ([0-9]+)\n((?:[!-~]+\n){0,63})\n(.+)", re.DOTALL
)
KEY_ID = re.compile("key_([0-7][0-9A-HJKMNP-TV-Z]{25})")
BASE32 = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"


def root_by_inclusion(index, size, leaf, hashes):
    """The root that the proof leads to (RFC 9162, 2.1.3.2)."""
    require(0 <= index < size, "the index is outside of the tree")
    last = size - 1
    for other in hashes:
        require(last > 0 and len(other) == 32, "the proof is too long")
        if index & 1 or index == last:
            leaf = sha(b"\1", other, leaf)
            while index and not index & 1:
                index, last = index >> 1, last >> 1
        else:
            leaf = sha(b"\1", leaf, other)
        index, last = index >> 1, last >> 1
    require(last == 0, "the proof is too short")
    return leaf


class Period:
    """A range of time that includes `since` and excludes `until`. An open end is infinite."""

    def __init__(self, since=None, until=None, prefix=""):
        self.since = -math.inf if since is None else moment_of(since, f"{prefix}since")
        self.until = math.inf if until is None else moment_of(until, f"{prefix}until")
        require(self.since < self.until, f"{prefix}since must be before {prefix}until")

    def ends(self):
        """The ends that aren't open, by their names."""
        return {name: end for name, end in vars(self).items() if math.isfinite(end)}


class Demands:
    """What a file must satisfy beside being true."""

    def __init__(
        self, key_id=None, max_age=None, checkpoints=(), witnesses=(), quorum=None, period=None
    ):
        self.period = period
        self.archive = None  # an export that must contain the file's tree, and `checkpoints`
        self.key_id, self.checkpoints, self.max_age = key_id, checkpoints, None
        require(not key_id or KEY_ID.fullmatch(key_id), f"--id: {key_id!r} is not a key ID")
        if max_age:
            age = duration_of(max_age)
            require(age is not None, "--max-age must be a duration, such as 1h")
            self.max_age = age / 1000
        self.witnesses = [key_of(vkey, COSIGNATURE) for vkey in witnesses]
        self.quorum = len(witnesses) if quorum is None else quorum
        require(0 <= self.quorum <= len(witnesses), "--quorum must be a number, at most that of --witness")

    def open(self, note: str, vkeys: list[str]) -> tuple[int, bytes, str]:
        """Returns a checkpoint file's size, root hash and a description of its signers."""
        if self.archive:
            return *stated_tree(note), verify_export(self.archive, vkeys, self.checkpoints, note)
        size, root, signers = open_checkpoint(note, vkeys)
        words = signed_by(signers, vkeys)
        for path in self.checkpoints:
            with naming(path):
                newest, *_ = open_checkpoint(note_in(path), vkeys)[2]
            require(
                newest in signers,
                f"the proof is signed with key {next(iter(signers))}, but {path} with another, "
                "so one of them is retired; link them with --archive",
            )
            words += f"; only the size and signer of {path} were compared"
        return size, root, words

    def of_proofs(self):
        return self.key_id or self.checkpoints or self.max_age is not None


def cosigners(note: str, witnesses: list[tuple[str, bytes, bytes]]) -> list[str]:
    """The witnesses that have signed a checkpoint (C2SP tlog-cosignature)."""
    text, signatures = note.rsplit("\n\n", 1)
    found = []
    for name, key_id, public in witnesses:
        for line in signatures.splitlines():
            _, signer, encoded = line.split(" ")
            data = bytes_of(encoded)
            if signer != name or data[:4] != key_id:
                continue
            message = f"cosignature/v1\ntime {int.from_bytes(data[4:12], 'big')}\n{text}\n"
            good = len(data) == 76 and is_signed(public, data[12:], message.encode())
            require(good, f"the signature by the witness {name} is invalid")
            found.append(name)
            break
    return found


def verify_receipt(text, vkeys, demands=None):
    demands = demands or Demands()
    is_short = len(text) <= RECEIPT_BYTES
    parts = is_short and (RECEIPT.fullmatch(text) or RECEIPT.fullmatch(as_signed(text)))
    require(parts and SIZE.fullmatch(parts[2]), "this is not a receipt, or it lacks the event")
    entry, index = bytes_of(parts[1]), int(parts[2])
    hashes = [bytes_of(line, 32) for line in parts[3].splitlines()]
    size, root, signed = demands.open(parts[4], vkeys)
    led_to = root_by_inclusion(index, size, leaf_hash(entry), hashes)
    require(led_to == root, f"the event is not at position {index} of the signed tree")
    cosigned = ""
    if demands.witnesses:
        note = parts[4] if NOTE.fullmatch(parts[4]) else as_signed(parts[4])
        signers, count = cosigners(note, demands.witnesses), len(demands.witnesses)
        cosigned = f"cosigned by {len(signers)} of {count} witnesses"
        missing = ", ".join(name for name, _, _ in demands.witnesses if name not in signers)
        require(
            len(signers) >= demands.quorum,
            f"the event is in the ledger, but its checkpoint is only {cosigned}, and not by {missing}",
        )
    event, text = Event(entry), base64.b64encode(root).decode()
    return (
        f"event {index} of {time_of(event.time)} is in the ledger, which has {size} events, root {text}"
        + (cosigned and f"; {cosigned}")
        + f"; {signed}"
    )


# Documents.
def object_of(pairs):
    require(len(dict(pairs)) == len(pairs), "an object has a duplicate field")
    return dict(pairs)


def number_of(text):
    """A number in its one spelling; any other stays a text, which is no number to who reads it."""
    return int(text) if len(text) < 20 and re.fullmatch("0|[1-9][0-9]*", text) else text


def member(document, name, kind):
    value = document.get(name) if isinstance(document, dict) else None
    require(type(value) is kind, f"{name} is missing, or has the wrong type")
    return value


def text_or_null(document, name):
    return None if document.get(name, "") is None else member(document, name, str)


def key_number(document):
    """The key that is named, as two numbers: 26 characters of Crockford's base 32."""
    text = member(document, "keyId", str)
    parts, number = KEY_ID.fullmatch(text), 0
    require(parts, f"{text!r} is not a key ID")
    for letter in parts[1]:
        number = number << 5 | BASE32.index(letter)
    return number >> 64, number & (2**64 - 1)


def hashes_of(document):
    return [bytes_of(text, 32) for text in member(document, "hashes", list)]


# Where an event has its commitments: pointers of the event, of KeyCreated's or KeyChanged's settings (and
# which pointer of the body leads to these), and of a row of KeysUsed.
OF_EVENT = {"actorAddress": 3, "reason": 4}
OF_SETTINGS = {"name": 0, "owner": 1, "metadata": 2}
BODY, ROW_ADDRESS, SETTINGS_PLAN = 6, 2, 12
KEY_CREATED, KEY_CHANGED, DETAILS_REMOVED = 2, 4, 23
TYPES = dict(enumerate(
    ["KeyCreated", "KeyScoped", "KeyChanged", "KeyRotated", "KeySuspended", "KeyResumed", "KeyRevoked"], 2
)) | {30: "KeyCredited", 31: "KeyRehashed"}


def commitment_to(entry: bytes, kind: int, name: str, row: int | None) -> bytes:
    """The commitment that an event has in the place of a value; nothing if there is none."""
    message = Message(entry)
    pointers = message.struct((1,), 0)[1]
    if name in OF_EVENT:
        return message.digest(pointers, OF_EVENT[name])
    pointers = message.struct(pointers, BODY)[1]
    if name == "address" and kind == KEYS_USED and row is not None:
        rows = list(message.rows(pointers, 0))
        return message.digest(rows[row][1], ROW_ADDRESS) if row < len(rows) else b""
    settings = name.removesuffix("Before")
    which = {KEY_CREATED: 0, KEY_CHANGED: 0 if name.endswith("Before") else 1}.get(kind)
    if settings not in OF_SETTINGS or which is None or (kind == KEY_CREATED and settings != name):
        return b""
    return message.digest(message.struct(pointers, which)[1], OF_SETTINGS[settings])


def check_disclosed(item, event, entry):
    """Holds each value that is shown for an event to the event's commitment."""
    for value in item.get("disclosed", []):
        name, text = member(value, "name", str), member(value, "value", str)
        row = member(value, "row", int) if "row" in value else None
        digest = sha(bytes_of(member(value, "salt", str), 32), text.encode())
        good = text and digest == commitment_to(entry, event.kind, name, row)
        require(good, f"event {event.seq} does not match the {name} that is shown for it")


class Removal:
    """The event that has removed all checks before another event."""

    def __init__(self, entry, seq):
        message = Message(entry)
        numbers, _ = message.struct(message.struct((1,), 0)[1], BODY)
        (self.details, self.until, self.before), self.seq = numbers[:3], seq


class KeyHistory:
    """Follows one key's events: what a seal says of it must be what they come to."""

    def __init__(self, key, removal, period):
        self.key, self.revision, self.last, self.total, self.leaf = key, 0, 0, 0, b""
        self.newest, self.changed = "", 0
        self.accounts = set()  # that the key is or was in
        self.removal, self.removed, self.whole_from = removal, 0, 0
        self.whole_since = -math.inf  # no removed check is this recent
        self.period, self.in_period = period, 0  # the latter counts checks
        self.has_checks = self.is_past_period = False

    def take_up(self, total, last):
        """What the key had come to at its last removed check. Asked once: what does not follow after that
        was left out."""
        removal, self.removal = self.removal, None
        if removal and total > self.total and (last == self.last or self.last < last < removal.until):
            self.removed, self.whole_from = total - self.total, max(removal.until, last)
            self.whole_since = self.changed + 1 if last >= removal.until else removal.before
            self.total, self.last = total, last

    def seal(self, heads):
        """What it has come to at the seal. If no check is left that tells it, the key's head there does."""
        for _, _, (_, last, total) in heads:
            self.take_up(total, last)
        return self.tip()

    def add(self, event, leaf):
        seq = event.seq
        if event.stream == self.key:
            goes_on = event.revision == self.revision + 1 and event.previous == self.leaf
            goes_on = goes_on and (seq > self.last or seq == self.last == 0)
            require(goes_on, f"event {seq} does not match the key's previous event")
            self.revision, self.leaf, self.changed = event.revision, leaf, event.time
            self.newest = f"{TYPES.get(event.kind, 'an event')} at {time_of(event.time)} (event {seq})"
            self.accounts.update(accounts_named(event))
        else:
            self.add_checks(event, [row[1:] for row in event.uses if row[0] == self.key])
        self.last = seq

    def add_checks(self, event, rows):
        seq = event.seq
        require(rows, f"event {seq} does not concern this key")
        require(not self.is_past_period, f"event {seq} has checks after the end of the range")
        count, total, previous = rows[0]
        is_before_period = event.time < self.period.since
        if is_before_period and not self.has_checks and previous >= self.last and total >= count:
            # Time never goes back, so all checks that this skips are before the range too.
            self.total, self.last, self.removal = total - count, previous, None
        elif self.removal and seq >= self.removal.until:
            self.take_up(total - count, previous)
        for count, total, previous in rows:  # all rows of an event name the event before it
            goes_on = previous == self.last < seq and total == self.total + count
            require(goes_on, f"event {seq} does not match the key's previous checks")
            self.total = total
        self.has_checks = True
        if event.time >= self.period.until:
            self.is_past_period, self.removal = True, None
        elif not is_before_period:
            self.in_period += sum(row[2] >> 32 for row, _ in event.rows if row[0:2] == self.key)

    def tip(self):
        return self.revision, self.last, self.total


class Proof:
    """Verifies events against the checkpoint whose `size` and `root` a subclass has set."""

    def in_tree(self, item):
        entry, seq = bytes_of(member(item, "entry", str)), member(item, "seq", int)
        leaf = leaf_hash(entry)
        hashes, led_to = hashes_of(item), None
        with contextlib.suppress(Wrong):  # the hashes may be those of a tree of another size
            led_to = root_by_inclusion(seq, self.size, leaf, hashes)
        require(led_to == self.root, f"event {seq} is not in the tree")
        return entry, seq, leaf

    def proved(self, item):
        """An event that stands in the tree, and its leaf hash."""
        entry, seq, leaf = self.in_tree(item)
        event = Event(entry)
        require(event.seq == seq, f"event {seq} contains the wrong seq, {event.seq}")
        check_disclosed(item, event, entry)
        return event, leaf


class KeyProof(Proof):
    """Verifies the proof of a key's history page by page, and keeps none of the pages."""

    def __init__(self, vkeys, demands):
        self.vkeys, self.demands = vkeys, demands
        self.name, self.pages, self.has_more = None, 0, True
        self.events = self.later = 0  # items up to the seal, and after it
        self.sealed = None  # the history's tip at the seal
        self.last_lease = -1
        self.plans, self.named_plans = {}, set()  # those proved, with their revisions; those of the key

    def add(self, page):
        number = self.check_place(page)
        is_paged = "page" in page
        if number == 1:
            self.name, self.key = page["keyId"], key_number(page)
            self.open(member(page, "anchor", dict) if is_paged else page, is_paged)
        items = member(page, "items", list)
        leases = member(page, "leases", list) if "leases" in page else []
        self.pages, self.has_more = number, is_paged and text_or_null(page, "nextCursor") is not None
        if is_paged:
            link = member(page, "size", int), bytes_of(member(page, "previous", str), 32)
            require(
                link == (self.size, self.digest),
                f"page {number} is of another proof, or the page before it was changed",
            )
            require(number == 1 or "anchor" not in page, f"page {number} must not have an anchor")
            require(items or leases or not self.has_more, f"page {number} has no events")
        self.digest = sha(self.digest, *map(self.add_item, items), *map(self.add_lease, leases))

    def check_place(self, page):
        """Returns the page's number, if it is the page that comes next."""
        name, expected = member(page, "keyId", str), self.pages + 1
        number = member(page, "page", int) if "page" in page else 1
        require(number > 0, "page must be at least 1")
        require(self.name in (None, name), f"page {number} is of another key")
        require(number >= expected, f"page {number} is repeated")
        require(self.has_more, f"page {number} follows the last page")
        require(
            number == expected,
            f"page {expected} is missing or out of order: found page {number} in its place",
        )
        return number

    def open(self, anchor, is_paged):
        """Verifies the checkpoint, seal, removal and range that all pages rest on."""
        note = member(anchor, "checkpoint", str)
        self.size, self.root, self.signed = self.demands.open(note, self.vkeys)
        require(self.demands.key_id in (None, self.name), f"this is a proof of another key, {self.name}")
        self.digest, self.with_uses = self.root, member(anchor, "withUses", bool)
        self.seal = seal = self.proved(member(anchor, "seal", dict))[0]
        require(seal.kind == HEADS_SEALED, "the seal is not a StreamHeadsSealed event")
        require(
            seal.until < seal.seq,
            f"event {seal.seq} seals the state at event {seal.until}, which is not before it",
        )
        self.check_recent()
        self.heads = [self.head(head, seal.keys, seal.root) for head in member(anchor["seal"], "heads", list)]
        self.own = self.heads if self.with_uses and [key for key, _, _ in self.heads] == [self.key] else []
        self.removal = self.check_removal(member(anchor, "removal", dict)) if "removal" in anchor else None
        # The seal is known to cover all events before this time.
        self.horizon = seal.time if seal.seq == seal.until + 1 else 0
        if "datedBy" in anchor["seal"]:
            self.open_date(member(anchor["seal"], "datedBy", dict))
        self.period, self.is_range = Period(), is_paged and "range" in anchor
        if self.is_range:
            self.open_range(member(anchor, "range", dict))
        self.history = KeyHistory(self.key, self.removal, self.period)
        for plan in member(anchor, "plans", list) if "plans" in anchor else []:
            self.add_plan(plan)

    def open_date(self, item: dict) -> None:
        """A seal may have been written long after the state that it describes."""
        entry, seq, _ = self.in_tree(item)
        numbers, _ = Message(entry).struct((1,), 0)  # it may be of any type
        require(numbers[0] == seq <= self.seal.until + 1, f"event {seq} is too late to date the seal")
        self.horizon = max(self.horizon, numbers[3])

    def seal_coverage(self) -> str:
        return f"its seal is only proved to cover the time before {time_of(self.horizon)}"

    def add_plan(self, document):
        plan, _, tip = self.head(member(document, "head", dict), self.seal.keys, self.seal.root)
        revision = last = 0
        for revision, item in enumerate(member(document, "items", list), 1):
            event, _ = self.proved(item)
            goes_on = event.type == "PlanSet" and plan_link(event) == (plan, revision) and event.seq > last
            require(goes_on, f"event {event.seq} does not match the previous event of its plan")
            last = event.seq
        is_whole = tip == (revision, last, 0) and plan not in self.plans
        require(is_whole, "the history of a plan is incomplete or repeated")
        self.plans[plan] = revision

    def open_range(self, document):
        require(self.with_uses, "the proof has a range of time, but no checks")
        self.period = Period(text_or_null(document, "since"), text_or_null(document, "until"))
        entry, seq, _ = self.in_tree(member(document, "horizon", dict))
        numbers, _ = Message(entry).struct((1,), 0)  # it may be of any type
        self.horizon = numbers[3]
        is_covered = all(end <= self.horizon for end in self.period.ends().values())
        require(is_covered and numbers[0] == seq == self.seal.until + 1, "the seal does not cover the range")

    def add_item(self, item):
        event, leaf = self.proved(item)
        if event.seq > self.seal.until:
            require(not self.is_range, f"event {event.seq} is newer than the seal of the range")
            self.sealed, self.later = self.sealed or self.history.seal(self.own), self.later + 1
        else:
            self.events, self.horizon = self.events + 1, max(self.horizon, event.time)
            if event.kind in (KEY_CREATED, KEY_CHANGED):
                _, settings = event.message.struct(event.body()[1], int(event.kind == KEY_CHANGED))
                if slug := event.message.text(settings, SETTINGS_PLAN):
                    self.named_plans.add(plan_id(event, slug))
        self.history.add(event, leaf)
        return leaf

    def add_lease(self, item):
        """Verifies that it is in the ledger. Only an export shows that no lease is missing."""
        event, leaf = self.proved(item)
        good = event.kind in QUOTA_LEASES and event.of_key == self.key
        require(good, f"event {event.seq} is not a lease of this key's quota")
        require(event.seq > self.last_lease, f"event {event.seq} is a lease that is repeated or out of order")
        self.last_lease = event.seq
        return leaf

    def head(self, document, keys, root):
        """The key, place, and tip of a head that was sealed."""
        key, place = key_number(document), member(document, "position", int)
        tip = tuple(member(document, name, int) for name in ("revision", "lastSeq", "total"))
        led_to = root_by_inclusion(place, keys, leaf_hash(tip_of(key, *tip)), hashes_of(document))
        require(led_to == root, "a key history in the proof does not match the seal")
        return key, place, tip

    def check_removal(self, item):
        event, _ = self.proved(item)
        removal = event.kind == DETAILS_REMOVED and Removal(bytes_of(item["entry"]), event.seq)
        good = removal and removal.details == 0 and removal.until <= event.seq
        require(good, f"event {event.seq} does not remove checks")
        require(self.seal.until + 1 >= removal.until, "the seal is older than the checks that were removed")
        return removal

    def check_recent(self):
        demands, seal = self.demands, self.seal
        sealed = time_of(seal.time)
        is_recent = demands.max_age is None or time.time() - seal.time / 1000 <= demands.max_age
        require(is_recent, f"the proof is older than --max-age: it was sealed at {sealed}")
        for path in demands.checkpoints:
            size, root = stated_tree(note_in(path))
            is_same = size != self.size or root == self.root
            require(is_same, f"the proof and {path} belong to different histories")
            require(
                seal.until + 1 >= size,
                f"the proof covers events only up to {seal.until}, but {path} has {size} events; "
                f"get a proof with covers={size - 1}",
            )

    def check_period(self, wanted):
        """Requires all checks of the wanted range. Nobody has signed the range that a proof states."""
        lacks = "the proof does not have all checks of the range: "
        require(self.with_uses, lacks + "it has only changes")
        is_within = self.period.since <= wanted.since and wanted.until <= self.period.until
        is_sealed = all(end <= self.horizon for end in wanted.ends().values())
        require(is_within and is_sealed, lacks + f"it covers only the time {self.covered()}")
        require(
            self.history.whole_since <= wanted.since,
            lacks + f"a rule has removed checks before event {self.history.whole_from}",
        )

    def covered(self):
        since = time_of(self.period.since) if "since" in self.period.ends() else "the key's creation"
        return f"from {since} until {time_of(min(self.period.until, self.horizon))}"

    def finish(self):
        """Compares the history with the seal, after the last page. Returns what is proved."""
        require(not self.has_more, f"the proof is incomplete: page {self.pages + 1} is missing")
        history, heads = self.history, self.heads
        shown = self.sealed or history.seal(self.own)
        if shown[0]:
            is_its = [key for key, _, _ in heads] == [self.key]
            require(is_its, "the proof does not contain the key's sealed state")
            tip, has_last_check = heads[0][2], self.with_uses and not history.is_past_period
            is_whole = tip == shown if has_last_check else tip[0] == shown[0]
            require(is_whole, "the history is incomplete: it does not match the key's sealed state")
        else:
            require(self.is_gap(heads, self.seal.keys), "the seal does not prove that the key did not exist")
        require(self.plans.keys() == self.named_plans, "the proof does not have exactly the key's plans")
        if self.demands.max_age is not None:
            is_recent = time.time() - self.horizon / 1000 <= self.demands.max_age
            problem = f"the proof can't be dated within --max-age: {self.seal_coverage()}"
            require(is_recent, f"{problem}; get a new one with --url or `keyledger audit prove`")
        if self.demands.period:
            self.check_period(self.demands.period)
        return f"{self.name}: {self.contents(shown[0])} up to event {self.extent()}; {self.signed}"

    def contents(self, changes):
        remaining = " remaining" if self.history.removed else ""
        if not changes:
            return "the key did not exist"
        if self.is_range:
            return (
                f"exactly {self.history.in_period}{remaining} checks {self.covered()} "
                f"(checks outside this range are not included), and {changes} changes"
            )
        if self.with_uses:
            return f"exactly {self.events}{remaining} events"
        return f"{changes} changes (checks are not included), sealed"

    def extent(self):
        history, removal = self.history, self.removal
        until = f"{self.seal.until}, sealed at {time_of(self.seal.time)}, in a ledger of {self.size} events"
        if self.seal.time - self.horizon > 1000:  # a seal is usually written within a second
            until += f"; {self.seal_coverage()}"
        if self.pages > 1:
            until += f"; {self.pages} pages"
        if self.later:
            until += f"; {self.later} newer events, which no seal covers yet"
        for account in sorted(history.accounts):
            until += f"; suspensions of its account {account} are in that account's proof"
        if self.plans:
            until += f"; all {sum(self.plans.values())} events of its plans"
        if history.newest:
            until += f"; last change: {history.newest}"
        if history.removed:
            until += (
                f"; {history.removed} checks before event {history.whole_from} are not shown: a rule has "
                f"removed details before {time_of(removal.before)[:10]} (event {removal.seq}); an archive of "
                "the ledger has them"
            )
        return until

    def is_gap(self, heads, keys):
        """Whether the heads stand around the key's place, and there is no room between them."""
        if len(heads) == 2:
            (before, place, _), (after, next_place, _) = heads
            return before < self.key < after and next_place == place + 1
        if len(heads) == 1:
            ((other, place, _),) = heads
            return self.key < other and place == 0 or other < self.key and place == keys - 1
        return not heads and keys == 0


class ReviewReport(Proof):
    """Derives every value of an access review's report from its receipts, and compares them."""

    def __init__(self, head, vkeys, demands):
        require(head.get("name") == "review", "this is not a proof: only the report `review` has receipts")
        self.size, self.root, self.signed = demands.open(member(head, "checkpoint", str), vkeys)
        review, self.names, rules = None, {}, []
        for event, _ in self.events_of(head):
            try:
                if review and review.closed and rule_of(event):
                    rules.append(event)
                elif review:
                    review.add(event)
                elif event.type == "KeyCreated" or event.type == "KeyChanged" and event.body()[0][0] & 1:
                    require(event.stream not in self.names, "names a person a second time")
                    self.names[event.stream] = event.disclosed.get("name")
                else:
                    review = Review(event)
            except Wrong as wrong:
                raise Wrong(f"event {event.seq} {wrong}") from None
        require(review and review.closed, "it is incomplete: receipts are missing")
        require(review.is_signed, "the review was cancelled")
        review.check_root()
        self.review, self.facts = review, self.facts_of(review)
        require([event.seq for event in rules] == review.rules, "its receipts are not those of the review's rules")
        if rules:
            self.facts |= {"rulesAsOf": rules[-1].seq, "rules": [rule for event in rules for rule in rules_in(event)]}
        given = {name: head[name] for name in ("name", "checkpoint", "receipts")}
        self.compare("the report's head", head, given | {"review": self.facts})

    def events_of(self, document):
        for receipt in member(document, "receipts", list):
            values = member(receipt, "disclosed", list)
            event, leaf = self.proved(receipt)
            event.disclosed = {value["name"]: value["value"] for value in values}
            yield event, leaf

    def compare(self, what, shown, proved):
        for name, value in proved.items():
            if type(value) is type(shown.get(name)) is dict:
                self.compare(what, shown[name], value)
            is_same = name in shown and type(shown[name]) is type(value) and shown[name] == value
            require(is_same, f"{what} does not match its receipts in `{name}`")
        require(len(shown) == len(proved), f"{what} has a field that its receipts don't prove")

    def party_of(self, event):
        numbers, _ = event.message.struct((1,), 0)
        if not numbers[5] >> 40 & 0xFF:  # the server acted
            return None
        identity, origin = identity_of(event)
        return {
            "id": id_text("key_", identity or numbers[8:10]),
            "kind": PARTY_KINDS.get(origin, "key"),
            "name": self.names.get(identity),
        }

    def facts_of(self, review):
        return {
            "id": id_text("rev_", review.id),
            "workspace": review.workspace.decode(),
            "name": review.name.decode(),
            "environment": review.environment.decode() or None,
            "scope": review.scope.decode() or None,
            "dueAt": time_of(review.due),
            "asOf": review.as_of,
            "root": base64.b64encode(review.root).decode(),
            "counts": review.counts,
            "openedAt": time_of(review.opened.time),
            "openedBy": self.party_of(review.opened),
            "signedAt": time_of(review.closed.time),
            "signedBy": self.party_of(review.closed),
            "reason": review.closed.disclosed.get("reason"),
        }

    def history_of(self, key, name, item):
        """The key after the item's receipts, and the last of their events."""
        terms, previous, event = KeyTerms(), b"", None
        for event, leaf in self.events_of(item):
            found = event.stream, event.revision, event.previous, event.message.text(event.pointers, 0)
            goes_on = found == (key, terms.revision + 1, previous, self.review.workspace)
            goes_on = goes_on and (event.type == "KeyCreated") == (event.revision == 1)
            require(goes_on, f"event {event.seq} is not the next event of {name}")
            terms.add(event, event.disclosed)
            previous = leaf
        return terms, event

    def check_item(self, key, item):
        review, name = self.review, id_text("key_", key)
        terms, last = self.history_of(key, name, item)
        revision, _, decided = review.decided.get(key, (terms.revision, True, last))
        is_kept = review.outcome(key) == "keep"
        is_whole = terms.revision == revision if is_kept else terms.is_revoked
        require(last and is_whole, f"the receipts of {name} do not end with its decision")
        deadline = decided if is_kept else review.closed
        require(last.seq < deadline.seq, f"event {last.seq} is too late to count for the review")
        proved = {
            "keyId": name,
            "kind": PARTY_KINDS.get(terms.origin, "key"),
            "name": terms.name,
            "owner": terms.owner,
            "environment": terms.environment.decode(),
            "scopes": [scope.decode() for scope in terms.scopes],
            "expiresAt": None if terms.expiry is None else time_of(terms.expiry),
            "resource": terms.resource and dict(zip(("kind", "id"), map(bytes.decode, terms.resource))),
            "createdAt": time_of(terms.created),
            "listedRevision": review.listed[key],
            "revision": revision,
            "decision": review.outcome(key),
            "decidedBy": self.party_of(decided),
            "decidedAt": time_of(decided.time),
            "reason": decided.disclosed.get("reason"),
            "receipts": item["receipts"],
        }
        self.compare(name, item, proved | effective_in(decided))

    def verdict(self):
        facts, counts, signer = self.facts, self.review.counts, self.facts["signedBy"]
        keys = ", ".join(f"{name} {facts[name]}" for name in ("workspace", "environment", "scope") if facts[name])
        name = f" ({signer['name']})" if signer["name"] else ""
        lacks_rules = facts["workspace"] == "system" and "rules" not in facts
        roles = "it covers no sign-on rules: roles are those of the last sign-in; " * lacks_rules
        return printable(
            f"review {facts['id']} of {keys}: its {counts['total']} keys as of event {facts['asOf']} were all "
            f"decided: {counts['kept']} kept, {counts['revoked']} revoked, {counts['alreadyRevoked']} already "
            f"revoked; signed at {facts['signedAt']} by {signer['id']}{name}; "
            f"{roles}only an export proves that the list left out no key"
        )


def verify_review(first, rest, vkeys, demands):
    """A report is one JSON document, or one each for its head, its items and their count."""
    if demands.witnesses or demands.period or demands.of_proofs():
        raise Misuse("only --key can be used with a report")
    report = ReviewReport(member(first, "report", dict), vkeys, demands)
    malformed = "the report is incomplete, or has more than its head, items and count"
    if len(first) > 1:
        require(len(first) == 3, malformed)
        rest = itertools.chain(member(first, "items", list), [{"count": first.get("count")}], rest)
    for key in report.review.listed:
        item = next(rest, None)
        require(type(item) is dict and "receipts" in item, malformed)
        report.check_item(key, item)
    require(list(itertools.islice(rest, 2)) == [{"count": report.review.count}], malformed)
    return f"{report.verdict()}; {report.signed}"


DECODER = json.JSONDecoder(object_pairs_hook=object_of, parse_int=number_of)
BLANKS = re.compile("[ \t\r\n\ufeff]*")  # files that were joined may each begin with a byte-order mark


def documents_in(file):
    """Yields the JSON documents of a text file, and holds at most PAGE_BYTES characters of it."""
    text, at, line, column = "", 0, 0, 0  # `line` and `column` count what came before `text`
    while True:
        at = BLANKS.match(text, at).end()
        try:
            document, at = DECODER.raw_decode(text, at)
        except RecursionError:
            raise Wrong("the JSON is nested too deeply") from None
        except json.JSONDecodeError as wrong:
            place = f"line {line + wrong.lineno}, column {wrong.colno + column * (wrong.lineno == 1)}"
        else:
            yield document
            del document
            continue
        breaks = text.count("\n", 0, at)
        line, column = line + breaks, at - text.rfind("\n", 0, at) - 1 + column * (breaks == 0)
        text, at = text[at:], 0
        room = PAGE_BYTES - len(text)
        require(room, f"not valid JSON at {place}, or a page has more than {PAGE_BYTES >> 20} MiB")
        # A page on one line is parsed once. For a page of many lines, doubling keeps the tries few.
        more = file.read(min(len(text), room))
        more += file.readline(room - len(more))
        if not more:
            require(not text, f"not valid JSON at {place}: the file is damaged or cut off")
            return
        text += more


class Server:
    """Fetches the pages of a proof. It follows no redirect, which would pass the admin key on."""

    ATTEMPTS = 30

    def __init__(self, url, token):
        self.url, self.token = urllib.parse.urlsplit(url), token.strip()
        is_http = self.url.scheme in ("http", "https") and self.url.hostname
        require(is_http, "--url must begin with http:// or https://")
        require(re.fullmatch("[!-~]+", self.token), "--url needs an admin key in KEYLEDGER_TOKEN")

    def send(self, target, at_least=None):
        import http.client  # loading it takes longer than verifying most files

        kind = http.client.HTTPSConnection if self.url.scheme == "https" else http.client.HTTPConnection
        headers = {"Authorization": f"Bearer {self.token}"}
        if at_least is not None:
            headers["X-Ledger-At-Least"] = at_least
        try:
            with contextlib.closing(kind(self.url.netloc, timeout=60)) as connection:
                connection.request("GET", self.url.path.rstrip("/") + target, headers=headers)
                response = connection.getresponse()
                body = response.read(PAGE_BYTES)
        except (OSError, http.client.HTTPException) as error:
            raise Unavailable(f"the request failed: {error}") from None
        if response.length:
            raise Unavailable("the response was cut off")
        return response, body

    def get(self, target, at_least=None):
        for _ in range(self.ATTEMPTS):
            response, body = self.send(target, at_least)
            if response.status == 200:
                return response, body
            if response.status not in (202, 429, 503):
                break
            wait = response.getheader("Retry-After", "")
            time.sleep(min(int(wait), 60) if wait.isdecimal() else 1)
        raise Unavailable(f"the server answered {response.status}: {body[:500].decode(errors='replace')!r}")

    def pages(self, demands, limit):
        always = {"proof": "true"} | ({} if limit is None else {"limit": limit})
        ends = demands.period.ends() if demands.period else {}
        query = {name: time_of(end) for name, end in ends.items()}
        query |= {"uses": "true", "covers": self.get("/v1/me")[0].getheader("X-Ledger-Seq", "0")}
        while True:
            # A node that lags behind would refuse `covers`, unless it is told to wait for that event.
            target = f"/v1/keys/{demands.key_id}/events?{urllib.parse.urlencode(always | query)}"
            _, body = self.get(target, query.get("covers"))
            with decoded(io.BytesIO(body)) as text:
                page = next(documents_in(text), None)
            yield page
            if "cursor" not in query:
                anchor = page["anchor"] if "page" in page else page
                is_as_asked = anchor["withUses"] and (ends or "range" not in anchor)
                require(is_as_asked, "the server sent a proof without all the checks that were asked for")
            if page.get("nextCursor") is None:
                return
            query = {"cursor": page["nextCursor"]}


class Progress:
    """Reports on standard error: in place on a terminal, and otherwise a line every few seconds."""

    def __init__(self):
        self.width, self.shown = 0, time.monotonic()

    def show(self, text):
        if sys.stderr.isatty():
            print(f"\r{text}", end="", file=sys.stderr, flush=True)
            self.width = len(text)
        elif time.monotonic() - self.shown >= 5:
            print(text, file=sys.stderr)
            self.shown = time.monotonic()

    def close(self):
        if self.width:
            print(f"\r{' ' * self.width}\r", end="", file=sys.stderr, flush=True)


def verify_pages(pages, vkeys, demands):
    if demands.witnesses:
        raise Misuse("--witness can't be used with a proof of a key's history")
    proof = KeyProof(vkeys, demands)
    with contextlib.closing(Progress()) as progress:
        for page in pages:
            proof.add(page)
            if proof.has_more:
                progress.show(f"verifying: page {proof.pages}, {proof.events + proof.later} events so far")
    return proof.finish()


def verify_bundle(text, vkeys, demands):
    """Verifies a proof that a program has in memory."""
    return verify_pages(documents_in(io.StringIO(text)), vkeys, demands)


def verify_file(path, vkeys, demands, encoding=None):
    with decoded(opened(path), encoding, "save the file as UTF-8, or use --encoding") as file:
        text = file.read(RECEIPT_BYTES + 1)
        if text.lstrip().startswith("{"):
            file.seek(0)
            documents = documents_in(file)
            first = [next(documents)]
            if "report" in first[0]:
                return verify_review(first.pop(), documents, vkeys, demands)
            # Taking the page out of the list frees it before the others are read.
            return verify_pages(itertools.chain(map(first.pop, [0]), documents), vkeys, demands)
    require(text.strip(), "the file is empty")
    require(not text.lstrip().startswith("["), "write a proof's pages one after the other, not as a JSON array")
    if demands.period:
        raise Misuse("--since and --until can't be used with a receipt")
    if demands.of_proofs():
        raise Misuse("--id, --max-age and --checkpoint can't be used with a receipt, which is valid forever")
    require(
        "c2sp.org/tlog-proof" in text,
        "this is not a receipt, nor a proof of a key's history, which has JSON objects with nothing around them",
    )
    return verify_receipt(text, vkeys, demands)


def with_times_attached(arguments):
    """Turns `--since -30d` into `--since=-30d`, because argparse would take -30d for a flag."""
    attached = []
    for argument in arguments:
        if attached and attached[-1] in ("--since", "--until"):
            attached[-1] += f"={argument}"
        else:
            attached.append(argument)
    return attached


def main(arguments):
    # Only on its own, so that a file named -h can't turn a verification into exit code 0.
    if arguments in (["--help"], ["-h"]):
        print(__doc__)
        return 0
    parser = argparse.ArgumentParser(usage=__doc__, add_help=False, allow_abbrev=False)
    parser.add_argument("paths", nargs="*", type=pathlib.Path)
    parser.add_argument("--key", action="append", default=[])
    parser.add_argument("--checkpoint", action="append", default=[], type=pathlib.Path)
    parser.add_argument("--archive", type=pathlib.Path)
    parser.add_argument("--encoding")
    parser.add_argument("--witness", action="append", default=[])
    parser.add_argument("--quorum", type=int)
    parser.add_argument("--id")
    parser.add_argument("--max-age")
    parser.add_argument("--since")
    parser.add_argument("--until")
    parser.add_argument("--url")
    parser.add_argument("--limit", type=int)
    given = parser.parse_intermixed_args(with_times_attached(arguments))
    if bool(given.paths) == bool(given.url):
        parser.error("give either an export directory, files, or --url")
    if given.url and not given.id:
        parser.error("--url needs --id")
    if given.limit is not None and not given.url:
        parser.error("--limit needs --url")
    has_period = (given.since, given.until) != (None, None)
    given.key = [key for text in given.key for key in keys_of(text) or [text]]
    directories = [path for path in given.paths if path.is_dir()]
    if directories and len(given.paths) > 1:
        parser.error("give one export directory and nothing else")
    of_files = [given.witness, given.id, given.max_age, given.quorum is not None, has_period]
    if directories and any(of_files):
        parser.error("--witness, --quorum, --id, --max-age, --since and --until can't be used with an export")
    if given.archive and (directories or given.url):
        parser.error("--archive is only for a saved receipt, proof or review")
    if given.encoding is not None:
        if directories or given.url:
            parser.error("--encoding is only for a saved receipt, proof or review")
        try:
            io.TextIOWrapper(io.BytesIO(), given.encoding)
        except LookupError:
            parser.error("--encoding must be the name of a codec of Python, such as windows-1252")
    if directories:
        print("verified:", verify_export(directories[0], given.key, given.checkpoint))
        return 0
    if not given.key:
        parser.error("receipts and proofs need --key")
    try:
        since, until = absolute_time(given.since, "--since"), absolute_time(given.until, "--until")
        period = Period(since, until, "--") if has_period else None
        demands = Demands(given.id, given.max_age, given.checkpoint, given.witness, given.quorum, period)
        demands.archive = given.archive
        server = given.url and Server(given.url, os.environ.get("KEYLEDGER_TOKEN", ""))
    except ValueError as wrong:
        parser.error(said(wrong))
    if server and period and any(end > time.time() * 1000 for end in period.ends().values()):
        parser.error("--since and --until must not be in the future; leave out --until to include today")
    for path in given.paths or [given.url]:
        try:
            if server:
                proved = verify_pages(server.pages(demands, given.limit), given.key, demands)
            else:
                proved = verify_file(path, given.key, demands, given.encoding)
            print(f"verified: {path}:", proved)
        except Misuse as wrong:
            parser.error(f"{path}: {wrong}")
        except Exception as wrong:
            raise Wrong(said_of(path, wrong)) from wrong
    return 0


def run(arguments):
    """Returns the exit code."""
    try:
        return main(arguments)
    except Exception as wrong:
        print(f"failed: {printable(said(wrong))}", file=sys.stderr)
        return 1 if isinstance(wrong.__cause__ or wrong, (Newer, Unavailable, MemoryError)) else 6


if __name__ == "__main__":
    sys.exit(run(sys.argv[1:]))
