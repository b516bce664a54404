"""The TypeScript library's `guard` on the other runtimes, each with its own server and `fetch`.

Each runs the smoke test. With KEYLEDGER_TEST_LONG=1, the servers also run the cases of a check's
life and of stacks.
"""

import os
import signal
import socket
import struct
import unittest.mock

from harness.budget import budget
from harness.cases import LedgerCase
from harness.program import ROOT

from clients.client_batch_cases import WAIT_SECONDS
from clients.client_driver import Visit, oldest, run
from clients.client_life_cases import LifeCases, ShutdownCases, slow_refund
from clients.client_stack_cases import StackCases, answering
from clients.typescript_project import PROGRAMS, compiled_project, scratch, set_up_node

RUNTIMES = ROOT / "build" / "js-runtimes" / "bin"
CASES = (ShutdownCases, *budget((), (LifeCases, StackCases)))
# It may connect only to this machine. Cloudflare tells a worker of a hang-up only with that flag.
WORKERD_CONFIG = """
using Workerd = import "/workerd/workerd.capnp";
const config :Workerd.Config = (
  sockets = [(name = "http", address = "127.0.0.1:0", http = (), service = "driver")],
  services = [
    (name = "internet", network = (allow = ["127.0.0.1/32"], tlsOptions = (%(trust)s))),
    (name = "driver", worker = (
      compatibilityDate = "2026-11-01",
      compatibilityFlags = ["enable_request_signal"],
      bindings = [(name = "DRIVER", fromEnvironment = "DRIVER")],
      modules = [%(modules)s],
    )),
  ],
);
"""
# workerd reports its port in JSON.
WORKERD_SCRIPT = r"""exec "$@" --control-fd 3 3> >(sed -uE 's/.*"port":([0-9]+).*/listening \1/')"""


def setUpModule():
    run(PROGRAMS.parent / "install-runtimes")
    set_up_node()
    # No runtime may look for updates, report a crash, or write to the home directory.
    os.environ.update(DENO_NO_UPDATE_CHECK="1", DENO_DIR=str(scratch()))
    os.environ.update(DO_NOT_TRACK="1", BUN_RUNTIME_TRANSPILER_CACHE_PATH="0")


def project():
    return compiled_project("--noCheck")  # test_client_typescript.py checks the types


def reset(visit):
    visit.connection.sock.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    visit.connection.close()


class Runtime:
    adds_applications = False
    hang_up_cancels = True


class OldestNode(Runtime, *CASES, LedgerCase):
    @classmethod
    def driver_command(cls):
        return [oldest("node"), project() / "driver.mjs", "fetch"]


class Bun(Runtime, *CASES, LedgerCase):
    @classmethod
    def driver_command(cls):
        return [RUNTIMES / "bun", "--no-install", "--no-env-file", project() / "bun.mjs"]

    def test_a_limited_keys_text_keeps_its_content_type(self):
        plain = self.shared.http.get("/unguarded-text")
        guarded = self.shared.http.get("/text", token=self.payer().token)
        self.assertIsNotNone(guarded.header("RateLimit"))
        self.assertRegex(plain.header("Content-Type"), "^text/plain")
        self.assertEqual(guarded.header("Content-Type"), plain.header("Content-Type"))
        self.assertEqual(guarded.body, b"hello")


class Deno(Runtime, *CASES, LedgerCase):
    @classmethod
    def driver_command(cls):
        options = ("--no-remote", "--no-lock", "--allow-net=127.0.0.1", "--allow-env=DRIVER")
        return [RUNTIMES / "deno", "run", *options, project() / "deno.mjs"]


class Workerd(Runtime, *CASES, LedgerCase):
    # Workers never batch.
    test_life_batches_pass_the_programs_own_code_only_if_it_says_so = None
    test_life_a_dropped_batch_is_no_attempt_until_the_node_has_answered_one = None
    test_life_after_a_first_batch_that_hangs_a_check_goes_to_the_next_node = None
    test_concurrent_requests_to_a_stack_share_batches_and_keep_their_own_bills = None

    def setUp(self):
        super().setUp()
        # To workerd, a connection that has merely been closed may still read its response.
        self.enterContext(unittest.mock.patch.object(Visit, "hang_up", reset))

    def stop(self, driver):
        # Cloudflare lets the work in `waitUntil` finish, whereas SIGTERM ends it in workerd. A
        # refund that isn't in `waitUntil` has been cancelled with its request, and never ends.
        self.assertIs(driver.do("waitForRefunds", units=WAIT_SECONDS * 1000), True)
        super().stop(driver)

    @classmethod
    def driver_command(cls):
        # workerd resolves no packages, so the library's modules lie beside the driver's.
        library = (project() / "node_modules" / "keyledger" / "dist").glob("*.js")
        paths = [project() / "worker.mjs", *project().glob("*.mjs"), *library]
        modules = {"keyledger" if path.name == "index.js" else path.name: path for path in paths}
        listed = ", ".join(
            f'(name = "{name}", esModule = embed "{path.relative_to(project())}")'
            for name, path in modules.items()
        )
        trust = ""
        if authority := os.environ.get("NODE_EXTRA_CA_CERTS"):  # a case has set it
            trust = f'trustedCertificates = [embed "{os.path.relpath(authority, project())}"]'
        config = project() / "workerd.capnp"
        config.write_text(WORKERD_CONFIG % {"modules": listed, "trust": trust})
        return ["bash", "-c", WORKERD_SCRIPT, "bash", RUNTIMES / "workerd", "serve", config]


class ServerlessFunction(Runtime, ShutdownCases, LedgerCase):
    """As on Lambda, the process is frozen after its response, and may never run again."""

    hang_up_cancels = False

    @classmethod
    def driver_command(cls):
        return ["node", "--liftoff-only", project() / "driver.mjs", "function"]

    def stop(self, driver):
        driver.child.pause()
        driver.child.end()

    def test_life_each_bill_is_right_while_the_function_is_frozen(self):
        key, driver = self.payer(), self.live()
        self.wire.refund_script = slow_refund
        for status, due in ((500, 0), (200, 1), (500, 1)):
            self.expect(self.through("refund", key, answering(status)), status)
            driver.child.pause()
            self.assertEqual(self.spent(key), due)
            driver.child.signal(signal.SIGCONT)
