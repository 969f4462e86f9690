"""One call of `acquire`, or one block: the requests that it takes to get a lock."""

from __future__ import annotations

import _thread
import asyncio
import threading
import time
from collections.abc import Callable, Sequence
from contextvars import ContextVar
from typing import NamedTuple

from ._errors import LockBusyError, RefusedError, UnavailableError
from ._link import is_green
from ._request import Mode, Request, Watch, are_compatible
from ._runner import INHERITED, RUNNERS, Runner, runner_for
from ._session import LOST, TRY_TIMEOUT_S, Session
from ._waits import Steps, running_loop
from ._wire import Address, encode_take

_MAX_NAME_BYTES = 64
_MODES = frozenset(Mode)
_DEADLOCK_CHECK_S = 1.0
_OWN_RELEASE_TIMEOUT_S = 2.0

_BLOCKS: ContextVar[Sequence[tuple[object, Runner, Request]]] = ContextVar("blocks with a lock", default=())


def _current_user(loop: object) -> object:
    return id(asyncio.current_task()) if loop else _thread.get_ident()


def _may_be_released_elsewhere(request: Request) -> bool:
    """Whether the program has kept the HeldLock of a block, and has something else running that could release it."""
    is_kept = request.handle is not None and request.handle() is not None
    has_tasks = request.loop is not None and len(asyncio.all_tasks()) > 1
    return is_kept and (has_tasks or is_green() or threading.active_count() > 1)


class Terms(NamedTuple):
    refusal: str | None
    address: Address
    connect_timeout: float
    name: str
    mode: Mode
    timeout: float | None
    on_lost: Callable[[str], object] | None
    on_lost_in_child: bool


class Claim:
    """Its lock is released by `release`, or when the anchor is freed, whatever step an exception has interrupted."""

    current: tuple[Runner, Request] | None = None

    def __init__(self, terms: Terms, anchor: Callable[[], memoryview | None], loop: object = None) -> None:
        self._terms = terms
        self._anchor = anchor  # Weak, because a traceback keeps this object.
        self._loop = loop

    def release(self) -> None:
        if self.current:
            self.current[0].release(self.current[1])

    def note_block(self) -> None:
        """Only the current thread or task can end the block that holds this lock."""
        assert self.current
        _BLOCKS.set([*[each for each in _BLOCKS.get() if not each[2].is_released], (_current_user(self._loop), *self.current)])

    def steps(self) -> Steps:
        """Ends with the lock held. After an exception, call `release`."""
        self._validate()
        terms, began = self._terms, time.monotonic()
        if INHERITED and self._is_inherited():
            yield from self._try_inherited()
        elif LOST:
            yield from self._follow_own_release()
        if terms.timeout != 0 and not self.current:
            yield from self._ask(None if terms.timeout is None else began + terms.timeout, is_try=False)
        if not self.current:
            # A wait ends with a request that does not queue. Only the answer to that tells a conflict from an outage.
            seconds = max(TRY_TIMEOUT_S, terms.connect_timeout if terms.timeout == 0 else 0)
            yield from self._ask(time.monotonic() + seconds, is_try=True)

    def _validate(self) -> None:
        refusal, _, _, name, mode, timeout, on_lost, _ = self._terms
        if not isinstance(name, str):
            raise TypeError(f"the lock name {name!r} must be a str")
        if not 1 <= len(name.encode()) <= _MAX_NAME_BYTES:
            raise ValueError(f"the lock name {name!r} must have 1 to {_MAX_NAME_BYTES} bytes of UTF-8")
        if mode not in _MODES or isinstance(mode, bool):  # As in threading's acquire(True), it would be NL and exclude nothing.
            raise ValueError(f"the mode {mode!r} must be a clusterd.Mode; pass a timeout as timeout=")
        if timeout is not None and not timeout >= 0:
            raise ValueError(f"the timeout {timeout} must be 0 or more seconds, or None")
        if on_lost is not None and not callable(on_lost):
            raise TypeError(f"on_lost must be a function, not {on_lost!r}")
        if refusal:
            raise RefusedError(f"cannot take lock '{name}': {refusal}")

    def _refuse_deadlock(self, own: Request) -> None:
        def is_in_way(other: Request) -> bool:
            return not other.is_released and other.name == own.name and not are_compatible(own.mode, other.mode)

        address = self._terms.address
        if not self._loop and (loop := running_loop()):
            others = (each for runner in RUNNERS.copy() if runner.session.address == address for each in runner.table.in_use())
            if any(each.loop is loop and is_in_way(each) for each in others):
                raise RuntimeError(
                    f"waiting for lock '{own.name}' would block the event loop, one of whose tasks holds or awaits it; "
                    "use 'async with', or decorate an 'async def'"
                )
        user = _current_user(self._loop)
        for its_user, runner, other in _BLOCKS.get():
            is_own = its_user == user and runner in RUNNERS and runner.session.address == address
            if is_own and not _may_be_released_elsewhere(other) and is_in_way(other):
                raise RuntimeError(f"lock '{own.name}' is not reentrant, and this thread or task is inside a block that holds it")

    def _ask(self, deadline: float | None, is_try: bool) -> Steps:
        """Leaves no `current` if the deadline of a wait passes."""
        _, address, connect_timeout, name, mode, _, on_lost, on_lost_in_child = self._terms
        away_since = None
        while True:
            runner = runner_for(address)
            number = next(runner.session.numbers)
            request = Request(number, name, mode, encode_take(number, name.encode(), mode, is_try))
            request.is_try, request.on_lost, request.loop = is_try, on_lost, self._loop
            request.tells_children = on_lost_in_child
            request.connect_timeout, request.away_since = connect_timeout, away_since
            request.watch = watch = Watch(self._anchor(), runner.table.on_freed)
            watch.buffer, watch.number = getattr(self._anchor(), "obj", None), number
            self.current = runner, request
            is_sound = runner.table.submit(request)
            if is_sound and (self._loop or not request.held):
                left = None if deadline is None else deadline - time.monotonic()
                if runner.has_thread:
                    if left is None:
                        yield request.answered, _DEADLOCK_CHECK_S
                        if not request.answered.is_set():
                            self._refuse_deadlock(request)
                    yield request.answered, left
                else:
                    runner.run_until(request.answered, left)
            if request.error:
                raise type(request.error)(f"cannot take lock '{name}': {request.error}")
            if is_sound and request.held:
                return
            problem = runner.session.problem
            self.release()
            self.current = None
            if deadline is not None and time.monotonic() >= deadline:
                if is_try:
                    raise UnavailableError(f"cannot take lock '{name}': {problem}")
                return
            if runner.failure:
                raise UnavailableError(f"cannot take lock '{name}': {runner.failure}")
            away_since = request.away_since

    def _follow_own_release(self) -> Steps:
        """A lock of a lost session may be in the way although this process has released it. The wait for that is bounded."""
        terms = self._terms
        if not self._debtor():
            return
        seconds = terms.connect_timeout if terms.timeout is None else terms.timeout
        yield from self._ask(time.monotonic() + max(seconds, _OWN_RELEASE_TIMEOUT_S), is_try=False)
        if not self.current and (debtor := self._debtor()) and (others := debtor.table.held()):
            try:
                yield from self._ask(time.monotonic() + TRY_TIMEOUT_S, is_try=True)
            except LockBusyError:
                raise UnavailableError(
                    f"cannot take lock '{terms.name}': this process has lost it together with '{others[0].name}' "
                    f"({others[0].error}), and lockd can only release them together; release that too, or restart the process"
                ) from None

    def _debtor(self) -> Session | None:
        terms = self._terms
        return next((each for each in LOST.copy() if each.address == terms.address and terms.name in each.table.owed), None)

    def _is_inherited(self) -> bool:
        terms = self._terms
        grants = (each for runner in INHERITED.copy() if runner.session.address == terms.address for each in runner.table.held())
        return any(each.name == terms.name and not are_compatible(each.mode, terms.mode) for each in grants)

    def _try_inherited(self) -> Steps:
        """The former program may have taken the lock to protect this one, so it stays held, and a wait would never end."""
        try:
            yield from self._ask(time.monotonic() + max(TRY_TIMEOUT_S, self._terms.connect_timeout), is_try=True)
        except LockBusyError:
            raise LockBusyError(
                f"cannot take lock '{self._terms.name}': this process took it before exec, and holds it until it exits; "
                "release it before exec"
            ) from None
