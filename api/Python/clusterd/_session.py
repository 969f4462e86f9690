"""One session with lockd, from the greeting through replays to the goodbye (lockd.proto)."""

from __future__ import annotations

import contextlib
import itertools
import time
from collections.abc import Generator, Iterator

from ._errors import ClusterError, LockBusyError, RefusedError, UnavailableError
from ._holders import HOLDERS, identity, is_daemon_stopping
from ._link import Link, is_green
from ._record import Record
from ._request import Request
from ._table import Table
from ._waits import Flag
from ._wire import Address, Message, encode

_NOT_AVAILABLE = 1
_ANSWERED = 1
_LOCKS_PER_REPLAY = 100
_MAX_KEPT = 8000  # So many fit in a message.
_REPORT_S = 2.0
_OWN_REPORT_S = 1.0
_PAUSE_S = 0.05
_LENT_S = 0.005
_TICK_S = 0.25
_TRY_WITHOUT_LOCKD_S = 0.2
_MIN_GREETING_S = 1.0
TRY_TIMEOUT_S = 5.0
IDLE_S = 60.0

LOST: set[Session] = set()


class Session:
    """Its steps yield how long to wait for `link`. It keeps a lock until the release, also a lost one, which may be in use."""

    def __init__(self, address: Address) -> None:
        self.address = address
        self.table = Table()
        self.numbers = itertools.count(1)
        self.draining = Flag()
        self.link: Link | None = None
        self.problem = f"lockd at {address[0]} did not answer"
        self._path, self._space = address[0], address[1].encode()
        self._welcomes: list[Message] = []  # The session's own, then those of attempts to replay it.
        self._window_s = 0.0
        self._expected_until = 0.0  # Until then lockd counts as restarting.
        self._used_at = time.monotonic()
        self._is_confirmed = False
        self._report_at = 0.0  # A lost session reports at least once: releases and grants may have gone with its connection.

    def inherit(self, welcome: Message, grants: list[Request]) -> None:
        """Goes on with the session of the program that this process ran before `exec`."""
        self._count(welcome)
        self.table.requests.update((each.number, each) for each in grants)
        self._begin(welcome)
        self._lose(UnavailableError("it was taken before exec"))

    def steps(self) -> Iterator[float]:
        try:
            while not self._is_over():
                if self._welcomes and self.table.held():
                    yield from self._replay()
                else:
                    self._forget()
                    yield from self._open()
                if self.table.link:
                    yield from self._serve(self.table.link)
                self._disconnect()
        except Exception as error:
            self._disconnect()
            self.fail(ClusterError(f"the client failed: {error!r}"))
            while not self._is_over():
                yield _TICK_S
        self._forget()
        LOST.discard(self)

    def fail(self, error: ClusterError) -> None:
        self.table.is_retired = True
        self._fail_waiting(error)
        self._lose(error)

    def _is_over(self) -> bool:
        table = self.table
        table.settle()
        if not table.requests and time.monotonic() - self._used_at > IDLE_S:
            table.is_retired = True
        return table.is_retired and not table.requests

    def _open(self) -> Iterator[float]:
        if not self.table.waiting():
            yield _TICK_S
            return
        try:
            link, answer = yield from self._greet(None, float("inf"))
            if answer.kind == "Welcome":
                self._begin(answer)
                until = time.monotonic() + _OWN_REPORT_S
                while HOLDERS.owes_report(self._path, self._space) and time.monotonic() < until:
                    yield _PAUSE_S  # A try would meet a lock that this process has released.
                self.table.attach(link, [])
                return
            self.problem = answer.text("reason")
            if not answer.number("may_retry"):
                self._fail_waiting(RefusedError(self.problem))
        except PermissionError as error:
            self._fail_waiting(RefusedError(f"cannot open {self._path}: {error.strerror}; join the group lockd"))
        except OSError as error:
            self.problem = f"cannot reach lockd at {self._path}: {error}"
        self._expire(is_absent=not self.link and time.monotonic() > self._expected_until)
        self._disconnect()
        yield _PAUSE_S

    def _replay(self) -> Iterator[float]:
        former, left = self._welcomes[0], self._window_s
        if self in LOST:
            is_due = self.table.owed or time.monotonic() >= self._report_at
            needs_replay = is_due and (yield from self._report_kept(former))
            # At a lockd before 0.9.0, only a replay can release some locks of such a session. The others stay lost.
            if not (needs_replay and self.table.owed and self._window_s and (yield from self._try_replay(former, left))):
                yield _TICK_S
            return
        while left > 0 and self._window_s:
            began = time.monotonic()
            if not self.table.held() or (yield from self._try_replay(former, left)):
                return
            if is_daemon_stopping(former):
                self.problem = "clusterd is stopping"
                break
            self._expire()
            self.table.settle()
            tried = time.monotonic()
            yield _PAUSE_S
            left -= min(time.monotonic(), tried + _PAUSE_S) - began  # A pause of this process while it sleeps does not count.
        self._lose(UnavailableError(self.problem))

    def _report_kept(self, former: Message) -> Generator[float, None, bool]:
        """Releases the locks of a lost session but those that are still in use. It is retired, so they only become fewer.

        Returns whether that can't be done with the lockd that runs. An absent one does not count: the next may be able to.
        """
        owed, kept = self.table.owed.copy(), self.table.held()
        self._report_at = time.monotonic() + _REPORT_S
        if len(kept) > _MAX_KEPT:
            return True
        member = former.number("member")
        report = encode("ReleaseHolder", member=member, partly=encode("Resume", member=member, session=former.number("session")))
        is_declined = False
        with contextlib.suppress(OSError):
            link = self.link = Link(self._path)
            is_declined = True
            link.send(release_holder=report + b"".join(encode("ReleaseHolder", kept=each.number) for each in kept))
            answer = yield from self._expect(link, "HolderReleased", float("inf"))
            if answer.kind == "HolderReleased" and answer.number("is_partly_done"):
                self.table.owed -= owed - {each.name for each in kept if each.is_released}
                self._report_at, is_declined = float("inf"), False
        self._disconnect()
        return is_declined

    def _try_replay(self, former: Message, timeout: float) -> Generator[float, None, bool]:
        deadline = time.monotonic() + timeout
        try:
            resume = encode("Resume", member=former.number("member"), session=former.number("session"))
            link, answer = yield from self._greet(resume, deadline)
            held = self.table.held()
            if (welcome := answer).kind == "Welcome":
                for at in range(0, len(held) or 1, _LOCKS_PER_REPLAY):
                    end = at + _LOCKS_PER_REPLAY
                    locks = (encode("ReplayedLock", take=each.take, held=each.held, operations=1) for each in held[at:end])
                    listed = b"".join(encode("ReplayLocks", locks=each) for each in locks)
                    link.send(replay_locks=listed + encode("ReplayLocks", is_last=end >= len(held)))
                answer = yield from self._expect(link, "Replayed", time.monotonic() + timeout)
            if answer.kind == "Replayed":
                self._forget(successor=welcome)
                self._begin(welcome)
                self.table.attach(link, held)
                return True
            self.problem = f"lockd refused the replay: {answer.text('reason')}"
            if answer.number("is_final"):
                self._window_s = 0
        except OSError as error:
            self.problem = f"lockd at {self._path} has not returned (its replay window is {self._window_s:g} s): {error}"
        self._disconnect()
        return False

    def _greet(self, resume: bytes | None, deadline: float) -> Generator[float, None, tuple[Link, Message]]:
        link = self.link = Link(self._path)
        abilities = {"confirm_goodbye": True, "can_resume": True, "answers_glimpses": True, "takes_lock_ended": True}
        link.send(hello=encode("Hello", version=1, space=self._space, resume=resume, **abilities))
        answer = yield from self._expect(link, "Welcome", deadline)
        if answer.kind == "Welcome":
            self._count(answer)
        return link, answer

    def _expect(self, link: Link, kind: str, deadline: float) -> Generator[float, None, Message]:
        began = time.monotonic()
        while not link.received:
            if time.monotonic() > began + _MIN_GREETING_S:
                self.problem = f"lockd at {self._path} did not answer"
                self._expire()
            self.table.settle()
            if time.monotonic() > deadline or not self.table.requests:
                raise TimeoutError("it did not answer")
            yield _TICK_S
            link.read()
        if (answer := link.received.popleft()).kind not in (kind, "Refused"):
            raise ConnectionError(f"it answered {answer.kind}, not {kind}")
        return answer

    def _serve(self, link: Link) -> Iterator[float]:
        """Handles an open session's messages until its connection ends."""
        self.problem = f"lock space '{self.address[1]}' did not answer; see 'clusterctl status'"
        streak = 0
        try:
            while True:
                while link.received:
                    if (message := link.received.popleft()).kind == "HolderReleased":
                        self._is_confirmed = bool(message.number("is_done"))
                        return
                    self._handle(link, message)
                if self._is_over() and self.table.link:
                    self.table.link = None
                    link.send(goodbye=b"")
                link.is_lent = self.table.streak > max(streak, 1) and not is_green()
                streak = self.table.streak
                if link.is_lent:
                    self._used_at = time.monotonic()
                yield _LENT_S if link.is_lent else _TICK_S
                link.read()
        except OSError as error:
            self.problem = f"the connection to lockd ended: {error}"
        self._expected_until = time.monotonic() + self._window_s
        for request in self.table.waiting():
            request.away_since = None
            if request.number in link.asked:
                request.connect_timeout = max(request.connect_timeout, self._window_s)

    def _handle(self, link: Link, message: Message) -> None:
        kind, table = message.kind, self.table
        if kind in ("Granted", "Failed", "Blocking", "LockEnded"):
            self._used_at = time.monotonic()
            if request := table.requests.get(message.number("lock")):
                self._answer(request, message)
        elif kind == "AskValue" and table.link:
            table.settle()  # A release is not confirmed. Instead a try waits for this answer, which follows all releases.
            reply = _ANSWERED if message.number("lock") in table.requests else None
            link.send(present_value=encode("PresentValue", question=message.number("question"), reply=reply))
        elif kind == "Ended":
            error = UnavailableError(message.text("reason"))
            table.is_retired = True
            for request in table.waiting():
                if self._window_s and request.number in link.asked:  # Without replay, this is also how a restart looks.
                    request.fail(error)
            self._lose(error)
        elif kind == "Draining" and message.number("is_on"):
            if table.held():
                table.retire()  # lockd serves a session while it holds any lock, so overlapping locks would prevent the drain.
            self.draining.set()
        elif kind == "Draining":
            self.draining.clear()
        elif kind == "Restarting" and table.link:
            self._window_s = message.number("wait_ms") / 1000
            table.link = None
            link.send(detach=b"")

    def _answer(self, request: Request, message: Message) -> None:
        if message.kind == "Blocking":
            request.wanted.set()
        elif message.kind == "LockEnded":
            if request.fail(UnavailableError(message.text("reason"))):
                request.call_on_lost()
        elif request.answered.is_set():
            return  # Its caller has read this already, or asks another session.
        elif message.kind == "Granted":
            held = message.inner("held")
            self.table.grant(request, held.number("token"), held.data)
        elif message.number("failure") == _NOT_AVAILABLE and not message.number("is_refused"):
            request.fail(LockBusyError(f"it has another holder; see 'clusterctl locks {self.address[1]} --resources'"))
        else:
            request.fail(RefusedError(message.text("text") or f"lockd answered with failure {message.number('failure')}"))

    def _expire(self, is_absent: bool = False) -> None:
        """Fails the requests that have waited long enough for a lockd."""
        now = time.monotonic()
        try_seconds = _TRY_WITHOUT_LOCKD_S if is_absent else TRY_TIMEOUT_S
        for request in self.table.waiting():
            request.away_since = request.away_since or now
            waited = now - request.away_since
            if waited >= request.connect_timeout or (request.is_try and not self.link and waited >= try_seconds):
                request.fail(UnavailableError(self.problem))

    def _fail_waiting(self, error: ClusterError) -> None:
        for request in self.table.waiting():
            request.fail(error)

    def _lose(self, error: ClusterError) -> None:
        LOST.add(self)
        self.table.lose(error)

    def _count(self, welcome: Message) -> None:
        HOLDERS.add(self._space, welcome)
        self._welcomes.append(welcome)

    def _begin(self, welcome: Message) -> None:
        self._window_s = welcome.number("replay_window_ms") / 1000
        self.table.record = Record(self.address, welcome, self.table.held())

    def _disconnect(self) -> None:
        link, self.link, self.table.link = self.link, None, None
        if link:
            link.hang_up()

    def _forget(self, successor: Message | None = None) -> None:
        """Gives up all of lockd's sessions but the one that has taken over the locks."""
        for key, welcome in {identity(each): each for each in self._welcomes}.items():
            if not successor or key != identity(successor):
                record = None  # It names the session's own member, which comes first.
                if not successor:
                    record, self.table.record = self.table.record, None
                HOLDERS.remove(self._path, self._space, welcome, self._is_confirmed, record)
        self._welcomes = [successor] if successor else []
        if self.table.record:
            with contextlib.suppress(OSError):
                self.table.record.close()
        if not successor:
            self.table.owed.clear()
            self.draining.clear()
