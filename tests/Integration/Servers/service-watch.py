"""Watches guests from outside: service-watch.py ADDRESS RECORD NODE... It runs in their network namespace and folder.

Five times a second it asks each node for ADDRESS by ARP, and prints "ROUND NODE" for each answer. It asks on the node's tap
device, so it also hears a node that is cut off. When a node's machine has ended, it appends "NODE off" to RECORD.
"""

import contextlib
import itertools
import select
import socket
import sys
import time
from pathlib import Path

ALL_PROTOCOLS = 3
ARP = bytes.fromhex("0806 0001 0800 06 04")
REQUEST, REPLY = ARP + b"\0\1", ARP + b"\0\2"
ASKER = b"\2\0"


def request(number, address):
    # The answer repeats the asker's hardware address, which holds the round. Without a sender's IP address, no cache changes.
    asker = ASKER + number.to_bytes(4, "big")
    return b"\xff" * 6 + b"\2\1\0\0\0\0" + REQUEST + asker + bytes(10) + address


def listen(taps, address):
    end = time.monotonic() + 0.2
    while (left := end - time.monotonic()) > 0:
        for tap in select.select(taps, [], [], left)[0]:
            frame, source = tap.recvfrom(64)
            # The bridge floods each answer to the other taps.
            is_own = source[2] != socket.PACKET_OUTGOING
            if is_own and frame[12:22] == REPLY and frame[28:34] == address + ASKER:
                print(int.from_bytes(frame[34:38], "big"), taps[tap], flush=True)


def lives(process):
    try:
        return Path(f"/proc/{process}/stat").read_text().rpartition(") ")[2][0] not in "ZX"
    except OSError:
        return False


def follow_power(node, machines, record):
    if node in machines and not lives(machines[node]):
        del machines[node]
        with open(record, "a") as file:
            file.write(f"{node} off\n")
    with contextlib.suppress(FileNotFoundError):
        if node not in machines and lives(process := int(Path(node, "pgid").read_text())):
            machines[node] = process


def main(address, record, *nodes):
    address, taps, machines = socket.inet_aton(address), {}, {}
    for node in nodes:
        tap = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
        tap.bind((node, ALL_PROTOCOLS))
        taps[tap] = node
    for number in itertools.count():
        for tap, node in taps.items():
            follow_power(node, machines, record)
            # A machine that is off or hangs takes no frames.
            with contextlib.suppress(OSError):
                tap.send(request(number, address), socket.MSG_DONTWAIT)
        listen(taps, address)


main(*sys.argv[1:])
