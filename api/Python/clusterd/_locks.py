"""Locks from this node's lockd."""

import contextlib
import enum
import os
import threading
from collections.abc import Callable, Iterator

from ._errors import LockLostError, UnavailableError
from ._session import Session
from ._wire import encode

_NO_QUEUE = 1
_MAX_NAME_BYTES = 64
_RELEASE_TIMEOUT_S = 2.0
_LAST_TRY_TIMEOUT_S = 5.0


class Mode(enum.IntEnum):
    """The six lock modes. PR is a shared lock, and EX an exclusive one."""

    NL = 1
    CR = 2
    CW = 3
    PR = 4
    PW = 5
    EX = 6


class HeldLock:
    """A granted lock. It belongs to the process that took it, and any of its threads may use it."""

    def __init__(self, name: str, token: int, session: Session) -> None:
        self.name: str = name
        self.token: int = token
        """The fencing token. Each later exclusive grant of this name has a greater one."""
        self.lost: threading.Event = session.lost
        """Set when the lock is lost."""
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
        """Releases the lock. It never fails, may be repeated, and does nothing in a forked child.

        It waits up to 2 s for lockd. If that is away, the release is repeated in the background.
        """
        if os.getpid() == self._process:
            self._session.close()
            self._session.finished.wait(_RELEASE_TIMEOUT_S)


class Locks:
    """One lock space. Threads and forked children may share the object, which has nothing to close."""

    def __init__(self, space: str | None = None, *, socket: str | os.PathLike[str] | None = None, connect_timeout: float = 30):
        """The defaults are those of `clusterctl lock`. A request waits `connect_timeout` seconds for a lockd that is away.

        One that has reached lockd waits for the next lockd during the replay window, if that is longer.
        """
        self._space = space or os.environ.get("CLUSTER_LOCK_SPACE") or "default"
        self._path = os.path.abspath(socket or os.environ.get("CLUSTER_LOCKD_SOCKET") or "/run/lockd/lockd.sock")
        self._connect_timeout = connect_timeout

    @contextlib.contextmanager
    def lock(
        self, name: str, mode: Mode = Mode.EX, *, timeout: float | None = None, on_lost: Callable[[str], object] | None = None
    ) -> Iterator[HeldLock]:
        """Holds a lock during a `with` block, as `acquire` does. The block's end raises LockLostError if it was lost."""
        held = self.acquire(name, mode, timeout=timeout, on_lost=on_lost)
        try:
            yield held
        finally:
            held.release()
        if held.lost.is_set():
            held.check()

    def acquire(
        self, name: str, mode: Mode = Mode.EX, *, timeout: float | None = None, on_lost: Callable[[str], object] | None = None
    ) -> HeldLock:
        """Takes a lock, which is held until `release` or the exit of the process. Locks are not reentrant.

        `timeout` is how many seconds to wait for other holders; None is no limit. `on_lost` is called once, with the reason
        and on a thread of its own. Raises LockBusyError, UnavailableError or RefusedError; no exception leaves a lock behind.
        """
        if not 1 <= len(name.encode()) <= _MAX_NAME_BYTES:
            raise ValueError(f"the lock name {name!r} must have 1 to {_MAX_NAME_BYTES} bytes of UTF-8")
        if timeout is not None and not timeout >= 0:
            raise ValueError(f"the timeout {timeout} must be 0 or more seconds, or None")

        # A wait ends with a request that does not queue. Only the answer to that tells a conflict from an outage.
        waits: list[tuple[int, float | None]] = [(0, timeout), (_NO_QUEUE, _LAST_TRY_TIMEOUT_S)]
        if timeout == 0:
            waits = [(_NO_QUEUE, max(self._connect_timeout, _LAST_TRY_TIMEOUT_S))]
        for flags, seconds in waits:
            take = encode("TakeLock", lock=1, resource=name.encode(), mode=Mode(mode), flags=flags, no_notice_timeout=True)
            session = Session(self._path, self._space, take, self._connect_timeout, on_lost)
            try:
                session.start()
                session.answered.wait(None if seconds is None else min(seconds, threading.TIMEOUT_MAX))
                if session.error:
                    raise type(session.error)(f"cannot take lock '{name}': {session.error}")
                if session.held:
                    return HeldLock(name, session.held.number("token"), session)
                problem = session.problem or f"lock space '{self._space}' did not answer; see 'clusterctl status'"
                session.close()
            except BaseException:
                session.close()
                raise
            session.finished.wait(_RELEASE_TIMEOUT_S)  # The next request must not find this one in its way.
        raise UnavailableError(f"cannot take lock '{name}': {problem}")
