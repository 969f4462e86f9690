"""nfs-writer.py write FILE appends numbered blocks until /run/enough exists. It prints their count after each fsync.

nfs-writer.py check FILE prints how many blocks are intact, counted from the first.
"""

import fcntl
import os
import sys
import time


def block(number):
    return f"{number:15}\n".encode() * 64


def write(path):
    # If the next server refuses to give the lock back, the writes fail.
    with open(path, "xb") as file:
        fcntl.lockf(file, fcntl.LOCK_EX)
        count = 0
        while not os.path.exists("/run/enough"):
            file.write(block(count))
            file.flush()
            os.fsync(file)
            count += 1
            print(count, flush=True)
            time.sleep(0.2)


def check(path):
    with open(path, "rb") as file:
        count = 0
        while file.read(len(block(count))) == block(count):
            count += 1
    print(count)


{"write": write, "check": check}[sys.argv[1]](sys.argv[2])
