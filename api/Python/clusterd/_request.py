"""What a caller and a session share about one lock."""

from __future__ import annotations

import asyncio
import enum
import threading
import weakref
from collections.abc import Callable, Coroutine

from ._errors import ClusterError
from ._starts import STARTS
from ._waits import Flag


class Mode(enum.IntEnum):
    """The six lock modes. PR is a shared lock, and EX an exclusive one."""

    NL = 1
    CR = 2
    CW = 3
    PR = 4
    PW = 5
    EX = 6


def are_compatible(one: int, other: int) -> bool:
    weaker, stronger = sorted((one, other))
    return weaker == Mode.NL or (weaker == Mode.CR and stronger != Mode.EX) or weaker == stronger < Mode.PW


class Request:
    """One TakeLock, from the question to the release. If it is answered without `held` or `error`, ask another session."""

    held: bytes | None = None
    token = 0
    error: ClusterError | None = None
    is_released = False
    is_try = False
    on_lost: Callable[[str], object] | None = None
    tells_children = False  # Whether on_lost is called in a forked child too.
    loop: object = None  # If a coroutine has asked.
    release_frame = b""
    connect_timeout = 0.0
    away_since: float | None = None  # Since when it has waited for a lockd.
    watch: Watch | None = None
    handle: Callable[[], object] | None = None  # A weak reference to the HeldLock that a block has given the program.

    def __init__(self, number: int, name: str, mode: int, take: bytes) -> None:
        self.number = number
        self.name = name
        self.mode = mode
        self.take = take
        self.answered = Flag()
        self.lost = Flag()
        self.wanted = Flag()

    def fail(self, error: ClusterError) -> bool:
        """Returns whether that loses a lock."""
        if self.error or self.is_released:
            return False
        self.error = error
        if self.held:
            self.lost.set()
        self.answered.set()
        return self.lost.is_set()

    def run_on_lost(self) -> None:
        if self.on_lost and isinstance(result := self.on_lost(str(self.error)), Coroutine):
            if isinstance(self.loop, asyncio.AbstractEventLoop) and self.loop.is_running():
                asyncio.run_coroutine_threadsafe(result, self.loop).result()
            else:
                asyncio.run(result)

    def call_on_lost(self, wait_s: float = 0) -> None:
        if self.on_lost:
            # On another thread, so that it may wait, also for a lock.
            try:
                thread = threading.Thread(target=STARTS.of(self.run_on_lost), name="lock lost", daemon=True)
                thread.start()
            except RuntimeError:
                self.run_on_lost()  # There are no more threads, and the work must stop all the same.
            else:
                thread.join(wait_s)


def new_anchor() -> memoryview:
    """An object to be referenced by all that can still release a lock, and by nothing else."""
    return memoryview(bytearray(1))


class Watch(weakref.ref):  # type: ignore[type-arg]
    """A weak reference to an anchor. Its callback is written in C, so no signal's exception can prevent it."""

    buffer: object
    number = 0

    def is_freed(self) -> bool:
        # The garbage collector calls back before it runs finalizers, such as a generator's `finally`, which still need the
        # lock. A buffer can be resized only when its view is really gone.
        assert isinstance(self.buffer, bytearray)
        try:
            self.buffer.clear()
        except BufferError:
            return False
        return True
