"""The locks of one session, where its callers and its thread meet."""

from __future__ import annotations

import _thread
import collections
import os
from collections.abc import Callable
from typing import Any

from ._errors import ClusterError
from ._link import Bell, Link, wait_for
from ._record import Record
from ._request import Request, Watch
from ._wire import encode, read_grant, release_frame, take_frame

_OWN_READ_S = 0.003


class Table:
    """Callers use `submit` and `release`, and the session's thread uses the rest.

    A caller can be interrupted anywhere by an exception, or by a signal handler or finalizer that locks too. So it takes no
    mutex. Each of its steps is atomic, and `release` is right after any of them. It writes to lockd itself when it can.
    One that locks again and again also reads its grants itself, because to wake two threads costs as much as all the rest.
    """

    def __init__(self) -> None:
        self.process = os.getpid()
        self.requests: dict[int, Request] = {}
        self.link: Link | None = None  # While lockd takes requests.
        self.bell: Bell | None = None
        self.record: Record | None = None
        self.is_retired = False  # It takes no new request.
        self.owed: set[str] = set()  # Locks whose release has not reached lockd.
        self.inbox: collections.deque[Request | Watch] = collections.deque()
        self.on_freed: Callable[[Any], None] = self.inbox.append
        self._watches: list[Watch] = []
        self.streak = 0  # How many requests in a row one thread has made. A race on it only costs time.
        self._caller = 0

    def submit(self, request: Request) -> bool:
        """If it returns False, release the request and ask again, whatever its state."""
        self.requests[request.number] = request
        if self.is_retired:  # The thread sets this before it looks at the requests.
            return False
        link, caller = self.link, _thread.get_ident()
        self.streak, self._caller = self.streak + 1 if caller == self._caller and not request.loop else 0, caller
        if link and not self.inbox and not link.unsent and link.asked.setdefault(request.number, True):
            if not link.try_send(take_frame(request.take)):
                del link.asked[request.number]
            elif not link.is_lent:
                return True
            elif self.streak and self._read_own_grant(link, request):
                return self.link is link and not self.is_retired  # Otherwise a replay or a loss may have missed this lock.
        self.streak = 0
        self._post(request)
        return True

    def _read_own_grant(self, link: Link, request: Request) -> bool:
        request.release_frame = release_frame(request.number)  # While lockd works.
        wait_for(link, _OWN_READ_S)
        if self.link is link:
            link.fetch()
            for chunk in link.chunks[-1:]:
                if chunk and (grant := read_grant(chunk, request.number)):
                    self.grant(request, *grant)
                    link.handled.add(chunk)
                    return True
        return False

    def grant(self, request: Request, token: int, held: bytes) -> None:
        request.token, request.held = token, held
        if record := self.record:
            record.add(request)
            if request.is_released:
                record.remove(request.number)
        request.answered.set()

    def release(self, request: Request) -> None:
        """The caller does not use or want the lock any more. It does not wait, and may be repeated."""
        request.is_released = True  # Before it reads the link, so that a replay on the next link leaves the lock out.
        if request.number not in self.requests:
            return
        if record := self.record:
            record.remove(request.number)
        link = self.link
        if request.held and link and link.try_send(request.release_frame or release_frame(request.number)):
            link.asked.pop(request.number, None)
            self.requests.pop(request.number, None)
            request.watch = None
            if self.is_retired:
                self._post(request)
        else:
            if request.lost.is_set():
                self.owed.add(request.name)
            self._post(request)

    def in_use(self) -> list[Request]:
        return [each for each in self.requests.copy().values() if not each.is_released]

    def held(self) -> list[Request]:
        return [each for each in self.in_use() if each.held]

    def waiting(self) -> list[Request]:
        return [each for each in self.in_use() if not each.answered.is_set()]

    def attach(self, link: Link, replayed: list[Request]) -> None:
        link.asked.update((each.number, False) for each in replayed)
        self.inbox.extendleft(replayed)  # They may have been released meanwhile.
        self.link = link
        self.owed.clear()
        self.inbox.extend(self.waiting())

    def retire(self) -> None:
        """Sends waiting and later requests to another session."""
        self.is_retired = True
        for request in self.waiting():
            request.answered.set()

    def lose(self, error: ClusterError) -> None:
        self.retire()
        for request in [each for each in self.held() if each.fail(error)]:
            request.call_on_lost()

    def settle(self) -> None:
        """Does what the callers have left to the thread."""
        if self._watches:
            self.inbox.extend(self._watches)
            self._watches = []
        while self.inbox:
            item = self.inbox[0]  # It stays there meanwhile, so that no later request overtakes it.
            if isinstance(item, Request):
                self._settle(item)
            elif not (request := self.requests.get(item.number)) or request.watch is not item:
                pass  # A withdrawn watch still calls back if a profiler or a debugger has kept a frame that refers to it.
            elif item.is_freed():
                self.release(request)
                self._settle(request)
            else:
                self._watches.append(item)
            self.inbox.popleft()

    def _settle(self, request: Request) -> None:
        link, number = self.link, request.number
        if request.is_released:
            self.requests.pop(number, None)
            if self.record:
                self.record.remove(number)
            if link and link.asked.pop(number, None) is not None:
                link.send(release_lock=encode("ReleaseLock", lock=number))
            if link:
                self.owed.discard(request.name)
            elif request.held:
                self.owed.add(request.name)
        elif link and not request.answered.is_set() and number not in link.asked and not link.asked.setdefault(number, False):
            link.send(take_lock=request.take)

    def _post(self, request: Request) -> None:
        self.inbox.append(request)
        if bell := self.bell:
            bell.ring()
