"""The Go client library: installed from a module zip and from git.

test_client_python.py checks that its generated types are current.
"""

import functools
import pathlib
import tempfile
import unittest

from gateways.preflights import PREFLIGHT
from harness.cases import LedgerCase
from harness.program import ROOT

from clients import client_cases
from clients.client_driver import Driver, code_blocks, oldest, repository_of, run
from clients.client_lease_cases import LeaseCases
from clients.client_life_cases import LifeCases, ShutdownCases
from clients.client_stack_cases import StackClientCases
from clients.client_transport_cases import TransportCases

FOLDER = "tools/clients/go"
HOST = "keyledger.example"
MODULE = f"{HOST}/keyledger"
GO = ROOT / "tools" / "run-go"
DRIVER = ROOT / "tests" / "black_box" / "clients" / "drivers" / "driver.go"
MANUAL_PROGRAM = """package main

import ("fmt"; "net"; "net/http"; "keyledger.example/keyledger")

func main() {
    url, token, mux := "%s", "%s", http.NewServeMux()
    %s
    listener, _ := net.Listen("tcp", "127.0.0.1:0")
    fmt.Println("listening", listener.Addr().(*net.TCPAddr).Port)
    panic(http.Serve(listener, mux))
}
"""
STREAMING_PROGRAM = """package main

import ("context"; "fmt"; "log"; "net"; "net/http"; "time"; "keyledger.example/keyledger")

func generate(ctx context.Context) <-chan string {
    words := make(chan string)
    go func() { words <- "a"; words <- "b"; words <- "c"; <-ctx.Done(); close(words) }()
    return words
}

func main() {
    kl, mux := keyledger.New("%s", "%s"), http.NewServeMux()
    kl.Timeout = 30 * time.Second
    %s
    listener, _ := net.Listen("tcp", "127.0.0.1:0")
    fmt.Println("listening", listener.Addr().(*net.TCPAddr).Port)
    panic(http.Serve(listener, mux))
}
"""
scratch = None


def setUpModule():
    global scratch
    directory = tempfile.TemporaryDirectory(prefix="keyledger-client-go-")
    unittest.addModuleCleanup(directory.cleanup)
    scratch = pathlib.Path(directory.name)
    run(GO, "version")  # may fetch Go, which the tests' own GOPROXY wouldn't allow


def go(source, *arguments, program=GO, **environment):
    """Runs go in the application that uses `source`, with a module cache of its own."""
    isolated = {
        "GOMODCACHE": str(scratch / f"{source}-modules"),
        "GOFLAGS": "-modcacherw -buildvcs=false",
        "GOPROXY": "off",
        "GONOSUMDB": HOST,
        "GOTOOLCHAIN": "local",
        "GOROOT": "",
    }
    return run(program, *arguments, cwd=scratch / source, environment=isolated | environment)


@functools.cache
def installed(source):
    """A new module that requires the library, by the commands of the README."""
    (scratch / source).mkdir()
    go(source, "mod", "init", "application")
    if source == "package":
        run(ROOT / "tools" / "clients" / "package-go", scratch / "proxy")
        go(source, "get", f"{MODULE}@latest", GOPROXY=f"file://{scratch}/proxy")
        return scratch / source
    repository = repository_of(FOLDER, scratch / "repository")
    config = scratch / "gitconfig"
    config.write_text(
        f'[url "file://{repository}"]\ninsteadOf = https://{HOST}/repo\n'
        '[protocol]\nallow = never\n[protocol "file"]\nallow = always\n'
    )
    replacement = f"{MODULE}={HOST}/repo.git/{FOLDER}@HEAD"
    go(source, "mod", "edit", "-replace", replacement)
    go(source, "get", f"{MODULE}@v0.0.0", GOPRIVATE=HOST, GIT_CONFIG_GLOBAL=str(config))
    return scratch / source


def build(source, name, code):
    place = installed(source)
    (place / f"{name}.go").write_text(code)
    go(source, "build", "-o", name, f"{name}.go")
    return place / name


class Go(
    StackClientCases,
    client_cases.ClientCases,
    client_cases.EarlierMiddlewareCases,
    TransportCases,
    LedgerCase,
):
    readme = ROOT / FOLDER / "README.md"
    language = "go"
    adds_applications = False  # a new process is cheap
    hang_up_cancels = True

    @classmethod
    @functools.cache
    def driver_command(cls):
        return [build("package", "driver", DRIVER.read_text())]

    def run_example(self, source, code, environment):
        return run(build(source, "example", code), environment=environment)

    def streaming_command(self, endpoint):
        code = STREAMING_PROGRAM % (self.proxy.url, self.server.root_token, endpoint)
        return [build("package", "streaming", code)]

    def test_vet_and_gofmt_find_nothing(self):
        go("package", "vet", MODULE)
        self.assertEqual(run("gofmt", "-l", ROOT / FOLDER), "")

    def test_the_librarys_own_tests_pass_under_the_race_detector(self):
        installed("package")
        self.assertRegex(go("package", "test", "-race", "-count=1", MODULE), r"^ok\s")

    def test_the_handler_of_the_manual_always_has_a_key(self):
        blocks = code_blocks(ROOT / "docs/build/clients.md", "go")
        (example,) = (block for block in blocks if "/leads" in block)
        example = example.replace('"hostreach"', '"acme"')
        code = MANUAL_PROGRAM % (self.proxy.url, self.server.root_token, example)
        driver = Driver([build("package", "manual", code)], {}, self.server.directory / "go.log")
        self.addCleanup(driver.close)
        self.assertEqual(driver.visit(self.customer(owner="ada").token).body, b"ada\n")
        self.assertEqual(driver.visit(None, PREFLIGHT, "OPTIONS").status, 204)

    def test_options_can_depend_on_the_request(self):
        token = self.customer().token
        more = self.shared.visit(token, {"X-Test-Scope": "leads:write"})
        self.denied(more, 403, "insufficient_scope")
        self.expect(self.shared.visit(token))

    def test_a_cancelled_request_never_fails_open(self):
        driver = self.driver(onUnavailable="allow")
        self.assertEqual(driver.visit("nonsense", {"X-Test-Cancel": "1"}).status, 503)


class GoLife(LifeCases, ShutdownCases, LedgerCase):
    adds_applications = Go.adds_applications
    driver_command = Go.driver_command
    hang_up_cancels = Go.hang_up_cancels


class OldestGo(ShutdownCases, LedgerCase):
    adds_applications = Go.adds_applications
    hang_up_cancels = Go.hang_up_cancels

    @classmethod
    @functools.cache
    def driver_command(cls):
        (scratch / "oldest").mkdir()
        (scratch / "oldest" / "driver.go").write_text(DRIVER.read_text())
        (scratch / "oldest" / "go.mod").write_text(
            f'module app\ngo 1.26\nrequire {MODULE} v0.0.0\nreplace {MODULE} => "{ROOT / FOLDER}"\n'
        )
        go("oldest", "build", "-o", "driver", program=oldest("go"))
        return [scratch / "oldest" / "driver"]

    def test_the_librarys_own_tests_pass(self):
        self.assertRegex(go("oldest", "test", "-count=1", MODULE, program=oldest("go")), r"^ok\s")


class GoLeases(LeaseCases, LedgerCase):
    adds_applications = Go.adds_applications
    driver_command = Go.driver_command
