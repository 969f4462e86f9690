"""Locks from this node's lockd."""

import enum
import os
import threading
from collections.abc import Callable

from ._errors import UnavailableError
from ._held import RELEASE_TIMEOUT_S, HeldLock
from ._scope import LockScope
from ._session import Session, task_modes
from ._waits import Steps, run_blocking, running_loop
from ._wire import encode

_NO_QUEUE = 1
_MAX_NAME_BYTES = 64
_LAST_TRY_TIMEOUT_S = 5.0


class Mode(enum.IntEnum):
    """The six lock modes. PR is a shared lock, and EX an exclusive one."""

    NL = 1
    CR = 2
    CW = 3
    PR = 4
    PW = 5
    EX = 6


def _are_compatible(one: int, other: int) -> bool:
    weaker, stronger = sorted((one, other))
    return weaker == Mode.NL or (weaker == Mode.CR and stronger != Mode.EX) or weaker == stronger < Mode.PW


class Locks:
    """One lock space. Threads and forked children may share the object, which has nothing to close."""

    def __init__(self, space: str | None = None, *, socket: str | os.PathLike[str] | None = None, connect_timeout: float = 30):
        """The defaults are those of `clusterctl lock`. A request waits `connect_timeout` seconds for a lockd that is away.

        One that has reached lockd waits for the next lockd during the replay window, if that is longer.
        """
        self._space = space or os.environ.get("CLUSTER_LOCK_SPACE") or "default"
        self._path = os.path.abspath(socket or os.environ.get("CLUSTER_LOCKD_SOCKET") or "/run/lockd/lockd.sock")
        self._connect_timeout = connect_timeout

    def lock(
        self, name: str, mode: Mode = Mode.EX, *, timeout: float | None = None, on_lost: Callable[[str], object] | None = None
    ) -> LockScope:
        """Holds a lock, as `acquire` does, during a `with` or `async with` block, or while a decorated function's body runs.

        The end of the block or body raises LockLostError if the lock was lost, and in a child that was forked inside it.
        """
        return LockScope(lambda is_async: self._take(name, mode, timeout, on_lost, is_async))

    def acquire(
        self, name: str, mode: Mode = Mode.EX, *, timeout: float | None = None, on_lost: Callable[[str], object] | None = None
    ) -> HeldLock:
        """Takes a lock, which is held until `release` or the exit of the process. Locks are not reentrant.

        `timeout` is how many seconds to wait for other holders; None is no limit. `on_lost` is called once, with the reason
        and on a thread of its own. Raises LockBusyError, UnavailableError or RefusedError; no exception leaves a lock behind.
        """
        return run_blocking(self._take(name, mode, timeout, on_lost, is_async=False))

    def _take(
        self, name: str, mode: Mode, timeout: float | None, on_lost: Callable[[str], object] | None, is_async: bool
    ) -> Steps[HeldLock]:
        if not 1 <= len(name.encode()) <= _MAX_NAME_BYTES:
            raise ValueError(f"the lock name {name!r} must have 1 to {_MAX_NAME_BYTES} bytes of UTF-8")
        if timeout is not None and not timeout >= 0:
            raise ValueError(f"the timeout {timeout} must be 0 or more seconds, or None")
        place = (running_loop(), self._path, self._space, name)
        if not is_async and timeout is None and not all(_are_compatible(mode, other) for other in task_modes(place)):
            raise RuntimeError(
                f"waiting for lock '{name}' would block the event loop, one of whose tasks holds or awaits it; "
                "use 'async with', or decorate an 'async def'"
            )

        # A wait ends with a request that does not queue. Only the answer to that tells a conflict from an outage.
        waits: list[tuple[int, float | None]] = [(0, timeout), (_NO_QUEUE, _LAST_TRY_TIMEOUT_S)]
        if timeout == 0:
            waits = [(_NO_QUEUE, max(self._connect_timeout, _LAST_TRY_TIMEOUT_S))]
        for flags, seconds in waits:
            take = encode("TakeLock", lock=1, resource=name.encode(), mode=Mode(mode), flags=flags, no_notice_timeout=True)
            session = Session(self._path, self._space, take, self._connect_timeout, on_lost)
            session.of_task = (place, mode) if is_async else None
            try:
                session.start()
                yield session.answered, None if seconds is None else min(seconds, threading.TIMEOUT_MAX)
                if session.error:
                    raise type(session.error)(f"cannot take lock '{name}': {session.error}")
                if session.held:
                    return HeldLock(name, session.held.number("token"), session)
                problem = session.problem or f"lock space '{self._space}' did not answer; see 'clusterctl status'"
                session.close()
            except BaseException:
                session.close()
                raise
            yield session.finished, RELEASE_TIMEOUT_S  # The next request must not find this one in its way.
        raise UnavailableError(f"cannot take lock '{name}': {problem}")
