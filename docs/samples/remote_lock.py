"""Works under a lock from off the node: python3 remote_lock.py HOST:PORT SPACE RESOURCE STEPS"""
import sys
import time
from pathlib import Path

import grpc
from lock_service_pb2 import LockRequest, RenewRequest, UnlockRequest
from lock_service_pb2_grpc import LockServiceStub


def now():
    return time.clock_gettime(time.CLOCK_BOOTTIME)  # Unlike time.monotonic(), it counts a suspend.


def work(locks, welcome, token, steps):
    while steps > 0:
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
            steps -= 1
        time.sleep(0.1)


def main(address, space, resource, steps):
    files = (Path(name).read_bytes() for name in ("lock-ca/ca.crt", "app/app.key", "app/app.crt"))
    locks = LockServiceStub(grpc.secure_channel(address, grpc.ssl_channel_credentials(*files)))
    call = locks.Lock(LockRequest(space=space, resource=resource))
    welcome = next(call).welcome
    token = next(message.granted for message in call if message.HasField("granted")).held.token
    work(locks, welcome, token, int(steps))
    locks.Unlock(UnlockRequest(welcome=welcome))  # Without it, the lock passes on when the lease is over.


try:
    main(*sys.argv[1:])
except grpc.RpcError as failure:
    sys.exit(f"{failure.code().name}: {failure.details()}")
