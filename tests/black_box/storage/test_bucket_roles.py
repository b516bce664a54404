"""IRSA and EKS Pod Identity, against mocks of STS and of the agent on loopback."""

import json
import time
from urllib.parse import parse_qsl

from harness.forwarding import WAIT_ONE_SECOND, reply
from harness.receiver import Receiver
from harness.terminal import CONFIGURATION, NOT_AUTHORISED, NOT_FOUND, UNAVAILABLE, TerminalCase

ROLE = "arn:aws:iam::111122223333:role/back+up"
TOKEN = "first." + "x" * 5000
NAMESPACE = 'xmlns="https://sts.amazonaws.com/doc/2011-06-15/"'
EMPTY_LIST = "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>"


def xml(status, body):
    return reply(status, body, "Content-Type: text/xml")


def sts_error(status, code, message="no"):
    error = f"<Error><Type>Sender</Type><Code>{code}</Code><Message>{message}</Message></Error>"
    return xml(status, f"<ErrorResponse {NAMESPACE}>{error}</ErrorResponse>")


class Roles(TerminalCase):
    def setUp(self):
        self.issuer = self.enterContext(Receiver(self.issue))
        self.store = self.enterContext(Receiver(self.serve_list))
        self.refusals, self.store_refusals = [], []
        self.expiration = "2099-01-01T00:00:00Z"
        self.file = self.server.directory / "projected-token"
        self.file.write_text(TOKEN)
        self.irsa = {"AWS_WEB_IDENTITY_TOKEN_FILE": str(self.file), "AWS_ROLE_ARN": ROLE}
        self.pod = {
            "AWS_CONTAINER_CREDENTIALS_FULL_URI": f"{self.issuer.origin}/v1/credentials",
            "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": str(self.file),
            "AWS_CONTAINER_AUTHORIZATION_TOKEN": "the file wins",
        }

    def issue(self, message):
        """Names the credentials after the token, and then rotates it as the kubelet does."""
        if self.refusals:
            return self.refusals.pop()
        form = dict(parse_qsl(message.body.decode()))
        token = form.pop("WebIdentityToken", None) or message.headers["authorization"]
        self.file.write_text("second.x\n")
        name = token.split(".")[0]
        fields = {"AccessKeyId": name, "SecretAccessKey": "hunter2", "Expiration": self.expiration}
        if message.path == "/v1/credentials":
            return reply(200, json.dumps(fields | {"Token": f"{name}/+=", "AccountId": "1"}))
        action = "AssumeRoleWithWebIdentity"
        expected = {"Action": action, "Version": "2011-06-15", "RoleArn": ROLE}
        is_form = message.headers["content-type"] == "application/x-www-form-urlencoded"
        if not is_form or form != expected | {"RoleSessionName": "keyledger"}:
            return sts_error(400, "ValidationError")
        fields["SessionToken"] = f"{name}/+="
        inner = "\n".join(f"<{tag}>{value}</{tag}>" for tag, value in fields.items())
        result = f"<{action}Result><Credentials>{inner}</Credentials></{action}Result>"
        return xml(200, f"<{action}Response {NAMESPACE}>{result}</{action}Response>")

    def serve_list(self, message):
        if self.store_refusals:
            return self.store_refusals.pop()
        if "list-type" in message.path:
            return xml(200, EMPTY_LIST)
        return xml(404, "<Error><Code>NoSuchKey</Code></Error>")

    def list_backups(self, variables, status=NOT_FOUND):
        """The bucket is empty, so NOT_FOUND means that it was read."""
        environment = variables | {
            "AWS_ENDPOINT_URL": self.store.origin,
            "AWS_ENDPOINT_URL_STS": self.issuer.origin,
            "AWS_MAX_ATTEMPTS": "2",
        }
        result = self.cli(
            "backups", "list", "--from", "s3://b/p", status=status, environment=environment
        )
        for secret in ("hunter2", TOKEN[:20]):
            self.assertNotIn(secret, result.stdout + result.stderr)
        return result.stderr

    def assert_renewed(self, variables):
        self.store_refusals = [503, xml(400, "<Error><Code>ExpiredToken</Code></Error>")]
        self.list_backups(variables)
        names = ("first", "second", "second")
        for message, name in zip(self.store.messages()[:3], names, strict=True):
            self.assertIn(f"Credential={name}/", message.headers["authorization"])
            self.assertEqual(message.headers["x-amz-security-token"], f"{name}/+=")
        self.assertEqual(len(self.issuer.messages()), 2)

    def test_irsa_renews_with_the_rotated_token(self):
        self.assert_renewed(self.irsa)

    def test_pod_identity_renews_with_the_rotated_token(self):
        self.assert_renewed(self.pod)

    def test_keys_come_before_irsa_and_irsa_before_the_agent(self):
        both = self.irsa | self.pod
        self.list_backups(both | {"AWS_ACCESS_KEY_ID": "a", "AWS_SECRET_ACCESS_KEY": "b"})
        self.list_backups(both | {"AWS_ACCESS_KEY_ID": "a"}, CONFIGURATION)
        self.list_backups(both | {"AWS_ROLE_ARN": ""}, CONFIGURATION)
        self.list_backups(both)
        self.assertEqual([message.path for message in self.issuer.messages()], ["/"])

    def test_temporary_failures_are_retried(self):
        for variables, refusal in (
            (self.irsa, sts_error(400, "IDPCommunicationError")),
            (self.pod, 429),
        ):
            self.refusals = [refusal] * 3
            self.assertIn("2 attempts", self.list_backups(variables, UNAVAILABLE))
            self.list_backups(variables)

    def test_failures_are_explained_without_secrets(self):
        for variables, refusal, said in (
            (self.irsa, sts_error(403, "AccessDenied", f"bad {TOKEN}"), "AccessDenied: bad"),
            (self.irsa, xml(200, "<a>hunter2"), "not XML"),
            (self.pod, reply(400, "no association\n"), "400 (no association)"),
            (self.pod, reply(200, '{"SecretAccessKey": "hunter2"}'), "lacks AccessKeyId"),
            (self.pod, reply(307, "hunter2", f"Location: {self.store.origin}"), "307"),
        ):
            self.refusals = [refusal] * 2
            self.assertIn(said, self.list_backups(variables, NOT_AUTHORISED))
        self.expiration = "2020-01-01T00:00:00Z"
        for variables in (self.irsa, self.pod):
            self.assertIn("expired at", self.list_backups(variables, NOT_AUTHORISED))
        self.file.write_text("two\r\nlines")
        self.assertIn("one line", self.list_backups(self.pod, CONFIGURATION))
        self.file.unlink()
        self.assertIn("TOKEN_FILE can't be read", self.list_backups(self.irsa, CONFIGURATION))
        self.assertEqual(self.store.messages(), [])

    def test_a_busy_store_gets_the_pause_that_it_asks_for(self):
        self.store_refusals = [reply(503, "", WAIT_ONE_SECOND)]
        start = time.monotonic()
        self.list_backups(self.pod)
        self.assertGreaterEqual(time.monotonic() - start, 1)
