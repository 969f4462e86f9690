"""A granted lock."""

import os
import threading

from ._errors import LockLostError
from ._session import Session

RELEASE_TIMEOUT_S = 2.0


class HeldLock:
    """A granted lock. It belongs to the process that took it, and any of its threads may use it."""

    def __init__(self, name: str, token: int, session: Session) -> None:
        self.name: str = name
        self.token: int = token
        """The fencing token. Each later exclusive grant of this name has a greater one."""
        self.lost: threading.Event = session.lost
        """Set when the lock is lost, and in a forked child of its holder."""
        self.wanted: threading.Event = session.wanted
        """Set once another request has waited for this lock."""
        self.draining: threading.Event = session.draining
        """Set while an operator drains this node, which waits for the release."""
        self._session = session
        self._process = os.getpid()

    def check(self) -> None:
        """Raises LockLostError if the lock is lost or released, or if this is a forked child of its holder."""
        if os.getpid() != self._process:
            raise LockLostError(f"lock '{self.name}' belongs to process {self._process}; a child must take its own")
        if self.lost.is_set():
            raise LockLostError(f"lock '{self.name}' is lost: {self._session.error}")
        if self._session.closed.is_set():
            raise LockLostError(f"lock '{self.name}' was released")

    def release(self) -> None:
        """Releases the lock. It never fails, may be repeated, and releases nothing in a forked child.

        It waits up to 2 s for lockd. If that is away, the release is repeated in the background.
        """
        self._session.close()
        self._session.finished.wait(RELEASE_TIMEOUT_S)
