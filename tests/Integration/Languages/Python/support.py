"""What the tests share. PythonClientTests starts a cluster, and describes it in the environment."""

import os
import shlex
import signal
import socket
import subprocess
import sys
import textwrap
import threading
import time
from concurrent.futures import Future

import clusterd

DEADLINE = 90


def until(condition, what):
    end = time.monotonic() + DEADLINE
    while not condition():
        if time.monotonic() > end:
            raise AssertionError(f"timed out waiting for {what}")
        time.sleep(0.02)


def in_thread(function, *arguments, **options):
    """Unlike an executor's thread, this one can't keep a failed run from exiting."""
    future = Future()

    def run():
        try:
            future.set_result(function(*arguments, **options))
        except Exception as error:
            future.set_exception(error)

    threading.Thread(target=run, daemon=True).start()
    return future


def folder(node):
    return os.environ[f"{node}_folder"]


def endpoint(node):
    return f"unix:{folder(node)}/run/api.sock"


def clusterctl(*arguments):
    environment = {**os.environ, "CLUSTER_ENDPOINT": endpoint("n1"), "CLUSTER_WHO": "ada"}
    return subprocess.check_output(["clusterctl", *arguments], env=environment, timeout=DEADLINE, text=True)


def end_sessions():
    clusterctl("locks", "end-session", "default", "--node", "n1", "--process", str(os.getpid()))


class Lockd:
    """The lockd of one node."""

    def __init__(self, node, *options):
        self.socket = f"{folder(node)}/run/lockd.sock"
        self.locks = clusterd.Locks("default", socket=self.socket, connect_timeout=DEADLINE)
        self.command = [*shlex.split(os.environ[f"{node}_lockd"]), "--space", "default", *options]
        self.process = None

    def start(self, *options):
        self.process = subprocess.Popen([*self.command, *options])

    def listens(self):
        with socket.socket(socket.AF_UNIX) as probe:
            return probe.connect_ex(self.socket) == 0

    def stop(self, how=signal.SIGKILL):
        self.process.send_signal(how)
        self.process.wait(DEADLINE)

    def restart(self, how, *options):
        self.stop(how)
        self.start(*options)
        self.take_and_release("restarted")  # A try does not wait for a slow start.

    def output_of(self, program, before=""):
        """Runs a program of its own, which must succeed silently. It has `locks`, and `is_busy` for n2's view."""
        head = f"""
            {before}
            import os, sys, clusterd, support
            locks, is_busy = clusterd.Locks("default", socket={self.socket!r}), support.Lockd("n2").is_busy
            """
        with open("program.py", "w") as file:
            file.write(textwrap.dedent(head) + textwrap.dedent(program))
        command = [sys.executable, "-Bu", "-W", "default::ResourceWarning", "-W", "ignore::DeprecationWarning", "program.py"]
        ran = subprocess.run(["timeout", str(DEADLINE), *command], capture_output=True, text=True)
        assert (ran.returncode, ran.stderr) == (0, ""), ran
        return ran.stdout.splitlines()

    def take_and_release(self, name):
        with self.locks.lock(name, timeout=DEADLINE) as held:
            return held.token

    def is_busy(self, name):
        try:
            with self.locks.lock(name, timeout=0):
                return False
        except clusterd.LockBusyError:
            return True


def start_lockds(test_class, *options):
    """The lockds of n1, which gets the options, and of n2."""
    lockds = Lockd("n1", *options), Lockd("n2")
    for lockd in lockds:
        lockd.start()
        test_class.addClassCleanup(lockd.stop)
    for lockd in lockds:
        lockd.take_and_release("first")
    return lockds
