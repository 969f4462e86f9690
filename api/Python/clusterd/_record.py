"""A session's grants in a memory file that outlives `exec`. They stay with the process, so its next program must know them."""

from __future__ import annotations

import contextlib
import mmap
import os
import struct
from collections.abc import Iterator

from ._request import Request
from ._wire import Address, Message

_HEAD = struct.Struct("256p256p256p")  # The socket, the lock space and the Welcome.
_SLOT = struct.Struct("?127p128p")  # Whether it is used, the TakeLock and the Held.


class Record:
    """Only the session's thread adds. Where the file can't be made or enlarged, there is none: a part would release the rest."""

    def __init__(self, address: Address, welcome: Message, held: list[Request]) -> None:
        self._places: dict[int, int] = {}
        self._free: list[int] = []
        self._file = -1
        self._map: mmap.mmap | None = None
        try:
            self._file = os.memfd_create(_prefix() + os.urandom(8).hex(), 0)
            os.ftruncate(self._file, _HEAD.size)
            self._map = mmap.mmap(self._file, _HEAD.size)
            for request in held:
                self.add(request)
            os.write(self._file, _HEAD.pack(os.fsencode(address[0]), address[1].encode(), welcome.data))  # Now it is valid.
        except (OSError, AttributeError):  # Some builds of Python lack memfd_create.
            self.close()

    def add(self, request: Request) -> None:
        if self._map is None:
            return
        if not self._free:
            size = len(self._map)
            try:
                self._map.resize(2 * size)
            except OSError:
                self.close()
                return
            self._free.extend(range(size, 2 * size, _SLOT.size))
        place = self._free.pop()
        _SLOT.pack_into(self._map, place, True, request.take, request.held)
        self._places[request.number] = place

    def remove(self, number: int) -> None:
        if (place := self._places.pop(number, 0)) and (mapped := self._map) is not None:
            mapped[place] = 0
            self._free.append(place)

    def close(self) -> None:
        file, self._file, self._map = self._file, -1, None
        with contextlib.suppress(OSError):
            os.close(file)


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


def _grant(take: bytes, held: bytes) -> Request:
    asked = Message("TakeLock", take)
    request = Request(asked.number("lock"), asked.text("resource"), asked.number("mode"), take)
    request.held = held
    return request


def _prefix() -> str:
    started = int(_read("/proc/self/stat").rpartition(b")")[2].split()[19])
    return f"clusterd-grants-1-{os.getpid()}-{started}-"


def _read(path: str) -> bytes:
    with open(path, "rb") as file:
        return file.read()
