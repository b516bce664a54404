"""The server is what http/openapi.yaml says that it is."""

import pathlib
import subprocess

from harness.budget import LONG, SEED, budget
from harness.cases import LedgerCase
from harness.program import PATIENCE, ROOT, run_program
from harness.receiver import ALLOW_LOOPBACK, Receiver

SECONDS = budget(300, 900) * PATIENCE
ENDS_KEYS = ":(rotate|revoke|suspend|close|offboard)$"
WEBHOOKS = "^/v1/webhooks"


class Description(LedgerCase):
    arguments = ALLOW_LOOPBACK

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.document = cls.anonymous.get("/openapi.json").json

    def resolved(self, schema):
        while "$ref" in schema:
            place, rest = schema["$ref"], {k: v for k, v in schema.items() if k != "$ref"}
            schema = self.document
            for name in place.removeprefix("#/").split("/"):
                schema = schema[name]
            schema = schema | rest
        return schema

    def may_be_null(self, schema):
        schema = self.resolved(schema)
        return "null" in schema.get("type", ()) or any(
            self.may_be_null(one) for one in schema.get("oneOf", ())
        )

    def unsafe_members(self, schema):
        """Those that a Go client would send as null without being told to."""
        schema = self.resolved(schema)
        for name, member in schema.get("properties", {}).items():
            optional = name not in schema.get("required", ())
            if optional and self.may_be_null(member) and not member.get("x-omitempty"):
                yield name
            yield from (f"{name}/{inner}" for inner in self.unsafe_members(member))

    def test_a_patch_leaves_out_what_was_not_set(self):
        patched = 0
        for path, operations in self.document["paths"].items():
            for content in operations.get("patch", {}).get("requestBody", {}).get("content", {}):
                body = operations["patch"]["requestBody"]["content"][content]["schema"]
                self.assertEqual(list(self.unsafe_members(body)), [], path)
                patched += 1
        self.assertGreater(patched, 0)

    def members(self, schema):
        schema = self.resolved(schema)
        found = dict(schema.get("properties", {}))
        for part in schema.get("allOf", ()):
            found |= self.members(part)
        return found

    def test_notices_have_the_members_that_are_described(self):
        described = self.document["webhooks"]
        types = self.document["components"]["schemas"]["NoticeType"]["enum"]
        self.assertEqual(set(described), {*types, "ping"})
        with Receiver() as receiver:
            webhook = self.expect(self.root.post("/v1/webhooks", {"url": receiver.url}), 201)
            by_request = ["identity.break_glass_used", "review.overdue", "api_key.unused"]
            self.assertEqual(webhook["types"] + by_request, types)
            self.expect(self.root.post(f"/v1/webhooks/{webhook['id']}:test"))
            key = self.key(self.workspace(), expiresAt="2d", quota={"limit": 1, "window": "30d"})
            self.assertEqual(self.code(key.token), "valid")
            receiver.wait_for(4)  # created, expiring, and the quota at 80 and 100 %
            self.expect(self.root.patch(f"/v1/keys/{key.id}", {"name": "other"}))
            for verb in ("rotate", "suspend", "resume", "revoke"):
                self.expect(self.root.post(f"/v1/keys/{key.id}:{verb}", {}))
            receiver.wait_for(9)
            self.root.request("DELETE", f"/v1/webhooks/{webhook['id']}")
        # `used_after_end` would take a minute.
        missing = set(described) - {message.type for message in receiver.messages()}
        self.assertEqual(missing, {"api_key.used_after_end", *by_request})
        for message in receiver.messages():
            content = described[message.type]["post"]["requestBody"]["content"]
            members = self.members(content["application/json"]["schema"])
            self.assertEqual(members["type"]["enum"], [message.type])
            self.assertEqual(set(message.json), set(members), message.type)
            # Only a change by a person or workload has `identity`, and no key here is unused
            # or a customer's.
            expected = set(self.members(members["data"])) - {"identity", "suspendedFor", "customer"}
            expected -= {"limitName", "meter", "overage"}  # only for a customer's named quota
            self.assertEqual(set(message.json["data"]), expected)


class Schemathesis(LedgerCase):
    """Asks each operation for what the description allows, and for what it does not."""

    arguments = ALLOW_LOOPBACK

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        subprocess.run([ROOT / "tools" / "python-tools", "schemathesis"], check=True)
        case = cls("workspace")
        case.workspace(slug="acme", meters={"emails": {}})
        receiver = Receiver()
        cls.addClassCleanup(receiver.close)

        def webhook():
            body = {"url": receiver.url, "types": ["api_key.revoked"]}
            return case.expect(cls.root.post("/v1/webhooks", body), 201)["id"]

        account = {"name": "shared", "environment": "live"}
        account = case.expect(cls.root.post("/v1/workspaces/acme/accounts", account), 201)
        case.expect(
            cls.root.put("/v1/workspaces/acme/customers/cus_1", {"quota": {"limit": 9}}), 201
        )
        plan = case.expect(cls.root.post("/v1/workspaces/acme/plans", {"slug": "pinned"}), 201)
        cls.variables = {
            "KEYLEDGER_PLAN": plan["slug"],
            "KEYLEDGER_ACCOUNT": account["id"],
            "KEYLEDGER_RECEIVER": receiver.url,
            "KEYLEDGER_WEBHOOK": webhook(),
            "KEYLEDGER_WEBHOOK_TO_REMOVE": webhook(),
            "KEYLEDGER_KEY": case.key("acme", quota={"limit": 1000}).id,
            "KEYLEDGER_KEY_TO_REVOKE": case.key("acme").id,
        }

    def ask_as(self, token, *operations):
        here = pathlib.Path(__file__).parent
        ran = run_program(
            *("--no-color", "--config-file", here / "schemathesis.toml"),
            *("run", f"http://{self.server.host}:{self.server.port}/openapi.json"),
            *("--phases", "coverage", "--seed", SEED, "--continue-on-failure"),
            *("--header", f"Authorization: Bearer {token}", "--warnings", "off"),
            # Else it sends a second credential, and all is refused for that alone.
            *("--generation-with-security-parameters", "false"),
            *("--request-timeout", SECONDS),
            *operations,
            binary=ROOT / "build" / "schemathesis" / "bin" / "schemathesis",
            cwd=self.server.directory,
            environment={
                **self.variables,
                "PYTHONPATH": str(here.parent),
                "SCHEMATHESIS_HOOKS": "api.schemathesis_hooks",
                "KEYLEDGER_TEST_SEED": str(SEED),
                "KEYLEDGER_TEST_LONG": str(int(LONG)),
            },
            timeout=SECONDS,
        )
        self.assertEqual(ran.returncode, 0, ran.stdout + ran.stderr)

    def test_all_but_changes_of_keys(self):
        # A node that is added would be called at whatever address was made up.
        self.ask_as(
            self.server.root_token,
            *("--exclude-path-regex", f"{ENDS_KEYS}|{WEBHOOKS}"),
            *("--exclude-method", "PATCH", "--exclude-method", "PUT"),
            *("--exclude-operation-id", "addNode"),
        )

    def test_changes_of_keys(self):
        """By a caller that can't change its own key, and so not end the test."""
        caller = self.admin(["*"], resource={"kind": "workspace", "id": "acme"})
        self.ask_as(
            caller.token,
            *("--include-path-regex", ENDS_KEYS),
            *("--include-method", "PATCH", "--include-method", "PUT"),
            *("--exclude-path-regex", WEBHOOKS),
        )

    def test_webhooks(self):
        """schemathesis_hooks.py gives each of them the URL of the receiver."""
        self.ask_as(self.server.root_token, "--include-path-regex", WEBHOOKS)
        urls = {item["url"] for item in self.expect(self.root.get("/v1/webhooks"))["items"]}
        self.assertEqual(urls, {self.variables["KEYLEDGER_RECEIVER"].removesuffix("/hook")})
