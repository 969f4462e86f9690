"""Locks from this node's lockd."""

from __future__ import annotations

import os
import weakref
from collections.abc import Callable

from ._claim import Claim, Terms
from ._held import HeldLock
from ._request import Mode, new_anchor
from ._scope import LockScope


def _ambiguity_of(default: str) -> str | None:
    """Earlier releases lock in the wrapper's space, and a copy without the wrapper in the other. So neither is right."""
    outer, _, inner = os.environ.get("CLUSTER_LOCK_SPACE_CHANGE", "").rpartition(" ")
    if inner != default:
        return None
    return (
        f"no lock space was named, and an enclosing 'clusterctl lock --space {inner}' has changed the default from '{outer}', "
        f"so copies of this program may not exclude each other; write Locks('{outer}') or Locks('{inner}')"
    )


class Locks:
    """One lock space. Threads and forked children may share the object, which costs nothing and has nothing to close."""

    def __init__(self, space: str | None = None, *, socket: str | os.PathLike[str] | None = None, connect_timeout: float = 30):
        """The defaults are those of `clusterctl lock`. A request waits `connect_timeout` seconds for a lockd that is away.

        One that has reached lockd waits for the next lockd during the replay window, if that is longer.
        """
        if not connect_timeout >= 0:
            raise ValueError(f"connect_timeout {connect_timeout} must be 0 or more seconds")
        path = os.path.abspath(socket or os.environ.get("CLUSTER_LOCKD_SOCKET") or "/run/lockd/lockd.sock")
        self._address = path, space or os.environ.get("CLUSTER_LOCK_SPACE") or "default"
        self._connect_timeout = connect_timeout
        self._refusal = None if space else _ambiguity_of(self._address[1])

    def lock(
        self,
        name: str,
        mode: Mode = Mode.EX,
        *,
        timeout: float | None = None,
        on_lost: Callable[[str], object] | None = None,
        on_lost_in_child: bool = False,
    ) -> LockScope:
        """Holds a lock, as `acquire` does, during a `with` or `async with` block, or while a decorated function's body runs.

        The end of the block or body raises LockLostError if the lock was lost, and in a child that was forked inside it.
        """
        terms = Terms(self._refusal, self._address, self._connect_timeout, name, mode, timeout, on_lost, on_lost_in_child)
        return LockScope(terms)

    def acquire(
        self,
        name: str,
        mode: Mode = Mode.EX,
        *,
        timeout: float | None = None,
        on_lost: Callable[[str], object] | None = None,
        on_lost_in_child: bool = False,
    ) -> HeldLock:
        """Takes a lock, which is held until `release` or the exit of the process. Locks are not reentrant.

        `timeout` is how many seconds to wait for other holders; None is no limit. `on_lost` is called once, with the reason
        and on a thread of its own. With `on_lost_in_child`, also in each child that Python forks, which holds no lock.
        Raises LockBusyError, UnavailableError or RefusedError; no exception leaves a lock behind.
        """
        anchor = new_anchor()
        terms = Terms(self._refusal, self._address, self._connect_timeout, name, mode, timeout, on_lost, on_lost_in_child)
        claim = Claim(terms, weakref.ref(anchor))
        try:
            for flag, seconds in claim.steps():
                flag.wait(seconds)
            held = HeldLock(claim)
            held._request.watch = None  # A program may drop the result, and keep the lock until it exits.
            return held
        except BaseException:
            claim.release()
            raise
