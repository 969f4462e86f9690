"""Cluster-wide locks from lockd, and membership events from clusterd.

The manual's page is /usr/share/doc/clusterd/developing/python.md.
"""

from ._errors import ClusterError, EventsMissedError, LockBusyError, LockLostError, RefusedError, UnavailableError
from ._locks import HeldLock, Locks, Mode
from ._membership import Event, Membership, Node, Snapshot

__all__ = [
    "ClusterError",
    "Event",
    "EventsMissedError",
    "HeldLock",
    "LockBusyError",
    "LockLostError",
    "Locks",
    "Membership",
    "Mode",
    "Node",
    "RefusedError",
    "Snapshot",
    "UnavailableError",
]
