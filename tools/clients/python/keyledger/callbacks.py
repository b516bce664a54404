"""Makes sure that the application's callbacks really run.

Calling a coroutine function or a generator function runs none of its code, and returns an object
that is true. A lambda can hide such a function, so results are checked as well as callbacks.
"""

import concurrent.futures
import functools
import inspect
from collections.abc import AsyncIterator, Awaitable, Iterator
from typing import TypeVar

Result = TypeVar("Result")

# These are true whatever they would compute.
DEFERRED = (Iterator, AsyncIterator, concurrent.futures.Future, functools.partial)


def check_callback(
    name: str, callback: object, *, may_await: bool = False, may_yield: bool = False
) -> None:
    """Raises TypeError if an optional callback is of a kind that can't work."""
    if not callback:
        return
    if not callable(callback):
        raise TypeError(f"{name} must be a function, not {type(callback).__name__}")
    for function in (callback, type(callback).__call__):
        if inspect.iscoroutinefunction(function) and not may_await:
            raise TypeError(f"{name} must not be async, because it is called synchronously")
        if inspect.isasyncgenfunction(function) or (
            inspect.isgeneratorfunction(function) and not may_yield
        ):
            raise TypeError(f"{name} must not be a generator function")


async def awaited(result: Result | Awaitable[Result]) -> Result:
    # An async function may return another one's coroutine.
    while inspect.isawaitable(result):
        result = await result
    return result


def synchronous(name: str, result: Result | Awaitable[Result]) -> Result:
    if inspect.isawaitable(result):
        if inspect.iscoroutine(result):
            result.close()
        raise TypeError(f"{name} returned an awaitable, but it is called synchronously")
    return result


def truth_of(name: str, result: object) -> bool:
    """Any finished value counts, such as the match of a regular expression."""
    if isinstance(synchronous(name, result), DEFERRED) or inspect.isroutine(result):
        raise TypeError(f"{name} must return True or False, not {type(result).__name__}")
    return bool(result)


def check_started(name: str, result: object) -> None:
    """For a callback whose result isn't used. A task or a future runs without our help."""
    if inspect.iscoroutine(result):
        synchronous(name, result)
    if inspect.isgenerator(result) or inspect.isasyncgen(result):
        raise TypeError(f"{name} returned a generator, which would never run")
