"""PostgreSQL with a copy of a ledger's events.

The client speaks the wire protocol itself, as client.Connection speaks HTTP, so that neither side
of the comparison pays for a driver.
"""

import pathlib
import socket
import struct
from collections.abc import Iterable

from client import Connection
from common import Failure
from rivals import ANSWER_SECONDS

PROTOCOL = 3 << 16
# The data is in memory, and compiling a short query takes longer than running it.
SETTINGS = """SET timezone = 'UTC'; SET random_page_cost = 1.1; SET jit = off;
    SET work_mem = '64MB'; SET default_toast_compression = lz4"""


def message(kind: bytes, body: bytes = b"") -> bytes:
    return kind + struct.pack("!i", len(body) + 4) + body


class Database:
    """One connection over TCP. Its queries return at most one value."""

    def __init__(self, port: int) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port), ANSWER_SECONDS)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input = self.socket.makefile("rb")
        self.prepared = 0
        self.ask(message(b"", struct.pack("!i", PROTOCOL) + b"user\0bench\0database\0postgres\0\0"))
        self.run(SETTINGS)

    def close(self) -> None:
        self.input.close()
        self.socket.close()

    def ask(self, request: bytes, last: bytes = b"Z") -> bytes:
        self.socket.sendall(request)
        value = b""
        while head := self.input.read(5):
            kind, size = struct.unpack("!ci", head)
            if kind == b"D":
                self.input.read(6)  # the number of columns, and the length of the only one
                value = self.input.read(size - 10)
                continue
            body = self.input.read(size - 4)
            if kind == b"E":
                raise Failure("PostgreSQL: " + body.replace(b"\0", b" ").decode())
            if kind == last:
                return value
        raise Failure("PostgreSQL closed the connection")

    def run(self, sql: str) -> str:
        return self.ask(message(b"Q", sql.encode() + b"\0")).decode()

    def prepare(self, sql: str) -> bytes:
        """Returns the request that executes it. Without parameters, it is planned only once."""
        self.prepared += 1
        name = b"s%d\0" % self.prepared
        self.ask(message(b"P", name + sql.encode() + bytes(3)) + message(b"S"))
        return message(b"B", b"\0" + name + bytes(6)) + message(b"E", bytes(5)) + message(b"S")

    def copy(self, table: str, lines: Iterable[bytes]) -> None:
        self.ask(message(b"Q", f"COPY {table} FROM STDIN\0".encode()), last=b"G")
        with self.socket.makefile("wb", 1 << 20) as output:
            for line in filter(None, lines):
                output.write(message(b"d", line.replace(b"\\", b"\\\\") + b"\n"))
        self.ask(message(b"c"))


def events_of(key: str) -> str:
    """A query for the numbers of a key's events, including those with its checks."""
    return f"""SELECT seq FROM events WHERE stream = '{key}'
        UNION SELECT seq FROM uses WHERE key = '{key}'"""


def load(database: Database, root: Connection, proved_key: str) -> None:
    """Copies all events, and the stored bytes of those in the proof, in one transaction."""
    database.run("BEGIN; CREATE TEMPORARY TABLE copied (event json)")
    database.copy("copied", root.lines("/v1/events", "application/x-ndjson"))
    database.run(pathlib.Path(__file__).with_name("schema.sql").read_text())
    seqs = database.run(f"SELECT string_agg(seq::text, ' ') FROM ({events_of(proved_key)}) e")
    entries = ((seq, root.ask("GET", f"/v1/ledger/entries/{seq}")) for seq in seqs.split())
    database.copy("entries", (f"{seq}\t\\x{entry.hex()}".encode() for seq, entry in entries))
    for statement in ("COMMIT", "VACUUM ANALYZE", "CHECKPOINT", SETTINGS):
        database.run(statement)
