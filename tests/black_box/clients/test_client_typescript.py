"""The TypeScript client library: installed as a user would, with each framework, on plain Node."""

import unittest

from harness.cases import LedgerCase
from harness.program import ROOT

from clients.client_cases import ClientCases, EarlierMiddlewareCases, GuardCases
from clients.client_customer_cases import UnsetCursorCases
from clients.client_driver import Driver, code_blocks, git, repository_of, run
from clients.client_lease_cases import LeaseCases
from clients.client_life_cases import LifeCases, ShutdownCases
from clients.client_stack_cases import StackCases, StackClientCases
from clients.typescript_project import (
    FOLDER,
    LIBRARY,
    MODULES,
    README,
    compiled_project,
    new_project,
    scratch,
    set_up_node,
    tarball,
)

PACKED_BYTES_MAX = 42_000  # the licence takes 4 kB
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
    set_up_node()


def git_url():
    repository = repository_of(FOLDER, scratch())
    git(repository, "subtree", "split", "--prefix", FOLDER, "--branch", "client-typescript")
    return f"git+file://{repository}#client-typescript"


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
    hang_up_cancels = True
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


class FetchLife(Framework, LifeCases, ShutdownCases, LedgerCase):
    framework = "fetch"
    hang_up_cancels = True


class Adapter(Framework, StackCases, LifeCases, ShutdownCases, GuardCases, EarlierMiddlewareCases):
    # These test code that all frameworks share, and start several drivers: Fetch runs them.
    test_a_misconfigured_application_never_fails_open = None
    test_odd_headers_are_denied_even_when_failing_open = None
    test_verify_options_are_passed_on = None
    # FetchLife runs these, which concern only the client.
    test_life_a_stalled_process_reads_what_has_arrived = None
    test_life_checks_that_wait_for_a_retry_hold_up_no_other = None
    test_life_a_proxy_that_cannot_reach_its_node_is_an_outage = None
    test_life_a_retry_does_not_use_a_connection_that_has_fallen_silent = None
    test_life_batches_pass_the_programs_own_code_only_if_it_says_so = None
    test_life_a_dropped_batch_is_no_attempt_until_the_node_has_answered_one = None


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
    # It has the other transport, which reads and closes connections in its own way.
    test_life_a_stalled_process_reads_what_has_arrived = (
        LifeCases.test_life_a_stalled_process_reads_what_has_arrived
    )
    test_life_a_retry_does_not_use_a_connection_that_has_fallen_silent = (
        LifeCases.test_life_a_retry_does_not_use_a_connection_that_has_fallen_silent
    )


class Fastify(Adapter, LedgerCase):
    framework = "fastify"


class Hono(Adapter, LedgerCase):
    framework = "hono"
    hang_up_cancels = True
