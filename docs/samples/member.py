"""A group member that shares out eight shards: python3 member.py SOCKET GROUP [--history]

It prints what a lock manager would do, and with --history each step of work, for the conformance kit. It leaves by exiting, which
its daemon sees. One thread does everything, so no acknowledgement overtakes a step, and a hung step stops the reports.
"""
import secrets
import select
import socket
import struct
import sys
import time

from Protocol import events_pb2 as events
from Protocol import member_pb2 as pb

SHARDS = 8


def now_ns():
    return time.clock_gettime_ns(time.CLOCK_BOOTTIME)


class Member:
    def __init__(self, group, has_history):
        self.group = group
        self.has_history = has_history
        self.node = self.name = None
        self.generation = 0
        self.process = secrets.randbits(64)
        self.socket = None
        self.position = None  # of the last event
        self.lease = pb.LeaseUpdate()
        self.joined = None  # the result of the join
        self.early = []  # events that came before it
        self.shards = []
        self.is_ready = self.was_serving = False
        self.last_request = 1
        join = pb.JoinGroup(request=1, group=group, kind="example-shards", endpoint="none", nonce=secrets.randbits(64),
                            required_evidence=events.CONFIRMED_BY_HUMAN, reports=True)
        self.unanswered = {1: pb.ClientMessage(join_group=join)}

    def run(self, path):
        while True:
            try:
                with socket.socket(socket.AF_UNIX) as self.socket:
                    self.socket.connect(path)
                    self.send(pb.ClientMessage(hello=pb.Hello(version=1, process=self.process, after=self.position)))
                    self.receive()
            except (ConnectionError, FileNotFoundError):
                self.serve()  # Without a daemon the lease runs out by itself.
                time.sleep(0.1)

    def send(self, message):
        body = message.SerializeToString()
        self.socket.sendall(struct.pack("<I", len(body)) + body)

    def receive(self):
        data, report_at = b"", 0
        while True:
            while select.select([self.socket], [], [], 0 if data else 0.02)[0]:
                if not (more := self.socket.recv(65536)):
                    raise ConnectionResetError()
                data += more
            while len(data) >= 4 and len(data) >= (end := 4 + struct.unpack_from("<I", data)[0]):
                message, data = pb.ServerMessage.FromString(data[4:end]), data[end:]
                self.handle(message)
            if self.joined and now_ns() >= report_at:
                report_at = now_ns() + 1_000_000_000
                self.send(pb.ClientMessage(report=pb.Report(member=self.joined.member)))
            self.serve()

    def serve(self):
        """A lock manager makes this check at every grant."""
        is_serving = self.is_ready and now_ns() < self.lease.deadline_ns
        if is_serving != self.was_serving:
            self.was_serving = is_serving
            print(f"serving {self.shards}" if is_serving else "paused", flush=True)
        if is_serving:
            self.note(f"begin shard-{shard} {self.generation}" for shard in self.shards)
            self.work(self.shards)

    def work(self, shards):
        time.sleep(0.5)  # Write here, with the generation as the fencing token.
        self.note(f"end shard-{shard}" for shard in shards)

    def note(self, lines):
        if self.has_history:
            print("".join(f"{self.name} {line}\n" for line in lines), end="", flush=True)

    def handle(self, message):
        kind = message.WhichOneof("kind")
        if kind == "welcome":
            if self.position is not None and message.welcome.events_after != self.position:
                sys.exit("ended: events were missed")
            self.position = message.welcome.events_after
            self.node, self.name = message.welcome.node, message.welcome.name
            self.take_drain(any(node.draining for node in message.welcome.snapshot.nodes if node.id == self.node))
            self.take_lease(message.welcome.lease)
            for request in self.unanswered.values():
                self.send(request)
        elif kind == "lease":
            self.take_lease(message.lease)
        elif kind == "event":
            self.position = pb.Position(index=message.event.index, ordinal=message.event.ordinal)
            self.take_event(message.event)
        elif kind == "result" and self.unanswered.pop(message.result.request, None):
            self.take_result(message.result)
        elif kind == "inspect":
            answer = pb.Inspected(inspection=message.inspect.inspection, problem="this member answers no questions")
            self.send(pb.ClientMessage(inspected=answer))
        elif kind == "ended" and self.joined and message.ended.incarnation == self.joined.incarnation:
            sys.exit(f"ended: {message.ended.reason}")
        elif kind == "refused" and message.refused.reason not in (pb.STOPPING, pb.TRIMMED):
            sys.exit(f"refused: {message.refused.detail}")

    def take_drain(self, is_draining):
        if is_draining:
            sys.exit("left: the node is being drained")

    def take_lease(self, lease):
        if self.joined and lease.incarnation != self.joined.incarnation:
            sys.exit("ended: the node's incarnation is over")
        self.lease = lease

    def take_result(self, result):
        if not result.accepted:
            sys.exit(f"refused: {result.detail}")
        if not self.joined:
            self.joined = result
            self.take_lease(self.lease)
            for event in self.early:
                self.take_event(event)

    def take_event(self, event):
        kind = event.WhichOneof("kind")
        self.take_drain(event.node_changed.node == self.node and event.node_changed.draining)
        if kind not in ("group_stop", "group_start", "group_ready") or getattr(event, kind).group != self.group:
            return
        if not self.joined:
            self.early.append(event)
        elif event.index < self.joined.member:
            pass  # A member's id is the index of its join.
        elif kind == "group_stop":
            if self.joined.member in event.group_stop.departed:
                sys.exit(f"ended: {event.group_stop.reason}")
            self.is_ready = False
        elif kind == "group_start":
            self.recover(event.group_start)
        else:
            self.is_ready = True

    def recover(self, start):
        members = [each.member for each in start.members]
        if self.joined.member not in members:
            sys.exit("ended: not a member of this generation")
        for gone in start.departed:
            print(f"recovering for {gone.node_name}", flush=True)  # It has left, or is proven stopped.
            self.note([f"recovered {gone.node_name}"])
        self.generation = start.generation
        self.shards = list(range(members.index(self.joined.member), SHARDS, len(members)))
        self.last_request += 1
        ack = pb.Acknowledge(request=self.last_request, group=self.group, member=self.joined.member,
                             generation=start.generation)
        self.unanswered[ack.request] = pb.ClientMessage(acknowledge=ack)
        self.send(self.unanswered[ack.request])


Member(sys.argv[2], "--history" in sys.argv[3:]).run(sys.argv[1])
