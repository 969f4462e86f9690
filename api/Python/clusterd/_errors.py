"""The errors that this package raises."""


class ClusterError(Exception):
    """The base of the others."""


class UnavailableError(ClusterError):
    """The daemon can't be reached, or can't answer at present. It does not mean that a lock has another holder."""


class RefusedError(ClusterError):
    """The daemon refused the request, for example for a bad name, a limit or a missing permission."""


class LockBusyError(ClusterError):
    """The lock has another holder, and the timeout has passed."""


class LockLostError(ClusterError):
    """The lock was lost. Stop the work that it protects, and then release it."""


class EventsMissedError(ClusterError):
    """The cluster no longer retains the next event. Take a new snapshot, and follow the events from its position."""
