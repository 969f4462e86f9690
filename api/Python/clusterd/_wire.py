"""The part of lockd.proto that this client uses, and its framing.

The messages are encoded here, so that the package depends on no version of the protobuf runtime.
"""

from __future__ import annotations

import socket
import struct
from collections.abc import Callable

Address = tuple[str, str]  # lockd's socket, and a lock space.

_VARINT, _FIXED64, _BYTES, _FIXED32 = 0, 1, 2, 5
_HEADER = struct.Struct("<II")
_MAX_MESSAGE_BYTES = 65536

# Field numbers by message. A test compares them with lockd.proto.
FIELDS = {
    "ClientMessage": {
        "hello": 1,
        "take_lock": 2,
        "release_lock": 4,
        "goodbye": 7,
        "release_holder": 9,
        "replay_locks": 20,
        "detach": 21,
        "present_value": 41,
    },
    "ServerMessage": {
        "welcome": 1,
        "refused": 2,
        "granted": 3,
        "failed": 4,
        "blocking": 5,
        "ended": 7,
        "draining": 9,
        "holder_released": 10,
        "replayed": 20,
        "restarting": 21,
        "ask_value": 41,
        "lock_ended": 110,
    },
    "Hello": {
        "version": 1,
        "space": 2,
        "confirm_goodbye": 3,
        "can_resume": 20,
        "resume": 21,
        "answers_glimpses": 40,
        "takes_lock_ended": 110,
    },
    "Welcome": {"session": 2, "member": 3, "holder_scope": 5, "replay_window_ms": 20, "stop_socket": 29},
    "Refused": {"reason": 1, "is_final": 20, "may_retry": 95},
    "TakeLock": {"lock": 1, "resource": 2, "mode": 3, "flags": 4, "no_notice_timeout": 50},
    "ReleaseLock": {"lock": 1},
    "Blocking": {"lock": 1},
    "AskValue": {"question": 1, "lock": 2},
    "PresentValue": {"question": 1, "reply": 2},
    "Granted": {"lock": 1, "held": 2},
    "Held": {"mode": 1, "token": 2},
    "Failed": {"lock": 1, "failure": 2, "text": 3, "is_refused": 5},
    "Draining": {"is_on": 1},
    "LockEnded": {"lock": 1, "reason": 2},
    "Ended": {"reason": 1},
    "Restarting": {"wait_ms": 1},
    "Resume": {"member": 1, "session": 2},
    "ReplayLocks": {"locks": 1, "is_last": 2},
    "ReplayedLock": {"take": 1, "held": 2, "operations": 5},
    "ReleaseHolder": {"member": 1, "sessions": 2, "is_last": 3, "partly": 110, "kept": 111},
    "HolderReleased": {"is_done": 1, "is_partly_done": 110},
}
_TYPES = {name: name.title().replace("_", "") for fields in FIELDS.values() for name in fields}
_SERVER_KINDS = {field: _TYPES[name] for name, field in FIELDS["ServerMessage"].items()}


def encode(kind: str, **fields: int | bytes | None) -> bytes:
    """A message with the fields that are not None. Strings and inner messages are passed as bytes."""
    data = b""
    for name, value in fields.items():
        tag = FIELDS[kind][name] << 3
        if isinstance(value, bytes):
            data += _varint(tag | _BYTES) + _varint(len(value)) + value
        elif value is not None:
            data += _varint(tag | _VARINT) + _varint(value)
    return data


# Every lock needs these four, so they are written out. A test compares them with `encode`.
def encode_take(number: int, name: bytes, mode: int, is_try: bool) -> bytes:
    return b"\x08%b\x12%c%b\x18%c\x20%c\x90\x03\x01" % (_varint(number), len(name), name, mode, is_try)


def take_frame(take: bytes) -> bytes:
    return frame(b"\x12%c%b" % (len(take), take))


def release_frame(number: int) -> bytes:
    lock = _varint(number)
    return frame(b"\x22%c\x08%b" % (len(lock) + 1, lock))


def read_grant(data: bytes, number: int) -> tuple[int, bytes] | None:
    """The token and the Held, if the data is just one frame with that lock's grant in its usual form."""
    body, lock = data[_HEADER.size :], _varint(number)
    held = body[5 + len(lock) :]
    if len(body) > 0x7F or held[0:3:2] != b"\x08\x10":
        return None
    usual = b"\x1a%c\x08%b\x12%c%b" % (len(body) - 2, lock, len(held), held)
    return (_read_varint(held, 3)[0], held) if frame(usual) == data else None


class Message:
    """A received message. A field that is absent has its default value."""

    def __init__(self, kind: str, data: bytes) -> None:
        self.kind = kind
        self.data = data
        self._numbers: dict[int, int] = {}
        self._bytes: dict[int, bytes] = {}
        at = 0
        while at < len(data):
            tag, at = _read_varint(data, at)
            field, form = tag >> 3, tag & 7
            size = 0
            if form == _VARINT:
                self._numbers[field], at = _read_varint(data, at)
            elif form == _BYTES:
                size, at = _read_varint(data, at)
                self._bytes[field] = data[at : at + size]
            elif form in (_FIXED64, _FIXED32):
                size = 8 if form == _FIXED64 else 4
                self._numbers[field] = int.from_bytes(data[at : at + size], "little")
            else:
                raise _malformed()
            at += size
        if at > len(data):
            raise _malformed()

    def number(self, name: str) -> int:
        return self._numbers.get(FIELDS[self.kind][name], 0)

    def text(self, name: str) -> str:
        return self._bytes.get(FIELDS[self.kind][name], b"").decode(errors="replace")

    def inner(self, name: str) -> Message:
        """The message in a field that is named after its type."""
        return Message(_TYPES[name], self._bytes.get(FIELDS[self.kind][name], b""))

    def choice(self) -> Message | None:
        """The message in a ServerMessage; None if this client does not know its kind."""
        for field, data in self._bytes.items():
            if field in _SERVER_KINDS:
                return Message(_SERVER_KINDS[field], data)
        return None


def frame(body: bytes) -> bytes:
    return _HEADER.pack(len(body), crc32c(body)) + body


def unframe(data: bytes, receive: Callable[[Message], None]) -> bytes:
    """Passes on each whole message, and returns the rest."""
    at = 0
    while (start := at + _HEADER.size) <= len(data):
        size, checksum = _HEADER.unpack_from(data, at)
        if len(data) - start < size <= _MAX_MESSAGE_BYTES:
            break
        at = start + size
        if size > _MAX_MESSAGE_BYTES or crc32c(body := data[start:at]) != checksum:
            raise _malformed()
        if message := Message("ServerMessage", body).choice():
            receive(message)
    return data[at:]


def connect(path: str, timeout: float | None) -> socket.socket:
    made = socket.socket(socket.AF_UNIX)
    try:
        made.settimeout(timeout)
        made.connect(path)
    except BaseException:
        made.close()
        raise
    return made


def _crc_of_byte(value: int) -> int:
    for _ in range(8):
        value = (value >> 1) ^ (0x82F63B78 if value & 1 else 0)
    return value


_CRC_TABLE = [_crc_of_byte(value) for value in range(256)]


def crc32c(data: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in data:
        crc = _CRC_TABLE[(crc ^ byte) & 0xFF] ^ (crc >> 8)
    return crc ^ 0xFFFFFFFF


def _varint(value: int) -> bytes:
    data = bytearray()
    while value > 0x7F:
        data.append(value & 0x7F | 0x80)
        value >>= 7
    data.append(value)
    return bytes(data)


def _read_varint(data: bytes, at: int) -> tuple[int, int]:
    if at < len(data) and data[at] < 0x80:
        return data[at], at + 1
    value = 0
    for index, byte in enumerate(data[at : at + 10]):
        value |= (byte & 0x7F) << (7 * index)
        if byte < 0x80:
            return value, at + index + 1
    raise _malformed()


def _malformed() -> OSError:
    return ConnectionError("the answer is not in lockd's protocol; use the socket lockd.sock, not grpc.sock")
