"""A report that can't be read never looks like one in which nothing leaked."""

import bz2
import gzip
import hashlib
import json
import secrets

from harness.cases import random_part
from harness.terminal import ERROR, SUCCESS, TerminalCase

from terminal import scanner_reports as reports

REPORT = ("leaks", "report", "--yes")
FIND = ("tokens", "find", "--file")
REVOKE = ("tokens", "revoke", "--yes", "--file")


class Scanners(TerminalCase):
    def setUp(self):
        self.home = self.workspace()

    def read(self, command, content, status=SUCCESS):
        file = self.server.directory / "report"
        file.write_bytes(content if isinstance(content, bytes) else content.encode())
        return self.cli(*command, file, status=status)

    def test_clear_and_clean_reports_succeed_and_their_syntax_is_no_token(self):
        for layout in reports.MASKS:
            with self.subTest(layout.__name__):
                key = self.key(self.home)
                for command in (FIND, REPORT):
                    self.assertEqual(self.read(command, layout([])).stdout, "")
                    report = layout([key.token, "secret-of-another-service"])
                    items = self.read(command, report).stdout.splitlines()
                    self.assertEqual({key.id in item for item in items}, {True})
                self.assertEqual(self.code(key.token), "revoked")

    def test_a_masked_finding_fails_after_the_clear_ones_are_revoked(self):
        for layout, masks in reports.MASKS.items():
            for mask in masks:
                with self.subTest(layout.__name__, mask=mask.__name__):
                    key = self.key(self.home)
                    report = layout([mask(secrets.token_hex(20)), key.token])
                    self.assertIn("findings are masked", self.read(REPORT, report, ERROR).stderr)
                    self.assertEqual(self.code(key.token), "revoked")

    def test_keys_whose_hints_match_are_named_but_not_revoked(self):
        key = self.key(self.home)
        for command, text in (
            (REPORT, reports.gitleaks_json([reports.half_redacted(key.token)])),
            (FIND, reports.ggshield_text([reports.starred_middle(key.token)])),
            (REVOKE, f"export KEY={key.token[:40]}"),
        ):
            said = self.read(command, text, ERROR).stderr
            self.assertRegex(said, f"its hint matches .*{key.id}")
            self.assertNotIn(random_part(key.token)[:8], said)
        self.assertEqual(self.code(key.token), "valid")
        self.read(FIND, f"using {key.token[:20]}...\nsent {key.token}")

    def test_what_can_not_be_read_fails_with_its_cause(self):
        found = ["secret-of-another-service"]
        whole = reports.gitleaks_json(found)
        for content, cause in (
            (reports.detect_secrets(found), "lack their secrets"),
            ("::warning file=a,line=1,endLine=1::Found verified AWS result", "lack their secrets"),
            ("REDACTED\n", "masked"),
            ("9:00AM WRN leaks found: 2\n", "doesn't show"),
            (reports.gitlab([], "failure"), "scan failed"),
            ('{"errors": [{"description": "timeout"}], "total_incidents": 0}', "scan failed"),
            (whole[:-1], "cut off"),
            (reports.trufflehog(found)[:50], "cut off"),
            (reports.gitleaks_csv(found)[:85], "cut off"),
            (reports.gitleaks_junit(found)[:60], "cut off"),
            (gzip.compress(whole.encode()), "gzip"),
            (bz2.compress(whole.encode()), "bzip2"),
            (whole.encode("utf-16-le"), "binary"),
            ("scan\n".encode("utf-16") + 2 * found[0].encode(), "line 2 is not UTF-16LE"),
            (b"scan started\n" + whole.encode("utf-16"), "binary"),
        ):
            with self.subTest(content[:30]):
                said = self.read(REPORT, content, ERROR).stderr
                self.assertIn(cause, said)
                self.assertNotIn("found no tokens", said)

    def test_a_log_that_hides_its_passwords_is_no_report(self):
        log = "[INFO] run_all_tests...\n**********\nAuthorization: ***\npassword=[REDACTED]\n{\n"
        self.assertIn("found no tokens", self.read(REPORT, log).stderr)

    def test_a_document_without_tokens_fails_unless_it_is_a_known_clean_report(self):
        unknown = "not a known scanner's clean report"
        semgrep = '{"results":[{"check_id":"x","extra":{"lines":"requires login"}}],"errors":[]}'
        for content, cause in (
            (semgrep, "lack their secrets"),
            ('[{"number":1,"secret_type":"shop_key"}]', "lack their secrets"),
            ('{"message":"Bad credentials","status":"401"}', unknown),
            ('[]\n{"message":"rate limit"}', unknown),
            ('{"timestamp":1,"status":500}', unknown),
            ('{"hit":1}\n{"hit":2}', unknown),
            ('{"runs":[]}', unknown),
            ('{\n"files": [\n"production.env"\n]\n}', unknown),
            ("\n<html>\n<h1>502 Bad Gateway</h1>\n</html>", unknown),
            ("<testsuites>\n<failure>a key</failure>\n</testsuites>", unknown),
            ("file,line,kind\n.env,1,key\n", unknown),
            ("---\nfindings:\n- file: .env\n", unknown),
            ('{"results":[],"errors":[{"message":"bad rule"}]}', "scan failed"),
            ('{"level":"error","logger":"trufflehog","error":"no clone"}', "scan failed"),
            ('{"verified_secrets":0,"unverified_secrets":2}', "doesn't show"),
            ("9:00AM FTL unable to load config\n", "scan failed"),
            ("Error: Invalid API key.\n", "error message"),
        ):
            with self.subTest(content):
                self.assertIn(cause, self.read(REPORT, content, ERROR).stderr)
        self.assertIn(unknown, self.read(FIND, '[]\n{"message":"no"}', ERROR).stderr)

    def test_logs_source_code_and_documents_with_tokens_succeed(self):
        for content in (
            '{"results":[],"errors":[]}',
            '{"level":"info","msg":"started"}',
            '{"time":1,"check_id":"a"}\n{"time":2,"error":"timeout"}',
            "<34>Oct 11 host su: failed\n",
            "ERROR no database\nError: timeout\n",
            "int main()\n{\n    return 0;\n}\n",
            "<?php\necho 1;\n",
            'package.json:{"name": "shop"}',
        ):
            with self.subTest(content):
                self.read(REPORT, content)
        for layout in ('{"key": "%s"}', "<html>%s</html>"):
            key = self.key(self.home)
            self.read(REPORT, layout % key.token)
            self.assertEqual(self.code(key.token), "revoked")

    def test_no_scope_is_blamed_where_none_would_help(self):
        lead = self.key(self.home).token.rsplit("_", 2)[0]
        for rest, cause in (("••••••abcd", "so is its hint"), ("00000000_***", "no working key")):
            said = self.read(REPORT, f"KEY={lead}_{rest}", ERROR).stderr
            self.assertIn(cause, said)
            self.assertNotIn("keys:read", said)

    def test_a_long_report_on_one_line(self):
        found = ["q" * 70_000, *["a b"] * 3000]
        self.read(REPORT, reports.gitlab(found))
        self.read(REPORT, reports.gitlab([*found, "REDACTED"]), ERROR)

    def test_a_token_across_the_first_64_kib_of_a_line(self):
        key = self.key(self.home)
        self.read(REPORT, "a " * (32_768 - 2) + key.token)
        self.assertEqual(self.code(key.token), "revoked")

    def test_each_word_of_a_list_gets_an_item_however_short(self):
        found = self.cli("tokens", "find", "-o", "json", text_in="junk\n", status=ERROR)
        digest = "sha256:" + hashlib.sha256(b"junk").hexdigest()
        self.assertEqual(json.loads(found.stdout), [{"digest": digest, "key": None}])
        found = self.read(FIND, f"junk\n{self.key(self.home).token}\n", ERROR)
        self.assertEqual(len(found.stdout.splitlines()), 2)

    def test_an_unused_token_that_was_imported_with_another_hash(self):
        for command, code in ((FIND, "valid"), (REVOKE, "revoked"), (REPORT, "revoked")):
            token = secrets.token_hex(20)
            hashed = hashlib.pbkdf2_hmac("sha256", token.encode(), b"salt", 10).hex()
            item = {"name": "old", "environment": "live", "scopes": [], "prefix": token[:8]}
            body = {"items": [item | {"hash": f"pbkdf2:sha256:10$salt${hashed}"}]}
            made = self.expect(self.root.post(f"/v1/workspaces/{self.home}/keys:import", body), 201)
            (shown,) = self.read(command, f"export KEY={token}\n").stdout.splitlines()
            self.assertIn(made["items"][0]["id"], shown)
            self.assertNotIn("already_revoked", shown)
            self.assertEqual(self.code(token), code)
