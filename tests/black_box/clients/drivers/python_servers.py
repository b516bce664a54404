"""What serves the applications of driver.py on 127.0.0.1, and ends on SIGTERM in its usual way."""

import asyncio
import base64
import contextlib
import ctypes
import signal
import socket
import socketserver
import sys
import threading
import wsgiref.simple_server
from collections.abc import Callable
from typing import Any
from wsgiref.types import StartResponse, WSGIApplication, WSGIEnvironment

Listening = tuple[int, Callable[[], object]]  # the port, and the function that serves it
Function = Callable[[dict[str, Any], object], dict[str, Any]]  # on Lambda
PR_SET_PDEATHSIG = 1


class ThreadingServer(socketserver.ThreadingMixIn, wsgiref.simple_server.WSGIServer):
    daemon_threads = True
    request_queue_size = 128


def new_listener() -> socket.socket:
    listener = socket.create_server(("127.0.0.1", 0))
    listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return listener


def with_wsgiref(app: WSGIApplication) -> Listening:
    server = wsgiref.simple_server.make_server("127.0.0.1", 0, app, ThreadingServer)
    if threading.current_thread() is threading.main_thread():
        signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    return server.server_port, server.serve_forever


def with_uvicorn(app: Callable[..., Any], lifespan: str = "on") -> Listening:
    import uvicorn

    listener = new_listener()
    server = uvicorn.Server(uvicorn.Config(app, log_level="warning", lifespan=lifespan))
    return listener.getsockname()[1], lambda: server.run([listener])


def with_gunicorn(app: WSGIApplication) -> Listening:
    """One worker, because the driver's counts are in its memory."""
    import gunicorn.app.base

    listener = new_listener()
    port = listener.getsockname()[1]
    settings = {
        "bind": f"fd://{listener.detach()}",
        "threads": 64,
        "keepalive": 300,
        "loglevel": "warning",
        "control_socket_disable": True,
        # A test kills only the process that it has started.
        "post_fork": lambda _, __: ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL),
    }

    class Application(gunicorn.app.base.BaseApplication):
        def load_config(self) -> None:
            for name, value in settings.items():
                self.cfg.set(name, value)

        def load(self) -> WSGIApplication:
            return app

    return port, Application().run


def as_function(function: Function) -> Listening:
    """Like Lambda behind an API gateway, it delivers a response when `function` has returned."""

    def gateway(environ: WSGIEnvironment, start_response: StartResponse) -> list[bytes]:
        request = {"method": environ["REQUEST_METHOD"], "path": environ["PATH_INFO"]}
        event = {
            "version": "2.0",
            "requestContext": {"http": request | {"sourceIp": environ["REMOTE_ADDR"]}},
            "headers": {
                name[5:].replace("_", "-"): value
                for name, value in environ.items()
                if name.startswith("HTTP_")
            },
            "body": environ["wsgi.input"].read(int(environ["CONTENT_LENGTH"] or 0)).decode(),
        }
        with contextlib.closing(asyncio.new_event_loop()) as loop:
            asyncio.set_event_loop(loop)
            result = function(event, None)
        start_response(f"{result['statusCode']} Status", list(result["headers"].items()))
        body = result["body"]
        return [base64.b64decode(body) if result["isBase64Encoded"] else body.encode()]

    return with_wsgiref(gateway)
