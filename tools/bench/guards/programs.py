"""Builds the programs that are measured, and says how to start them."""

import pathlib
import shutil
import subprocess
from collections.abc import Callable

from common import HERE, ROOT, WORKSPACE, Failure
from drills.gateway import replace
from servers import Keyledger, reserved_port

from guards.stores import InRedis

RELEASE = "6b93a22"  # the last libraries that sent each check by itself
PYTHON = ROOT / "build/client-python/bin/python"
REDIS_CLIENTS = ROOT / "build/redis-clients"

NGINX, GO, NODE, NODE_FETCH = "nginx", "Go", "Node", "Node, nodeFetch"
ASGI, WSGI = "Python, ASGI", "Python, WSGI"

Command = Callable[[int], list[object]]  # given the port to listen on


def need_packages() -> None:
    if not PYTHON.exists():
        raise Failure("uvicorn is missing: tools/python-tools client-python")
    for registry in ("npm", "pypi", "go"):
        wanted = ROOT / f"tools/packages/redis-clients-{registry}.txt"
        installed = REDIS_CLIENTS / registry / "packages.txt"
        if not installed.exists() or installed.read_text() != wanted.read_text():
            raise Failure("Redis's clients are missing or outdated: tools/bench/install-rivals")


def output_of(command: list[object], directory: pathlib.Path, given: bytes = b"") -> bytes:
    words = list(map(str, command))
    done = subprocess.run(words, cwd=directory, input=given, capture_output=True, check=False)
    if done.returncode != 0:
        raise Failure(f"{' '.join(words)}: {done.stderr.decode(errors='replace')}")
    return done.stdout


def build_go(source: pathlib.Path, module: pathlib.Path, program: pathlib.Path) -> pathlib.Path:
    if not program.exists():
        go = ["env", f"GOMODCACHE={REDIS_CLIENTS / 'go/.modules'}", ROOT / "tools/run-go"]
        output_of([*go, "build", "-buildvcs=false", "-o", program, source], module)
    return program


def released_tree(directory: pathlib.Path) -> pathlib.Path:
    """The release's libraries with today's applications, laid out like the repository."""
    tree = directory / RELEASE
    if not tree.exists():
        archive = output_of(["git", "archive", RELEASE, "tools/clients"], ROOT)
        shutil.copytree(HERE / "apps", tree / "tools/bench/apps")
        output_of(["tar", "--extract"], tree, archive)
    return tree


def nginx(directory: pathlib.Path, port: int, server: Keyledger) -> list[object]:
    """The shipped recipe, in front of a server block that returns a constant."""
    shutil.copytree(ROOT / "tools/gateways/nginx", directory)
    (directory / "conf.d/horneross.conf").unlink()
    api, upstreams = directory / "conf.d/hostreach.conf", directory / "conf.d/keyledger.conf"
    app = f"127.0.0.1:{reserved_port()}"
    proxy = 'proxy_pass http://app; proxy_http_version 1.1; proxy_set_header Connection "";'
    replace(api, r"listen [\d.:]+;", f"listen 127.0.0.1:{port}; location = /open {{ {proxy} }}")
    replace(api, "keyledger_workspace hostreach", f"keyledger_workspace {WORKSPACE}")
    replace(upstreams, r"127\.0\.0\.1:8470", f"127.0.0.1:{server.port}")
    replace(upstreams, r"127\.0\.0\.1:9000", app)
    (directory / "conf.d/app.conf").write_text(f"server {{ listen {app}; return 200 hello; }}")
    return ["nginx", "-e", "stderr", "-p", directory, "-c", "nginx.conf"]


def with_keyledger(name: str, server: Keyledger, tree: pathlib.Path = ROOT) -> Command:
    """The application with the libraries of that tree."""
    apps, directory = tree / "tools/bench/apps", server.directory
    if name == NGINX:
        return lambda port: nginx(directory / f"nginx-{port}", port, server)
    start: list[object]
    if name == GO:
        program = directory / ("hello" if tree == ROOT else "hello-released")
        start = [build_go(apps / "hello.go", apps, program)]
    elif name in (NODE, NODE_FETCH):
        start = ["node", apps / "hello.mjs", "default" if name == NODE else "nodeFetch"]
    else:
        python = ["env", f"PYTHONPATH={tree / 'tools/clients/python'}", PYTHON, "-B"]
        start = [*python, apps / "hello.py", "asgi3" if name == ASGI else "wsgi"]
    return lambda port: [*start, port, server.url]


def with_redis(name: str, store: InRedis) -> Command:
    source = HERE / "rival_code/hello_redis"
    start: list[object]
    if name == GO:
        program = store.redis.directory / "hello"
        start = [build_go(source.with_suffix(".go"), REDIS_CLIENTS / "go", program)]
    elif name == NODE:
        modules = REDIS_CLIENTS / "npm/node_modules"
        start = ["env", f"NODE_PATH={modules}", "node", source.with_suffix(".mjs")]
    else:
        python = ["env", f"PYTHONPATH={REDIS_CLIENTS / 'pypi'}", PYTHON, "-B"]
        start = [*python, source.with_suffix(".py")]
    return lambda port: [*start, port, store.redis.port, *store.call]


def batch_sender(directory: pathlib.Path) -> pathlib.Path:
    return build_go(HERE / "guards/batches.go", directory, directory / "batches")
