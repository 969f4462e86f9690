"""The client's own encoding, against the protocol's definition."""

import re
import unittest
from pathlib import Path

from clusterd import Mode
from clusterd._wire import FIELDS, Message, crc32c, encode, encode_take, frame, read_grant, release_frame, take_frame, unframe


class WireTests(unittest.TestCase):
    def test_every_number_is_that_of_the_proto_file(self):
        proto = Path("proto/lockd.proto").read_text()
        for kind, fields in {**FIELDS, "Mode": {mode.name: mode.value for mode in Mode}}.items():
            body = re.search(rf"^(message|enum) {kind} {{.*?^}}", proto, re.MULTILINE | re.DOTALL).group()
            for name, number in fields.items():
                self.assertIn(f" {name} = {number};", body)

    def test_the_written_out_messages_equal_the_general_encoding(self):
        for number, name, is_try in ((1, b"a", False), (128, b"%b", True), (2**64 - 1, b"n" * 64, True)):
            take = encode("TakeLock", lock=number, resource=name, mode=Mode.PR, flags=is_try, no_notice_timeout=True)
            self.assertEqual(take, encode_take(number, name, Mode.PR, is_try))
            self.assertEqual(frame(encode("ClientMessage", take_lock=take)), take_frame(take))
            self.assertEqual(
                frame(encode("ClientMessage", release_lock=encode("ReleaseLock", lock=number))), release_frame(number)
            )
            held = encode("Held", mode=Mode.PR, token=2**40)
            granted = frame(encode("ServerMessage", granted=encode("Granted", lock=number, held=held)))
            self.assertEqual((2**40, held), read_grant(granted, number))
            self.assertIsNone(
                read_grant(granted, number - 1) or read_grant(granted[:-1], number) or read_grant(2 * granted, number)
            )

    def test_frames_may_arrive_in_any_pieces(self):
        data = frame(encode("ServerMessage", replayed=b"")) + frame(encode("ServerMessage", ended=encode("Ended", reason=b"x")))
        for cut in range(len(data)):
            seen = []
            self.assertEqual(b"", unframe(unframe(data[:cut], seen.append) + data[cut:], seen.append))
            self.assertEqual(["Replayed", "Ended"], [each.kind for each in seen])

    def test_the_checksum_has_the_standard_check_value(self):
        self.assertEqual(0xE3069283, crc32c(b"123456789"))

    def test_unknown_fields_and_kinds_are_ignored(self):
        unknown = bytes.fromhex("f00701 f1070102030405060708 f20702aabb f50701020304")
        self.assertEqual(2**64 - 1, Message("Held", unknown + encode("Held", token=2**64 - 1)).number("token"))
        self.assertIsNone(Message("ServerMessage", unknown).choice())

    def test_malformed_messages_are_refused(self):
        for data in ("10", "1080", "1205aa", "1101", "13", "10" + "80" * 10 + "01"):
            self.assertRaises(OSError, Message, "Held", bytes.fromhex(data))
