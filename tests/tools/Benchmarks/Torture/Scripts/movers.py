"""movers.py MACHINES: users of locks that make lockd move, pack, slice and expire, at its own thresholds.

The machines take turns at reading each of some names, so that it moves to the reader. Meanwhile the next reader gives up an old
lock on it, which has been packed, and takes it exclusively. Only a try has a timeout: a request that waits too long is recorded.
"""

import collections
import contextlib
import fcntl
import os
import sys
import threading
import time

import clusterd
from clients import LOCKS, MACHINE, crash, is_alone, record, repeat, use

NAMES = 18

# Seconds of a turn. A tree moves after three seconds of ten requests each.
RELEASE_AT, WRITE_AT, TURN = 4.5, 6.5, 9
READS_PER_SECOND = 25
MAX_WAIT = 12

# A slice has 512 entries, a lock is packed after 1,536 newer ones, and an unused name expires after 10 s.
BALLAST, PACKED_AFTER = 600, 1536
NEW_NAMES_PER_SECOND = 200

TURNS = max(3, len(sys.argv[1].split(",")))
asking_since = {}


@contextlib.contextmanager
def asking(name):
    asking_since[name] = time.monotonic()
    try:
        yield
    finally:
        del asking_since[name]


def is_over(held):
    return held.lost.is_set() or held.draining.is_set()


def rest(until, held=None):
    while (left := until - time.monotonic()) > 0 and not (held and is_over(held)):
        time.sleep(min(left, 0.5))


def read(name):
    with asking(name), LOCKS.lock(name, clusterd.Mode.PR), open(f"../shared/{name}.guard", "w") as guard:
        if not is_alone(guard, fcntl.LOCK_SH):
            record(f"clash {name}")


def visit(number):
    """From two turns before this machine's own until its end. All machines have one clock, and each name its own phase."""
    name, cycle = f"moving-{number}", TURNS * TURN
    place = int(MACHINE[1:]) * (1 if number % 2 else -1)
    now = time.monotonic()
    own = now - WRITE_AT + (place * TURN + number * cycle / NAMES + WRITE_AT - now) % cycle
    rest(own - 2 * TURN)
    with asking(name):
        old = LOCKS.acquire(name, clusterd.Mode.NL)
    try:
        rest(own - TURN + RELEASE_AT, old)
    finally:
        old.release()

    rest(own - TURN + WRITE_AT)
    with asking(name):
        use(name, own - time.monotonic(), None)
    while time.monotonic() < own + WRITE_AT:
        read(name)
        time.sleep(1 / READS_PER_SECOND)

    # The next reader holds it now, so this request is given up.
    rest(own + WRITE_AT + 1)
    with asking(name):
        use(name, 0, 0.05)


def carry_ballast():
    """Keeps its rate by catching up after a stall, for at most a turn."""
    held, due = collections.deque(), time.monotonic()
    try:
        for count in range(sys.maxsize):
            held.append(LOCKS.acquire(os.urandom(8).hex()))
            if is_over(held[0]):
                return
            if len(held) > BALLAST:
                held.popleft().release()
            if count == PACKED_AFTER:
                record("warm")
            due = max(due + 1 / NEW_NAMES_PER_SECOND, time.monotonic() - TURN)
            if count % 20 == 0:
                rest(due)
    finally:
        for each in held:
            each.release()


def record_waits():
    for name, since in asking_since.copy().items():
        if time.monotonic() - since > MAX_WAIT:
            record(f"waits {name} {since}")


threading.excepthook = crash
for each in range(NAMES):
    threading.Thread(target=repeat, args=(visit, each), daemon=True).start()
threading.Thread(target=repeat, args=(carry_ballast,), daemon=True).start()
repeat(record_waits)
