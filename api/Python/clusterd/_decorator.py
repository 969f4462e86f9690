"""Holds a lock while a function's body runs. That of a coroutine or a generator runs only after the call has returned."""

from __future__ import annotations

import contextlib
import functools
import inspect
import sys
from collections.abc import AsyncGenerator, AsyncIterator, Awaitable, Callable, Coroutine, Generator, Iterator
from typing import TYPE_CHECKING, Any

from ._waits import running_loop

if TYPE_CHECKING:
    from ._scope import LockScope

_Function = Callable[..., Any]
_Lock = Callable[[], "LockScope"]
_Locker = Callable[[_Lock, _Function], _Function]

_MAX_WRAPPERS = 100
_MANAGERS: list[_Function] = [contextlib.contextmanager, contextlib.asynccontextmanager]


def decorate(lock: _Lock, function: Any) -> Any:
    if isinstance(function, (staticmethod, classmethod)):
        return type(function)(decorate(lock, function.__func__))
    for manager in _MANAGERS:
        if inspect.isfunction(function) and function.__code__ is manager(iter).__code__:
            return manager(decorate(lock, vars(function)["__wrapped__"]))
    locker = _locker_of(function, unwraps=False) or _lock_call
    return functools.wraps(function)(locker(lock, function))


def _lock_coroutine(lock: _Lock, function: _Function) -> _Function:
    async def locked(*arguments: Any, **options: Any) -> Any:
        async with lock():
            result = function(*arguments, **options)
            if inspect.isawaitable(result):
                result = await result
        locker = _locker_of_result(result, None)
        return locker(lock, lambda: result)() if locker else result

    return locked


def _lock_generator(lock: _Lock, function: _Function) -> _Function:
    def locked(*arguments: Any, **options: Any) -> Generator[Any, Any, Any]:
        with lock() as held, contextlib.closing(_delegate(function(*arguments, **options))) as inner:
            step: _Function = inner.send
            sent = None
            while True:
                held.check()
                try:
                    value = step(sent)
                except StopIteration as end:
                    return end.value
                try:
                    step, sent = inner.send, (yield value)
                except GeneratorExit:
                    raise
                except BaseException as error:
                    step, sent = inner.throw, error

    return locked


def _delegate(iterator: Any) -> Generator[Any, Any, Any]:
    return (yield from iterator)


def _lock_async_generator(lock: _Lock, function: _Function) -> _Function:
    async def locked(*arguments: Any, **options: Any) -> AsyncGenerator[Any, Any]:
        async with lock() as held:
            inner = function(*arguments, **options)
            step = _first_step(inner)
            try:
                while True:
                    try:
                        value = await step
                    except StopAsyncIteration:
                        return
                    try:
                        sent = yield value
                    except GeneratorExit:
                        raise
                    except BaseException as error:
                        held.check()
                        step = inner.athrow(error)
                    else:
                        held.check()
                        step = inner.__anext__() if sent is None else inner.asend(sent)
            finally:
                if hasattr(inner, "aclose"):
                    await inner.aclose()

    return locked


def _first_step(generator: AsyncIterator[Any]) -> Awaitable[Any]:
    # A loop that ends closes all generators that it knows side by side. This one must be closed before its lock is released.
    hooks = sys.get_asyncgen_hooks()
    sys.set_asyncgen_hooks(None, lambda _: None)
    try:
        return generator.__anext__()
    finally:
        sys.set_asyncgen_hooks(*hooks)


def _lock_call(lock: _Lock, function: _Function) -> _Function:
    expected = _locker_of(function, unwraps=True)

    def locked(*arguments: Any, **options: Any) -> Any:
        nonlocal expected
        if expected and expected is not _lock_generator and running_loop():
            # To wait here would stop the loop, and with it an earlier call that has the lock.
            return expected(lock, function)(*arguments, **options)
        with lock():
            result = function(*arguments, **options)
        if not (locker := _locker_of_result(result, expected)):
            return result
        # The lock is not kept meanwhile: the caller may never start the result, or may make several first.
        expected = locker
        return locker(lock, lambda: result)()

    return locked


def _locker_of(function: Any, unwraps: bool) -> _Locker | None:
    for _ in range(_MAX_WRAPPERS):
        if inspect.iscoroutinefunction(function):
            return _lock_coroutine
        if inspect.isasyncgenfunction(function):
            return _lock_async_generator
        if inspect.isgeneratorfunction(function):
            return _lock_generator
        if isinstance(function, functools.partial):
            function = function.func
        elif unwraps and hasattr(function, "__wrapped__"):
            function = function.__wrapped__
        elif callable(function) and not inspect.isroutine(function):
            function = type(function).__call__
        else:
            break
    return None


def _locker_of_result(result: object, expected: _Locker | None) -> _Locker | None:
    if inspect.isawaitable(result) and (isinstance(result, (Coroutine, Generator)) or expected is _lock_coroutine):
        return _lock_coroutine
    if isinstance(result, AsyncIterator if expected is _lock_async_generator else AsyncGenerator):
        return _lock_async_generator
    if isinstance(result, Iterator if expected is _lock_generator else Generator):
        return _lock_generator
    if type(result).__module__ == "contextlib" and hasattr(result, "gen"):
        raise TypeError("the returned context manager would run without the lock; put the decorator on its own function")
    return None
