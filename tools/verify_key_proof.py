"""What verify_export.py does with files: receipts (C2SP tlog-proof), and proofs of a key's history.

A proof (GET /v1/keys/{id}/events?proof=true) holds the key's events, each with its way to the signed
root, and an event that has sealed the heads of all keys: the root of a tree over (key id, revision,
last seq, uses counted), a leaf a key, in their order. The key's own head shows that nothing was left
out up to that event; two heads that stand next to each other show that there is no key between them.
Names, owners and the like are in an event only as SHA-256(salt || value): the proof discloses them.
Where a rule has removed old checks, the proof has the event that says so, and their number.
Whether a seal is true, only an export and `keyledger audit watch` show.
"""

import base64
import json
import re
import time

from verify_export import (
    COSIGNATURE,
    HEADS_SEALED,
    KEYS_USED,
    NOTE,
    QUOTA_LEASES,
    SIZE,
    Event,
    Message,
    Misuse,
    Wrong,
    as_signed,
    bytes_of,
    checkpoint_in,
    is_signed,
    key_of,
    leaf_hash,
    open_checkpoint,
    read,
    require,
    sha,
    text_of,
    time_of,
    tip_of,
)

FILE_BYTES, RECEIPT_BYTES = 64 * 1024 * 1024, 512 * 1024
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


class Demands:
    """What a file must satisfy beside being true."""

    def __init__(self, key_id=None, max_age=None, checkpoints=(), witnesses=(), quorum=None):
        self.key_id, self.checkpoints, self.max_age = key_id, checkpoints, None
        require(not key_id or KEY_ID.fullmatch(key_id), f"--id: {key_id!r} is not a key ID")
        if max_age:
            parts = re.fullmatch("([0-9]{1,9})([smhd])", max_age)
            require(parts, "--max-age must be a duration, such as 1h")
            self.max_age = int(parts[1]) * {"s": 1, "m": 60, "h": 3600, "d": 86400}[parts[2]]
        self.witnesses = [key_of(vkey, COSIGNATURE) for vkey in witnesses]
        self.quorum = len(witnesses) if quorum is None else quorum
        require(0 <= self.quorum <= len(witnesses), "--quorum must be a number, at most that of --witness")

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
    size, root, _ = open_checkpoint(parts[4], vkeys)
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
BODY, ROW_ADDRESS = 6, 2
KEY_CREATED, KEY_CHANGED, DETAILS_REMOVED = 2, 4, 23
TYPES = dict(enumerate(
    ["KeyCreated", "KeyScoped", "KeyChanged", "KeyRotated", "KeySuspended", "KeyResumed", "KeyRevoked"], 2
)) | {30: "KeyCredited"}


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

    def __init__(self, key, removal=None):
        self.key, self.revision, self.last, self.total, self.leaf = key, 0, 0, 0, b""
        self.newest = ""
        self.removal, self.removed, self.whole_from = removal, 0, 0

    def take_up(self, total, last):
        """What the key had come to at its last removed check. Asked once: what does not follow after that
        was left out."""
        removal, self.removal = self.removal, None
        if removal and total > self.total and (last == self.last or self.last < last < removal.until):
            self.removed, self.whole_from = total - self.total, max(removal.until, last)
            self.total, self.last = total, last

    def seal(self, heads):
        """What it has come to at the seal. If no check is left that tells it, the key's head there does."""
        for _, _, (_, last, total) in heads:
            self.take_up(total, last)
        return self.tip()

    def add(self, event, leaf):
        seq, before = event.seq, self.last  # all rows of an event name the event before it
        if event.stream == self.key:
            goes_on = event.revision == self.revision + 1 and event.previous == self.leaf
            require(goes_on, f"event {seq} does not match the key's previous event")
            self.revision, self.last, self.leaf = event.revision, seq, leaf
            self.newest = f"{TYPES.get(event.kind, 'an event')} at {time_of(event.time)} (event {seq})"
        for key, count, total, previous in event.uses:
            if key == self.key:
                if self.removal and seq >= self.removal.until and total >= count:
                    self.take_up(total - count, previous)
                    before = self.last
                goes_on = previous == before and total == self.total + count
                require(goes_on, f"event {seq} does not match the key's previous checks")
                self.total, self.last = total, seq
        speaks = self.last == seq and (before < seq or seq == 0)
        require(speaks, f"event {seq} does not concern this key")

    def tip(self):
        return self.revision, self.last, self.total


class Bundle:
    """A proof of a key's history, whose checkpoint is good."""

    def __init__(self, document, vkeys):
        self.size, self.root, _ = open_checkpoint(member(document, "checkpoint", str), vkeys)
        self.items = member(document, "items", list)
        self.seal = member(document, "seal", dict)
        self.with_uses = member(document, "withUses", bool)
        self.leases = member(document, "leases", list) if "leases" in document else []
        self.removal = member(document, "removal", dict) if "removal" in document else None
        self.name, self.key = member(document, "keyId", str), key_number(document)

    def proved(self, item):
        """An event that stands in the tree, and its leaf hash."""
        entry, seq = bytes_of(member(item, "entry", str)), member(item, "seq", int)
        led_to = root_by_inclusion(seq, self.size, leaf_hash(entry), hashes_of(item))
        require(led_to == self.root, f"event {seq} is not in the tree")
        event = Event(entry)
        require(event.seq == seq, f"event {seq} contains the wrong seq, {event.seq}")
        check_disclosed(item, event, entry)
        return event, leaf_hash(entry)

    def head(self, document, keys, root):
        """The key, place, and tip of a head that was sealed."""
        key, place = key_number(document), member(document, "position", int)
        tip = tuple(member(document, name, int) for name in ("revision", "lastSeq", "total"))
        led_to = root_by_inclusion(place, keys, leaf_hash(tip_of(key, *tip)), hashes_of(document))
        require(led_to == root, "a key history in the proof does not match the seal")
        return key, place, tip

    def check_leases(self):
        """That each is in the ledger. Only an export shows that none is missing."""
        for item in self.leases:
            event, _ = self.proved(item)
            good = event.kind in QUOTA_LEASES and event.of_key == self.key
            require(good, f"event {event.seq} is not a lease of this key's quota")

    def check_removal(self, sealed):
        if not self.removal:
            return None
        event, _ = self.proved(self.removal)
        removal = event.kind == DETAILS_REMOVED and Removal(bytes_of(self.removal["entry"]), event.seq)
        good = removal and removal.details == 0 and removal.until <= event.seq
        require(good, f"event {event.seq} does not remove checks")
        require(sealed + 1 >= removal.until, "the seal is older than the checks that were removed")
        return removal

    def check_recent(self, demands, seal, vkeys):
        sealed = time_of(seal.time)
        is_recent = demands.max_age is None or time.time() - seal.time / 1000 <= demands.max_age
        require(is_recent, f"the proof is older than --max-age: it was sealed at {sealed}")
        for path in demands.checkpoints:
            size, root, _ = checkpoint_in(path, vkeys)
            is_same = size != self.size or root == self.root
            require(is_same, f"the proof and {path} belong to different histories")
            require(
                seal.until + 1 >= size,
                f"the proof covers events only up to {seal.until}, but {path} has {size} events; "
                f"get a proof with covers={size - 1}",
            )

    def verify(self, demands, vkeys):
        is_its = demands.key_id in (None, self.name)
        require(is_its, f"this is a proof of another key, {self.name}")
        seal, _ = self.proved(self.seal)
        require(seal.kind == HEADS_SEALED, "the seal is not a StreamHeadsSealed event")
        keys, until, root = seal.keys, seal.until, seal.root
        require(until < seal.seq, f"event {seal.seq} seals the state at event {until}, which is not before it")
        heads = [self.head(head, keys, root) for head in member(self.seal, "heads", list)]
        own = heads if self.with_uses and [key for key, _, _ in heads] == [self.key] else []
        removal = self.check_removal(until)
        history, sealed, later = KeyHistory(self.key, removal), None, 0
        for item in self.items:
            event, leaf = self.proved(item)
            if event.seq > until:
                sealed, later = sealed or history.seal(own), later + 1
            history.add(event, leaf)
        sealed = sealed or history.seal(own)
        self.check_leases()
        self.check_recent(demands, seal, vkeys)
        until = f"{until}, sealed at {time_of(seal.time)}, in a ledger of {self.size} events"
        if later:
            until += f"; {later} newer events, which no seal covers yet"
        if history.newest:
            until += f"; last change: {history.newest}"
        if history.removed:
            until += (
                f"; {history.removed} checks before event {history.whole_from} are not shown: a rule has "
                f"removed details before {time_of(removal.before)[:10]} (event {removal.seq}); an archive of "
                "the ledger has them"
            )
        if sealed[0]:
            count = f"{len(self.items) - later}{' remaining' if history.removed else ''}"
            return self.whole(heads, sealed, until, count)
        require(self.is_gap(heads, keys), "the seal does not prove that the key did not exist")
        return f"{self.name}: the key did not exist up to event {until}"

    def whole(self, heads, shown, until, count):
        require([key for key, _, _ in heads] == [self.key], "the proof does not contain the key's sealed state")
        tip = heads[0][2]
        is_whole = tip == shown if self.with_uses else tip[0] == shown[0]
        require(is_whole, "the history is incomplete: it does not match the key's sealed state")
        if self.with_uses:
            return f"{self.name}: exactly {count} events up to event {until}"
        return f"{self.name}: {count} changes (checks are not included), sealed up to event {until}"

    def is_gap(self, heads, keys):
        """Whether the heads stand around the key's place, and there is no room between them."""
        if len(heads) == 2:
            (before, place, _), (after, next_place, _) = heads
            return before < self.key < after and next_place == place + 1
        if len(heads) == 1:
            ((other, place, _),) = heads
            return self.key < other and place == 0 or other < self.key and place == keys - 1
        return not heads and keys == 0


def verify_bundle(text, vkeys, demands):
    try:
        document = json.loads(text, object_pairs_hook=object_of, parse_int=number_of)
    except json.JSONDecodeError as wrong:
        raise Wrong(f"not valid JSON at line {wrong.lineno}, column {wrong.colno}") from None
    except RecursionError:
        raise Wrong("the JSON is nested too deeply") from None
    if demands.witnesses:
        raise Misuse("--witness can't be used with a proof of a key's history")
    return Bundle(document, vkeys).verify(demands, vkeys)


def verify_file(path, vkeys, demands):
    text = text_of(read(path, FILE_BYTES))
    if text.lstrip().startswith("{"):
        return verify_bundle(text, vkeys, demands)
    if demands.of_proofs():
        raise Misuse("--id, --max-age and --checkpoint can't be used with a receipt, which is valid forever")
    return verify_receipt(text, vkeys, demands)
