"""Sockets that never block. They bypass the module `socket`, whose green replacements belong to one thread."""

from __future__ import annotations

import _socket
import collections
import contextlib
import select
import socket

from ._wire import Message, encode, frame, unframe

_NO_SIGNAL = int(socket.MSG_NOSIGNAL)


class _Socket(_socket.socket):
    # Closed with its last reference: any sooner, another thread could write to a reused descriptor.
    __del__ = _socket.socket.close


class Link:
    """A connection to lockd. Any thread may call `try_send`. Every failure is an OSError."""

    def __init__(self, path: str) -> None:
        self.asked: dict[int, bool] = {}  # The locks that lockd knows. Whichever thread enters one sends its TakeLock.
        self.unsent: collections.deque[bytes] = collections.deque()
        self.received: collections.deque[Message] = collections.deque()
        self._rest = b""
        self.socket = _Socket(socket.AF_UNIX)
        self.socket.setblocking(False)
        self.socket.connect(path)

    def try_send(self, data: bytes) -> bool:
        """Linux writes a short frame whole or not at all, so neither an exception nor another thread can split it."""
        try:
            if self.socket.send(data, _NO_SIGNAL) == len(data):
                return True
            self.hang_up()
        except OSError:
            pass
        return False

    def send(self, **kind: bytes) -> None:
        """A failure shows in `read`, after the messages that may explain it."""
        self.unsent.append(frame(encode("ClientMessage", **kind)))
        self.flush()

    def flush(self) -> None:
        try:
            while self.unsent:
                self.unsent[0] = self.unsent[0][self.socket.send(self.unsent[0], _NO_SIGNAL) :]
                if not self.unsent[0]:
                    self.unsent.popleft()
        except BlockingIOError:
            pass
        except OSError:
            self.unsent.clear()
            self.hang_up()

    def read(self) -> None:
        """Adds what has arrived to `received`."""
        if self.unsent:
            self.flush()
        try:
            data = self.socket.recv(16384)
        except BlockingIOError:
            return
        if not data:
            raise ConnectionResetError("lockd closed the connection")
        self._rest = unframe(self._rest + data, self.received.append)

    def hang_up(self) -> None:
        """Unlike closing, it also works if a forked child has the socket."""
        with contextlib.suppress(OSError):
            self.socket.shutdown(socket.SHUT_RDWR)


class Bell:
    """Wakes the thread that waits for a link."""

    def __init__(self) -> None:
        self._reader, self._writer = (_Socket(fileno=each.detach()) for each in _socket.socketpair())
        self._reader.setblocking(False)
        self._writer.setblocking(False)

    def ring(self) -> None:
        with contextlib.suppress(OSError):
            self._writer.send(b"!", _NO_SIGNAL)

    def wait(self, link: Link | None, seconds: float) -> None:
        if wait_for(link, seconds, self._reader.fileno()):
            with contextlib.suppress(BlockingIOError):
                self._reader.recv(4096)

    def close(self) -> None:
        self._reader.close()
        self._writer.close()


def wait_for(link: Link | None, seconds: float, bell: int | None = None) -> bool:
    """Returns whether the bell has rung."""
    if not hasattr(select, "poll"):  # eventlet removes it.
        files = [link.socket.fileno()] if link else []
        return (
            bell
            in select.select(files if bell is None else [bell, *files], files if link and link.unsent else [], [], seconds)[0]
        )
    poll = select.poll()
    if bell is not None:
        poll.register(bell, select.POLLIN)
    if link:
        poll.register(link.socket.fileno(), select.POLLIN | select.POLLOUT if link.unsent else select.POLLIN)
    return (bell, select.POLLIN) in poll.poll(1000 * seconds)
