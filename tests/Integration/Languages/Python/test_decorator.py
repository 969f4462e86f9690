"""`lock` as a decorator and in coroutines, with real lockds."""

import asyncio
import contextlib
import functools
import inspect
import threading
import unittest

import clusterd
from support import DEADLINE, end_sessions, in_thread, start_lockds


def forms(function):
    """The function, and the ways to hide its kind."""

    class Job:
        __call__ = staticmethod(function)

    return {
        "itself": function,
        "partial": functools.partial(function),
        "object": Job(),
        "partial of an object": functools.partial(Job()),
        "wrapper": functools.wraps(function)(lambda: function()),
        "lambda": lambda: function(),
    }


class DecoratorTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.here, cls.there = start_lockds(cls)

    def setUp(self):
        self.name = self.id()[-60:]
        self.locked = self.here.locks.lock(self.name, timeout=DEADLINE)

    def tearDown(self):
        self.there.take_and_release(self.name)

    def is_held(self):
        return self.there.is_busy(self.name)

    def test_every_kind_of_body_runs_under_the_lock(self):
        async def coroutine():
            await asyncio.sleep(0)
            return self.is_held()

        def generator():
            yield self.is_held()

        async def stream():
            yield self.is_held()

        async def wait(job):
            return await job()

        async def drain(job):
            return [each async for each in job()][0]

        async def makes_generator():
            return generator()

        for body, run in (
            (self.is_held, lambda job: job()),
            (makes_generator, lambda job: list(asyncio.run(job())).pop()),
            (coroutine, lambda job: asyncio.run(job())),
            (coroutine, lambda job: asyncio.run(wait(job))),
            (generator, lambda job: list(job()).pop()),
            (stream, lambda job: asyncio.run(drain(job))),
        ):
            for form, function in forms(body).items():
                with self.subTest(body=body.__name__, form=form):
                    job = self.locked(function)
                    self.assertEqual([True, True], [run(job), run(job)])
        self.assertTrue(inspect.iscoroutinefunction(self.locked(coroutine)))
        self.assertIs(True, self.locked(functools.wraps(coroutine)(lambda: asyncio.run(coroutine())))())

    def test_tasks_of_one_loop_take_turns(self):
        async def step():
            steps.append("in")
            await asyncio.sleep(0.01)
            steps.append("out")

        async def main(job):
            async def later():
                await job()

            await asyncio.gather(job(), job(), later())

        for form, function in forms(step).items():
            steps = []
            asyncio.run(main(self.locked(function)))
            self.assertEqual(["in", "out"] * 3, steps, form)

    def test_a_cancelled_task_leaves_nothing_behind(self):
        job = self.locked(asyncio.sleep)

        async def cancel(after):
            task = asyncio.create_task(job(DEADLINE))
            await after
            while task.cancel():  # Also during the release.
                await asyncio.sleep(0)
            self.assertTrue(task.cancelled())

        with self.there.locks.lock(self.name) as held:
            asyncio.run(cancel(asyncio.to_thread(held.wanted.wait, DEADLINE)))
            self.assertTrue(held.wanted.is_set())
            self.assertRaises(clusterd.LockBusyError, asyncio.run, self.here.locks.lock(self.name, timeout=0.1)(asyncio.sleep)(0))
        for step in range(30):  # Some of these meet the grant.
            asyncio.run(cancel(asyncio.sleep(step / 2000)))

    def test_generators_get_values_and_errors_and_clean_up_under_the_lock(self):
        seen = []

        @self.locked
        def rows():
            try:
                yield (yield 1)
            except KeyError:
                yield 3
            finally:
                seen.append(self.is_held())

        @self.locked
        async def stream():
            try:
                yield (yield 1)
            except KeyError:
                yield 3
            finally:
                await asyncio.sleep(0.05)
                seen.append(self.is_held())

        async def main(each):
            return [await each.__anext__(), await each.asend(2), await each.athrow(KeyError())]

        first, second = rows(), stream()
        self.assertFalse(self.is_held())
        self.assertEqual([1, 2, 3], [next(first), first.send(2), first.throw(KeyError())])
        first.close()
        self.assertEqual([1, 2, 3], asyncio.run(main(second)))  # The end of the loop closes it.
        self.assertEqual([True, True], seen)

    def test_a_context_manager_is_locked_or_refused(self):
        @contextlib.contextmanager
        def managed():
            yield self.is_held()

        with self.locked(managed)() as was_held:
            self.assertTrue(was_held)
        self.assertRaisesRegex(TypeError, "without the lock", self.locked(lambda: managed()))

    def test_a_coroutine_ends_with_the_loss_of_its_lock(self):
        lost = threading.Event()

        @self.here.locks.lock(self.name, on_lost=lambda _: lost.set())
        async def job():
            end_sessions()
            lost.wait(DEADLINE)

        self.assertRaisesRegex(clusterd.LockLostError, "operator", asyncio.run, job())

    def test_a_coroutine_as_the_callback_runs_on_the_holders_loop(self):
        async def main():
            reasons = asyncio.Queue()
            async with self.here.locks.lock(self.name, on_lost=reasons.put):
                end_sessions()
                self.assertIn("operator", await asyncio.wait_for(reasons.get(), DEADLINE))

        self.assertRaises(clusterd.LockLostError, asyncio.run, main())

    def test_generators_take_no_step_after_the_loss_that_a_coroutine_awaits(self):
        steps = []

        def count():
            try:
                yield
                steps.append("went on")
            finally:
                steps.append("closed")

        async def stream():
            for each in count():
                yield each

        async def main():
            shared = self.here.locks.lock(self.name, clusterd.Mode.PR)
            rows, items = shared(count)(), shared(stream)()
            next(rows)
            await items.__anext__()
            async with shared as held:
                loss = asyncio.create_task(held.wait_lost())
                await asyncio.sleep(0.01)
                self.assertFalse(loss.done())
                end_sessions()
                self.assertIn("operator", await asyncio.wait_for(loss, DEADLINE))
                self.assertRaises(clusterd.LockLostError, next, rows)
                await items.__anext__()

        self.assertRaises(clusterd.LockLostError, asyncio.run, main())
        self.assertEqual(["closed", "closed"], steps)

    def test_a_wait_that_would_block_the_holders_loop_for_ever_is_refused(self):
        async def main():
            async with self.here.locks.lock(self.name, clusterd.Mode.PR):
                self.here.locks.acquire(self.name, clusterd.Mode.PR).release()
                self.assertRaisesRegex(RuntimeError, "event loop", self.here.locks.lock(self.name)(print))
            self.here.locks.acquire(self.name).release()

        in_thread(asyncio.run, main()).result(DEADLINE)

    def test_a_scope_serves_one_block(self):
        async def main():
            async with self.locked as held:
                self.assertRaisesRegex(RuntimeError, "one block", self.locked.__enter__)
                held.check()
                return self.is_held()

        self.assertTrue(asyncio.run(main()))
