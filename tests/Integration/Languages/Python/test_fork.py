"""Children that are forked while a lock is held. Each holder is a program of its own."""

import unittest

from support import start_lockds


class ForkTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.here, cls.there = start_lockds(cls)

    def test_a_daemon_learns_by_every_means_that_it_holds_nothing(self):
        lines = self.here.output_of("""
            reasons = []
            with locks.lock("earlier", on_lost=reasons.append, on_lost_in_child=True) as earlier:
                pass
            try:
                with locks.lock("daemon", on_lost=reasons.append, on_lost_in_child=True) as held:
                    if os.fork() or os.fork():
                        os._exit(0)
                    print(held.lost.is_set(), earlier.lost.is_set(), ["a child" in each for each in reasons])
            except clusterd.LockLostError:
                with locks.lock("daemon", timeout=20):
                    print("took its own")
            """)
        self.assertEqual(["True False [True]", "took its own"], lines)

    def test_the_end_of_a_childs_block_leaves_the_parent_its_lock(self):
        for fork in ("os.fork", "ctypes.PyDLL(None).fork"):
            lines = self.here.output_of(f"""
                import contextlib, ctypes, sys
                sys.setswitchinterval(100)  # After a fork in C, no thread may be asking for the interpreter.
                try:
                    with locks.lock("parent") as held:
                        if {fork}():
                            os.wait()
                            with contextlib.suppress(clusterd.LockBusyError), locks.lock("parent", timeout=0):
                                print("released")
                    print("kept")
                except clusterd.LockLostError:
                    print("lost")
                    os._exit(0)
                """)
            self.assertEqual(["lost", "kept"], lines, fork)

    def test_workers_and_programs_are_not_ended_by_the_holders_callback(self):
        lines = self.here.output_of("""
            import multiprocessing, pty, subprocess
            def is_lost():
                return held.lost.is_set()
            with locks.lock("workers", on_lost=lambda _: os._exit(1)) as held:
                subprocess.run(["echo", "plain"], check=True)
                subprocess.run(["echo", "prepared"], check=True, preexec_fn=os.setsid)
                assert pty.spawn(["true"], stdin_read=lambda _: b"") == 0
                assert os.waitpid(os.fork() or os._exit(0), 0)[1] == 0
                with multiprocessing.get_context("fork").Pool(1) as pool:
                    print(pool.apply_async(is_lost).get(20), is_lost())
            """)
        self.assertEqual(["plain", "prepared", "True False"], lines)

    def test_locks_objects_share_a_session(self):
        lines = self.here.output_of(f"""
            def take(name):
                return clusterd.Locks("default", socket={self.here.socket!r}).acquire(name)
            held = [take("first")]
            files = len(os.listdir("/proc/self/fd"))
            held += [take(f"shared {{each}}") for each in range(20)]
            print(len(os.listdir("/proc/self/fd")) - files)
            """)
        self.assertEqual(["0"], lines)

    def test_a_default_space_that_a_wrapper_has_changed_is_refused(self):
        lines = self.here.output_of(f"""
            os.environ.update(CLUSTER_LOCK_SPACE="default", CLUSTER_LOCK_SPACE_CHANGE="outer default")
            clusterd.Locks("default", socket={self.here.socket!r}).acquire("named").release()
            try:
                clusterd.Locks(socket={self.here.socket!r}).acquire("unnamed")
            except clusterd.RefusedError as error:
                print("Locks('outer')" in str(error))
            """)
        self.assertEqual(["True"], lines)
