"""Real S3 servers on loopback, and the program `age`."""

import atexit
import base64
import copy
import functools
import hashlib
import hmac
import http.client
import json
import secrets
import shutil
import subprocess
import tempfile
import time
import unittest
from contextlib import closing, suppress
from datetime import datetime
from pathlib import Path
from urllib.parse import quote, urlencode
from xml.etree import ElementTree

from harness.program import (
    PROGRAM_SECONDS,
    ROOT,
    Child,
    HarnessError,
    eventually,
    free_port,
    tool,
)
from harness.store_proxy import Answer, StoreProxy

BUCKET, REGION = "keyledger-test", "us-east-1"
KEY_ID, SECRET = "test-key", "test/secret+of-no-account"


def conda_program(packages: str, name: str) -> str:
    subprocess.run([ROOT / "tools/conda-tools", packages], check=True)
    return shutil.which(name, path=ROOT / "build" / packages / "bin") or name


class ObjectStore:
    """SeaweedFS with one bucket."""

    @classmethod
    @functools.cache
    def shared(cls) -> ObjectStore:
        return cls()

    def __init__(self) -> None:
        folder = Path(tempfile.mkdtemp(prefix="keyledger-store-"))
        atexit.register(shutil.rmtree, folder, ignore_errors=True)
        self.name, self.port = BUCKET, free_port()
        child = self.start(folder, {"HOME": str(folder), "TMPDIR": str(folder)})
        atexit.register(child.end)

        def is_ready() -> bool:
            if child.process.poll() is not None:
                raise HarnessError((folder / "log").read_text())
            with suppress(OSError):
                self.ask("PUT", "")
                return self.ask("PUT", "ready", b"ready").status == 200
            return False

        eventually(is_ready, 90, "the S3 server to store an object")

    def start(self, folder: Path, environment: dict[str, str]) -> Child:
        weed = conda_program("store", "weed")
        credentials = [{"accessKey": KEY_ID, "secretKey": SECRET}]
        user = {"name": "test", "credentials": credentials, "actions": ["Admin"]}
        (folder / "s3.json").write_text(json.dumps({"identities": [user]}))
        options = {
            "dir": folder,
            "ip": "127.0.0.1",
            "ip.bind": "127.0.0.1",
            "master.telemetry": "false",
            "master.peers": "none",
            "volume.minFreeSpace": 0,
            "volume.max": 100,
            "filer.localSocket": folder / "filer.sock",
            "s3.localSocket": folder / "s3.sock",
            "s3.config": folder / "s3.json",
            "s3.port.iceberg": 0,
        }
        for part in ("master", "volume", "filer", "s3"):
            options[f"{part}.port"] = self.port if part == "s3" else free_port()
            options[f"{part}.port.grpc"] = port = free_port()
            # SeaweedFS has no option for the place of these sockets, and leaves them behind.
            atexit.register(Path(f"/tmp/seaweedfs-{part}-grpc-{port}.sock").unlink, missing_ok=True)
        flags = [f"-{name}={value}" for name, value in options.items()]
        arguments = ["-logtostderr", "server", "-s3", *flags]
        environment["WEED_MASTER_VOLUME_GROWTH_COPY_1"] = "1"  # volumes for each new bucket
        return Child(arguments, folder / "log", environment, binary=weed, cwd=folder)

    def with_new_bucket(self, lockable: bool = False) -> ObjectStore:
        """For tests that change a bucket's configuration."""
        other = copy.copy(self)
        other.name = f"{BUCKET}-{secrets.token_hex(4)}"
        extra = {"x-amz-bucket-object-lock-enabled": "true"} if lockable else {}
        other.ask("PUT", "", extra=extra).success()
        return other

    def bucket(self, case: unittest.TestCase, prefix: str = "ledger") -> Bucket:
        """Returns a fresh prefix behind a proxy of its own, which ends with the test."""
        bucket = Bucket(self, f"{secrets.token_hex(4)}/{prefix}/")
        case.addCleanup(bucket.close)
        return bucket

    def forward(self, method: str, target: str, headers: dict[str, str], body: bytes) -> Answer:
        with closing(http.client.HTTPConnection("127.0.0.1", self.port, PROGRAM_SECONDS)) as link:
            link.request(method, target, body or None, headers)
            answer = link.getresponse()
            fields = {name.lower(): value for name, value in answer.getheaders()}
            return Answer(answer.status, fields, answer.read())

    def ask(
        self,
        method: str,
        key: str,
        body: bytes = b"",
        query: dict[str, str] | None = None,
        extra: dict[str, str] | None = None,
    ) -> Answer:
        """Signs and sends a request of the test's own."""
        path = quote(f"/{self.name}/{key}" if key else f"/{self.name}")
        parameters = urlencode(sorted((query or {}).items()), quote_via=quote)
        now, digest = (
            time.strftime("%Y%m%dT%H%M%SZ", time.gmtime()),
            hashlib.sha256(body).hexdigest(),
        )
        headers = {
            "content-md5": base64.b64encode(hashlib.md5(body).digest()).decode(),
            "host": f"127.0.0.1:{self.port}",
            "x-amz-content-sha256": digest,
            "x-amz-date": now,
        }
        headers = dict(sorted((headers | (extra or {})).items()))
        names, scope = ";".join(headers), f"{now[:8]}/{REGION}/s3/aws4_request"
        lines = [method, path, parameters, *map(":".join, headers.items()), "", names, digest]
        request = hashlib.sha256("\n".join(lines).encode()).hexdigest()
        mac = f"AWS4{SECRET}".encode()
        for part in (*scope.split("/"), f"AWS4-HMAC-SHA256\n{now}\n{scope}\n{request}"):
            mac = hmac.digest(mac, part.encode(), "sha256")
        headers["authorization"] = (
            f"AWS4-HMAC-SHA256 Credential={KEY_ID}/{scope}, "
            f"SignedHeaders={names}, Signature={mac.hex()}"
        )
        return self.forward(method, f"{path}?{parameters}", headers, body)


class Minio(ObjectStore):
    def start(self, folder: Path, environment: dict[str, str]) -> Child:
        minio = conda_program("minio", "minio")
        environment |= {
            "MINIO_ROOT_USER": KEY_ID,
            "MINIO_ROOT_PASSWORD": SECRET,
            "MINIO_BROWSER": "off",  # the console would listen on all addresses
            "MINIO_UPDATE": "off",
            "MINIO_CALLHOME_ENABLE": "off",
        }
        arguments = ["server", "--quiet", "--address", f"127.0.0.1:{self.port}", folder / "data"]
        return Child(arguments, folder / "log", environment, binary=minio, cwd=folder)


class Bucket(StoreProxy):
    """The program reaches `url` through the proxy. These methods go straight to the store."""

    @property
    def url(self) -> str:
        return f"s3://{self.store.name}/{self.prefix[:-1]}"

    @property
    def env(self) -> dict[str, str]:
        return {
            "AWS_ENDPOINT_URL": self.endpoint,
            "AWS_ACCESS_KEY_ID": KEY_ID,
            "AWS_SECRET_ACCESS_KEY": SECRET,
            "AWS_MAX_ATTEMPTS": "3",
        }

    def objects(self) -> dict[str, int]:
        """Returns the size of each object."""
        sizes, query = {}, {"list-type": "2", "prefix": self.prefix}
        while True:
            page = ElementTree.fromstring(self.store.ask("GET", "", query=query).success())
            for item in page.findall("{*}Contents"):
                name = item.findtext("{*}Key", "").removeprefix(self.prefix)
                sizes[name] = int(item.findtext("{*}Size", ""))
            if page.findtext("{*}IsTruncated") != "true":
                return sizes
            query["continuation-token"] = page.findtext("{*}NextContinuationToken", "")

    def versions(self) -> list[tuple[str, str]]:
        """Returns the name and ID of each version and delete marker."""
        query = {"versions": "", "prefix": self.prefix}
        page = ElementTree.fromstring(self.store.ask("GET", "", query=query).success())
        assert page.findtext("{*}IsTruncated") == "false"
        return sorted(
            (
                item.findtext("{*}Key", "").removeprefix(self.prefix),
                item.findtext("{*}VersionId", ""),
            )
            for item in page.findall("{*}Version") + page.findall("{*}DeleteMarker")
        )

    def set_versioning(self, status: str) -> None:
        xml = f"<VersioningConfiguration><Status>{status}</Status></VersioningConfiguration>"
        self.store.ask("PUT", "", xml.encode(), {"versioning": ""}).success()

    def lock_new_versions(self, mode: str, days: int = 1) -> None:
        rule = f"<DefaultRetention><Mode>{mode}</Mode><Days>{days}</Days></DefaultRetention>"
        xml = f"<ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule>{rule}</Rule>"
        xml = f"<ObjectLockConfiguration>{xml}</ObjectLockConfiguration>"
        self.store.ask("PUT", "", xml.encode(), {"object-lock": ""}).success()

    def set_legal_hold(self, name: str, version: str, status: str) -> None:
        xml = f"<LegalHold><Status>{status}</Status></LegalHold>"
        query = {"legal-hold": "", "versionId": version}
        self.store.ask("PUT", self.prefix + name, xml.encode(), query).success()

    def locked_until(self, name: str) -> datetime:
        xml = self.store.ask("GET", self.prefix + name, query={"retention": ""}).success()
        return datetime.fromisoformat(
            ElementTree.fromstring(xml).findtext("{*}RetainUntilDate", "")
        )

    def get(self, name: str) -> bytes:
        return self.store.ask("GET", self.prefix + name).success()

    def put(self, name: str, data: bytes) -> None:
        self.store.ask("PUT", self.prefix + name, data).success()

    def delete(self, name: str) -> None:
        self.store.ask("DELETE", self.prefix + name).success()


def run_age(program: str, *arguments: str | Path, data: bytes = b"") -> bytes:
    command = [tool(program, "age"), *arguments]
    result = subprocess.run(command, input=data, capture_output=True, check=False)
    if result.returncode != 0:
        raise HarnessError(result.stderr.decode())
    return result.stdout


def age_key(directory: Path) -> tuple[Path, str]:
    """Returns a new identity's file, and its recipient."""
    identity = directory / f"identity-{secrets.token_hex(4)}.txt"
    run_age("age-keygen", "-o", identity)
    return identity, run_age("age-keygen", "-y", identity).decode().strip()


def age_encrypt(data: bytes, recipient: str) -> bytes:
    return run_age("age", "--recipient", recipient, data=data)


def age_decrypt(data: bytes, identity: Path) -> bytes:
    return run_age("age", "--decrypt", "--identity", identity, data=data)
