"""Lets a thread and a coroutine share the steps of a request, and wait between them each in its own way."""

import asyncio
import contextlib
import threading
from collections.abc import Callable, Generator
from typing import TypeVar, cast

_T = TypeVar("_T")


class Flag(threading.Event):
    """An event that a coroutine can wait for without a thread."""

    def __init__(self) -> None:
        super().__init__()
        self._wakers: list[Callable[[], object]] = []

    def set(self) -> None:
        super().set()
        while self._wakers:
            with contextlib.suppress(RuntimeError):  # The loop is closed.
                self._wakers.pop()()

    async def wait_async(self, timeout: float | None) -> None:
        loop = asyncio.get_running_loop()
        woken = loop.create_future()
        self._wakers.append(lambda: loop.call_soon_threadsafe(woken.set_result, None))
        if not self.is_set():
            await asyncio.wait([woken], timeout=timeout)


# Yields each flag that it waits for, with a timeout. It is closed if that wait is interrupted or cancelled.
Steps = Generator[tuple[Flag, float | None], None, _T]


def running_loop() -> asyncio.AbstractEventLoop | None:
    try:
        return asyncio.get_running_loop()
    except RuntimeError:
        return None


def run_blocking(steps: Steps[_T]) -> _T:
    try:
        while True:
            flag, timeout = next(steps)
            flag.wait(timeout)
    except StopIteration as end:
        return cast(_T, end.value)
    finally:
        steps.close()


async def run_async(steps: Steps[_T]) -> _T:
    try:
        while True:
            flag, timeout = next(steps)
            await flag.wait_async(timeout)
    except StopIteration as end:
        return cast(_T, end.value)
    finally:
        steps.close()
