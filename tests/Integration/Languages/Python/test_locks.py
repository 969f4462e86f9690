"""Locks from real lockds."""

import contextlib
import os
import queue
import signal
import time
import unittest

import clusterd
from support import DEADLINE, clusterctl, in_thread, start_lockds, until


class LockTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        # On a busy machine, a development build may not start within the default window.
        cls.here, cls.there = start_lockds(cls, "--replay-window", str(DEADLINE))

    def test_a_lock_excludes_others_until_its_block_ends(self):
        with self.here.locks.lock("job") as held:
            self.assertTrue(self.here.is_busy("job"))
            rival = in_thread(self.there.take_and_release, "job")
            self.assertTrue(held.wanted.wait(DEADLINE))
            self.assertFalse(rival.done())
            held.check()
        self.assertGreater(rival.result(DEADLINE), held.token)
        self.assertRaisesRegex(clusterd.LockLostError, "released", held.check)
        self.assertFalse(held.lost.is_set())

    def test_readers_share(self):
        with self.here.locks.lock("bücher", clusterd.Mode.PR), self.there.locks.lock("bücher", clusterd.Mode.PR, timeout=0):
            self.assertTrue(self.there.is_busy("bücher"))

    def test_an_exception_releases(self):
        with self.assertRaises(KeyError), self.here.locks.lock("raised"):
            raise KeyError
        self.there.take_and_release("raised")

    def test_a_timeout_leaves_nothing_behind(self):
        with self.there.locks.lock("slow"):
            self.assertRaises(clusterd.LockBusyError, self.here.locks.acquire, "slow", timeout=0.1)
        for step in range(40):  # Some of these pass while the grant is under way.
            with contextlib.suppress(clusterd.LockBusyError):
                self.here.locks.acquire("slow", timeout=step / 10_000).release()
        self.there.take_and_release("slow")

    def test_an_interrupted_wait_leaves_nothing_behind(self):
        self.addCleanup(signal.signal, signal.SIGINT, signal.signal(signal.SIGINT, signal.default_int_handler))
        with self.there.locks.lock("interrupted") as held:
            in_thread(lambda: held.wanted.wait(DEADLINE) and os.kill(os.getpid(), signal.SIGINT))
            self.assertRaises(KeyboardInterrupt, self.here.locks.acquire, "interrupted", timeout=DEADLINE)
        self.there.take_and_release("interrupted")

    def test_a_forked_child_neither_holds_nor_releases(self):
        with self.here.locks.lock("forked") as held:
            if (child := os.fork()) == 0:
                try:
                    self.assertRaises(clusterd.LockLostError, held.check)
                    held.release()
                    self.here.locks.acquire("of the child", timeout=DEADLINE)
                    os._exit(0)
                finally:
                    os._exit(1)
            self.assertEqual(0, os.waitpid(child, 0)[1])
            self.assertTrue(self.there.is_busy("forked"))
            self.there.take_and_release("of the child")

    def test_a_lost_lock_is_reported_and_kept_until_its_block_ends(self):
        reasons = queue.Queue()
        with self.assertRaisesRegex(clusterd.LockLostError, "operator"), self.here.locks.lock("x", on_lost=reasons.put) as held:
            clusterctl("locks", "end-session", "default", "--node", "n1", "--process", str(os.getpid()))
            self.assertIn("operator", reasons.get(timeout=DEADLINE))
            self.assertRaises(clusterd.LockLostError, held.check)
            self.assertTrue(self.there.is_busy("x"))
        self.there.take_and_release("x")

    def test_locks_and_waits_survive_restarts(self):
        with self.here.locks.lock("kept") as held:
            with self.there.locks.lock("awaited") as other:
                waiter = in_thread(self.here.take_and_release, "awaited")
                self.assertTrue(other.wanted.wait(DEADLINE))
                for how in (signal.SIGTERM, signal.SIGKILL):
                    self.here.restart(how)
                    self.assertTrue(self.here.is_busy("kept"))
            self.assertGreater(waiter.result(DEADLINE), other.token)
            rival = in_thread(self.there.take_and_release, "kept")
            self.assertTrue(held.wanted.wait(DEADLINE))
            self.assertFalse(rival.done())
        self.assertGreater(rival.result(DEADLINE), held.token)

    def test_a_try_sees_a_release_during_a_restart(self):
        for how in (signal.SIGTERM, signal.SIGKILL):
            held = self.here.locks.acquire("job")
            self.here.stop(how)
            held.release()
            time.sleep(2)  # The reports of the release pause longest by then.
            self.here.start()
            until(self.here.listens, "lockd to listen")  # A try does not wait for a slow start.

            self.here.locks.acquire("job", timeout=0).release()

    def test_bad_requests_and_outages_are_no_conflicts(self):
        self.assertRaises(ValueError, self.here.locks.acquire, "ä" * 33)
        self.assertRaises(ValueError, self.here.locks.acquire, "job", timeout=-1)
        self.assertRaises(clusterd.RefusedError, clusterd.Locks("No Such", socket=self.here.socket).acquire, "job")
        absent = clusterd.Locks(socket="absent.sock", connect_timeout=0.1)
        for timeout in (None, 0, 0.01):
            self.assertRaisesRegex(clusterd.UnavailableError, "absent.sock", absent.acquire, "job", timeout=timeout)


class FaultTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.here, cls.there = start_lockds(cls)

    def test_a_release_while_lockd_is_away_reaches_the_next_and_frees_no_other_lock(self):
        with self.here.locks.lock("outer"):
            with self.here.locks.lock("inner"):
                self.here.stop()
            self.here.start()
            self.there.take_and_release("inner")
            self.assertTrue(self.there.is_busy("outer"))

    def test_a_lock_is_lost_after_the_replay_window_and_blocks_only_its_name(self):
        self.here.restart(signal.SIGTERM, "--replay-window", "1")
        held = self.here.locks.acquire("late")
        self.here.stop()
        self.assertTrue(held.lost.wait(DEADLINE))
        self.here.start()
        self.here.take_and_release("unrelated")
        self.assertTrue(self.there.is_busy("late"))
        self.assertTrue(self.here.is_busy("late"))
        held.release()
        self.there.take_and_release("late")

    def test_a_waiting_request_outlasts_its_connect_timeout_within_the_replay_window(self):
        self.here.restart(signal.SIGTERM, "--replay-window", "60")
        self.here.take_and_release("ready")
        with self.there.locks.lock("queued") as other:
            waiter = in_thread(clusterd.Locks("default", socket=self.here.socket, connect_timeout=10).acquire, "queued")
            self.assertTrue(other.wanted.wait(DEADLINE))
            self.here.stop()
            time.sleep(11)
            self.here.start()
        held = waiter.result(DEADLINE)
        held.release()
        self.assertGreater(held.token, other.token)

    def test_the_callback_may_release_when_lockd_stops_for_good(self):
        held = self.here.locks.acquire("stopped", on_lost=lambda _: held.release())
        self.here.stop(signal.SIGINT)
        self.addCleanup(self.here.start)
        self.there.take_and_release("stopped")

    def test_threads_count_exactly_through_restarts(self):
        counter, is_over = 0, False

        def count(lockd):
            nonlocal counter
            steps = 0
            while not is_over:
                with lockd.locks.lock("counter", timeout=DEADLINE):
                    seen = counter
                    time.sleep(0.005)
                    counter, steps = seen + 1, steps + 1
            return steps

        threads = [in_thread(count, lockd) for lockd in (self.here, self.here, self.here, self.there)]
        for how in (signal.SIGTERM, signal.SIGKILL) * 3:
            self.here.restart(how)
            self.here.take_and_release("counter")
            until(lambda goal=counter + 20: counter > goal, "further steps")
        is_over = True
        self.assertEqual(sum(thread.result(DEADLINE) for thread in threads), counter)
