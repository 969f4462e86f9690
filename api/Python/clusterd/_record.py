"""A session's grants in a memory file that outlives `exec`. They stay with the process, so its next program must know them."""

from __future__ import annotations

import contextlib
import io
import itertools
import mmap
import os
import struct
from collections.abc import Iterator

from ._request import Request
from ._wire import Address, Message

_HEAD = struct.Struct("256p256p256p")  # The socket, the lock space and the Welcome.
_SLOT = struct.Struct("?127p128p")  # Whether it is used, the TakeLock and the Held.
_FILE_BYTES = _HEAD.size + 2**16 * _SLOT.size  # Only the pages that are used take memory.


class Record:
    """For any thread. Where the file can't be made or is full, there is none: a part would release the rest."""

    def __init__(self, address: Address, welcome: Message, held: list[Request]) -> None:
        self._places: dict[int, int] = {}
        self._free: list[int] = []
        self._unused = itertools.count(_HEAD.size, _SLOT.size)
        self._files: list[int] = []
        self._map: mmap.mmap | None = None
        try:
            self._files.append(file := _create(_prefix() + os.urandom(8).hex()))
            os.ftruncate(file, _FILE_BYTES)
            self._map = mapped = mmap.mmap(file, _FILE_BYTES)
            for request in held:
                self.add(request)
            _HEAD.pack_into(mapped, 0, os.fsencode(address[0]), address[1].encode(), welcome.data)  # Now it is valid.
        except (OSError, AttributeError, ImportError):
            self.close()

    def add(self, request: Request) -> None:
        try:
            place = self._free.pop()
        except IndexError:
            place = next(self._unused)
        if place >= _FILE_BYTES or (mapped := self._map) is None:
            self.close()
        elif self._places.setdefault(request.number, place) == place:
            _SLOT.pack_into(mapped, place, True, request.take, request.held)
        else:
            self._free.append(place)

    def remove(self, number: int) -> None:
        if (place := self._places.pop(number, 0)) and (mapped := self._map) is not None:
            mapped[place] = 0
            self._free.append(place)

    def close(self) -> None:
        self._map = None
        with contextlib.suppress(IndexError):
            os.close(self._files.pop())


def inherited() -> Iterator[tuple[Address, Message, list[Request]]]:
    """Takes the records that an earlier program of this process has left."""
    with contextlib.suppress(OSError):
        prefix = f"/memfd:{_prefix()}"
        for file in os.listdir("/proc/self/fd"):
            with contextlib.suppress(OSError, struct.error):
                name = os.readlink(f"/proc/self/fd/{file}")
                # One that is mapped belongs to another copy of this module.
                if name.startswith(prefix) and name.encode() not in _read("/proc/self/maps"):
                    data = os.pread(int(file), os.fstat(int(file)).st_size, 0)
                    os.close(int(file))
                    path, space, welcome = _HEAD.unpack_from(data)
                    grants = [_grant(take, held) for is_used, take, held in _SLOT.iter_unpack(data[_HEAD.size :]) if is_used]
                    if path:
                        yield (os.fsdecode(path), space.decode()), Message("Welcome", welcome), grants


def _create(name: str) -> int:
    if hasattr(os, "memfd_create"):
        return os.memfd_create(name, 0)
    import ctypes  # Builds for old systems, such as conda's, lack the function.

    if (file := int(ctypes.CDLL(None).memfd_create(name.encode(), 0))) < 0:
        raise OSError("memfd_create failed")
    return file


def _grant(take: bytes, held: bytes) -> Request:
    asked = Message("TakeLock", take)
    request = Request(asked.number("lock"), asked.text("resource"), asked.number("mode"), take)
    request.held = held
    return request


def _prefix() -> str:
    started = int(_read("/proc/self/stat").rpartition(b")")[2].split()[19])
    return f"clusterd-grants-1-{os.getpid()}-{started}-"


def _read(path: str) -> bytes:
    with io.FileIO(path) as file:  # At the interpreter's exit, `open` is gone.
        return file.read()
