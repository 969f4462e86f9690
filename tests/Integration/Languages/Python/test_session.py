"""Many locks in one session."""

import asyncio
import os
import pickle
import queue
import re
import signal
import threading
import time
import unittest
import unittest.mock

import clusterd
from clusterd._session import Session
from support import DEADLINE, clusterctl, end_sessions, in_thread, start_lockds


class SessionTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.here, cls.there = start_lockds(cls)

    def test_all_locks_use_one_connection_which_the_next_object_reuses(self):
        lines = self.here.output_of("""
            import copy
            opened = []
            sys.addaudithook(lambda event, _: event == "socket.connect" and opened.append(event))
            for held in [locks.acquire(f"many-{number}") for number in range(1100)]:
                held.release()
            for other in [copy.deepcopy(locks) for _ in range(50)]:
                other.acquire("many-1099", timeout=0).release()
            print(len(opened))
            """)
        self.assertEqual(["1"], lines)

    def test_a_try_on_another_node_sees_a_release_that_has_returned(self):
        copy = pickle.loads(pickle.dumps(self.here.locks))
        for number in range(100):
            copy.acquire(f"handed-{number % 10}", timeout=0).release()
            self.assertFalse(self.there.is_busy(f"handed-{number % 10}"))

    def test_each_lost_lock_passes_on_with_its_own_release_and_new_ones_are_sound(self):
        first, second = self.here.locks.acquire("one"), self.here.locks.acquire("two")
        end_sessions()
        self.assertTrue(first.lost.wait(DEADLINE))
        first.release()
        with self.here.locks.lock("one", timeout=DEADLINE):
            self.assertTrue(self.there.is_busy("two"))
            second.release()
            self.there.take_and_release("two")
            self.assertTrue(self.there.is_busy("one"))

    def test_an_operator_ends_one_lock_or_wait_and_the_others_go_on(self):
        def end(name):
            clusterctl("locks", "end-session", "default", "--node", "n1", "--process", str(os.getpid()), "--resource", name)

        reasons = queue.Queue()
        with self.here.locks.lock("spared"), self.there.locks.lock("awaited") as other:
            ended = self.here.locks.acquire("ended", on_lost=reasons.put)
            waiter = in_thread(self.here.take_and_release, "awaited")
            self.assertTrue(other.wanted.wait(DEADLINE))
            end("ended")
            self.assertIn("operator", reasons.get(timeout=DEADLINE))
            self.assertTrue(self.there.is_busy("ended"))
            ended.release()
            self.there.take_and_release("ended")
            self.assertFalse(waiter.done())
            end("awaited")
            self.assertRaisesRegex(clusterd.UnavailableError, "operator", waiter.result, DEADLINE)

    def test_the_session_that_is_listed_for_a_lock_ends_only_that_lock(self):
        with self.here.locks.lock("unlisted") as spared:
            ended = self.here.locks.acquire("listed")
            session = re.findall(r'"session":\s*(\d+)', clusterctl("locks", "default", "--resource", "listed", "--json"))[0]
            clusterctl("locks", "end-session", "default", "--node", "n1", "--process", str(os.getpid()), "--session", session)
            self.assertTrue(ended.lost.wait(DEADLINE))
            self.assertTrue(self.there.is_busy("listed"))
            ended.release()
            self.there.take_and_release("listed")
            self.assertFalse(spared.lost.is_set())

    def test_a_wait_for_an_own_block_is_refused_unless_another_thread_can_end_that(self):
        locked = self.here.locks.lock("nested")

        @locked
        async def outer():
            await locked(asyncio.sleep)(0)

        @locked
        def rows():
            yield

        self.assertRaisesRegex(RuntimeError, "reentrant", in_thread(locked(locked(print))).result, DEADLINE)
        self.assertRaisesRegex(RuntimeError, "reentrant", in_thread(asyncio.run, outer()).result, DEADLINE)
        next(suspended := rows())
        threading.Timer(1.2, suspended.close).start()
        self.here.locks.acquire("nested").release()

    def test_a_program_with_one_thread_is_refused_although_it_has_the_held_lock(self):
        lines = self.here.output_of("""
            try:
                with locks.lock("alone") as held:
                    locks.acquire("alone")
            except RuntimeError as error:
                print("reentrant" in str(error))
            """)
        self.assertEqual(["True"], lines)

    def test_a_block_may_wait_for_its_own_lock_that_another_thread_releases(self):
        with self.here.locks.lock("passed") as held:
            threading.Timer(1.3, held.release).start()
            with self.here.locks.lock("passed") as second:
                self.assertGreater(second.token, held.token)

    def test_a_try_fails_with_its_reason_and_without_the_connect_timeout(self):
        with self.there.locks.lock("tried"):
            self.assertRaisesRegex(clusterd.LockBusyError, "'tried': it has another", self.here.locks.acquire, "tried", timeout=0)
        absent = clusterd.Locks(socket="absent.sock", connect_timeout=2 * DEADLINE)
        self.assertRaisesRegex(clusterd.UnavailableError, "No such", in_thread(absent.acquire, "a", timeout=0).result, DEADLINE)


class FaultTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.here, cls.there = start_lockds(cls)

    def test_a_replay_carries_more_locks_than_one_message_or_the_sockets_buffer(self):
        locks = [self.here.locks.acquire(f"{number:064}") for number in range(3000)]
        self.here.restart(signal.SIGKILL)
        self.assertTrue(all(self.there.is_busy(held.name) for held in locks[::99]))
        self.here.process.send_signal(signal.SIGSTOP)
        for held in locks:
            held.check()
            held.release()
        self.here.process.send_signal(signal.SIGCONT)
        for held in locks[::99]:
            self.there.take_and_release(held.name)

    def test_one_of_two_locks_that_were_lost_without_a_lockd_can_be_released(self):
        self.here.restart(signal.SIGTERM, "--replay-window", "1")
        first, second = self.here.locks.acquire("one"), self.here.locks.acquire("two")
        self.here.stop()
        self.assertTrue(second.lost.wait(DEADLINE))
        with unittest.mock.patch.object(Session, "_try_replay", autospec=True, side_effect=Session._try_replay) as replay:
            first.release()
            self.here.start()
            self.there.take_and_release("one")
        self.assertTrue(self.there.is_busy("two"))
        replay.assert_not_called()  # A replay would hide the other lost lock from the status and from --late-holder.
        second.release()
        self.there.take_and_release("two")

    def test_without_a_replay_each_lost_lock_passes_on_with_its_own_release(self):
        self.here.restart(signal.SIGTERM, "--replay-window", "0")
        self.addCleanup(self.here.restart, signal.SIGTERM)
        first, second = self.here.locks.acquire("one"), self.here.locks.acquire("two")
        self.here.restart(signal.SIGKILL)
        self.assertTrue(second.lost.wait(DEADLINE))
        first.release()
        self.there.take_and_release("one")
        self.assertTrue(self.there.is_busy("two"))
        second.release()
        self.here.take_and_release("two")

    def test_a_try_waits_for_a_lockd_that_is_slow_and_not_for_one_that_is_absent(self):
        self.here.take_and_release("slow")
        self.here.process.send_signal(signal.SIGSTOP)
        threading.Timer(6, self.here.process.send_signal, [signal.SIGCONT]).start()
        self.assertFalse(self.here.is_busy("slow"))
        began = time.monotonic()
        self.assertRaises(clusterd.UnavailableError, clusterd.Locks(socket="absent.sock").acquire, "a", timeout=0)
        self.assertLess(time.monotonic() - began, 5)

    def test_the_status_names_a_process_that_keeps_a_lock_through_exec(self):
        self.here.output_of("""
            import subprocess
            if len(sys.argv) == 1:
                locks.acquire("wrapped")
                os.execv(sys.executable, [sys.executable, "-B", *sys.argv, "again"])
            os.environ["CLUSTER_ENDPOINT"] = support.endpoint("n1")
            support.until(lambda: f"process {os.getpid()} " in subprocess.getoutput("sleep 1; clusterctl status"), "the status")
            """)

    def test_a_drain_ends_the_waits_of_a_session_that_holds_a_lock(self):
        with self.there.locks.lock("awaited") as other, self.here.locks.lock("kept") as held:
            waiter = in_thread(self.here.take_and_release, "awaited")
            self.assertTrue(other.wanted.wait(DEADLINE))
            clusterctl("drain", "n1")
            self.assertTrue(held.draining.wait(DEADLINE))
            self.assertRaisesRegex(clusterd.ClusterError, "drain", waiter.result, DEADLINE)
        self.here.process.wait(DEADLINE)
        clusterctl("drain", "n1", "--end")
        self.here.start()
