"""What `Locks.lock` returns."""

from __future__ import annotations

import functools
import inspect
import sys
import weakref
from collections.abc import Callable
from typing import Any, TypeVar, cast

from ._claim import Claim, Terms
from ._decorator import decorate
from ._held import HeldLock
from ._request import new_anchor
from ._waits import running_loop

_Function = TypeVar("_Function", bound=Callable[..., Any])
_GENERATORS = inspect.CO_GENERATOR | inspect.CO_ASYNC_GENERATOR  # Another thread or task may resume them.


class _Block:
    """The state of a LockScope."""

    held: HeldLock | None = None
    anchor: Callable[[], memoryview | None] | None = None
    has_one_user = False
    own_anchor: memoryview | None = None

    def __init__(self, terms: Terms) -> None:
        self.unused = [terms]

    def claim(self, loop: object) -> Claim:
        try:
            terms = self.unused.pop()
        except IndexError:
            raise RuntimeError("the result of lock() serves only one block; call lock() for each") from None
        if not self.anchor or self.anchor() is None:  # No `with` statement enters it, but for example an ExitStack.
            self.own_anchor = new_anchor()
            self.anchor = weakref.ref(self.own_anchor)
        return Claim(terms, self.anchor, loop)

    def hold(self, claim: Claim) -> HeldLock:
        self.held = given = HeldLock(claim, self.own_anchor)
        if self.has_one_user and self.own_anchor is None:
            given = HeldLock(claim)
            given._request.handle = weakref.ref(given)
            claim.note_block()
        return given

    def leave(self, kind: object, error: object, traceback: object) -> None:
        if self.held:
            self.held.release()
            if kind is None and self.held.lost.is_set():
                self.held.check()

    async def leave_async(self, kind: object, error: object, traceback: object) -> None:
        self.leave(kind, error, traceback)


class _Anchored:
    """A signal's exception can come before the first line of `__exit__`, where no `try` catches it.

    A `with` statement looks the method up before it enters, and drops it when it ends in any way. So that carries the anchor.
    """

    def __init__(self, method: Callable[..., Any]) -> None:
        self._method = method

    def __get__(self, scope: LockScope | None, kind: object = None) -> Callable[..., Any]:
        if scope is None:
            return self._method
        method: Any = functools.partial(self._method, scope)
        method.anchor = new_anchor()
        scope._block.anchor = weakref.ref(method.anchor)
        scope._block.has_one_user = not sys._getframe(1).f_code.co_flags & _GENERATORS
        return method  # type: ignore[no-any-return]


def _anchored(method: _Function) -> _Function:
    return cast(_Function, _Anchored(method))


class LockScope:
    """Serves one `with` or `async with` block, or decorates functions, whose calls then each take the lock."""

    def __init__(self, terms: Terms) -> None:
        self._terms = terms
        self._block = block = _Block(terms)
        # Only a `with` statement looks past these, so no other lookup gets an anchor.
        vars(self).update(__exit__=block.leave, __aexit__=block.leave_async)

    def __enter__(self) -> HeldLock:
        claim = self._block.claim(None)
        try:
            for flag, timeout in claim.steps():
                flag.wait(timeout)
            return self._block.hold(claim)
        except BaseException:
            claim.release()
            raise

    @_anchored
    def __exit__(self, kind: type[BaseException] | None, error: object, traceback: object) -> None:
        self._block.leave(kind, error, traceback)

    async def __aenter__(self) -> HeldLock:
        claim = self._block.claim(running_loop())
        try:
            for flag, timeout in claim.steps():
                await flag.wait_async(timeout)
            return self._block.hold(claim)
        except BaseException:
            claim.release()
            raise

    @_anchored
    async def __aexit__(self, kind: type[BaseException] | None, error: object, traceback: object) -> None:
        self._block.leave(kind, error, traceback)

    def __call__(self, function: _Function) -> _Function:
        return cast(_Function, decorate(lambda: LockScope(self._terms), function))
