#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""Checks that no message puts a full stop directly after a setting, an option or a command, where
a reader would copy it too. Add words after the snippet, or put it in single quotes."""
import pathlib
import re
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
STRING = r'"(?:[^"\\\n]|\\.)*"'
# Skips comments and characters, and captures adjacent strings with the macros between them.
C_TOKEN = re.compile(rf"/\*.*?\*/|'(?:[^'\\]|\\.)+'|({STRING}(?:[\s\\]*(?:{STRING}|[A-Z]\w+))*)",
                     re.S)
SNIPPET_WITH_STOP = re.compile(r"""(?:
    \w\ ?=\ ?(?:"[^"]*"|[^\s']+)      # a setting
  | \s--?[a-z][\w-]*(?:\ [A-Z%]\w*)?  # an option
  | (?<!will\ )[Rr]un:\ [^'\n]+       # a command without quotes
  | (?:\{.*\}|;)                      # code
  | \.(?:service|socket)              # a unit
)(?<![.)])\.(?=\s|"?$)""", re.X)


def read_c_messages(text):
    for strings in C_TOKEN.findall(text):
        parts = re.findall(rf"{STRING}|\w+", strings)
        joined = "".join(part[1:-1] if part[0] == '"' else part for part in parts)
        yield joined.replace('\\"', '"').replace("\\n", "\n")


def read_script_lines(text):
    """Returns the lines without comments and docstrings, and with a word for each variable."""
    text = re.sub(r'(?s:""".*?""")|(?<!\S)#.*', "", text)
    return re.sub(r"\{\{.*?\}\}|\$\{.*?\}|\{\w+\}", "NAME", text).splitlines()


def find_faults(paths, read):
    return [f"{path.relative_to(ROOT)}: {message}" for path in paths
            for message in read(path.read_text(encoding="utf-8", errors="replace"))
            if SNIPPET_WITH_STOP.search(message)]


class Snippets(unittest.TestCase):
    maxDiff = None

    def test_the_rule_tells_snippets_from_prose(self):
        for text in 'set a = "b".', "add -e a=b. Then", "use --limit NODE.", "run: ls a.", "});.":
            self.assertRegex(text, SNIPPET_WITH_STOP)
        for text in "set a = b there.", "run 'ls -l'.", "run 'sysctl a=1'.", "{ a = ... }":
            self.assertNotRegex(text, SNIPPET_WITH_STOP)

    def test_the_messages_of_the_programs(self):
        self.assertEqual(find_faults((ROOT / "src").rglob("*.[ch]"), read_c_messages), [])

    def test_the_messages_of_the_scripts_and_playbooks(self):
        paths = [path for path in (ROOT / "scripts").rglob("*")
                 if path.is_file() and path.suffix in ("", ".py", ".sh", ".yml")]
        self.assertEqual(find_faults(paths, read_script_lines), [])


if __name__ == "__main__":
    unittest.main(verbosity=2)
