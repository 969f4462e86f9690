"""Runs the sessions of this process, each on a thread, and follows the process through fork, exec and exit."""

from __future__ import annotations

import _thread
import atexit
import contextlib
import os
import sys
import time

from ._errors import UnavailableError
from ._holders import HOLDERS
from ._link import Bell, is_green, wait_for
from ._record import inherited
from ._request import Request
from ._session import LOST, Session
from ._starts import STARTS
from ._waits import Flag
from ._wire import Address, encode, frame

_CALLBACK_TIMEOUT_S = 1.0

RUNNERS: set[Runner] = set()
INHERITED: set[Runner] = set()
_by_address: dict[Address, Runner] = {}
_threads: set[int] = set()


class Runner:
    """Signal handlers never run on its thread, so they can't cut a step short. Where there can be none, the caller runs it."""

    def __init__(self, address: Address, has_thread: bool = True) -> None:
        self.session = Session(address)
        self.table = self.session.table
        self.has_thread = has_thread
        self.failure: str | None = None
        self._steps = self.session.steps()
        self._unstarted = [True]

    def start(self) -> None:
        """May be repeated. Unlike threading.Thread, it has no step at which an exception would leave a mutex locked."""
        if self._unstarted:
            RUNNERS.add(self)
            _thread.start_new_thread(STARTS.of(self._run), ())

    def run_until(self, flag: Flag, timeout: float | None) -> None:
        deadline = time.monotonic() + (float("inf") if timeout is None else timeout)
        for seconds in self._steps:
            if flag.is_set() or (left := deadline - time.monotonic()) <= 0:
                return
            wait_for(self.session.link, min(seconds, left))
        self._leave()

    def release(self, request: Request) -> None:
        if self.table.process != os.getpid():
            _disown()  # A fork in C code runs no hook.
            return
        self.table.release(request)
        if not self.has_thread:
            self.table.retire()
            self.run_until(Flag(), _CALLBACK_TIMEOUT_S)

    def _run(self) -> None:
        try:
            self._unstarted.pop()
        except IndexError:
            return
        _threads.add(_thread.get_ident())
        try:
            bell = self.table.bell = Bell()
        except OSError as error:
            self.failure = f"cannot open a socket: {error}"
            self.table.retire()
            bell = None
        while self.table.process == os.getpid() and (seconds := next(self._steps, None)):  # A green thread survives a fork.
            try:
                bell.wait(self.session.link, seconds) if bell else time.sleep(seconds)
            except Exception:  # Such as a green hub's. The session goes on by polling.
                time.sleep(seconds)
        _threads.discard(_thread.get_ident())
        if self.table.process == os.getpid():
            self._leave()

    def _leave(self) -> None:
        self.table.bell = None
        RUNNERS.discard(self)
        INHERITED.discard(self)
        for key, runner in _by_address.copy().items():
            if runner is self:
                _by_address.pop(key, None)


def runner_for(address: Address) -> Runner:
    """The session of all `Locks` with this address. If threads race here, there may be two for a while, which is as safe."""
    # At the interpreter's exit threads run no more, and a finalizer on a session's thread would wait for itself.
    if not sys.is_finalizing() and _thread.get_ident() not in _threads:
        runner = _by_address.get(address)
        if not runner or runner.table.is_retired or runner.table.process != os.getpid():
            _disown()
            if runner and _by_address.get(address) is runner:
                _by_address.pop(address, None)
            runner = _by_address.setdefault(address, Runner(address))
        try:
            runner.start()
            return runner
        except RuntimeError as error:
            if "new thread" not in str(error):
                raise
            if "shutdown" not in str(error):  # Python 3.12 starts no thread once the main one has ended.
                raise UnavailableError(f"cannot open a session with lockd: {error}") from error
    RUNNERS.add(runner := Runner(address, has_thread=False))
    return runner


def _disown() -> list[Request]:
    """Ends the parent's sessions in a forked child, and leaves their connections to the parent. Returns the lost locks."""
    lost, process = [], os.getpid()
    HOLDERS.follow_fork()
    for runner in [each for each in RUNNERS.copy() if each.table.process != process]:
        table, link = runner.table, runner.session.link
        table.is_retired, table.link = True, None
        error = UnavailableError(f"it belongs to process {table.process}; a child must take its own")
        lost += [each for each in table.in_use() if each.fail(error)]
        if link:
            link.socket.disown()
        if table.bell:
            table.bell.disown()
        if table.record:
            with contextlib.suppress(OSError):
                table.record.close()
        LOST.discard(runner.session)
        runner._leave()
    return lost


def _after_fork() -> None:
    _threads.clear()
    # on_lost is written to stop the holder's work. In a child it could stop work that the parent's lock still protects.
    for request in [each for each in _disown() if each.tells_children]:
        if is_green():
            request.run_on_lost()  # The hub is not ready for the child yet.
        else:
            request.call_on_lost(_CALLBACK_TIMEOUT_S)  # A daemon forks again at once, which would cut the callback short.


def _after_exec() -> None:
    for address, welcome, grants in inherited():
        runner = Runner(address)
        runner.session.inherit(welcome, grants)
        INHERITED.add(runner)
        with contextlib.suppress(RuntimeError):
            runner.start()


def _at_exit() -> None:
    """Without a goodbye, lockd would log a broken session for each program."""
    STARTS.end()
    _disown()
    for table in [each.table for each in RUNNERS.copy() if not each.table.in_use()]:
        table.is_retired = True
        if not table.in_use() and (link := table.link):
            link.try_send(frame(encode("ClientMessage", goodbye=b"")))


atexit.register(_at_exit)
os.register_at_fork(after_in_child=_after_fork)
_after_exec()
