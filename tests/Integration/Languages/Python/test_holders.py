"""Releases at a clusterd that stops, which cover the whole process."""

import socket
import unittest
import unittest.mock

from clusterd._holders import Holders
from clusterd._wire import Message, encode
from support import DEADLINE, until


def welcome(member, session=1, stop_socket=b"stop.sock"):
    return Message("Welcome", encode("Welcome", member=member, session=session, holder_scope=member, stop_socket=stop_socket))


def next_release(daemon):
    """The member that the next connection releases, or 0."""
    with daemon.accept()[0] as client:
        if member := client.recv(8):
            client.sendall(b"\x01")
        return int.from_bytes(member, "little")


class HolderTests(unittest.TestCase):
    def test_a_member_is_released_only_after_its_own_sessions_and_those_that_it_may_have_restored(self):
        holders = Holders()
        holders.add(b"other", welcome(1))
        holders.add(b"jobs", welcome(9))
        with socket.create_server("stop.sock", family=socket.AF_UNIX) as daemon:
            daemon.settimeout(DEADLINE)
            for used in (welcome(5, session=2), welcome(3)):
                holders.add(b"jobs", used)
                holders.remove("absent.sock", b"jobs", welcome(5), is_confirmed=False)
                self.assertEqual(0, next_release(daemon))
                holders.remove("absent.sock", b"jobs", used, is_confirmed=True)
                self.assertIn(5, (next_release(daemon) for _ in range(DEADLINE)))

    def test_the_record_for_the_next_program_stays_until_the_release_is_reported(self):
        record = unittest.mock.Mock()

        Holders().remove("absent.sock", b"jobs", welcome(7, stop_socket=b"late.sock"), is_confirmed=False, record=record)

        record.close.assert_not_called()
        with socket.create_server("late.sock", family=socket.AF_UNIX) as daemon:
            daemon.settimeout(DEADLINE)
            self.assertEqual(7, next_release(daemon))
        until(lambda: record.close.called, "the record to be closed")
