"""The users of locks on a machine of the torture. Journal.cs reads what they write.

clients.py            holds the lock that has this machine's name
clients.py MACHINES   tries the other machines' locks and unused names, and takes turns with one lock that all want
"""

import fcntl
import math
import os
import sys
import threading
import time

import clusterd

MACHINE = os.path.basename(os.getcwd())
JOURNAL = os.open("../shared/journal", os.O_WRONLY | os.O_APPEND)
LOCKS = clusterd.Locks(connect_timeout=5)
UNUSED_NAMES = 12


def record(text):
    os.write(JOURNAL, f"{MACHINE} {text}\n".encode())


def is_alone(guard, mode=fcntl.LOCK_EX):
    """A former holder keeps this file lock of the host even while it hangs. One that is dying needs a moment to close it."""
    for _ in range(20):
        try:
            fcntl.flock(guard, mode | fcntl.LOCK_NB)
            return True
        except BlockingIOError:
            time.sleep(0.05)
    return False


def use(name, seconds, timeout):
    with LOCKS.lock(name, timeout=timeout) as held, open(f"../shared/{name}.guard", "w") as guard:
        line = f"use {name} {os.urandom(6).hex()} {held.token}"
        record(line)
        if not is_alone(guard):
            record(f"clash {name}")
        end = time.monotonic() + seconds
        while time.monotonic() < end and not held.draining.is_set() and not held.lost.wait(0.3):
            record(line)


def take_unused():
    try:
        for _ in range(UNUSED_NAMES):
            LOCKS.acquire(os.urandom(8).hex(), timeout=0).release()
    except clusterd.ClusterError:
        record("refused")
        raise
    record("granted")


def repeat(action, *arguments):
    while True:
        try:
            action(*arguments)
        except clusterd.LockBusyError:
            pass
        except clusterd.ClusterError as error:
            print(time.strftime("%T", time.gmtime()), error, flush=True)
        time.sleep(1)


def crash(failure):
    sys.excepthook(failure.exc_type, failure.exc_value, failure.exc_traceback)
    os._exit(70)


if __name__ == "__main__" and len(sys.argv) == 1:
    repeat(use, MACHINE, math.inf, None)
elif __name__ == "__main__":
    threading.excepthook = crash
    for other in set(sys.argv[1].split(",")) - {MACHINE}:
        threading.Thread(target=repeat, args=(use, other, 0, 0), daemon=True).start()
    threading.Thread(target=repeat, args=(use, "turns", 0.5, 5), daemon=True).start()
    repeat(take_unused)
