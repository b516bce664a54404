"""The Python client library: installed from a wheel and from git, and inside real frameworks."""

import functools
import json
import pathlib
import sys
import tempfile
import unittest.mock

import client_cases
from cases import LedgerCase
from client_driver import repository_of, run
from client_transport_cases import TransportCases
from harness import ROOT

FOLDER = "tools/clients/python"
TOOLS = ROOT / "build" / "client-python" / "bin"
DRIVERS = ROOT / "tests" / "black_box" / "client_drivers"
PIP = (TOOLS / "pip", "--quiet", "--disable-pip-version-check")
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


def with_frameworks(framework):
    (library,) = installed("package").glob("lib/*/site-packages")
    return ["env", f"PYTHONPATH={library}", TOOLS / "python", DRIVERS / "driver.py", framework]


class Python(client_cases.ClientCases, TransportCases, LedgerCase):
    readme = ROOT / FOLDER / "README.md"
    language = "python"

    @classmethod
    def driver_command(cls):
        return [installed("package") / "bin" / "python", DRIVERS / "driver.py", "wsgi"]

    def run_example(self, source, code, environment):
        return run(installed(source) / "bin" / "python", "-I", "-c", code, environment=environment)

    def test_websockets_options_per_request_and_bad_settings(self):
        python = installed("package") / "bin" / "python"
        arguments = (self.proxy.url, self.server.root_token, self.customer().token)
        self.assertEqual(
            json.loads(run(python, DRIVERS / "python_details.py", *arguments)),
            {
                "websocket": "app",
                "websocket without a key": "websocket.close",
                "per request": 403,
                "no workspace": "ValueError",
                "misspelled option": "TypeError",
            },
        )

    def test_flask_and_django(self):
        for framework in ("flask", "django"):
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


class FastApi(client_cases.GuardCases, LedgerCase):
    @classmethod
    def driver_command(cls):
        return with_frameworks("fastapi")


class Types(unittest.TestCase):
    def test_the_types_of_python_and_go_are_current(self):
        run(TOOLS / "python", ROOT / "tools" / "clients" / "generate-types", "--check")
