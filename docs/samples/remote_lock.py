"""Works under a lock from off the node: python3 remote_lock.py HOST:PORT[,HOST:PORT...] SPACE RESOURCE STEPS"""
import contextlib
import itertools
import sys
import time
from pathlib import Path

import grpc
from lock_service_pb2 import LockRequest, RenewRequest, UnlockRequest
from lock_service_pb2_grpc import LockServiceStub

# A node that loses its power closes no connection. Without pings, a call would wait there for ever.
KEEPALIVE = [
    ("grpc.keepalive_time_ms", 5_000),
    ("grpc.keepalive_timeout_ms", 10_000),
    ("grpc.http2.ping_timeout_ms", 10_000),
    ("grpc.http2.max_pings_without_data", 0),
]
# The node is gone, the session has ended, or the node is drained.
NODE_FAILURES = (grpc.StatusCode.UNAVAILABLE, grpc.StatusCode.NOT_FOUND, grpc.StatusCode.FAILED_PRECONDITION)


def now():
    return time.clock_gettime(time.CLOCK_BOOTTIME)  # Unlike time.monotonic(), it counts a suspend.


def work(locks, welcome, token, steps):
    while steps:
        asked = now()  # Before the call: a slow answer must shorten the lease.
        try:
            until = asked + locks.Renew(RenewRequest(welcome=welcome), timeout=2).valid_ms / 1000
        except grpc.RpcError as error:
            if error.code() != grpc.StatusCode.DEADLINE_EXCEEDED:
                raise
            continue
        if now() < until:
            # A write can be delayed past the lease, so give the token to storage that rejects smaller ones.
            print(f"writing with token {token}, allowed until {until}", flush=True)
            steps.pop(0)
        time.sleep(0.1)


def main(nodes, space, resource, count):
    files = (Path(name).read_bytes() for name in ("lock-ca/ca.crt", "app/app.key", "app/app.crt"))
    credentials = grpc.ssl_channel_credentials(*files)
    addresses, steps, failures = nodes.split(","), list(range(int(count))), 0
    for address in itertools.cycle(addresses):
        # A channel for each node, because only the node that has granted a lock can renew it.
        with grpc.secure_channel(address, credentials, KEEPALIVE) as channel:
            locks = LockServiceStub(channel)
            try:
                call = locks.Lock(LockRequest(space=space, resource=resource))
                welcome = next(call).welcome
                failures = 0
                token = next(message.granted for message in call if message.HasField("granted")).held.token
                work(locks, welcome, token, steps)  # After a failure, others may have had the lock: read their changes first.
                with contextlib.suppress(grpc.RpcError):  # Without it, the lock passes on when the lease is over.
                    locks.Unlock(UnlockRequest(welcome=welcome), timeout=5)
                return
            except grpc.RpcError as error:
                print(f"{address}: {error.code().name}: {error.details()}", file=sys.stderr)
                failures += 1
                if error.code() not in NODE_FAILURES or failures == len(addresses):
                    sys.exit(1)
        time.sleep(0.5)


main(*sys.argv[1:])
