"""Locks through exec, the interpreter's exit and green threads. Each holder is a program of its own."""

import importlib.util
import sys
import unittest

from support import start_lockds


class ProcessTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.here, cls.there = start_lockds(cls)

    def test_after_exec_a_lock_stays_held_and_a_request_for_it_fails_with_the_reason(self):
        lines = self.here.output_of("""
            if len(sys.argv) == 1:
                locks.acquire("wrapped"), locks.acquire("read", clusterd.Mode.PR), locks.acquire("released").release()
            if len(sys.argv) < 3:
                os.execv(sys.executable, [sys.executable, "-B", *sys.argv, "again"])
            for timeout in (0, None):
                try:
                    locks.acquire("wrapped", timeout=timeout).release()
                except clusterd.LockBusyError as error:
                    print("before exec" in str(error))
            locks.acquire("read", clusterd.Mode.PR).release()
            print(is_busy("wrapped"), is_busy("read"), is_busy("released"))
            """)
        self.assertEqual(["True", "True", "True True False"], lines)
        self.there.take_and_release("wrapped")

    def test_locks_work_while_the_interpreter_exits(self):
        for first in ("", "earlier = locks.acquire('earlier')"):
            lines = self.here.output_of(f"""
                import atexit, threading
                def flush(when):
                    with locks.lock("flush", timeout=60) as held:
                        held.check()
                        print(when)
                class Buffer:
                    def __del__(self):
                        flush("finalizer")
                buffer = Buffer()
                {first}
                atexit.register(flush, "atexit")
                threading.Thread(target=lambda: threading.main_thread().join() or flush("thread")).start()
                """)
            self.assertEqual(["thread", "atexit", "finalizer"], lines)

    @unittest.skipIf(sys.version_info >= (3, 12), "the interpreter sees to that itself")
    def test_no_thread_is_starting_when_the_interpreter_ends(self):
        program = """
            import _thread, contextlib, time
            clusterd._starts._START_TIMEOUT_S = 60
            asked, running, start = [], [], _thread.start_new_thread
            def start_late(function, arguments):
                asked.append(function)
                start(lambda: time.sleep(0.2) or running.append(function) or function(*arguments), ())
                raise KeyboardInterrupt
            _thread.start_new_thread = start_late
            with contextlib.suppress(KeyboardInterrupt):
                locks.acquire("early")
            def last():
                print(len(running))
                locks.acquire("last", timeout=60).release()
                print(len(asked))
            """
        self.assertEqual(["1", "1"], self.here.output_of(program, before="import atexit; atexit.register(lambda: last())"))

    def test_gevent(self):
        self.run_green("gevent", "import gevent.monkey; gevent.monkey.patch_all(ssl=False)")

    def test_eventlet(self):
        self.run_green("eventlet", "import warnings; warnings.simplefilter('ignore'); import eventlet; eventlet.monkey_patch()")

    def run_green(self, module, patch):
        if not importlib.util.find_spec(module):
            self.skipTest(f"not installed: python3-{module}")
        program = f"""
            import contextlib, subprocess, time
            steps = []
            @locks.lock("green")
            def step():
                steps.append("in")
                time.sleep(0.01)
                steps.append("out")
            with locks.lock("green", on_lost=lambda _: print("lost"), on_lost_in_child=True):
                with contextlib.suppress({module}.Timeout), {module}.Timeout(0.05):
                    locks.acquire("green")
                if not (child := os.fork()):
                    with locks.lock("of the child"):
                        time.sleep(0.3)
                    os._exit(0)
                print(os.waitpid(child, 0)[1], is_busy("green"))
            with locks.lock("green", on_lost=lambda _: print("lost")):
                subprocess.run(["true"], check=True)
            for each in [support.in_thread(step) for _ in range(5)]:
                each.result()
            print(steps == ["in", "out"] * 5)
            """
        for before in (patch, f"import clusterd; {patch}"):
            self.assertEqual(["lost", "0 True", "True"], self.here.output_of(program, before), before)
