"""The attempts of a call, as a generator that yields the seconds to wait before the next one.

The caller does the waiting, so that a thread can sleep and an event loop needs no thread for it.
"""

import time
from collections.abc import Generator
from typing import TypeVar

Result = TypeVar("Result")
Attempts = Generator[float, None, Result]


def run_attempts(attempts: Attempts[Result]) -> Result:
    while True:
        try:
            seconds = next(attempts)
        except StopIteration as end:
            result: Result = end.value
            return result
        time.sleep(seconds)
