"""A granted lock."""

from __future__ import annotations

import os
import threading

from ._claim import Claim
from ._errors import LockLostError


class HeldLock:
    """A granted lock. It belongs to the process that took it, and any of its threads may use it."""

    def __init__(self, claim: Claim, anchor: object = None) -> None:
        assert claim.current
        self._runner, self._request = claim.current
        self._anchor = anchor
        self.name: str = self._request.name
        self.token: int = self._request.token
        """The fencing token. Each later exclusive grant of this name has a greater one."""
        self.lost: threading.Event = self._request.lost
        """Set when the lock is lost, and in a forked child of its holder."""
        self.wanted: threading.Event = self._request.wanted
        """Set once another request has waited for this lock."""
        self.draining: threading.Event = self._runner.session.draining
        """Set while an operator drains this node, which waits for the release."""

    def check(self) -> None:
        """Raises LockLostError if the lock is lost or released, or if this is a forked child of its holder."""
        if os.getpid() != (process := self._runner.table.process):
            raise LockLostError(f"lock '{self.name}' belongs to process {process}; a child must take its own")
        if not self._runner.has_thread:
            self._runner.run_until(self._request.lost, 0)
        if self.lost.is_set():
            raise LockLostError(f"lock '{self.name}' is lost: {self._request.error}")
        if self._request.is_released:
            raise LockLostError(f"lock '{self.name}' was released")

    async def wait_lost(self) -> str:
        """Waits until the lock is lost, and returns the reason. A release is no loss, so cancel the wait then."""
        await self._request.lost.wait_async(None)
        return str(self._request.error)

    def release(self) -> None:
        """Releases the lock. It never fails or waits, may be repeated, and releases nothing in a forked child.

        If lockd is away, the release is repeated in the background.
        """
        try:
            self._runner.release(self._request)
        except BaseException:
            self._runner.release(self._request)
            raise
