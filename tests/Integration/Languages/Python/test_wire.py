"""The client's own encoding, against the protocol's definition."""

import re
import unittest
from pathlib import Path

from clusterd import Mode
from clusterd._wire import FIELDS, Message, crc32c, encode


class WireTests(unittest.TestCase):
    def test_every_number_is_that_of_the_proto_file(self):
        proto = Path("proto/lockd.proto").read_text()
        for kind, fields in {**FIELDS, "Mode": {mode.name: mode.value for mode in Mode}}.items():
            body = re.search(rf"^(message|enum) {kind} {{.*?^}}", proto, re.MULTILINE | re.DOTALL).group()
            for name, number in fields.items():
                self.assertIn(f" {name} = {number};", body)

    def test_the_checksum_has_the_standard_check_value(self):
        self.assertEqual(0xE3069283, crc32c(b"123456789"))

    def test_unknown_fields_and_kinds_are_ignored(self):
        unknown = bytes.fromhex("f00701 f1070102030405060708 f20702aabb f50701020304")
        self.assertEqual(2**64 - 1, Message("Held", unknown + encode("Held", token=2**64 - 1)).number("token"))
        self.assertIsNone(Message("ServerMessage", unknown).choice())

    def test_malformed_messages_are_refused(self):
        for data in ("10", "1080", "1205aa", "1101", "13", "10" + "80" * 10 + "01"):
            self.assertRaises(OSError, Message, "Held", bytes.fromhex(data))
