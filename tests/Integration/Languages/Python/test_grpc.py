"""A long-lived program that uses grpcio as example.py does, which is taken from the manual's page on gRPC."""

import contextlib
import runpy
import signal
import time
import unittest
import uuid

import grpc
from lock_service_pb2 import LockRequest, UnlockRequest
from support import DEADLINE, in_thread, start_lockds


def request_for(name):
    return LockRequest(id=str(uuid.uuid4()), space="default", resource=name)


class GrpcTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.here, cls.there = start_lockds(cls, "--grpc-socket", "grpc.sock")
        cls.stub = runpy.run_path("example.py")["locks"]

    def hold(self, request):
        call = self.stub.Lock(request)
        self.addCleanup(call.cancel)
        welcome = next(call).welcome
        self.assertTrue(next(call).HasField("granted"))
        return welcome

    def unlock(self, **name):
        self.assertTrue(self.stub.Unlock(UnlockRequest(**name), timeout=DEADLINE).is_done)

    def test_the_example_keeps_and_releases_its_lock_through_a_restart(self):
        for how in (signal.SIGTERM, signal.SIGKILL):

            def work(*_, how=how):
                self.here.restart(how)
                self.assertTrue(self.here.is_busy("volume-7"))

            runpy.run_path("example.py", {"print": work})
            self.there.take_and_release("volume-7")

    def test_the_example_goes_on_waiting_through_a_restart(self):
        for how in (signal.SIGTERM, signal.SIGKILL):
            with self.there.locks.lock("volume-7") as held:
                example = in_thread(runpy.run_path, "example.py")
                self.assertTrue(held.wanted.wait(DEADLINE))
                self.here.restart(how)
                self.here.take_and_release("unrelated")
            self.assertGreater(example.result(DEADLINE)["granted"].held.token, held.token)

    def test_a_repeated_request_does_not_wait_for_its_own_grant(self):
        request = request_for("repeated")
        self.hold(request)
        self.here.restart(signal.SIGKILL)
        self.assertRaisesRegex(grpc.RpcError, "unlock it", next, self.stub.Lock(request, timeout=DEADLINE))
        self.assertTrue(self.there.is_busy("repeated"))
        self.unlock(id=request.id)
        self.there.take_and_release("repeated")

    def test_a_call_that_is_cancelled_or_times_out_at_any_moment_leaks_nothing(self):
        self.unlock(id="never locked")
        for step in range(40):
            cancelled, late = request_for(f"cancelled-{step}"), request_for(f"late-{step}")
            call = self.stub.Lock(cancelled)
            time.sleep(step / 4000)
            call.cancel()
            self.unlock(id=cancelled.id)
            with contextlib.suppress(grpc.RpcError):
                list(self.stub.Lock(late, timeout=step / 4000))
            self.unlock(id=late.id)
            self.there.take_and_release(cancelled.resource)
            self.there.take_and_release(late.resource)

    def test_after_restarts_one_unlock_releases_its_own_lock_and_no_other(self):
        first, second = request_for("a"), request_for("b")
        self.hold(first)
        self.hold(second)
        names = {"a": {"id": first.id}, "c": {"welcome": self.hold(LockRequest(space="default", resource="c"))}}
        names["b"] = {"id": second.id}
        for name, how in zip(list(names), (signal.SIGTERM, signal.SIGKILL, signal.SIGTERM)):
            self.here.restart(how)
            self.here.take_and_release("unrelated")
            self.assertTrue(self.there.is_busy(name))
            self.unlock(**names.pop(name))
            self.there.take_and_release(name)
            self.assertTrue(all(self.there.is_busy(other) for other in names))
