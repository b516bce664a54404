"""The Python client library: installed from a wheel and from git, and inside real frameworks."""

import functools
import json
import os
import pathlib
import signal
import sys
import tempfile
import unittest.mock

from gateways.preflights import PERMISSION, PREFLIGHT, cors_headers
from harness.budget import LONG
from harness.cases import LedgerCase
from harness.certificates import Certificates
from harness.program import ROOT, START_SECONDS, eventually

from clients import client_cases
from clients.client_batch_cases import BatchCases
from clients.client_customer_cases import UnsetCursorCases
from clients.client_driver import debians, repository_of, run
from clients.client_lease_cases import LeaseCases
from clients.client_life_cases import LifeCases, ShutdownCases
from clients.client_stack_cases import StackCases, StackClientCases
from clients.client_stale_cases import StaleBatchCases
from clients.client_transport_cases import TransportCases

FOLDER = "tools/clients/python"
TOOLS = ROOT / "build" / "client-python" / "bin"
DRIVERS = ROOT / "tests" / "black_box" / "clients" / "drivers"
PIP = (TOOLS / "pip", "--quiet", "--disable-pip-version-check")
STREAMING_PROGRAM = """
import asyncio, socket, keyledger, uvicorn
kl = keyledger.Keyledger("%s", "%s", timeout=30)

async def generate():
    for word in "abc":
        yield word
    await asyncio.Event().wait()
%s
listener = socket.create_server(("127.0.0.1", 0))
print("listening", listener.getsockname()[1], flush=True)
uvicorn.Server(uvicorn.Config(app, log_level="error")).run([listener])
"""
# More charges than threads, so that some still wait when they are cancelled and the program ends.
CANCELLING_PROGRAM = """
import asyncio, sys, keyledger
url, token, key_id = sys.argv[1:]
kl = keyledger.Keyledger(url, token, timeout=30)

async def main():
    print((await kl.charge_async(key_id, 10))["quota"]["remaining"])
    for _ in range(50):
        kl.charge_async(key_id, 1).cancel()

asyncio.run(main())
"""
DATES_PROGRAM = """
import datetime, sys, keyledger
kl = keyledger.Keyledger(*sys.argv[1:], timeout=30)
time = datetime.datetime(2025, 3, 17, tzinfo=datetime.UTC)
made = kl.create_key("acme", name="a", environment="live", scopes=[], notBefore=time.date())
print(made["key"]["notBefore"])
print(kl.export_usage("acme", since=time).totals["since"])
try:
    kl.export_usage("acme", keys=[])
except keyledger.KeyledgerError as error:
    print(error.status)
"""
# It prints how many checks passed, and how many of them went singly.
BATCHING_PROGRAM = """
import asyncio, ssl, sys, keyledger
from unittest import mock
url, token, authority = sys.argv[1:]
context = ssl.create_default_context(cafile=authority)
kl = keyledger.Keyledger(url, token, timeout=30, ssl_context=context)
passed = []

async def app(scope, receive, send):
    passed.append(scope["state"]["key"])

async def visit(count):
    guard = keyledger.ASGIMiddleware(app, kl, workspace="system")
    scope = {"type": "http", "headers": [(b"x-api-key", token.encode())]}
    await asyncio.gather(*(guard(dict(scope), None, None) for _ in range(count)))

asyncio.run(visit(1))  # The client learns that the node offers batches.
# No check is lone, even if the one before it has ended without yielding.
kl._batcher.active.add(None)
transport = keyledger.transport.Transport
with mock.patch.object(transport, "send", autospec=True, side_effect=transport.send) as singly:
    for _ in range(2):
        asyncio.run(visit(300))
print(len(passed), singly.call_count)
"""
# The cases that depend on the framework or the server.
TABLE = (LifeCases, StackCases, StaleBatchCases, BatchCases, client_cases.GuardCases)
scratch = None


def setUpModule():
    global scratch
    directory = tempfile.TemporaryDirectory(prefix="keyledger-client-python-")
    unittest.addModuleCleanup(directory.cleanup)
    scratch = pathlib.Path(directory.name)
    run(ROOT / "tools" / "python-tools", "client-python")


@functools.cache
def installed(source):
    """A new virtual environment that has nothing but the library."""
    place = scratch / source
    run(sys.executable, "-m", "venv", "--without-pip", place)
    if source == "git":
        repository = repository_of(FOLDER, scratch / "repository")
        wanted = [f"git+file://{repository}#subdirectory={FOLDER}"]
    else:
        run(*PIP, "wheel", "--no-build-isolation", "--wheel-dir", scratch, ROOT / FOLDER)
        wanted = ["--no-index", *scratch.glob("*.whl")]
    run(*PIP, "--python", place / "bin" / "python", "install", *wanted)
    return place


def python_with_frameworks():
    (library,) = installed("package").glob("lib/*/site-packages")
    return ["env", f"PYTHONPATH={library}", TOOLS / "python"]


def with_frameworks(framework):
    return [*python_with_frameworks(), DRIVERS / "driver.py", framework]


class Python(
    LifeCases,
    ShutdownCases,
    StackClientCases,
    client_cases.ClientCases,
    UnsetCursorCases,
    TransportCases,
    LedgerCase,
):
    readme = ROOT / FOLDER / "README.md"
    language = "python"

    @classmethod
    def driver_command(cls):
        return [installed("package") / "bin" / "python", DRIVERS / "driver.py", "wsgi"]

    def run_example(self, source, code, environment):
        return run(installed(source) / "bin" / "python", "-I", "-c", code, environment=environment)

    def streaming_command(self, endpoint):
        code = STREAMING_PROGRAM % (self.proxy.url, self.server.root_token, endpoint)
        return [*python_with_frameworks(), "-c", code]

    def test_cancelled_charges_are_made(self):
        key = self.customer(quota={"limit": 100})
        arguments = (self.proxy.url, self.server.root_token, key.id)
        printed = run(*python_with_frameworks(), "-c", CANCELLING_PROGRAM, *arguments)
        self.assertEqual((printed, self.remaining(key.id)), ("90\n", 40))

    def test_dates_are_sent_and_no_keys_never_means_all_keys(self):
        arguments = (self.proxy.url, self.server.root_token)
        printed = run(*python_with_frameworks(), "-c", DATES_PROGRAM, *arguments)
        self.assertEqual(printed, "2025-03-17T00:00:00.000Z\n" * 2 + "400\n")

    def test_websockets_options_per_request_and_bad_settings(self):
        python = installed("package") / "bin" / "python"
        arguments = (self.proxy.url, self.server.root_token, self.customer().token)
        self.assertEqual(
            json.loads(run(python, DRIVERS / "python_details.py", *arguments)),
            {
                "websocket": "app",
                "websocket without a key": "websocket.close",
                "websocket as a preflight": "websocket.close",
                "skipped preflight": "app",
                "per request": 403,
                "no workspace": "ValueError",
                "bad preflight": "ValueError",
                "misspelled option": "TypeError",
            },
        )

    def test_every_callback_is_run_or_refused(self):
        arguments = (self.proxy.url, self.server.root_token, self.customer().token)
        run(installed("package") / "bin" / "python", DRIVERS / "python_callbacks.py", *arguments)

    def test_headers_that_come_twice_and_denied_websockets(self):
        limited = self.customer(rateLimit={"limit": 100, "window": "1d"})
        spent = self.customer(rateLimit={"limit": 1, "window": "1d"})
        self.expect(self.shared.visit(spent.token))
        arguments = (self.proxy.url, self.server.root_token, limited.token, spent.token)
        run(*python_with_frameworks(), DRIVERS / "python_headers.py", *arguments)

    def test_two_guards_bill_once_through_replaced_methods(self):
        key = self.customer(quota={"limit": 100})
        arguments = (self.proxy.url, self.server.root_token, key.token)
        run(installed("package") / "bin" / "python", DRIVERS / "python_overrides.py", *arguments)

    def test_batches_with_tasks_threads_and_forks(self):
        run(installed("package") / "bin" / "python", DRIVERS / "python_batches.py")

    def test_batches_over_tls_and_a_unix_socket(self):
        authority = Certificates(self.server.directory, "batches")
        certificate, key = authority.signed("node", "-addext", "subjectAltName=IP:127.0.0.1")
        python = (installed("package") / "bin" / "python", "-W", "error")
        unix = f"unix:{self.server.directory}/batches.sock"
        for url, token in (
            self.other_server("127.0.0.1:0", "--tls-cert", certificate, "--tls-key", key),
            (unix, self.other_server(unix)[1]),
        ):
            printed = run(*python, "-c", BATCHING_PROGRAM, url, token, authority.authority)
            self.assertEqual(printed, "601 0\n", url)

    def test_flask_and_django(self):
        for framework in ("flask", "django-gunicorn", "django-uvicorn"):
            with (
                self.subTest(framework),
                unittest.mock.patch.object(
                    self, "driver_command", return_value=with_frameworks(framework)
                ),
            ):
                driver, key = self.driver(), self.customer(rateLimit={"limit": 1, "window": "1d"})
                answer = driver.visit(key.token)
                self.assertEqual(self.expect(answer)["key"]["keyId"], key.id)
                self.assertEqual(answer.header("X-RateLimit-Remaining"), "0")
                self.denied(driver.visit(key.token), 429, "rate_limited")
                answer = driver.visit(None, PREFLIGHT, "OPTIONS")
                self.assertEqual((answer.status, cors_headers(answer)), (204, PERMISSION))

    def test_concurrent_requests_of_one_connection_each_have_their_own_key(self):
        first, second = self.customer(), self.customer()
        arguments = (self.proxy.url, self.server.root_token, first.token, second.token)
        printed = run(*python_with_frameworks(), DRIVERS / "python_shared_state.py", *arguments)
        self.assertEqual(
            json.loads(printed),
            {
                "handlers": {"/0": [first.id, "from startup"], "/1": [second.id, "from startup"]},
                "outside": {"/0": [first.id, "/0"], "/1": [second.id, "/1"]},
            },
        )


class DebiansPython(ShutdownCases, LedgerCase):
    """Debian 12's Python is the oldest that the library supports."""

    @classmethod
    def driver_command(cls):
        python = ["env", f"PYTHONPATH={ROOT / FOLDER}", debians("python3"), "-B"]
        return [*python, DRIVERS / "driver.py", "wsgi"]


class PythonLeases(LeaseCases, LedgerCase):
    driver_command = Python.driver_command


class FastApi(ShutdownCases, *TABLE, LedgerCase):
    @classmethod
    def driver_command(cls):
        return with_frameworks("fastapi")

    def test_cors_middleware_answers_preflights_if_it_is_outside_or_they_are_passed(self):
        for settings in ({"cors": "outside"}, {"cors": "inside", "preflight": "pass"}):
            with self.subTest(settings):
                driver = self.application(**settings)
                headers = cors_headers(driver.visit(None, PREFLIGHT, "OPTIONS"))
                self.assertEqual(headers["access-control-allow-origin"], PREFLIGHT["Origin"])
                self.assertEqual(headers["access-control-allow-credentials"], "true")

    def test_a_page_works_with_cors_middleware_inside_the_guard(self):
        driver, origin = self.application(cors="inside"), PREFLIGHT["Origin"]
        self.assertEqual(cors_headers(driver.visit(None, PREFLIGHT, "OPTIONS")), PERMISSION)
        answer = driver.visit(self.customer().token, {"Origin": origin})
        self.expect(answer)
        self.assertEqual(cors_headers(answer)["access-control-allow-origin"], origin)


class Flask(StackCases, LedgerCase):
    @classmethod
    def driver_command(cls):
        return with_frameworks("flask")


class MountedInFastApi(ShutdownCases, LedgerCase):
    @classmethod
    def driver_command(cls):
        return with_frameworks("mounted")


class DjangoUnderUvicorn(ShutdownCases, *(TABLE if LONG else ()), LedgerCase):
    adds_applications = False  # a process has one set of Django's settings
    hang_up_cancels = True

    @classmethod
    def driver_command(cls):
        return with_frameworks("django-uvicorn")


class DjangoUnderGunicorn(ShutdownCases, *(TABLE if LONG else ()), LedgerCase):
    adds_applications = False

    @classmethod
    def driver_command(cls):
        return with_frameworks("django-gunicorn")

    def start_driver(self, settings):
        """Pausing the driver also pauses its worker."""
        driver = super().start_driver(settings)
        pid, signal_master = driver.child.process.pid, driver.child.signal
        children = pathlib.Path(f"/proc/{pid}/task/{pid}/children")
        worker = int(eventually(children.read_text, START_SECONDS, "the worker"))

        def signal_both(number):
            if number in (signal.SIGSTOP, signal.SIGCONT):
                os.kill(worker, number)
            signal_master(number)

        driver.child.signal = signal_both
        return driver


class FrozenFunction(ShutdownCases, LedgerCase):
    @classmethod
    def driver_command(cls):
        return with_frameworks("function")

    def stop(self, driver):
        """Lambda freezes a process after its response, and may discard it without a thaw."""
        driver.child.pause()
        driver.child.end()


class FrozenFunctionThatWaits(FrozenFunction):
    @classmethod
    def driver_command(cls):
        return with_frameworks("waiting-function")


class WithoutServer(unittest.TestCase):
    def test_guards_in_frameworks_share_a_request_and_see_its_final_status(self):
        run(*python_with_frameworks(), DRIVERS / "python_visits.py")

    def test_refunds_in_the_background(self):
        run(installed("package") / "bin" / "python", DRIVERS / "python_refunds.py")

    def test_a_call_waits_for_its_refunds_only_when_the_response_is_complete(self):
        run(*python_with_frameworks(), DRIVERS / "python_lingering.py")

    def test_responses_are_read_as_http_client_reads_them(self):
        run(installed("package") / "bin" / "python", DRIVERS / "python_responses.py")

    def test_further_places_for_the_token(self):
        run(installed("package") / "bin" / "python", DRIVERS / "python_places.py")


class Types(unittest.TestCase):
    def test_the_types_of_python_and_go_are_current(self):
        run(TOOLS / "python", ROOT / "tools" / "clients" / "generate-types", "--check")
