# SPDX-License-Identifier: MIT
"""`vipgossip events` on a terminal shows the newest, into a pipe all of them.

    events.py VIPGOSSIP
"""
import os
import pathlib
import socket
import subprocess
import sys
import tempfile
import threading
import unittest

PROGRAM = pathlib.Path(sys.argv.pop()).resolve()


def packed(text):
    """As msgpack: nil, or a string of less than 256 bytes."""
    return b"\xc0" if text is None else bytes([0xd9, len(text.encode())]) + text.encode()


def packed_map(words):
    return bytes([0x80 + len(words)]) + b"".join(map(packed, sum(words.items(), ())))


def event(second, is_early):
    hour = 9 if is_early else 10
    words = {"time": f"2026-01-01T{hour:02}:{second // 60:02}:{second % 60:02}.000Z",
             "kind": "node", "vip": None, "node": f"n{second}", "from": "alive", "to": "dead",
             "reason": "silent"}
    return packed_map(words)


class Daemon:
    """Answers each question about events with so many of them, one a second. Before number `back`
    the clock is set back by an hour."""

    def __init__(self, path, count, back):
        self.answer = b"".join(event(number, back is not None and number >= back)
                               for number in range(count))
        self.listener = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        self.listener.bind(path)
        self.listener.listen()
        self.thread = threading.Thread(target=self.serve, daemon=True)
        self.thread.start()

    def close(self):
        """Ends the thread first, or it might accept on the next listener with this descriptor."""
        self.listener.shutdown(socket.SHUT_RDWR)
        self.thread.join()
        self.listener.close()

    def serve(self):
        while True:
            try:
                client, _ = self.listener.accept()
            except OSError:
                return  # closed
            with client:
                client.recv(128)
                client.sendall(self.answer)


def on_terminal(arguments):
    """What a person sees."""
    mine, theirs = os.openpty()
    with subprocess.Popen(arguments, stdin=subprocess.DEVNULL, stdout=theirs, stderr=theirs):
        os.close(theirs)
        text = b""
        while True:
            try:
                part = os.read(mine, 65536)
            except OSError:  # the other end is closed
                break
            if not part:
                break
            text += part
    os.close(mine)
    return text.decode().splitlines()


class Events(unittest.TestCase):
    def setUp(self):
        self.directory = tempfile.TemporaryDirectory()
        self.addCleanup(self.directory.cleanup)

    def command(self, count, *arguments, back=None):
        path = f"{self.directory.name}/{len(os.listdir(self.directory.name))}"
        self.addCleanup(Daemon(path, count, back).close)
        return [PROGRAM, "events", "--socket", path, *arguments]

    def test_terminal_gets_the_newest_and_how_to_get_the_rest(self):
        lines = on_terminal(self.command(200))
        self.assertEqual(len(lines), 51)
        self.assertIn(" n150 ", lines[0])
        self.assertIn(" n199 ", lines[-2])
        self.assertLessEqual(max(map(len, lines)), 80)
        self.assertIn("150 earlier events are not shown: use '--since 1d'", lines[-1])

    def test_clock_that_was_set_back_hides_no_new_event(self):
        lines = on_terminal(self.command(200, back=180))
        self.assertEqual(len(lines), 51)
        self.assertIn(" n199 ", lines[-2])

    def test_terminal_that_follows_says_it_first(self):
        lines = on_terminal(self.command(200, "--follow"))
        self.assertIn("150 earlier events", lines[0])
        self.assertIn(" n150 ", lines[1])

    def test_few_events_and_those_that_were_asked_for_are_all_shown(self):
        self.assertEqual(len(on_terminal(self.command(50))), 50)
        self.assertEqual(len(on_terminal(self.command(200, "--since", "2026-01-01"))), 200)
        self.assertEqual(len(on_terminal(self.command(200, "--json"))), 200)

    def test_check_is_named(self):
        path = f"{self.directory.name}/socket"
        daemon = Daemon(path, 0, None)
        self.addCleanup(daemon.close)
        daemon.answer = packed_map({"kind": "check", "vip": None, "node": None, "check": "haproxy",
                                    "from": "ok", "to": "failed"})
        line, = on_terminal([PROGRAM, "events", "--socket", path])
        self.assertRegex(line, "haproxy +check +ok -> failed")

    def test_long_event_fits_a_terminal_and_is_one_line_in_a_pipe(self):
        path = f"{self.directory.name}/socket"
        daemon = Daemon(path, 0, None)
        self.addCleanup(daemon.close)
        command = [PROGRAM, "events", "--socket", path]
        for reason in ("check web fails " * 9, "'an open quote " + "and more " * 9, "\u00e4" * 99,
                       " " * 99, "\x1b[2J\n" * 30, None):
            daemon.answer = packed_map({"time": "2026-01-01T10:00:00.000Z", "kind": "holder",
                                        "vip": "web", "from": "a" * 63, "reason": reason})
            lines = on_terminal(command)
            piped, = subprocess.check_output(command, encoding="utf-8").splitlines()
            self.assertLessEqual(max(map(len, lines)), 80)
            self.assertEqual("".join(lines).replace(" ", ""), piped.replace(" ", ""))
            self.assertNotIn("\x1b", piped)

    def test_long_names_keep_the_columns(self):
        path = f"{self.directory.name}/socket"
        daemon = Daemon(path, 0, None)
        self.addCleanup(daemon.close)
        daemon.answer = b"".join(
            packed_map({"time": "2026-01-01T10:00:00.000Z", "kind": "node", "node": name,
                        "from": "alive", "to": "dead", "reason": "no reply to 12 probes"})
            for name in ("n1", "frankfurt-balancer-01", "n2"))
        for options in ([], ["--follow"]):
            command = [PROGRAM, "events", "--socket", path, *options]
            piped = subprocess.run(command, capture_output=True, text=True, check=False)
            self.assertEqual(piped.returncode, 3 if options else 0)  # the stream has ended
            for lines in (on_terminal(command), piped.stdout.splitlines()):
                self.assertEqual([line.find("node") for line in lines if "->" in line], [48] * 3)

    def test_pipe_gets_all(self):
        done = subprocess.run(self.command(200), capture_output=True, text=True, check=True)
        self.assertEqual((len(done.stdout.splitlines()), done.stderr), (200, ""))


if __name__ == "__main__":
    unittest.main(verbosity=2)
