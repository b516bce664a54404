"""Whether personal data is still in a data directory."""

import pathlib
import shutil
import subprocess
import tempfile

from harness.program import eventually, tool

PATH = "/v1/erasures"


def rows_of(directory):
    """All rows in the files of a RocksDB, older ones of a key too. Blocks are compressed."""
    dumped = subprocess.run(
        [tool("sst_dump", "rocksdb-tools"), f"--file={directory}", "--command=scan"],
        capture_output=True,
        timeout=120,
    )
    return dumped.stdout


def files_with(directory, words):
    """Where below it any of the words stands: in a file as it is, or in a row. No server has it."""
    texts = {}
    for path in sorted(pathlib.Path(directory).rglob("*")):
        if path.is_file():
            texts[path.name] = path.read_bytes()
        elif any(path.glob("*.sst")):
            texts[f"rows in {path.name}"] = rows_of(path)
    assert any(name.startswith("rows in") and text for name, text in texts.items())
    return [
        f"{name}: {word}" for name, text in texts.items() for word in words if word.encode() in text
    ]


def files_of_server_with(server, words):
    """The same for a server that runs, in a copy of its files as they were at one moment."""

    def copy_if_regular(source, target):
        if pathlib.Path(source).is_file():
            shutil.copy(source, target)

    with tempfile.TemporaryDirectory(dir=server.directory) as copy:
        with server.paused():
            shutil.copytree(server.data, copy, copy_function=copy_if_regular, dirs_exist_ok=True)
        return files_with(copy, words)


def finished(client, seq, deadline=60):
    """The erasure, once no node holds the data."""

    def look():
        answer = client.get(f"{PATH}/{seq}")
        return answer.json if answer.status == 200 and answer.json["finished"] else None

    return eventually(look, deadline, f"the end of erasure {seq}")
