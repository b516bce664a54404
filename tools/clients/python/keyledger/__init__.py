"""Client library and middleware for keyledger. The API's types are in `keyledger.schema`."""

from .client import Keyledger
from .errors import KeyledgerError, Unavailable
from .middleware import ASGIMiddleware, WSGIMiddleware

__all__ = ["ASGIMiddleware", "Keyledger", "KeyledgerError", "Unavailable", "WSGIMiddleware"]
