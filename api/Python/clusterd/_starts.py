"""Keeps the start of a thread apart from the interpreter's exit. Older interpreters, such as 3.11.2, crash if the two meet."""

from __future__ import annotations

import os
import sys
import time
from collections.abc import Callable

from ._link import is_green

_START_TIMEOUT_S = 1.0


class Starts:
    """The threads that were asked for and do not run yet."""

    def __init__(self) -> None:
        self._reset()
        os.register_at_fork(after_in_child=self._reset)

    def of(self, function: Callable[..., object], *arguments: object) -> Callable[[], None]:
        """Returns what the new thread is to run. After `end` it raises the error with which Python 3.12 refuses a thread."""

        def run() -> None:
            self._pending.discard(mark)
            function(*arguments)

        self._pending.add(mark := object())
        if self._has_ended:
            self._pending.discard(mark)
            raise RuntimeError("can't create new thread at interpreter shutdown")
        return run

    def end(self) -> None:
        """Allows no further thread, and waits until the others run. One whose start has failed never does."""
        self._has_ended = sys.version_info < (3, 12) and not is_green()
        deadline = time.monotonic() + _START_TIMEOUT_S
        while self._has_ended and self._pending and time.monotonic() < deadline:
            time.sleep(0.001)

    def _reset(self) -> None:
        self._has_ended = False
        self._pending: set[object] = set()


STARTS = Starts()
