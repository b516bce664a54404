"""Client library and middleware for keyledger. The API's types are in `keyledger.schema`."""

from .client import Keyledger
from .errors import KeyledgerError, Unavailable
from .middleware import ASGIMiddleware, WSGIMiddleware
from .token_places import TokenPlace
from .usage import UsageExport
from .visit import refund_request

__all__ = [
    "ASGIMiddleware",
    "Keyledger",
    "KeyledgerError",
    "TokenPlace",
    "Unavailable",
    "UsageExport",
    "WSGIMiddleware",
    "refund_request",
]
