"""Cluster-wide locks from lockd, and membership events from clusterd.

The manual's page is /usr/share/doc/clusterd/developing/python.md.
"""

from ._errors import ClusterError, EventsMissedError, LockBusyError, LockLostError, RefusedError, UnavailableError
from ._held import HeldLock
from ._locks import Locks
from ._membership import Event, Membership, Node, Snapshot
from ._request import Mode
from ._scope import LockScope

__version__ = "0.10.0"

__all__ = [
    "ClusterError",
    "Event",
    "EventsMissedError",
    "HeldLock",
    "LockBusyError",
    "LockLostError",
    "LockScope",
    "Locks",
    "Membership",
    "Mode",
    "Node",
    "RefusedError",
    "Snapshot",
    "UnavailableError",
]
