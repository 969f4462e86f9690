"""What `Locks.lock` returns."""

from collections.abc import Callable
from typing import Any, TypeVar, cast

from ._decorator import decorate
from ._held import RELEASE_TIMEOUT_S, HeldLock
from ._waits import Steps, run_async, run_blocking

_Function = TypeVar("_Function", bound=Callable[..., Any])


class LockScope:
    """Serves one `with` or `async with` block, or decorates functions, whose calls then each take the lock."""

    _held: HeldLock

    def __init__(self, take: Callable[[bool], Steps[HeldLock]]) -> None:
        self._take = take
        self._unused = [take]

    def __enter__(self) -> HeldLock:
        self._held = run_blocking(self._take_once(is_async=False))
        return self._held

    def __exit__(self, kind: type[BaseException] | None, error: object, traceback: object) -> None:
        self._held.release()
        if kind is None and self._held.lost.is_set():
            self._held.check()

    async def __aenter__(self) -> HeldLock:
        self._held = await run_async(self._take_once(is_async=True))
        return self._held

    async def __aexit__(self, kind: type[BaseException] | None, error: object, traceback: object) -> None:
        session = self._held._session
        session.close()  # Before the first await, so that no cancellation can prevent it.
        if kind is not GeneratorExit and not session.finished.is_set():  # A coroutine that is being closed may not wait.
            await session.finished.wait_async(RELEASE_TIMEOUT_S)
        if kind is None and self._held.lost.is_set():
            self._held.check()

    def __call__(self, function: _Function) -> _Function:
        return cast(_Function, decorate(lambda: LockScope(self._take), function))

    def _take_once(self, is_async: bool) -> Steps[HeldLock]:
        try:
            return self._unused.pop()(is_async)
        except IndexError:
            raise RuntimeError("the result of lock() serves only one block; call lock() for each") from None
