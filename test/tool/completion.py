#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""completion.py DIRECTORY: in every shell the completion knows each command and option that the
programs in DIRECTORY tell of in their help, and no other. A shell that is not installed is left
out.
"""
import os
import pathlib
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import threading
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
SCRIPTS = ROOT / "scripts/completion"
BUILD = None
EVERYWHERE = {"--socket", "--help", "--version", "-h", "-V"}
# {"vips": [{"name": "web"}, {"name": "mail"}], "nodes": [{"name": "n1"}]}
STATUS = (b"\x82\xa4vips\x92\x81\xa4name\xa3web\x81\xa4name\xa4mail"
          b"\xa5nodes\x91\x81\xa4name\xa2n1")


def output(*command):
    env = {**os.environ, "PATH": f"{BUILD}:{os.environ['PATH']}"}
    return subprocess.run(command, capture_output=True, text=True, timeout=20, check=False, env=env)


def quoted(words):
    return " ".join(f"'{word}'" for word in words)


def bash(words):
    done = output("bash", "-c", f"source {SCRIPTS}/vipgossip.bash; COMP_WORDS=({quoted(words)}); "
                  f"COMP_CWORD={len(words) - 1}; "
                  f"$(complete -p {words[0]} | sed 's/.*-F \\([^ ]*\\) .*/\\1/'); "
                  "printf '%s\\n' \"${COMPREPLY[@]}\"")
    return done.stderr, set(done.stdout.split())


def fish(words):
    script = SCRIPTS / f"{words[0]}.fish"
    done = output("fish", "--no-config", "-c",
                  f"source {script}; complete -C '{' '.join(words)}'")
    return done.stderr, {line.split("\t")[0] for line in done.stdout.splitlines()}


def zsh(words):
    """The functions of zsh's own completion are replaced by ones that print what they are given."""
    done = output("zsh", "-f", "-c", f"service={words[0]}; words=({quoted(words)}); "
                  f"CURRENT={len(words)}; _describe() {{ print -rl -- ${{(P)2}} }}; "
                  f"_files() {{ print -rl -- $words[CURRENT] }}; source {SCRIPTS}/_vipgossip")
    return done.stderr, {line.split(":")[0] for line in done.stdout.splitlines()}


KNOWN = {shell.__name__: shell for shell in (bash, fish, zsh)}
SHELLS = {name: shell for name, shell in KNOWN.items() if shutil.which(name)}


def complete(line, shell="bash"):
    """What the completion offers for the last word of the line."""
    errors, words = SHELLS[shell](line.split(" "))
    assert errors == "", errors
    return words


def usage(command):
    return output(BUILD / "vipgossip", "help", command).stdout.splitlines()[0]


def options_of(text):
    """Options as they stand in a help: --long and -s."""
    return set(re.findall(r"(?<![\w-])(--[a-z][a-z-]*|-[a-zA-Z])(?![\w-])", text))


def answer_once(listener):
    connection, _ = listener.accept()
    with connection:
        connection.recv(100)
        connection.sendall(STATUS)


class Completion(unittest.TestCase):
    def commands(self):
        text = output(BUILD / "vipgossip", "--help").stdout
        return set(re.findall(r"^  ([a-z]+)", text, re.M))

    @unittest.skipIf(SHELLS != KNOWN, f"not installed: {', '.join(KNOWN.keys() - SHELLS.keys())}")
    def test_every_shell_is_tested(self):
        """The other tests leave out the shells that are missing."""
        for shell in KNOWN:
            self.assertIn("status", complete("vipgossip ", shell))

    def test_every_shell_offers_every_command_of_the_help_and_no_other(self):
        self.assertGreaterEqual(len(self.commands()), 10)
        for shell in SHELLS:
            with self.subTest(shell):
                self.assertEqual(complete("vipgossip ", shell), self.commands())
                self.assertEqual(complete("vipgossip help ", shell), self.commands())
                self.assertEqual(complete("vipgossip --socket x ", shell), self.commands())
                self.assertEqual(complete("vipgossip un", shell), {"undrain"})

    def test_every_option_of_a_command_is_offered_and_no_other(self):
        for command in self.commands():
            wanted = options_of(usage(command)) | EVERYWHERE
            offered = complete(f"vipgossip {command} -")
            if "--config" in offered:  # -c is its short form
                self.assertTrue({"-c", "--config"} & wanted, command)
                wanted |= {"-c", "--config"}
            self.assertEqual(offered, wanted, command)
            text = output(BUILD / "vipgossip", "help", command).stdout
            for option in {word for word in offered if len(word) > 2} - EVERYWHERE:
                self.assertRegex(text, rf"(?m)^  (-\w, )?{option}\b", command)

    def test_every_shell_offers_the_same_options(self):
        for shell in SHELLS:
            with self.subTest(shell):
                self.assertEqual(complete("vipgossip drain --", shell),
                                 {word for word in complete("vipgossip drain --")})

    def test_options_of_the_daemon_and_the_simulator_are_those_of_their_help(self):
        text = output(BUILD / "vipgossipd", "--help").stdout.partition("\n\n")[2]
        self.assertEqual(complete("vipgossipd -"), options_of(text))
        if "fish" in SHELLS:
            self.assertEqual(complete("vipgossipd -", "fish"), options_of(text))
        text = output(BUILD / "vipgossip-sim", "--help").stdout.split("usage:")[1]
        self.assertEqual(complete("vipgossip-sim -"), options_of(text))
        self.assertEqual(complete("vipgossip-sim --mode "), {"available", "quorum"})

    def test_names_of_vips_are_asked_of_the_daemon(self):
        for shell in SHELLS:
            with self.subTest(shell), tempfile.TemporaryDirectory() as directory, \
                    socket.socket(socket.AF_UNIX) as listener:
                path = f"{directory}/s"
                listener.bind(path)
                listener.listen()
                threading.Thread(target=answer_once, args=[listener], daemon=True).start()
                self.assertEqual(complete(f"vipgossip drain --socket {path} --vip ", shell),
                                 {"web", "mail"})

    def test_forget_offers_the_nodes_of_the_daemon(self):
        with tempfile.TemporaryDirectory() as directory, socket.socket(socket.AF_UNIX) as listener:
            path = f"{directory}/s"
            listener.bind(path)
            listener.listen()
            threading.Thread(target=answer_once, args=[listener], daemon=True).start()
            self.assertEqual(complete(f"vipgossip --socket {path} forget "), {"n1"})

    def test_migrate_offers_its_steps(self):
        for shell in SHELLS:
            with self.subTest(shell):
                self.assertEqual(complete("vipgossip migrate ", shell),
                                 {"prepare", "finish", "back"})

    def test_without_a_daemon_there_are_no_names(self):
        self.assertEqual(complete("vipgossip drain --socket /nothing --vip "), set())

    def test_an_option_may_have_its_value_in_the_same_word(self):
        text = output(BUILD / "vipgossip", "--complete", "metrics", "--format=p").stdout
        self.assertEqual(text.split(), ["--format=prometheus"])

    def test_files_are_offered_where_a_file_is_meant(self):
        script = SCRIPTS / "vipgossip.bash"
        for shell in SHELLS:
            with self.subTest(shell):
                self.assertEqual(complete(f"vipgossip doctor -c {script}", shell), {str(script)})
                self.assertEqual(complete(f"vipgossip decode {script}", shell), {str(script)})
        self.assertEqual(complete(f"vipgossipd -c {script}"), {str(script)})


if __name__ == "__main__":
    BUILD = pathlib.Path(sys.argv.pop(1)).resolve()
    unittest.main(verbosity=2)
