# SPDX-License-Identifier: MIT
"""`vipgossip import --json` gives the same result as the text."""
import json
import unittest

from import_support import instance, run


class Answer(unittest.TestCase):
    def convert(self, code, data):
        text, done = run("-", data=data), run("--json", "-", data=data)
        self.assertEqual((done.returncode, text.returncode), (code, code))
        self.assertEqual(done.stderr, text.stderr)
        answer = json.loads(done.stdout)
        self.assertEqual(answer["configuration"], text.stdout.decode() or None)
        self.assertIsNone(answer["keepalived"])
        for note in answer["notes"]:
            for words in note["text"], *note["steps"]:
                self.assertIn(words, text.stderr.decode())
        return answer["notes"]

    def test_a_difference_has_its_place(self):
        notes = self.convert(1, instance("10.1.0.9", inside="notify_deleted /bin/true").encode())
        self.assertEqual([(note["file"], note["line"]) for note in notes
                          if note["review"] and "notify_deleted" in note["text"]], [("-", 7)])

    def test_a_remedy_has_its_steps(self):
        text = instance("10.1.0.9") + "virtual_server 10.1.0.9 80 {\n}\n"
        notes = self.convert(1, text.encode())
        self.assertTrue(any(note["steps"] for note in notes))

    def test_a_failure_is_an_object_too(self):
        for data in b"", b"global_defs {\n}\n", b"\xff\xfe {\n}\n":
            self.convert(2, data)

    def test_a_result_that_json_cannot_hold_is_not_altered(self):
        data = instance("10.1.0.9", inside="notify /opt/r\xf4le").encode("latin-1")
        done = run("--json", "-", data=data)
        self.assertEqual((done.returncode, json.loads(done.stdout)["configuration"]), (2, None))


if __name__ == "__main__":
    unittest.main(verbosity=2)
