"""The details of `token_from` and `token` that depend on ASGI and WSGI."""

import asyncio
import unittest
from unittest import mock

from keyledger import ASGIMiddleware, WSGIMiddleware
from keyledger.token_places import MALFORMED
from python_stand_ins import (
    Client,
    asgi_answering,
    ask_asgi,
    new_environ,
    new_scope,
    wsgi_answering,
)

PLACES = [
    {"header": "api_key"},
    {"header": "Authorization", "scheme": "Token"},
    {"header": "X-Auth", "scheme": "Key"},
    {"query": "clé"},
]


def asgi(client, headers, query, method):
    lines = [(name.encode(), value.encode()) for name, value in headers]
    scope = new_scope(method=method, headers=lines, query_string=query.encode())
    guard = ASGIMiddleware(asgi_answering(200), client, workspace="acme", token_from=PLACES)
    return asyncio.run(ask_asgi(guard, scope))["status"]


def wsgi(client, headers, query, method):
    environ, start = {"REQUEST_METHOD": method, "QUERY_STRING": query}, mock.Mock()
    for name, value in headers:
        variable = "HTTP_" + name.upper().replace("-", "_")
        environ[variable] = f"{environ[variable]},{value}" if variable in environ else value
    environ = {name: value.encode().decode("latin-1") for name, value in environ.items()}
    WSGIMiddleware(wsgi_answering(200), client, workspace="acme", token_from=PLACES)(environ, start)
    return int(start.call_args.args[0][:3])


class Places(unittest.TestCase):
    def test_both_interfaces_find_the_same_token(self):
        for headers, query, token in (
            ([("API_KEY", "a,b")], "", "a,b"),
            ([("api_key", ""), ("api_key", "a")], "", "a"),
            ([("X-Auth", "key  a"), ("X-Auth", "Other b")], "", "a"),
            ([("X-Auth", "Key a,b")], "", "a,b"),
            ([("Authorization", "Basic eDp5"), ("Authorization", "Token a")], "", "a"),
            ([("Authorization", "Token a"), ("Authorization", "Token b")], "", MALFORMED),
            ([("Authorization", "Token a"), ("Authorization", "Bearer b")], "", MALFORMED),
            ([("Authorization", 'Digest realm="a, Token b, Basic c"')], "", ""),
            ([("api_key", "é")], "cl%C3%A9=%C3%A9&clé=é", "é"),
            ([], "clé=%FF", MALFORMED),
            ([], "%FF=a&other=b;clé=c", ""),
            ([], "clé=" + "a" * 100_000, "a" * 4096),
        ):
            for visit in (asgi, wsgi):
                client = Client()
                visit(client, headers, query, "GET")
                self.assertEqual(client.checks[0]["token"], token, (visit, headers, query))

    def test_a_preflight_for_a_url_with_a_token_is_answered_for_free(self):
        for visit in (asgi, wsgi):
            client = Client()
            status = visit(client, [("Access-Control-Request-Method", "PUT")], "clé=a", "OPTIONS")
            self.assertEqual((status, client.checks), (204, []))

    def test_bad_lists_are_refused_at_set_up(self):
        for places in (
            "apikey",
            {"header": "apikey"},
            ["apikey"],
            [{"header": None}],
            [{"header": ""}],
            [{"header": "Origin"}],
            [{"header": "referer"}],
            [{"query": ""}],
            [{"cookie": "apikey"}],
            [{"header": "apikey", "scheme": ""}],
            [{"header": "X-Api-Key", "scheme": "Key"}],
            [{"header": "apikey"}, {"header": "ApiKey", "scheme": "Key"}],
            [{"query": f"q{number}"} for number in range(9)],
        ):
            with self.assertRaisesRegex((TypeError, ValueError), "token_from"):
                WSGIMiddleware(None, Client(), workspace="acme", token_from=places)

    def test_the_scheme_basic_gives_one_warning(self):
        places = [{"header": name, "scheme": "BASIC"} for name in ("Authorization", "X-Auth")]
        with self.assertLogs("keyledger", "WARNING") as logs:
            WSGIMiddleware(None, Client(), workspace="acme", token_from=places)
        (warning,) = logs.output
        self.assertIn("Basic", warning)
        with self.assertNoLogs("keyledger"):
            WSGIMiddleware(None, Client(), workspace="acme", token_from=PLACES)


class TokenFunction(unittest.TestCase):
    def test_its_result_is_the_only_token_and_is_not_inherited(self):
        for result, token in (
            ("é", "é"),
            (None, ""),
            ("", ""),
            ("a" * 5000, MALFORMED),
            ("\udc80", MALFORMED),
        ):
            client, find = Client(), mock.AsyncMock(return_value=result)
            inner = ASGIMiddleware(asgi_answering(200), client, workspace="acme")
            guard = ASGIMiddleware(inner, client, workspace="acme", token=find)
            asyncio.run(ask_asgi(guard, new_scope()))
            inner = WSGIMiddleware(wsgi_answering(200), client, workspace="acme")
            guard = WSGIMiddleware(
                inner, client, workspace="acme", token=mock.Mock(return_value=result)
            )
            guard(new_environ(), mock.Mock())
            self.assertEqual([check["token"] for check in client.checks], [token, "secret"] * 2)

    def test_a_request_for_which_it_finds_none_may_be_a_preflight(self):
        client, start = Client(), mock.Mock()
        environ = new_environ(REQUEST_METHOD="OPTIONS", HTTP_ACCESS_CONTROL_REQUEST_METHOD="PUT")
        WSGIMiddleware(None, client, workspace="acme", token=lambda _: None)(environ, start)
        self.assertEqual((start.call_args.args[0], client.checks), ("204 No Content", []))

    def test_bad_functions_and_results_are_refused(self):
        for options in (
            {"token": "secret"},
            {"token": ""},
            {"token": ask_asgi},
            {"token": str, "token_from": []},
        ):
            with self.assertRaisesRegex(TypeError, "token"):
                WSGIMiddleware(None, Client(), workspace="acme", **options)
        for find in (lambda _: b"secret", lambda _: True, lambda _: asyncio.sleep(0, "secret")):
            guard = WSGIMiddleware(wsgi_answering(200), Client(), workspace="acme", token=find)
            self.assertRaisesRegex(TypeError, "token", guard, new_environ(), mock.Mock())


unittest.main()
