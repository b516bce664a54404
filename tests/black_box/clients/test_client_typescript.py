"""The TypeScript client library: installed as a user would, with each framework, on plain Node."""

import atexit
import functools
import json
import os
import pathlib
import shutil
import tempfile
import unittest.mock

from harness.cases import LedgerCase
from harness.program import ROOT

from clients.client_cases import ClientCases, EarlierMiddlewareCases, GuardCases
from clients.client_customer_cases import UnsetCursorCases
from clients.client_driver import Driver, code_blocks, git, repository_of, run
from clients.client_lease_cases import LeaseCases
from clients.client_stack_cases import StackCases, StackClientCases

FOLDER = "tools/clients/typescript"
LIBRARY = ROOT / FOLDER
README = LIBRARY / "README.md"
PROGRAMS = ROOT / "tests" / "black_box" / "clients" / "drivers" / "typescript"
MODULES = ROOT / "build" / "client-typescript" / "node_modules"
PACKED_BYTES_MAX = 38_000  # the licence takes 4 kB
STREAMING_PROGRAM = """
import { once } from "node:events";
import express from "express";
import { Keyledger, expressGuard, keyOf } from "keyledger";
const app = express(), client = new Keyledger({ url: "%s", token: "%s", timeout: 30000 });

async function* generate(signal) {
  yield* "abc";
  await once(signal, "abort");
}
%s
const server = app.listen(0, "127.0.0.1", () => console.log(`listening ${server.address().port}`));
"""
FRONT_PAGE_PROGRAM = """
import express from "express";
const app = express(), url = "%s", token = "%s";
%s
const server = app.listen(0, "127.0.0.1", () => console.log(`listening ${server.address().port}`));
"""


def setUpModule():
    run(LIBRARY / "generate", "--tools")
    # Nothing else is downloaded, and Node parses these certificates at each start, for 0.25 s.
    unittest.enterModuleContext(unittest.mock.patch.dict(os.environ))
    os.environ.pop("NODE_EXTRA_CA_CERTS", None)


def scratch():
    place = pathlib.Path(tempfile.mkdtemp(prefix="keyledger-typescript-"))
    atexit.register(shutil.rmtree, place, ignore_errors=True)
    return place


def npm(*arguments, cwd):
    return run("npm", "--no-audit", "--no-fund", "--no-update-notifier", *arguments, cwd=cwd)


@functools.cache
def tarball():
    place = scratch()
    return place / npm("pack", "--silent", LIBRARY, cwd=place).strip()


def git_url():
    repository = repository_of(FOLDER, scratch())
    git(repository, "subtree", "split", "--prefix", FOLDER, "--branch", "client-typescript")
    return f"git+file://{repository}#client-typescript"


def new_project(place, *source):
    place.mkdir(exist_ok=True)
    (place / "package.json").write_text(json.dumps({"name": "app", "private": True}))
    npm("install", *source, cwd=place)
    return place


@functools.cache
def compiled_project():
    """A project with the package, and the test programs compiled against its types."""
    # The frameworks are found in the parent folder, so npm leaves them alone.
    parent = scratch()
    project = new_project(parent / "app", tarball())
    (parent / "node_modules").symlink_to(MODULES)
    shutil.copytree(PROGRAMS, project, dirs_exist_ok=True)
    (project / "example.mts").write_text(code_blocks(README, "js")[0])
    options = ("--strict", "--target", "es2022", "--module", "nodenext", "--skipLibCheck")
    run(MODULES / ".bin" / "tsc", *options, *project.glob("*.mts"), cwd=project)
    return project


class Package(unittest.TestCase):
    def test_the_generated_files_are_current(self):
        run(LIBRARY / "generate", "--check")

    def test_it_is_small_and_has_no_dependencies(self):
        self.assertLess(tarball().stat().st_size, PACKED_BYTES_MAX)
        installed = (compiled_project() / "node_modules").glob("[!.]*")
        self.assertEqual([path.name for path in installed], ["keyledger"])

    def test_its_declarations_need_nothing_but_the_standard_library(self):
        project = new_project(scratch(), tarball())
        (project / "use.mts").write_text('export * from "keyledger";\n')
        options = ("--strict", "--noEmit", "--target", "es2022", "--module", "nodenext")
        run(MODULES / ".bin" / "tsc", *options, "--skipDefaultLibCheck", "use.mts", cwd=project)

    def test_edge_cases(self):
        project = compiled_project()
        request = "req -x509 -newkey ed25519 -nodes -subj /CN=test -keyout tls.key -out tls.crt"
        run("openssl", *request.split(), cwd=project)
        run("node", "edge_cases.mjs", cwd=project)

    def test_guard_cases(self):
        run("node", "--liftoff-only", "guard_cases.mjs", cwd=compiled_project())

    def test_batch_cases(self):
        run("node", "--liftoff-only", "batch_cases.mjs", cwd=compiled_project())


class Framework:
    framework = None

    @classmethod
    def driver_command(cls):
        # Otherwise each driver optimizes the WebAssembly of Node's HTTP parser, for a few requests.
        return ["node", "--liftoff-only", compiled_project() / "driver.mjs", cls.framework]


class Fetch(Framework, StackClientCases, ClientCases, UnsetCursorCases, LedgerCase):
    framework = "fetch"
    readme = README
    language = "js"
    sources = ("package", "folder", "git")

    def run_example(self, source, code, environment):
        arguments = {"package": [tarball()], "folder": ["--install-links", LIBRARY]}.get(source)
        project = new_project(scratch(), *(arguments or [git_url()]))
        (project / "example.mjs").write_text(code)
        return run("node", "example.mjs", cwd=project, environment=environment)

    def streaming_command(self, endpoint):
        program = compiled_project() / "streaming.mjs"
        program.write_text(STREAMING_PROGRAM % (self.proxy.url, self.server.root_token, endpoint))
        return ["node", program]

    def test_call_returns_text_as_text(self):
        checkpoint = self.shared.do("call", method="GET", path="/v1/ledger/checkpoint")
        self.assertIn("\n\n— ", checkpoint)

    def test_an_ipv4_client_of_a_dual_stack_socket_matches_its_range(self):
        token = self.customer(allowedIps=["203.0.113.0/24"]).token
        mapped = {"X-Forwarded-For": "::ffff:203.0.113.9"}
        self.expect(self.application(proxies=1).visit(token, mapped))


class FetchLeases(Framework, LeaseCases, LedgerCase):
    framework = "fetch"


class Adapter(Framework, StackCases, GuardCases, EarlierMiddlewareCases):
    # These test code that all frameworks share, and start several drivers: Fetch runs them.
    test_a_misconfigured_application_never_fails_open = None
    test_odd_headers_are_denied_even_when_failing_open = None
    test_verify_options_are_passed_on = None


class Express(Adapter, LedgerCase):
    framework = "express"

    def test_the_example_of_the_projects_readme_guards_its_route(self):
        (example,) = code_blocks(ROOT / "README.md", "js")
        example = example.replace('"hostreach"', '"acme"')
        caller, key = self.admin(["keys:check"]), self.customer(owner="ada")
        program = compiled_project() / "front_page.mjs"
        program.write_text(FRONT_PAGE_PROGRAM % (self.proxy.url, caller.token, example))
        driver = Driver(["node", program], {}, self.server.directory / "front_page.log")
        self.addCleanup(driver.close)
        self.assertEqual(self.expect(driver.visit(key.token)), {"owner": "ada"})
        self.assertEqual(driver.visit(self.customer(scopes=["leads:write"]).token).status, 403)
        self.act(key.id, "revoke")
        self.assertEqual(driver.visit(key.token).status, 401)


class Connect(Adapter, LedgerCase):
    framework = "connect"


class Fastify(Adapter, LedgerCase):
    framework = "fastify"


class Hono(Adapter, LedgerCase):
    framework = "hono"
