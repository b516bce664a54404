"""Numbers, blanks and variables in the files of `apply`, and in the server's settings."""

import json
import re

from harness.program import run_program
from harness.terminal import USAGE

from apply.apply_case import UNCHANGED, ApplyCase


class Values(ApplyCase):
    def setUp(self):
        super().setUp()
        self.apply({"workspaces": [self.shop]})
        self.apply(self.plan("quota: {limit: 25000, window: month}"))

    def changes(self):
        return super().changes() + self.items("events?limit=1000&type=PlanSet,IdentitySet")

    def plan(self, fields):
        return f"plans:\n- workspace: {self.slug}\n  slug: pro\n  {fields}\n"

    def test_values_are_read_as_in_imports_and_flags(self):
        for written in ("25_000/month", "{limit: 2.5000E+04, window: Monthly, lease: no}"):
            text = self.plan(f"quota: {written}").replace("pro", "Pro")
            self.assertEqual(self.apply(text), UNCHANGED)
        for anchor, day in (("2026-03-17", 17), ("2026-03-17 03:00:00+00", 16), ("'15'", 15)):
            period = f"window: month, timeZone: America/Denver, anchor: {anchor}"
            self.apply(self.plan(f"quota: {{limit: 5, {period}}}"))
            self.assertEqual(self.root.get(f"{self.path}/plans/pro").json["quota"]["anchor"], day)
        self.apply({"workspaces": [self.shop | {"defaultPlan": "Pro", "maxKeyLifetime": "never"}]})
        self.assertEqual(self.root.get(self.path).json["defaultPlan"], "pro")

    def test_a_quota_that_never_refills_is_applied_once(self):
        self.apply(self.plan("quota: {limit: 5, window: never}"))
        self.assertIsNone(self.root.get(f"{self.path}/plans/pro").json["quota"]["window"])
        for written in ("{limit: 5, window: never}", "5/never", "{limit: 5, window: null}"):
            self.assertEqual(self.apply(self.plan(f"quota: {written}")), UNCHANGED)

    def test_an_overdraft_can_be_a_percentage_of_the_limit(self):
        self.apply(self.plan("quota: {overdraft: 0.5%, limit: 2.5E+04, window: month}"))
        self.assertEqual(self.root.get(f"{self.path}/plans/pro").json["quota"]["overdraft"], 125)
        self.refused(self.plan("quota: {limit: 10, overdraft: 101%}"), "not 0% to 100%")

    def test_a_number_with_two_readings_is_refused(self):
        for fields in (
            "quota: {limit: 10.000}",
            "quota: {limit: 5, overdraft: 10.000}",
            "rateLimit: 10,000/1s",
        ):
            self.refused(self.plan(fields), ":4: .*could mean 10000")
        self.refused('{"plans": [{"quota": {"limit": 10.000}}]}', "could mean 10000")
        self.refused(self.plan("quota: {limit: 1.5}"), "is not a whole number.\n")

    def test_a_blank_lifts_no_limit_but_null_does(self):
        self.refused(self.plan("quota:"), ":4: quota: This is blank. Give it a value.\n")
        self.refused("x-a: &a\n" + self.plan("quota: *a"), "quota: This is blank")
        for empty in ("''", "' '", "{}", "${QUOTA}", "'{{ all }}'", "'#N/A'"):
            self.refused(self.plan(f"quota: {empty}"), ":4: quota")
        self.assertIn("- quota", self.apply(self.plan("quota: null")))
        self.assertIn(UNCHANGED, self.apply(self.plan("quota:")))

    def test_a_blank_that_lifts_nothing_gets_the_default_and_a_warning(self):
        text = f"""
workspaces: [{{slug: a, name: A, prefix: a, maxKeyLifetime: , requireCustomer: ,
               environments: [{{name: a, tag: a, rateLimit: }}]}}]
plans: [{{workspace: a, slug: a, name: A, quota: }}]
edgeGroups: [{{name: a, workspaces: [a], disclose: }}]
webhooks: [{{name: a, url: '{self.receiver.url}', types: , headers: }}]
identity: {{url: 'http://127.0.0.1:1', sso: }}
"""
        for version in (text, text.replace("name: A", "name: B")):
            warned = re.findall(r"(\w+): warning: this is blank", self.apply(version))
            self.assertEqual(warned, re.findall(r"(\w+): [,}]", text))
        self.assertIn("sso: warning", self.cli("identity", "set", self.file("sso:\n")).stderr)
        self.apply(self.plan("quota: {limit: 10, overdraft: 1}"))
        self.assertIn("overdraft", self.apply(self.plan("quota: {limit: 10, overdraft: }")))

    def test_a_blank_lifts_no_protection_of_any_kind(self):
        def blanked(content):
            return "# YAML\n" + json.dumps(content).replace("null", "")

        live, test = ({"name": name, "tag": name, "rateLimit": None} for name in ("live", "test"))
        limits = {"maxKeyLifetime": "9d", "requireCustomer": True}
        shop = self.shop | limits | {"environments": [live | {"rateLimit": "5/1m"}, test]}
        hook = self.hook | {"headers": {"Authorization": "Bearer hush"}}
        self.apply({"workspaces": [shop], "webhooks": [hook]})
        for field in limits:
            self.refused(blanked({"workspaces": [shop | {field: None}]}), f"{field}: This is blank")
        self.refused(blanked({"workspaces": [shop | {"environments": [test, live]}]}), "This is")
        self.apply(blanked({"workspaces": [shop | {"environments": shop["environments"][::-1]}]}))
        self.refused(blanked({"webhooks": [hook | {"headers": None}]}), "headers: This is blank")
        self.cli("identity", "set", self.file("url: http://127.0.0.1:1\n"))
        result = self.cli("identity", "set", self.file("url:\n"), status=USAGE)
        self.assertIn("url: This is blank", result.stderr)
        self.refused({"webhooks": [self.hook | {"workspace": None}]}, "Give the workspace's slug")

    def test_a_variable_does_not_replace_a_credential(self):
        self.apply({"webhooks": [self.hook | {"headers": {"Authorization": "Bearer hush"}}]})
        for fields, pattern in (
            ({"headers": {"Authorization": "Bearer ${HOOK_TOKEN}"}}, "Authorization: Variables"),
            ({"headers": {"Authorization": "Bearer $HOOK_TOKEN"}}, "Authorization: Variables"),
            ({"headers": {"Authorization": "Bearer <your token>"}}, "credential .* is missing"),
            ({"headers": {"Authorization": "Bearer"}}, "credential .* is missing"),
            ({"basicAuth": {"username": "a", "password": "${hush}"}}, "password: Variables"),
            ({"url": self.hook["url"] + "/${PATH}"}, "url: Variables"),
        ):
            self.refused({"webhooks": [self.hook | fields]}, pattern)
        self.file("X-Token: ${hush}", "headers")
        self.refused({"webhooks": [self.hook | {"headersFile": "headers"}]}, "was not expanded")

    def test_a_variable_in_a_name_gets_a_warning(self):
        for name in ("${A}", "$NAME", "$(cat a)", "{{ .Values.a }}", "%NAME%", "<NAME>"):
            self.assertIn("name: warning", self.apply(self.plan(f"name: '{name}'")))
        self.assertNotIn("warning", self.apply(self.plan("name: $5 {a} 10%")))

    def test_a_variable_in_the_settings_or_as_a_pepper_is_refused(self):
        settings = self.file('data = "${STATE}/ledger"\n', "k.toml")
        checked = run_program("config", "check", "--config", settings)
        self.assertEqual(checked.returncode, 78)
        self.assertIn("k.toml:1:8: has a variable that was not expanded", checked.stderr)
        data = "--data", self.folder / "ledger"
        self.assertEqual(run_program("init", *data, "--origin", "$HOST").returncode, 78)
        self.assertEqual(run_program("init", *data).returncode, 0)
        pepper = "--import-pepper-file", self.file("${PEPPER}\n", "pepper")
        served = run_program("serve", *data, "--listen", "127.0.0.1:0", *pepper)
        self.assertIn("variable that was not expanded", served.stderr)
