"""Reports the sessions that this process has stopped using, where lockd did not confirm their Goodbye."""

from __future__ import annotations

import _thread
import contextlib
import os
import socket
import threading
import time

from ._link import Link, wait_for
from ._record import Record
from ._starts import STARTS
from ._wire import Message, connect, encode

_LOCKD_TIMEOUT_S = 15.0
_DAEMON_TIMEOUT_S = 2.0


class Holders:
    """The sessions whose locks this process may use. There is one for the process, since clusterd knows only processes."""

    def __init__(self) -> None:
        self._reset()

    def follow_fork(self) -> None:
        if self._process != os.getpid():
            self._reset()

    def add(self, space: bytes, welcome: Message) -> None:
        """Counts a session, before it asks for a lock."""
        with self._gate:
            self._used[identity(welcome)] = space, welcome

    def remove(self, path: str, space: bytes, welcome: Message, is_confirmed: bool, record: Record | None = None) -> None:
        """Unless lockd has confirmed the session's end, reports it in the background until that succeeds.

        The record is closed only then, so that the next program makes the report if this one calls `exec` first.
        """
        with self._gate:
            self._used.pop(identity(welcome), None)
        if not is_confirmed and welcome.number("holder_scope"):
            self._unheard[identity(welcome)] = path, space
            with contextlib.suppress(RuntimeError):  # Without a thread, the exit of the process releases it.
                _thread.start_new_thread(STARTS.of(self._report_and_close, path, space, welcome, os.getpid(), record), ())
                return
        _close(record)

    def owes_report(self, path: str, space: bytes) -> bool:
        """Whether a lockd may have restored locks that this process has released, and has not heard of that yet."""
        return (path, space) in self._unheard.copy().values()

    def _reset(self) -> None:
        self._process = os.getpid()
        self._gate = threading.RLock()
        self._used: dict[tuple[int, int], tuple[bytes, Message]] = {}
        self._unheard: dict[tuple[int, int], tuple[str, bytes]] = {}

    def _is_last(self, space: bytes, welcome: Message) -> bool:
        # A member also protects the sessions that it has restored from the earlier members of its node and lock space.
        return not any(
            (used_space, used.text("stop_socket")) == (space, welcome.text("stop_socket"))
            and used.number("member") <= welcome.number("member")
            for used_space, used in self._used.copy().values()
        )

    def _report_and_close(self, path: str, space: bytes, welcome: Message, process: int, record: Record | None) -> None:
        self._report(path, space, welcome, process)
        if os.getpid() == process:
            _close(record)

    def _report(self, path: str, space: bytes, welcome: Message, process: int) -> None:
        pause, was_declined = 0.05, False
        while os.getpid() == process:  # A green thread survives a fork.
            with contextlib.suppress(OSError):
                lockd = Link(path)
                # Only a lockd without a record of the session needs is_last. It is decided after connecting: if this is a
                # later lockd, the former one can grant nothing more.
                with self._gate:
                    is_last = was_declined and self._is_last(space, welcome)
                member, session = welcome.number("member"), welcome.number("session")
                lockd.send(release_holder=encode("ReleaseHolder", member=member, sessions=session, is_last=is_last))
                wait_for(lockd, _LOCKD_TIMEOUT_S)
                if os.getpid() != process:
                    return
                lockd.read()
                if lockd.received and (answer := lockd.received[0]).kind == "HolderReleased":
                    self._unheard.pop(identity(welcome), None)
                    if answer.number("is_done"):
                        return
                    was_declined = True
            if self._report_to_stopping_daemon(space, welcome):
                self._unheard.pop(identity(welcome), None)
                return
            time.sleep(pause)
            pause = min(2 * pause, 1.0 if was_declined else 0.2)

    def _report_to_stopping_daemon(self, space: bytes, welcome: Message) -> bool:
        # No lockd will come, and without the release the node would be fenced. It covers all sessions, so none may be added.
        with contextlib.suppress(OSError), connect(welcome.text("stop_socket"), _DAEMON_TIMEOUT_S) as daemon, self._gate:
            if self._is_last(space, welcome):
                daemon.sendall(welcome.number("member").to_bytes(8, "little"), socket.MSG_NOSIGNAL)
                return daemon.recv(1) == b"\x01"
        return False


def _close(record: Record | None) -> None:
    if record:
        with contextlib.suppress(OSError):
            record.close()


def identity(welcome: Message) -> tuple[int, int]:
    return welcome.number("holder_scope"), welcome.number("session")


def is_daemon_stopping(welcome: Message) -> bool:
    try:
        connect(welcome.text("stop_socket"), _DAEMON_TIMEOUT_S).close()
    except OSError:
        return False
    return True


HOLDERS = Holders()
