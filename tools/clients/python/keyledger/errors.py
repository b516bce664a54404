"""What a call raises. A denied key is a result, not an error."""

from collections.abc import Mapping
from typing import Any

# The last six are Cloudflare's. Its 525 and 526 are mistakes in TLS, and no outage.
UNAVAILABLE = frozenset({408, 502, 503, 504, 520, 521, 522, 523, 524, 530})


class KeyledgerError(Exception):
    """A failed call. `code` and `rule` are stable; `status` is 0 if there was no response."""

    def __init__(self, status: int, problem: Mapping[str, Any]) -> None:
        super().__init__(status, problem)
        self.status = status
        self.problem = problem
        self.code: str = problem.get("code", "unexpected_response")
        self.rule: str | None = problem.get("rule")
        self.request_id: str | None = problem.get("requestId")

    def __str__(self) -> str:
        return f"{self.problem.get('detail', f'HTTP {self.status}')} ({self.code})"


class Unavailable(KeyledgerError):
    """No response, or 408, 502 to 504, 520 to 524 or 530, after all retries.

    A change may have been made.
    """
