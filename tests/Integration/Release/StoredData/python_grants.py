"""python_grants.py write|read PACKAGE_FOLDER FOLDER: saves the record that outlives `exec`, or inherits a saved one."""

import os
import sys
from pathlib import Path

sys.path.insert(0, sys.argv[2])
from clusterd import _record, _request, _wire

folder = Path(sys.argv[3])
started = Path("/proc/self/stat").read_text().rpartition(")")[2].split()[19]
process = f"-{os.getpid()}-{started}-"


def grant(number, name, mode):
    request = _request.Request(number, name, mode, _wire.encode_take(number, name.encode(), mode, False))
    request.held = _wire.encode("Held", token=1000 + number)
    return request


def write():
    grants = [grant(1, "größe", 4), grant(2, "released", 6), grant(3, "ledger", 6)]
    record = _record.Record(("/run/cluster/lockd.sock", "orders"), _wire.Message("Welcome", b"\x08\x01"), grants)
    record.remove(2)
    file = Path(f"/proc/self/fd/{record._files[0]}")
    name = os.readlink(file).removeprefix("/memfd:").removesuffix(" (deleted)")
    (folder / "name").write_text(name.replace(process, "-PROCESS-"))
    (folder / "content").write_bytes(file.read_bytes())


def read():
    file = os.memfd_create((folder / "name").read_text().replace("-PROCESS-", process))
    os.write(file, (folder / "content").read_bytes())
    for address, welcome, grants in _record.inherited():
        print(*address, welcome.data.hex())
        for each in grants:
            print(each.number, ascii(each.name), each.mode, _wire.Message("Held", each.held).number("token"))


{"write": write, "read": read}[sys.argv[1]]()
