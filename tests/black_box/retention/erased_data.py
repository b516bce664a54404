"""Whether personal data is still in a data directory."""

import pathlib
import re
import shutil
import tempfile

from harness.program import PATIENCE, eventually, run_command, tool

PATH = "/v1/erasures"


def rows_of(directory):
    """All rows in the files of a RocksDB, older ones of a key too. Blocks are compressed."""
    # As text, sst_dump would cut each row at its first zero byte.
    scan = ["--command=scan", "--output_hex"]
    dumped = run_command(
        [tool("sst_dump", "rocksdb-tools"), f"--file={directory}", *scan],
        capture_output=True,
        timeout=120 * PATIENCE,
    )
    rows = re.findall(r"^'(\w*)' seq:.* => (\w*)$", dumped.stdout.decode(), re.MULTILINE)
    return b"\n".join(bytes.fromhex(key + value) for key, value in rows)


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


class Traces:
    """Writes a person into every kind of record. `erasure` must remove all of `words`."""

    def __init__(self, server, root, workspace, receiver_url):
        self.root, self.home = root, f"/v1/workspaces/{workspace}"
        self.mail = "noor@traces.example"
        self.words = [self.mail]
        self.erasure = {"owner": self.mail, "keys": "revoke", "reason": f"{self.mail} asked"}
        self.write_own_records(server)
        self.write_records_of_others(server, workspace)
        self.write_webhook(receiver_url)

    def word(self, place):
        self.words.append(f"trace-of-{place}")
        return self.words[-1]

    def named(self, place):
        return f"{self.word(place)} {self.mail}"

    def ask(self, path, body, method="POST", client=None):
        headers = {"Idempotency-Key": f"{self.mail}-{len(self.words)}"}
        answer = (client or self.root).request(method, path, body, headers=headers)
        assert answer.status < 300, f"{path}: {answer}"
        return answer.json if answer.body else None

    def key(self, home, client=None, **fields):
        body = {"name": "key", "environment": "live", "scopes": []} | fields
        return self.ask(f"{home}/keys", body, client=client)

    def write_own_records(self, server):
        """These belong to the person without naming them."""
        body = {"name": self.word("account"), "metadata": {"phone": self.word("phone")}}
        body |= {"environment": "live", "quota": {"limit": 100}}
        account = self.ask(f"{self.home}/accounts", body)["id"]
        key = self.key(self.home, owner=self.mail, account=account, quota={"limit": 9})["key"]
        for kind, holder in (("plan", account), ("key", key["id"])):
            path = f"/v1/keys/{holder}"
            self.ask(f"{path}:credit", {"units": 5, "reason": self.word(f"{kind}-credit")})
            self.ask(f"{path}:charge", {"cost": 1, "reason": self.word(f"{kind}-charge")})
        system = "/v1/workspaces/system"
        environment = self.root.get(system).json["environments"][0]["name"]
        admin = self.key(system, owner=self.mail, scopes=["keys:read"], environment=environment)
        for client, person in (
            (server.client(admin["token"]), self.word("nickname")),
            (self.root, self.named("console")),
        ):
            assert client.post("/v1/sessions", {"person": person}).status == 201

    def write_records_of_others(self, server, workspace):
        session = {"owner": "employer", "person": self.mail}
        customer = server.client(self.ask(f"{self.home}/portal-sessions", session)["token"])
        self.others_key = self.key(f"/portal/{workspace}{self.home}", customer)["key"]["id"]
        path = f"/v1/keys/{self.others_key}"
        for contact in (self.named("metadata"), "nobody"):
            self.ask(path, {"metadata": {"contact": contact}, "name": self.named("name")}, "PATCH")
        self.ask(self.home, {"name": "Renamed", "reason": self.named("workspace")}, "PATCH")
        asked = f"{self.home}/keys?asOf={self.root.get(path).seq}&owner={self.mail}"
        assert self.root.get(asked).status == 200

    def write_webhook(self, url):
        body = {"url": f"{url}/{self.word('first-url')}", "types": ["api_key.resumed"]}
        self.erasure["webhook"] = self.ask("/v1/webhooks", body)["id"]
        path = f"/v1/webhooks/{self.erasure['webhook']}"
        self.ask(path, {"url": f"{url}/{self.word('second-url')}"}, "PATCH")
        self.ask(path, None, "DELETE")
