"""What records the API reference's examples. A step of tools/test runs all of the real ones."""

import contextlib
import dataclasses
import json
import os
import sys
import unittest
from pathlib import Path
from unittest import mock

from harness.program import BINARY, ROOT

sys.path.append(str(ROOT / "tools/manual"))

from api_examples import everyday
from api_pages import api_pages
from recording.libraries import Library, LibraryRecorder, python_library
from recording.operations import ExampleError, routes_of
from recording.processes import temporary_server
from recording.recorder import Recorder, Recording, exchange
from recording.responses import abridged_json, abridged_text

HOSTILE = 'it\'s $HOME, `id` and "ñ" \\'


def routes_at(server):
    return routes_of(exchange(server.address, "GET", "/openapi.json", {}, None).value())


class Commands(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(temporary_server(Path(BINARY)))
        cls.routes = routes_at(cls.server)
        everyday.prepare(Recorder(cls.routes, cls.server, Recording()))

    def setUp(self):
        self.recording = Recording()
        self.api = Recorder(self.routes, self.server, self.recording)

    def test_a_shell_reads_a_command_as_meant(self):
        created = self.api.show("createKey", 201, body={"name": HOSTILE} | everyday.READ)
        self.assertEqual(created["key"]["name"], HOSTILE)
        found = self.api.show("listKeys", query={"q": HOSTILE})
        self.assertEqual([key["id"] for key in found["items"]], [created["key"]["id"]])

    def test_an_example_has_the_real_response_but_not_the_administrators_token(self):
        created = self.api.show("createKey", 201, body={"name": "Web"} | everyday.READ)
        (example,) = self.recording.examples["createKey"]
        self.assertEqual(json.loads(example["body"]), created)
        self.assertRegex(example["head"], r"(?s)^HTTP/1.1 201 Created\n.*Location: /v1/keys/key_")
        self.assertNotIn("Date:", example["head"])
        self.assertIn("Bearer $KEYLEDGER_TOKEN", example["command"])
        self.assertNotIn(self.server.token, json.dumps(example))

    def test_an_unexpected_status_is_an_error(self):
        with self.assertRaisesRegex(ExampleError, "getPlan got 404 instead of 200"):
            self.api.show("getPlan", slug="gone")
        self.assertEqual(self.recording.examples, {})

    def test_a_status_that_the_description_lacks_is_an_error(self):
        route = dataclasses.replace(self.routes["livez"], statuses=frozenset({"204"}))
        with self.assertRaisesRegex(ExampleError, "doesn't list the status 200"):
            Recorder({"livez": route}, self.server, self.recording).show("livez")

    def test_a_snippet_must_send_what_curl_sends(self):
        library = python_library(ROOT / "tools/clients", self.server.folder)
        plans = LibraryRecorder(self.routes, self.server, library).show("listPlans")
        self.assertEqual([plan["slug"] for plan in plans["items"]], ["starter"])
        with self.assertRaisesRegex(ExampleError, "the Python snippet of listPlans sent"):
            LibraryRecorder(self.routes, self.server, library).show("listPlans", query={"limit": 1})

    def test_a_snippet_that_fails_or_sends_nothing_is_an_error(self):
        for command, message in (("false", "this command failed"), ("true", "sent\nnothing")):
            library = Library("Shell", "", {"livez": command}, [command], {})
            with self.subTest(command), self.assertRaisesRegex(ExampleError, message):
                LibraryRecorder(self.routes, self.server, library).show("livez")


class TemporaryServer(unittest.TestCase):
    def test_it_ignores_the_users_settings_and_leaves_nothing_after_an_error(self):
        settings = {"KEYLEDGER_CONFIG": "/nonexistent", "KEYLEDGER_URL": "x", "http_proxy": "::"}
        with (
            mock.patch.dict(os.environ, settings),
            contextlib.suppress(InterruptedError),
            temporary_server(Path(BINARY)) as server,
        ):
            Recorder(routes_at(server), server, Recording()).show("livez")
            raise InterruptedError
        self.assertRegex(server.address, r"^127\.0\.0\.1:")
        self.assertFalse(server.folder.exists())
        with self.assertRaises(ConnectionRefusedError):
            routes_at(server)


class Abridging(unittest.TestCase):
    def test_each_cut_is_visible(self):
        items = [{"name": "x" * 70, "number": number} for number in range(40)]
        text = abridged_json({"items": items, "blob": "y" * 1000, "nextCursor": None})
        self.assertEqual(text.count('"number"'), 3)
        for part in ("// … 37 more\n", 'y…"', '"nextCursor": null'):
            self.assertIn(part, text)
        self.assertTrue(abridged_text("line\n" * 100).endswith("line\n… 86 more lines"))


def operation(name, tag):
    return {"operationId": name, "tags": [tag], "summary": name, "description": "Lead.\n\nRest."}


class Pages(unittest.TestCase):
    API = {
        "info": {"description": "About."},
        "tags": [{"name": name, "description": name} for name in ("Cluster", "Checks")],
        "paths": {
            "/nodes": {"post": operation("addNode", "Cluster")},
            "/me": {"get": operation("getMe", "Checks")},
            "/verify": {"post": operation("verify", "Checks")},
        },
        "components": {},
    }
    EXAMPLE = {
        "title": "",
        "note": "",
        "command": "curl it",
        "head": "HTTP/1.1 200 OK",
        "language": "json",
        "body": "[1]",
    }
    RECORDING = {
        "examples": {"getMe": [EXAMPLE], "verify": [EXAMPLE]},
        "reasons": {"addNode": "It needs a second node."},
        "snippets": {"verify": {"Go": "kl.Verify()"}},
    }

    def test_everyday_operations_come_first_with_their_examples_before_the_details(self):
        pages = api_pages(self.API, self.RECORDING)
        self.assertEqual(list(pages)[:3], ["api.md", "api/checks.md", "api/cluster.md"])
        self.assertRegex(pages["api.md"], r"(?s)checks.md#verify.*\[Checks\].*\[Cluster\]")
        order = r'## verify.*Lead.*curl it.*=== "Go".*kl.Verify.*200 OK.*\[1\].*Rest.*## getMe'
        self.assertRegex(pages["api/checks.md"], "(?s)" + order)
        self.assertIn("It needs a second node.", pages["api/cluster.md"])

    def test_a_schema_goes_with_the_one_part_that_uses_it_and_leaves_a_link(self):
        def using(name, *schemas):
            fields = {one: {"$ref": f"#/components/schemas/{one}"} for one in schemas}
            content = {"application/json": {"schema": {"properties": fields}}}
            return {"post": operation(name, "Checks") | {"requestBody": {"content": content}}}

        paths = {"/verify": using("verify", "Both"), "/token": using("issueToken", "Both", "Own")}
        schemas = {"Both": {}, "Own": {}}
        api = self.API | {"paths": self.API["paths"] | paths, "components": {"schemas": schemas}}
        reasons = self.RECORDING["reasons"] | {"issueToken": "No."}
        pages = api_pages(api, self.RECORDING | {"reasons": reasons})
        for name, page in (("Both", "checks-schemas.md"), ("Own", "checks-oauth.md")):
            link = f"[{name}]({page}#schemas-{name})"
            self.assertIn(f"### {name} ", pages[f"api/{page}"])
            self.assertIn(link, pages["api/checks-oauth.md"])
            self.assertIn(f"{link}{{#schemas-{name} .moved}}", pages["api/checks.md"])

    def test_an_operation_needs_either_an_example_or_a_reason(self):
        for reasons, named in (({}, "addNode"), ({"addNode": "No.", "getMe": "Stale."}, "getMe")):
            with self.subTest(named), self.assertRaisesRegex(SystemExit, f"{named} needs either"):
                api_pages(self.API, self.RECORDING | {"reasons": reasons})
