"""remote_lock.py with two nodes, and the certificates that the manual's page on gRPC makes."""

import signal
import socket
import subprocess
import sys
import unittest

import clusterd
from support import DEADLINE, Lockd


class RemoteTests(unittest.TestCase):
    def start(self, number):
        with socket.create_server((f"127.0.0.{number}", 0)) as probe:
            address = "{}:{}".format(*probe.getsockname())
        files = f"--grpc-ca lockd/ca.crt --grpc-cert lockd/n{number}.crt --grpc-key lockd/n{number}.key"
        lockd = Lockd(f"n{number}", "--per-space", "jobs:evidence=lease-expired", "--grpc-listen", address, *files.split())
        lockd.start()
        self.addCleanup(lockd.stop)
        lockd.take_and_release("first")
        return lockd, address

    def test_a_waiter_whose_lockd_falls_silent_goes_on_at_the_next_node(self):
        (first, one), (second, two) = self.start(1), self.start(2)
        with clusterd.Locks("jobs", socket=second.socket).lock("volume", timeout=DEADLINE) as held:
            command = ["timeout", str(DEADLINE), sys.executable, "remote_lock.py", f"{one},{two}", "jobs", "volume", "3"]
            waiter = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
            self.assertTrue(held.wanted.wait(DEADLINE))
            first.process.send_signal(signal.SIGSTOP)
            self.assertRegex(next(line for line in waiter.stderr if line.startswith(one)), "UNAVAILABLE: .*(keepalive|ping)")
            first.stop()
        output, errors = waiter.communicate()
        self.assertEqual((0, 3), (waiter.returncode, output.count("writing")), errors)
