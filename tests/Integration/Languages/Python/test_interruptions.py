"""An exception, or a handler that locks too, at every call, line and return that a caller runs."""

import asyncio
import contextlib
import gc
import inspect
import itertools
import os
import sys
import unittest

import clusterd
from support import DEADLINE, in_thread, start_lockds

PACKAGE = os.path.dirname(clusterd.__file__)
# Unlike a signal's exception, one from the trace of a suspension or resumption bypasses the frame's own `with`.
SWITCHES = [("locked", "return"), ("locked", "call")]


class TimeLimitError(TimeoutError, RuntimeError):
    """Of the kinds that time limits raise, and that the client catches for reasons of its own."""


def interrupt():
    raise TimeLimitError


def run_until_step(step, job, action, skips):
    """Returns the place of that step, or None if the job has fewer; and the exception, whose frames must not keep a lock."""
    steps, place = itertools.count(), None

    def trace(frame, event, _):
        nonlocal place
        if not frame.f_code.co_filename.startswith(PACKAGE):
            return None
        if event != "exception" and (frame.f_code.co_name, event) not in skips and next(steps) == step:
            place = f"{event} at {frame.f_code.co_filename}:{frame.f_lineno}"
            action()
        return trace

    gc.disable()  # It would close the generators of earlier tests under the trace, and Python ignores exceptions there.
    sys.settrace(trace)
    try:
        job()
    except TimeLimitError as error:
        return place, error
    finally:
        sys.settrace(None)
        gc.enable()
    assert not (place and action is interrupt), f"the exception of the {place} was swallowed"
    return place, None


class InterruptionTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.here, cls.there = start_lockds(cls)

    def sweep(self, job, action=interrupt, around=contextlib.nullcontext, skips=()):
        seen = {}
        with self.here.locks.lock("bystander"):
            for step in itertools.count():
                name = f"{self.id()[-50:]}-{step}"
                with around(name):
                    seen[name] = run_until_step(step, lambda name=name: job(name), action, skips)
                if not any(place for place, _ in list(seen.values())[-10:]):  # The path varies a little.
                    break
            self.assertGreater(step, 100)
            for name, (place, _) in seen.items():
                try:
                    self.there.take_and_release(name)
                except clusterd.LockBusyError:
                    self.fail(f"the lock stays held after the {place}")
            self.assertTrue(self.there.is_busy("bystander"))

    @contextlib.contextmanager
    def after_another_thread(self, name):
        in_thread(self.here.take_and_release, name).result(DEADLINE)
        yield

    def test_a_block(self):
        self.sweep(self.here.take_and_release, around=self.after_another_thread)

    @contextlib.contextmanager
    def in_a_row(self, name):
        """The caller then reads its grant itself."""
        for _ in range(4):
            self.here.take_and_release(name)
        yield

    def test_a_block_in_a_row_of_them(self):
        self.sweep(self.here.take_and_release, around=self.in_a_row)

    def test_a_block_that_opens_its_session(self):
        def job(name):
            os.symlink(self.here.socket, path := name.rpartition("-")[2])  # No other session has this address.
            self.addCleanup(os.remove, path)
            locks = clusterd.Locks("default", socket=path)
            try:
                with locks.lock(name):
                    pass
            finally:
                sys.settrace(None)
                locks.acquire(name, timeout=DEADLINE).release()

        self.addCleanup(setattr, clusterd._session, "IDLE_S", clusterd._session.IDLE_S)
        clusterd._session.IDLE_S = 0.2
        self.sweep(job)

    def test_a_wait_that_times_out(self):
        def job(name):
            self.assertRaises(clusterd.LockBusyError, self.here.locks.acquire, name, timeout=0.001)

        self.sweep(job, around=self.there.locks.lock)

    def test_acquire(self):
        def job(name):
            held = self.here.locks.acquire(name)
            sys.settrace(None)
            held.release()

        self.sweep(job, skips=[("acquire", "return")])  # From there on, the lock is the caller's.

    def test_a_decorated_coroutine(self):
        self.sweep(lambda name: asyncio.run(self.here.locks.lock(name)(asyncio.sleep)(0)), skips=SWITCHES)

    def test_a_decorated_generator(self):
        def rows():
            yield

        self.sweep(lambda name: list(self.here.locks.lock(name)(rows)()), skips=SWITCHES)

    def test_a_handler_that_locks_and_waits_for_a_thread_that_locks(self):
        def handler():
            self.here.take_and_release("handler")
            in_thread(self.here.take_and_release, "thread").result(DEADLINE)

        self.sweep(self.here.take_and_release, handler, self.in_a_row)

    def test_a_collected_generator_cleans_up_under_its_lock(self):
        def rows(cycle):
            with self.here.locks.lock("collected"):
                try:
                    yield
                finally:
                    seen.append(self.there.is_busy("collected"))

        seen, cycle = [], []
        cycle.append(rows(cycle))
        next(cycle[0])
        del cycle
        gc.collect()
        self.assertEqual([True], seen)
        self.there.take_and_release("collected")

    def test_a_scope_that_is_entered_by_hand_keeps_its_lock(self):
        scope = self.here.locks.lock("by hand")
        looked_up = scope.__exit__
        scope.__enter__()
        del looked_up
        with contextlib.ExitStack() as stack:
            stack.enter_context(self.here.locks.lock("stacked"))
            self.assertEqual([True, True], [self.there.is_busy("by hand"), self.there.is_busy("stacked")])
        scope.__exit__(None, None, None)
        self.there.take_and_release("by hand")

    def test_an_acquired_lock_stays_held_if_a_profiler_keeps_a_frame_of_the_call(self):
        frames = []
        sys.setprofile(lambda frame, *_: frame.f_code.co_flags & inspect.CO_GENERATOR and frames.append(frame))
        try:
            held = self.here.locks.acquire("profiled")
        finally:
            sys.setprofile(None)
        self.addCleanup(held.release)
        self.assertTrue(frames)
        self.assertTrue(self.there.is_busy("profiled"))
        held.check()
