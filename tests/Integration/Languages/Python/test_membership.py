"""Snapshots and events from real daemons."""

import asyncio
import http.server
import os
import signal
import subprocess
import threading
import unittest

import clusterd
from support import DEADLINE, clusterctl, endpoint, folder, in_thread


def changes(events, count):
    return in_thread(lambda: [next(each for each in events if each.kind == "node-changed") for _ in range(count)])


class RestartTests(unittest.TestCase):
    """For the shipped programs: on a busy machine, a development build may not start within members.restartGrace."""

    def test_events_go_on_through_a_restart(self):
        seen = changes(clusterd.Membership(endpoint("n3")).events(), 2)

        clusterctl("nodes", "set", "n1", "--label", "rack=a")
        restart = [os.environ["CLUSTERD"], "--config", "clusterd.yaml", "--restart"]
        subprocess.run(restart, cwd=folder("n3"), check=True, timeout=DEADLINE)
        clusterctl("nodes", "set", "n2", "--label", "rack=b")

        self.assertEqual(["nodes/n1", "nodes/n2"], [event.subject for event in seen.result(DEADLINE)])


class MembershipTests(unittest.TestCase):
    def test_events_follow_the_snapshot_and_are_the_same_on_each_node(self):
        membership = clusterd.Membership(endpoint("n3"))
        snapshot = membership.snapshot()
        self.assertTrue(snapshot.has_quorum)
        self.assertEqual([("n1", "up"), ("n2", "up"), ("n3", "up")], [(node.name, node.state) for node in snapshot.nodes])
        seen = changes(membership.events(), 2)

        clusterctl("nodes", "set", "n1", "--label", "rack=a")
        clusterctl("nodes", "set", "n2", "--label", "rack=b")

        self.assertEqual(["nodes/n1", "nodes/n2"], [event.subject for event in seen.result(DEADLINE)])
        self.assertEqual({"rack": "b"}, membership.snapshot().nodes[1].labels)
        by_tcp = clusterd.Membership(os.environ["API_URL"]).events(after=snapshot.position)
        self.assertEqual(seen.result(), changes(by_tcp, 2).result(DEADLINE))

        async def follow(membership):
            self.assertEqual({"rack": "b"}, (await membership.snapshot_async()).nodes[1].labels)
            events = (each async for each in membership.events_async(snapshot.position) if each.kind == "node-changed")
            self.assertEqual(seen.result(), [await events.__anext__(), await events.__anext__()])
            with self.assertRaises(asyncio.TimeoutError):
                await asyncio.wait_for(events.__anext__(), 0.05)

        for each in (membership, clusterd.Membership(os.environ["API_URL"])):
            in_thread(asyncio.run, follow(each)).result(DEADLINE)

    def test_a_proxy_gets_the_prefix_and_its_own_refusal_is_reported(self):
        class Proxy(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.wfile.write(f"HTTP/1.0 403 for {self.path}\r\n\r\n<html>".encode())

        with http.server.HTTPServer(("127.0.0.1", 0), Proxy) as server:
            for prefix in ("/a/b", "/a/b/"):
                membership = clusterd.Membership(f"http://127.0.0.1:{server.server_port}{prefix}")
                in_thread(lambda: (server.handle_request(), server.handle_request()))
                self.assertRaisesRegex(clusterd.RefusedError, "403 for /a/b/v1/cluster", membership.snapshot)
                self.assertRaisesRegex(clusterd.RefusedError, "403 for /a/b/v1/cluster", asyncio.run, membership.snapshot_async())

    def test_failures_have_their_types(self):
        self.assertRaises(ValueError, clusterd.Membership, "api.sock")
        self.assertRaises(clusterd.UnavailableError, clusterd.Membership("unix:absent.sock", connect_timeout=0).snapshot)
        self.assertRaises(clusterd.RefusedError, next, clusterd.Membership(endpoint("n1")).events(after="soon"))
        self.assertRaises(clusterd.RefusedError, clusterd.Membership(os.environ["API_URL"], token="wrong").snapshot)

    def test_a_gap_is_an_error(self):
        # A real daemon trims only after 65,536 events.
        class Trimmed(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.wfile.write(b'HTTP/1.0 410 Gone\r\n\r\n{"detail": "trimmed"}')

        with http.server.HTTPServer(("127.0.0.1", 0), Trimmed) as server:
            in_thread(server.handle_request)
            events = clusterd.Membership(f"http://127.0.0.1:{server.server_port}").events(after="1.1")
            self.assertRaisesRegex(clusterd.EventsMissedError, "trimmed", next, events)

    def test_the_timeout_that_a_signal_handler_raises_is_passed_on(self):
        class Interrupting(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                signal.pthread_kill(threading.main_thread().ident, signal.SIGUSR1)

        def interrupt(*_):
            raise TimeoutError("time limit")

        self.addCleanup(signal.signal, signal.SIGUSR1, signal.signal(signal.SIGUSR1, interrupt))
        with http.server.HTTPServer(("127.0.0.1", 0), Interrupting) as server:
            in_thread(server.handle_request)
            events = clusterd.Membership(f"http://127.0.0.1:{server.server_port}", connect_timeout=0).events(after="1.1")
            self.assertRaisesRegex(TimeoutError, "time limit", next, events)
