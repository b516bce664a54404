"""Commands and doctor name the risky defaults that are in use, and still succeed."""

import json
import re
from typing import Any

from harness.program import run_program
from harness.terminal import TerminalCase


class Commands(TerminalCase):
    def assert_advises(self, command: str, advice: str, **named: Any) -> None:
        plain = self.cli(*command.split(), **named)
        explicit = self.cli(*command.split(), *advice.split(), **named)
        for flag in re.findall(r"--[a-z-]+", advice):
            self.assertIn(flag, plain.stderr)
            self.assertNotIn(flag, plain.stdout + explicit.stderr)

    def test_each_warning_ends_once_its_flag_is_given(self) -> None:
        slug = self.workspace()
        home = f"--workspace {slug}"
        self.cli(*f"customers set ada {home} --quota 100/month".split())
        key = self.key(slug, quota={"limit": 100})
        self.assert_advises("verify", f"{home} --environment live", text_in=key.token)
        self.assertIn(
            "--disclose", self.cli("edge-groups", "create", "us", "--workspaces", slug).stderr
        )
        for command, advice in (
            (f"customers portal ada {home}", "--scopes a:read --environments live --keys-max 5"),
            (f"statements list {home}", "--period last"),
            (f"keys charge {key.id} --cost 2", "--idempotency-key a"),
            (f"customers credit ada {home} --units 1", "--idempotency-key b"),
            ("events list --limit 1 -o ocsf", "--no-personal"),
            ("edge-groups rotate us", "--grace 0s"),
            ("retention set --details 90d", "--archive optional"),
            ("retention set --details forever --reads 90d", "--archive optional"),
        ):
            with self.subTest(command):
                self.assert_advises(command, advice)
        self.assertEqual(
            self.cli(*f"customers portal ada {home} --rights rotate".split()).stderr, ""
        )
        self.assertNotIn("warning", self.cli("verify", text_in="unknown", status=4).stderr)

    def test_the_dry_run_of_a_large_import_suggests_smaller_batches(self) -> None:
        key = {"name": "old", "environment": "live", "scopes": ["a:read"]}
        lines = (json.dumps(key | {"digest": f"sha256:{n:064x}"}) for n in range(1, 502))
        file = self.server.directory / "keys.ndjson"
        file.write_text("\n".join(lines))
        command = f"keys import {file} --workspace {self.workspace()} --dry-run"
        self.assert_advises(command, "--batch-size 500")

    def test_the_role_checker_only_checks_and_the_role_gateway_still_charges(self) -> None:
        roles = {role["name"]: role["scopes"] for role in self.many("identity", "roles")}
        self.assertEqual((roles["checker"], roles["gateway"]), (["keys:check"], ["keys:verify"]))
        person = self.one("people", "invite", "ada@example.com", "--role", "checker")
        self.assertEqual((person["role"], person["scopes"]), ("checker", ["keys:check"]))


class Doctor(TerminalCase):
    def warned(self, subject: str, token: str | None = None) -> list[str]:
        return re.findall(rf"(?m)^warn +{subject} +(\S+)", self.cli("doctor", token=token).stdout)

    def test_it_names_the_workspaces_whose_plans_are_unsafe(self) -> None:
        self.workspace(requireCustomer=False)
        lax, default = (self.workspace(requireCustomer=False) for _ in range(2))
        self.cli("plans", "create", "free", "--workspace", self.workspace())
        strict = self.workspace(requireCustomer=True, onStale="serve")
        for slug in (lax, default, strict):
            self.cli("plans", "create", "free", "--workspace", slug, "--quota", "100/month")
        self.cli("workspaces", "update", default, "--default-plan", "free")
        self.assertEqual((self.warned("customers"), self.warned("overdrafts")), ([lax], [strict]))
        bound = self.admin(["workspaces:read"], resource={"kind": "workspace", "id": lax})
        self.assertEqual(self.warned("customers", bound.token), [lax])
        weak = self.admin(["cluster:read"])
        self.assertIn("not all checked", self.cli("doctor", token=weak.token).stdout)

        self.cli("workspaces", "update", lax, "--require-customer", "true")
        self.cli("plans", "update", "free", "--workspace", strict, "--overdraft", "5")
        self.assertEqual(self.warned("(?:customers|overdrafts)"), [])

    def test_it_names_callers_whose_keys_may_be_too_wide(self) -> None:
        home = {"kind": "workspace", "id": self.workspace()}
        narrow = self.admin(["keys:check"], resource=home)
        gateway, portal = self.admin(["keys:verify"], resource=home), self.admin(["portal:write"])
        report = self.cli("doctor").stdout
        self.assertNotIn(narrow.id, report)
        self.assertRegex(report, f"{gateway.id} .*refund")
        self.assertRegex(report, f"warn .*{portal.id} .*every workspace")

    def test_a_stated_setting_gets_no_warning_even_with_its_default(self) -> None:
        stated = {
            "usage.detail": '"folded"',
            "shared_loopback": "false",
            "leaks.self_revocation": "true",
        }
        config = self.server.directory / "doctor.toml"
        for settings, expected in (({}, list(stated)), (stated, [])):
            config.write_text("".join(f"{name} = {value}\n" for name, value in settings.items()))
            report = self.cli("doctor", "--config", config).stdout
            self.assertEqual(re.findall(r"warn +defaults +(\S+)", report), expected)
        self.assertNotIn("usage.detail", run_program("doctor", "--data", self.server.data).stdout)
