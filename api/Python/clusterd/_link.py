"""Sockets that never block. They bypass the module `socket`, whose green replacements belong to one thread."""

from __future__ import annotations

import _socket
import collections
import contextlib
import errno
import io
import select
import socket
import types

from ._wire import Message, encode, frame, unframe

_NO_SIGNAL = int(socket.MSG_NOSIGNAL)
_READ_BYTES = 16384


def _is_from_handler(error: OSError) -> bool:
    """Signal handlers often raise TimeoutError, which is an OSError too."""
    return error.errno in (None, errno.ETIMEDOUT, errno.ETIME, errno.EINTR)


def is_green() -> bool:
    return not isinstance(getattr(select, "poll", None), types.BuiltinFunctionType)


class _Socket(_socket.socket):
    # Closed with its last reference: any sooner, another thread could write to a reused descriptor.
    __del__ = _socket.socket.close

    def disown(self) -> None:
        """In a forked child, before a daemon closes and reuses the descriptor. A green hub still watches it, so it stays open."""
        with contextlib.suppress(OSError):
            self.detach() if is_green() else self.close()


class Link:
    """A connection to lockd. Any thread may call `try_send` and `fetch`. Every failure is an OSError."""

    def __init__(self, path: str) -> None:
        self.asked: dict[int, bool] = {}  # The locks that lockd knows. Whichever thread enters one sends its TakeLock.
        self.unsent: collections.deque[bytes] = collections.deque()
        self.received: collections.deque[Message] = collections.deque()
        self._rest = b""
        self.socket = _Socket(socket.AF_UNIX)
        self.socket.setblocking(False)
        self.socket.connect(path)
        self.chunks: list[bytes | None] = []  # Fetched, and not yet decoded.
        self.handled: set[bytes] = set()  # The chunks that a caller has dealt with.
        self.is_lent = False  # A caller fetches, so the session's thread does not.
        self._file = io.FileIO(self.socket.fileno(), closefd=False)
        self._turn = {None: _READ_BYTES}

    def try_send(self, data: bytes) -> bool:
        """Linux writes a short frame whole or not at all, so neither an exception nor another thread can split it."""
        try:
            if self.socket.send(data, _NO_SIGNAL) == len(data):
                return True
            self.hang_up()
        except OSError as error:
            if _is_from_handler(error):
                raise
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

    def fetch(self) -> None:
        """Adds what has arrived to `chunks`, unless another thread is doing so."""
        # Takes the turn, reads, appends and returns the turn. These iterators run no bytecode, and so no signal handler.
        sizes = filter(None, map(self._turn.pop, (None,), (0,)))
        try:
            self._turn.update(zip(map(self.chunks.append, map(self._file.read, sizes)), (_READ_BYTES,)))
        except OSError as error:
            if _is_from_handler(error):
                raise
            self.chunks.append(b"")

    def read(self) -> None:
        """Adds what has arrived to `received`."""
        if self.unsent:
            self.flush()
        if not self.is_lent:
            self.fetch()
        while self.chunks:
            if self.chunks[0] == b"":
                if self.received:
                    return
                raise ConnectionResetError("lockd closed the connection")
            if (data := self.chunks.pop(0)) and data not in self.handled:
                self._rest = unframe(self._rest + data, self.received.append)
        self.handled.clear()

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
        try:
            self._writer.send(b"!", _NO_SIGNAL)
        except OSError as error:
            if _is_from_handler(error):
                raise

    def wait(self, link: Link | None, seconds: float) -> None:
        if wait_for(None if link and link.is_lent else link, seconds, self._reader.fileno()):
            with contextlib.suppress(BlockingIOError):
                self._reader.recv(4096)

    def disown(self) -> None:
        self._reader.disown()
        self._writer.disown()


def wait_for(link: Link | None, seconds: float, bell: int | None = None) -> bool:
    """Returns whether the bell has rung."""
    if not hasattr(select, "poll"):  # eventlet removes it.
        files = [link.socket.fileno()] if link else []
        writable = files if link and link.unsent else []
        return bell in select.select(files if bell is None else [bell, *files], writable, [], seconds)[0]
    poll = select.poll()
    if bell is not None:
        poll.register(bell, select.POLLIN)
    if link:
        poll.register(link.socket.fileno(), select.POLLIN | select.POLLOUT if link.unsent else select.POLLIN)
    return (bell, select.POLLIN) in poll.poll(1000 * seconds)
