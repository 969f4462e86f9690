"""Lets a thread and a coroutine share the steps of a request, and wait between them each in its own way."""

from __future__ import annotations

import asyncio
import contextlib
import threading
from collections.abc import Callable, Iterator
from typing import Optional

running_loop: Callable[[], asyncio.AbstractEventLoop | None] = asyncio._get_running_loop


class Flag(threading.Event):
    """An event that a coroutine can wait for too. It has no mutex that an exception or a fork could leave locked."""

    def __init__(self) -> None:
        self._flag = False
        self._wakers: list[Callable[[], object]] = []

    def is_set(self) -> bool:  # gevent replaces the base class, so nothing of it may be used.
        return self._flag

    def __repr__(self) -> str:
        return f"<Event: {'set' if self._flag else 'unset'}>"

    __str__ = __repr__

    def set(self) -> None:
        self._flag = True
        for wake in self._wakers[:]:
            with _ALREADY_OVER:
                wake()

    def clear(self) -> None:
        self._flag = False

    def wait(self, timeout: float | None = None) -> bool:
        gate = threading.Lock()
        gate.acquire()
        self._wakers.append(wake := gate.release)
        try:
            return self._flag or gate.acquire(True, -1 if timeout is None else min(max(timeout, 0), threading.TIMEOUT_MAX))
        finally:
            self._wakers.remove(wake)

    async def wait_async(self, timeout: float | None) -> None:
        loop = asyncio.get_running_loop()
        woken = loop.create_future()
        self._wakers.append(wake := lambda: loop.call_soon_threadsafe(woken.cancel))  # Unlike set_result, it may be repeated.
        try:
            # It yields in any case: a task that locks in a loop must not starve the others.
            await (asyncio.sleep(0) if self._flag else asyncio.wait([woken], timeout=timeout))
        finally:
            self._wakers.remove(wake)


_ALREADY_OVER = contextlib.suppress(RuntimeError)  # The waiter was woken before, or its loop is closed.

# Yields each flag that it waits for, with a timeout.
Steps = Iterator[tuple[Flag, Optional[float]]]
