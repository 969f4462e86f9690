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
            with locks.lock("earlier", on_lost=reasons.append) as earlier:
                pass
            try:
                with locks.lock("daemon", on_lost=reasons.append) as held:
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
            import multiprocessing, subprocess
            def is_lost():
                return held.lost.is_set()
            with locks.lock("workers", on_lost=lambda _: os._exit(1)) as held:
                subprocess.run(["echo", "plain"], check=True)
                subprocess.run(["echo", "prepared"], check=True, preexec_fn=os.setsid)
                with multiprocessing.get_context("fork").Pool(1) as pool:
                    print(pool.apply_async(is_lost).get(20), is_lost())
            """)
        self.assertEqual(["plain", "prepared", "True False"], lines)
