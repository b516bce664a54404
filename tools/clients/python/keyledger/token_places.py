"""Where a request carries its token: the standard headers, and the places of `token_from`."""

import functools
import logging
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import TypedDict
from urllib.parse import unquote_to_bytes

TOKEN_LENGTH_MAX = 4096  # a derived token has up to 2,048 bytes
# A key's token has at most 512 bytes, so keyledger denies this one as `malformed`.
MALFORMED = "x" * 513
KEY_HEADERS = ("authorization", "x-api-key")
PLACES_MAX = 8
# An Authorization of the form "Scheme token", in which no comma can be quoted.
SIMPLE_CREDENTIALS = re.compile(r'[A-Za-z][A-Za-z0-9-]* +[^\s",]+')
HTTP_NAME = re.compile(r"[!#$%&'*+.^_`|~0-9A-Za-z-]+")  # of a header or a scheme
BAD_ESCAPE = re.compile(rb"%(?![0-9A-Fa-f]{2})")
SURROGATE = re.compile(r"[\ud800-\udfff]")

Headers = Mapping[str, str]  # with names in lower case, and values decoded as Latin-1


class TokenPlace(TypedDict, total=False):
    """Either `header`, perhaps with a `scheme`, or `query`."""

    header: str
    scheme: str
    query: str


def after_scheme(value: str, wanted: str) -> str:
    scheme, _, token = value.partition(" ")
    return token.strip(" ") if scheme.lower() == wanted else ""


def combined(name: str, first: str, second: str) -> str:
    """The value of a header that came twice. As at /v1/authorize, a key may be repeated."""
    if name == "x-api-key":
        return first if first == second else MALFORMED
    if name == "authorization":
        one, other = after_scheme(first, "bearer"), after_scheme(second, "bearer")
        if one and other and one != other:
            return f"Bearer {MALFORMED}"
        return first if one else second
    return f"{first},{second}"


def unjoined(name: str, joined: str) -> str:
    """For a key header whose lines the server has joined. An imported token may have commas."""
    values = [value.strip(" ") for value in joined.split(",")]
    if name == "authorization" and all(map(SIMPLE_CREDENTIALS.fullmatch, values)):
        return functools.reduce(functools.partial(combined, name), values)
    return values[0] if len(set(values)) == 1 else joined


def lines_of(joined: str, *, has_scheme: bool) -> list[str]:
    """Like `unjoined`, for a header of `token_from`."""
    values = [value for part in joined.split(",") if (value := part.strip(" "))]
    if len(set(values)) <= 1 or (has_scheme and all(map(SIMPLE_CREDENTIALS.fullmatch, values))):
        return values
    return [joined]


def as_token(value: str) -> str:
    token = value[:TOKEN_LENGTH_MAX]
    return (
        token if token.isascii() else token.encode("latin-1", "replace").decode("utf-8", "replace")
    )


def token_of(headers: Headers) -> str:
    bearer = after_scheme(headers.get("authorization", ""), "bearer")
    plain = headers.get("x-api-key", "")
    if bearer and plain and bearer != plain:
        return MALFORMED
    return as_token(bearer or plain)


def found_token(result: object) -> str:
    """The token for the result of a guard's `token` function."""
    if result is None:
        return ""
    if not isinstance(result, str):
        raise TypeError(f"token must return a string or None, not {type(result).__name__}")
    # keyledger would reject the request itself, instead of denying the token.
    if len(result) > TOKEN_LENGTH_MAX or (not result.isascii() and SURROGATE.search(result)):
        return MALFORMED
    return result


def only_token(tokens: Iterable[str]) -> str:
    different = set(tokens) - {""}
    return MALFORMED if len(different) > 1 else "".join(different)


def percent_decoded(text: bytes) -> str | None:
    """A plus sign stays, because imported base64 keys contain it and no token has a space."""
    try:
        return None if BAD_ESCAPE.search(text) else unquote_to_bytes(text).decode()
    except UnicodeDecodeError:
        return None


def check_place(place: TokenPlace) -> None:
    if not (isinstance(place, Mapping) and all(isinstance(one, str) for one in place.values())):
        raise TypeError("each place in token_from must be a dict of strings")
    if set(place) not in ({"header"}, {"header", "scheme"}, {"query"}):
        raise ValueError("a place in token_from has either header, perhaps with scheme, or query")
    if "query" in place:
        if not place["query"]:
            raise ValueError("a query parameter in token_from needs a name")
    elif not all(HTTP_NAME.fullmatch(str(name)) for name in place.values()):
        raise ValueError(f"token_from has an invalid header name or scheme: {place}")
    elif place["header"].lower() == "authorization" and "scheme" not in place:
        raise ValueError("Authorization needs a scheme in token_from")
    elif place["header"].lower() in ("origin", "referer"):
        raise ValueError("token_from can't have Origin or Referer, which are sent as the origin")


class TokenPlaces:
    """A guard's `token_from`."""

    def __init__(self, places: Sequence[TokenPlace]) -> None:
        if not isinstance(places, list | tuple):
            raise TypeError(f"token_from must be a list, not {type(places).__name__}")
        if len(places) > PLACES_MAX:
            raise ValueError(f"token_from has more than {PLACES_MAX} places")
        for place in places:
            check_place(place)
        in_headers = [place for place in places if "header" in place]
        names = {place["header"].lower(): place["header"] for place in in_headers}
        self.further_headers = [name for lower, name in names.items() if lower not in KEY_HEADERS]
        self._headers = [
            (one["header"].lower(), one.get("scheme", "").lower()) for one in in_headers
        ]
        # Such a header would always hold two different tokens.
        whole = {"x-api-key", *(header for header, scheme in self._headers if not scheme)}
        if any(scheme and header in whole for header, scheme in self._headers):
            raise ValueError("token_from gives a scheme to a header that is also read without one")
        if any(scheme == "basic" for _, scheme in self._headers):
            logging.getLogger("keyledger").warning(
                "token_from has the scheme Basic, but the guard doesn't decode such credentials; "
                "use the option token, a function that returns the token"
            )
        self._parameters = {place["query"] for place in places if "query" in place}

    def in_header_lines(self, lines: Iterable[tuple[bytes, bytes]]) -> Iterator[str]:
        """For ASGI."""
        for raw_name, raw_value in lines:
            name = raw_name.decode("latin-1").lower()
            for header, scheme in self._headers:
                if name == header:
                    value = raw_value.decode("latin-1").strip(" ")
                    yield as_token(after_scheme(value, scheme) if scheme else value)

    def in_variables(self, environ: Mapping[str, str]) -> Iterator[str]:
        """For WSGI."""
        for header, scheme in self._headers:
            joined = environ.get("HTTP_" + header.upper().replace("-", "_"), "")
            for value in lines_of(joined, has_scheme=bool(scheme)):
                yield as_token(after_scheme(value, scheme) if scheme else value)

    def in_query(self, query: bytes) -> Iterator[str]:
        for parameter in query.split(b"&") if self._parameters else ():
            name, _, value = parameter.partition(b"=")
            if percent_decoded(name) in self._parameters:
                token = percent_decoded(value)
                yield MALFORMED if token is None else token[:TOKEN_LENGTH_MAX]
