"""`keyledger leaks report`."""

import codecs
import hashlib
import json
import secrets
import subprocess

from harness.cases import made_up_token, random_part
from harness.program import environment_of
from harness.terminal import CONFLICT, ERROR, NOT_AUTHORISED, SUCCESS, USAGE, TerminalCase


def digest_of(token):
    return "sha256:" + hashlib.sha256(token.encode()).hexdigest()


def outcomes(result):
    items = map(json.loads, result.stdout.splitlines())
    return [(item["line"], item["result"], item["keyId"]) for item in items]


class LeakReports(TerminalCase):
    def setUp(self):
        self.slug = self.workspace()
        self.scanner = self.admin(["keys:verify"]).token
        self.file = self.server.directory / "build.log"

    def report(self, content, *more, status=SUCCESS):
        self.file.write_bytes(content if isinstance(content, bytes) else content.encode())
        arguments = ("leaks", "report", self.file, "--yes", *more)
        return self.cli(*arguments, token=self.scanner, status=status)

    def imported(self, token):
        """Returns the ID of its key."""
        item = {"digest": digest_of(token), "name": "old", "environment": "live", "scopes": []}
        answer = self.root.post(f"/v1/workspaces/{self.slug}/keys:import", {"items": [item]})
        self.assertLess(answer.status, 300, answer)
        return self.verify(token)["keyId"]

    def reason(self, key_id):
        (event,) = (event for event in self.history(key_id) if event["type"] == "KeyRevoked")
        return event["reason"]

    def test_tokens_in_a_log_are_revoked_once_with_source_file_and_line(self):
        first, second, spared = (self.key(self.slug) for _ in range(3))
        old = "old-" + secrets.token_hex(12)
        old_id = self.imported(old)
        log = (
            f"pulling image {digest_of(spared.token)}\n\n"
            f"curl -H 'Authorization: Bearer {first.token}' https://a.example/?k={second.token}\n"
            f'{{"Secret": "{old}", "Match": "KEY={old}"}}\n'
            f"again: {first.token}\n"
        )
        result = self.report(log, "--source", "gitleaks")
        self.assertEqual(
            outcomes(result),
            [(3, "revoked", first.id), (3, "revoked", second.id), (4, "revoked", old_id)],
        )
        self.assertIn("3 revoked, 0 already revoked", result.stderr)
        self.assertNotIn(random_part(first.token), result.stdout + result.stderr)
        self.assertEqual(self.reason(first.id), f"leak reported by gitleaks: {self.file}:3")
        self.assertEqual(self.reason(old_id), f"leak reported by gitleaks: {self.file}:4")
        self.assertEqual(self.code(spared.token), "valid")
        self.assertIn("0 revoked, 3 already revoked", self.report(log).stderr)

    def test_standard_input_and_odd_file_names(self):
        key = self.key(self.slug)
        self.cli("leaks", "report", "-", "--yes", text_in=f"\n{key.token}")
        self.assertEqual(self.reason(key.id), "leak reported: line 2")
        for name in ("ü" * 120 + ".log", "bell\a.log"):
            key, self.file = self.key(self.slug), self.server.directory / name
            self.report(key.token)
            self.assertRegex(self.reason(key.id), r"\.log:1$")

    def test_files_in_other_encodings(self):
        encoders = {
            "UTF-8 with a mark": lambda text: text.encode("utf-8-sig"),
            "UTF-16": lambda text: text.encode("utf-16"),
            "UTF-16 BE": lambda text: codecs.BOM_UTF16_BE + text.encode("utf-16-be"),
            "UTF-32": lambda text: text.encode("utf-32"),
            "Windows-1252": lambda text: text.encode("cp1252"),
        }
        for name, encode in encoders.items():
            for line_end in ("\n", "\r\n", "\r"):
                with self.subTest(name, line_end=line_end):
                    first, second = self.key(self.slug), self.key(self.slug)
                    short, long = secrets.token_hex(5), secrets.token_hex(16)
                    ids = [first.id, second.id, self.imported(short), self.imported(long)]
                    lines = [first.token, f"Schlüssel: “{second.token}”", short, f"é «{long}» ok"]
                    result = self.report(encode(line_end.join(lines) + line_end))
                    expected = [(n, "revoked", key_id) for n, key_id in enumerate(ids, 1)]
                    self.assertEqual(outcomes(result), expected)

    def test_the_rows_of_a_table_are_texts_even_without_blanks(self):
        for separator in ",;":
            key, old = self.key(self.slug), secrets.token_hex(16)
            old_id = self.imported(old)
            rows = ["rule,file,secret", f"a,a.py,{key.token}", f"b,{'b/' * 300},{old}", "c,c.py,-"]
            result = self.report("\n".join(rows).replace(",", separator))
            self.assertEqual(outcomes(result), [(2, "revoked", key.id), (3, "revoked", old_id)])

    def test_a_replaced_token_ends_alone(self):
        key = self.key(self.slug)
        newer = self.act(key.id, "rotate", {"grace": "1h"})["token"]
        result = self.report(key.token)
        self.assertEqual(outcomes(result), [(1, "secret_ended", key.id)])
        self.assertIn("1 older token ended", result.stderr)
        self.assertEqual((self.code(key.token), self.code(newer)), ("revoked", "valid"))

    def test_what_is_unknown_is_named_by_its_line_and_the_rest_is_revoked(self):
        key, other = self.key(self.slug), self.key(self.slug)
        lines = [made_up_token(), "password1", digest_of(other.token), "x" * 513, key.token]
        result = self.report("\n".join(lines), status=ERROR)
        self.assertEqual(
            outcomes(result), [(1, "unknown", None), (2, "unknown", None), (5, "revoked", key.id)]
        )
        for said in ("line 2: matches no key", "line 3: a digest", "line 4: not a", "4 unknown"):
            self.assertIn(said, result.stderr)
        self.assertNotIn("password1", result.stdout + result.stderr)

    def test_a_clean_scan_succeeds_and_a_missing_file_does_not(self):
        self.report(f"Starting\ntoken={self.key(self.slug).token}\ndone\n")
        for text in ("", "nothing of interest in a-rather-long-word-like-this\n"):
            result = self.report(text, "-o", "json")
            self.assertEqual(json.loads(result.stdout), [])
            self.assertIn("found no tokens", result.stderr)
        said = self.cli("leaks", "report", "password1", "--yes", status=ERROR).stderr
        self.assertIn("can't be read", said)
        self.assertNotIn("password1", said)
        self.cli("leaks", "report", made_up_token(), "--yes", status=USAGE)

    def test_a_large_file_goes_in_several_requests(self):
        keys = [self.key(self.slug) for _ in range(3)]
        noise = "".join(f"request {secrets.token_hex(16)} done\n" for _ in range(12_000))
        one_line = noise.replace("\n", " ")
        text = f"{keys[0].token}\n{noise}{keys[1].token}\n{one_line}{keys[2].token} {keys[0].token}"
        items = json.loads(self.report(text, "-o", "json").stdout)
        self.assertEqual([item["keyId"] for item in items], [key.id for key in keys])
        self.assertEqual([item["line"] for item in items], [1, 12_002, 12_003])

    def test_it_asks_first_and_needs_the_scope(self):
        key = self.key(self.slug)
        self.file.write_text(key.token)
        report = ("leaks", "report", self.file)
        self.cli(*report, status=USAGE)
        self.cli(*report, "--yes", token=self.admin(["keys:read"]).token, status=NOT_AUTHORISED)
        said = self.cli(*report, "--yes", "--source", "x" * 300, status=USAGE).stderr
        self.assertIn("--source: ", said)
        self.assertEqual(self.on_terminal(*report, replies=[("Revoke all", "n\n")])[0], ERROR)
        self.assertEqual(self.code(key.token), "valid")
        status, shown = self.on_terminal(*report, replies=[("Revoke all", "y\n")], columns=200)
        self.assertEqual(status, SUCCESS, shown)
        self.assertRegex(shown, rf"RESULT +KEY +LINE +DIGEST\nrevoked +{key.id} +1 +sha256:")

    def test_the_last_administrator_is_kept(self):
        result = self.report(self.server.root_token, status=CONFLICT)
        self.assertEqual(outcomes(result)[0][1], "last_administrator")
        self.assertIn("--force", result.stderr)

    def test_curl_has_a_variable_for_the_token(self):
        key = self.key(self.slug)
        command = self.report(key.token, "--curl").stdout
        self.assertNotIn(key.token, command)
        self.assertEqual(self.code(key.token), "valid")
        variables = environment_of(self.environment() | {"TOKEN": key.token})
        subprocess.run(["sh", "-c", command], env=variables, capture_output=True, check=True)
        self.assertEqual(self.code(key.token), "revoked")
