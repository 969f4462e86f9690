"""One lock in a session of its own, from the request through replays to the release (lockd.proto)."""

import inspect
import os
import threading
import time
from collections.abc import Callable

from ._errors import ClusterError, LockBusyError, RefusedError, UnavailableError
from ._holders import HOLDERS, identity, is_daemon_stopping
from ._waits import Flag
from ._wire import Connection, Message, encode

_NOT_AVAILABLE = 1
_PAUSE_S = 0.05
_CALLBACK_TIMEOUT_S = 1.0

# Their children run a program or a function of their own, and never return into the holder's code.
_SPAWNERS = {"asyncio", "billiard", "multiprocess", "multiprocessing", "os", "socketserver", "subprocess"}

_open: set["Session"] = set()


class Session:
    """A thread of its own speaks the protocol, so an exception in the caller, such as KeyboardInterrupt, can't cut a step short.

    It keeps a granted lock until `close`, also a lost one: the caller may still be working.
    """

    def __init__(self, path: str, space: str, take: bytes, connect_timeout: float, on_lost: Callable[[str], object] | None):
        self.answered = Flag()  # Then there is `held` or `error`.
        self.lost = threading.Event()
        self.wanted = threading.Event()
        self.draining = threading.Event()
        self.finished = Flag()
        self.closed = threading.Event()
        self.held: Message | None = None
        self.error: ClusterError | None = None
        self.problem: str | None = f"lockd at {path} did not answer"  # None while lockd has the request.
        self.of_task: tuple[object, int] | None = None  # If a coroutine has asked: its loop and lock, and the mode.
        self._process = os.getpid()
        self._path = path
        self._space = space.encode()
        self._take = take
        self._connect_timeout = connect_timeout
        self._on_lost = on_lost
        self._welcomes: list[Message] = []  # The session's own, then those of attempts to replay it.
        self._window_s = 0.0
        self._is_confirmed = False
        self._gate = threading.RLock()  # Orders `close` with changes of the two below.
        self._connection: Connection | None = None
        self._is_attached = False

    def start(self) -> None:
        _open.add(self)
        threading.Thread(target=self._run, name="lockd session", daemon=True).start()

    def close(self) -> None:
        """The caller does not use or want the lock any more. It does not wait, and may be repeated."""
        if os.getpid() != self._process:
            self.disown()  # A fork in C code runs no hook.
            return
        with self._gate:
            self.closed.set()
            if self._connection and self._is_attached:
                self._connection.send(goodbye=b"")
            elif self._connection:
                self._connection.hang_up()

    def disown(self) -> bool:
        """Ends the session in a forked child, and leaves the connection to the parent. Returns whether that loses a lock."""
        if self not in _open:
            return False
        _open.discard(self)
        for event in (self.answered, self.lost, self.wanted, self.draining, self.finished, self.closed):
            was_set = event.is_set()
            type(event).__init__(event)  # A thread that the child lacks may have held the event's mutex.
            if was_set:
                event.set()
        self.finished.set()
        return self._note_failure(UnavailableError(f"it belongs to process {self._process}; a child must take its own"))

    def call_on_lost(self, wait_s: float = 0) -> None:
        if self._on_lost:
            # On another thread, so that it may release the lock.
            thread = threading.Thread(target=self._on_lost, args=(str(self.error),), name="lock lost", daemon=True)
            thread.start()
            thread.join(wait_s)

    def _run(self) -> None:
        try:
            self._request()
            while self.held and not self.closed.is_set() and not self.error:
                self._read(self._replay(self.held))
        except Exception as error:
            self._fail(error if isinstance(error, ClusterError) else ClusterError(f"the client failed: {error!r}"))
        self._disconnect()
        self.closed.wait()
        self._forget()
        self.finished.set()
        _open.discard(self)

    def _request(self) -> None:
        """Asks each lockd in turn, until one answers. Returns when that connection has ended."""
        deadline = time.monotonic() + self._connect_timeout
        while not self.closed.is_set():
            try:
                connection, answer = self._greet(None, max(deadline - time.monotonic(), 1.0))
                if answer.kind == "Welcome":
                    connection.send(take_lock=self._take)
                    self._read(connection)
                    if self.answered.is_set():
                        return
                    self._forget()
                    deadline = time.monotonic() + max(self._connect_timeout, self._window_s)
                elif answer.number("may_retry"):
                    self.problem = answer.text("reason")
                else:
                    raise RefusedError(answer.text("reason"))
            except PermissionError as error:
                raise RefusedError(f"cannot open {self._path}: {error.strerror}; join the group lockd") from error
            except OSError as error:
                self.problem = f"cannot reach lockd at {self._path}: {error}"
            if time.monotonic() >= deadline:
                raise UnavailableError(self.problem)
            self.closed.wait(_PAUSE_S)

    def _replay(self, held: Message) -> Connection:
        former = self._welcomes[0]
        resume = encode("Resume", member=former.number("member"), session=former.number("session"))
        lock = encode("ReplayedLock", take=self._take, held=held.data, operations=1)
        left = self._window_s
        while left > 0 and not self.closed.is_set():
            began = time.monotonic()
            try:
                connection, answer = self._greet(resume, left)
                if (welcome := answer).kind == "Welcome":
                    connection.send(replay_locks=encode("ReplayLocks", locks=lock, is_last=True))
                    answer = _expect(connection, "Replayed")
                if answer.kind == "Replayed":
                    self._forget(successor=welcome)
                    return connection
                self.problem = f"lockd refused the replay: {answer.text('reason')}"
                if answer.number("is_final"):
                    break
            except OSError as error:
                self.problem = f"lockd at {self._path} did not return within {self._window_s:g} s: {error}"
            if is_daemon_stopping(former):
                raise UnavailableError("clusterd is stopping")
            left -= time.monotonic() - began + _PAUSE_S  # If this process is paused while it sleeps, that does not count.
            self.closed.wait(_PAUSE_S)
        raise UnavailableError(self.problem)

    def _greet(self, resume: bytes | None, timeout: float) -> tuple[Connection, Message]:
        self._disconnect()
        connection = Connection(self._path, timeout)
        with self._gate:
            self._connection = connection
            if self.closed.is_set():
                self.close()
        connection.send(hello=encode("Hello", version=1, space=self._space, confirm_goodbye=True, can_resume=True, resume=resume))
        answer = _expect(connection, "Welcome")
        if answer.kind == "Welcome":
            HOLDERS.add(self._space, answer)
            self._welcomes.append(answer)
        return connection, answer

    def _read(self, connection: Connection) -> None:
        """Handles an open session's messages until its connection ends."""
        connection.socket.settimeout(None)
        self._window_s = self._welcomes[0].number("replay_window_ms") / 1000
        with self._gate:
            self._is_attached, self.problem = True, None
        try:
            while (message := connection.receive()).kind != "HolderReleased":
                self._handle(connection, message)
            self._is_confirmed = bool(message.number("is_done"))
        except OSError as error:
            self.problem = f"the connection to lockd ended: {error}"
        self._disconnect()

    def _handle(self, connection: Connection, message: Message) -> None:
        match message.kind:
            case "Granted":
                self.held = message.inner("held")
                self.answered.set()
            case "Failed":
                is_busy = message.number("failure") == _NOT_AVAILABLE and not message.number("is_refused")
                self._fail((LockBusyError if is_busy else RefusedError)(message.text("text")))
            case "Ended" if not self.answered.is_set() and not self._window_s:
                raise ConnectionAbortedError(message.text("reason"))  # Without replay, this is also how a restart looks.
            case "Ended":
                self._fail(UnavailableError(message.text("reason")))
            case "Blocking":
                self.wanted.set()
            case "Draining" if message.number("is_on"):
                self.draining.set()
            case "Draining":
                self.draining.clear()
            case "Restarting":
                self._window_s = message.number("wait_ms") / 1000
                with self._gate:
                    self._is_attached = False
                    connection.send(detach=b"")

    def _fail(self, error: ClusterError) -> None:
        if self._note_failure(error):
            self.call_on_lost()

    def _note_failure(self, error: ClusterError) -> bool:
        if self.error or self.closed.is_set():
            return False
        self.error = error
        self.answered.set()
        if self.held:
            self.lost.set()
        return self.lost.is_set()

    def _disconnect(self) -> None:
        with self._gate:
            if self._connection:
                self._connection.close()
            self._connection, self._is_attached = None, False

    def _forget(self, successor: Message | None = None) -> None:
        """Gives up all sessions but the one that has taken over the lock."""
        for key, welcome in {identity(each): each for each in self._welcomes}.items():
            if not successor or key != identity(successor):
                HOLDERS.remove(self._path, self._space, welcome, self._is_confirmed)
        self._welcomes = [successor] if successor else []


def task_modes(place: object) -> list[int]:
    """The modes in which the tasks of one loop hold or await one lock."""
    return [each.of_task[1] for each in list(_open) if each.of_task and each.of_task[0] == place and not each.closed.is_set()]


def _expect(connection: Connection, kind: str) -> Message:
    answer = connection.receive()
    if answer.kind not in (kind, "Refused"):
        raise ConnectionError(f"it answered {answer.kind}, not {kind}")
    return answer


def _after_fork() -> None:
    lost = [session for session in list(_open) if session.disown()]
    caller = frame.f_back if (frame := inspect.currentframe()) else None
    # A callback is written to stop the holder's work. In a worker it would stop work that the parent's lock still protects.
    if not caller or str(caller.f_globals.get("__name__")).partition(".")[0] not in _SPAWNERS:
        for session in lost:
            session.call_on_lost(_CALLBACK_TIMEOUT_S)  # A daemon forks again at once, which would cut the callback short.


os.register_at_fork(after_in_child=_after_fork)
