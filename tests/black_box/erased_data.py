"""Whether personal data is still in a data directory."""

import contextlib
import pathlib
import shutil
import subprocess

from harness import eventually

PATH = "/v1/erasures"
SST_DUMP = shutil.which("sst_dump")  # of Debian's rocksdb-tools


def rows_of(directory):
    """All rows in the files of a RocksDB, older ones of a key too. Blocks are compressed."""
    dumped = subprocess.run(
        [SST_DUMP, f"--file={directory}", "--command=scan"], capture_output=True, timeout=120
    )
    return dumped.stdout


def files_with(directory, words):
    """Where below it any of the words stands: in a file as it is, or in a row."""
    texts = {}
    for path in sorted(pathlib.Path(directory).rglob("*")):
        with contextlib.suppress(FileNotFoundError):  # the server has deleted it meanwhile
            if path.is_file():
                texts[path.name] = path.read_bytes()
            elif any(path.glob("*.sst")):
                texts[f"rows in {path.name}"] = rows_of(path)
    assert any(name.startswith("rows in") and text for name, text in texts.items())
    return [
        f"{name}: {word}" for name, text in texts.items() for word in words if word.encode() in text
    ]


def finished(client, seq, deadline=60):
    """The erasure, once no node holds the data."""

    def look():
        answer = client.get(f"{PATH}/{seq}")
        return answer.json if answer.status == 200 and answer.json["finished"] else None

    return eventually(look, deadline, f"the end of erasure {seq}")
