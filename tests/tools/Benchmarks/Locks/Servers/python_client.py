"""python_client.py lockd|redis SOCKET SPACE SECONDS: locks new names, and prints pairs a second, p50 and p99 in microseconds."""

import itertools
import os
import sys
import time

kind, path, space, seconds = sys.argv[1:]
if kind == "redis":
    import redis

    client = redis.Redis(unix_socket_path=path)
else:
    import clusterd

    client = clusterd.Locks(space, socket=path)
names = map(f"python-{os.getpid()}-{{}}".format, itertools.count())


def measure(duration):
    took, start = [], time.perf_counter()
    end = start + duration
    while start < end:
        with client.lock(next(names), timeout=30):
            pass
        now = time.perf_counter()
        took.append(now - start)
        start = now
    return sorted(took)


measure(float(seconds) / 4)
times = measure(float(seconds))
print(round(len(times) / sum(times)), round(1e6 * times[len(times) // 2]), round(1e6 * times[len(times) * 99 // 100]))
