"""holders.py SOCKET SPACE COUNT: so many processes hold a lock each until the input ends. Forks are small enough for that."""

import os
import socket
import struct
import sys

VERSION, EXCLUSIVE = 1, 6
HELLO, TAKE_LOCK = 1, 2
WELCOME, GRANTED = 1, 3


def field(number, value):
    """A field of lockd.proto whose value or length is below 128."""
    if isinstance(value, int):
        return bytes([number << 3, value])
    return bytes([number << 3 | 2, len(value)]) + value


def crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = (crc >> 1) ^ (0x82F63B78 * (crc & 1))
    return crc ^ 0xFFFFFFFF


def ask(link, message, expected):
    link.sendall(struct.pack("<II", len(message), crc32c(message)) + message)
    length, _ = struct.unpack("<II", link.recv(8, socket.MSG_WAITALL))
    answer = link.recv(length, socket.MSG_WAITALL)
    if answer[0] >> 3 != expected:
        sys.exit(f"lockd answered {answer!r}")


def main(path, space, count):
    for number in range(int(count)):
        reader, writer = os.pipe()
        if os.fork() == 0:
            link = socket.socket(socket.AF_UNIX)
            link.connect(path)
            ask(link, field(HELLO, field(1, VERSION) + field(2, space.encode())), WELCOME)
            ask(link, field(TAKE_LOCK, field(1, 1) + field(2, f"holder-{number}".encode()) + field(3, EXCLUSIVE)), GRANTED)
            os.write(writer, b"1")
            os.close(1)
            os.read(0, 1)
            os._exit(0)
        os.close(writer)
        if not os.read(reader, 1):
            sys.exit(1)
        os.close(reader)
    print("ready", flush=True)
    os.read(0, 1)


main(*sys.argv[1:])
