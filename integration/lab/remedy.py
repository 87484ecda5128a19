# SPDX-License-Identifier: MIT
"""Carries out what `vipgossip status` and `vipgossip doctor` say, to the letter.

A remedy is a command in quotes after "run" or "type", on the node that the sentence names or else
on the one that says it. There is no systemd here and no ssh, so `systemctl`, `journalctl`, `cp`
and `scp` mean the daemons and the files of the laboratory.
"""
import json
import pathlib
import re
import shlex
import subprocess

from lab import paths

COMMAND = re.compile(r"(?:[Tt]ype|[Rr]un|call|then) '((?:[^']|(?<=\w)'(?=\w))+)'"
                     r"(?: on (?:the host with MAC address )?([\w:]+))?")
MAC = re.compile(r"(?:[0-9a-f]{2}:){5}[0-9a-f]{2}")
# What doctor says in place of a command for a unit that does not exist.
STOP = re.compile(r"stop and disable (\w+)")
START = re.compile(r"\b((?:re)?start) vipgossipd(?= on (?:this host|each node|n\d))")
RUN = re.compile(r"Run: ([^']+)$")
SETTING = re.compile(r"[Ss]et (\w+) = (\S+?) in (?:/|vipgossip|the configuration of (\w+))")


def doctor(node):
    """The lines of the doctor that are no ok, worst first."""
    said = subprocess.run(
        node.host.ns.command(str(paths.TOOL), "doctor", "--json", "-c", str(node.file)),
        capture_output=True, text=True, timeout=30, check=False).stdout
    lines = [line for line in json.loads(said)["checks"] if line["result"] in ("fail", "warn")]
    return sorted(lines, key=lambda line: line["result"] != "fail")


class Person:
    """Somebody who reads a sentence and does what it says."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.rivals = {}   # of systemctl: unit to what ends it
        self.others = {}   # nodes that are known by a MAC address only
        self.hands = {}    # word of a sentence to what is done without a command: a cable, say
        self.chosen = ""   # the one of `others` that was last acted on
        self.done = []
        self.seen = ""     # what commands have printed
        self.asked = []    # nodes whose doctor was asked since read()

    def read(self, sentence, reader):
        """The sentence, and what it leads to."""
        self.asked = []
        self.follow(sentence, reader)

    def follow(self, sentence, reader):
        """Every command of the sentence, on the node that it names or on `reader`."""
        sentence = STOP.sub(r"run 'systemctl disable --now \1'", sentence)
        sentence = START.sub(r"run 'systemctl \1 vipgossipd'", sentence)
        if "read the log of vipgossipd on this host" in sentence:
            self.seen += self.cluster[reader].log_text()
        setting = SETTING.search(sentence)
        everywhere = "on every node" in sentence
        if setting:
            key, value, name = setting.groups()
            here = [self.cluster[name or reader]]
            for node in self.cluster.nodes.values() if everywhere else here:
                self.set(node, key, value)
        for word, mend in self.hands.items():
            if word in sentence:
                self.done.append(f"by hand: {word}")
                mend()
        stranger = MAC.search(sentence)
        commands = COMMAND.findall(sentence) + [(words, "") for words in RUN.findall(sentence)]
        for command, name in commands:
            if stranger and f"'{command}' there" in sentence:
                name = stranger.group()
            if name == "each":
                for one in self.cluster.nodes.values():
                    self.run(command, one)
                continue
            if name == "one":  # "one of them": the same one each time
                name = self.chosen or next(iter(self.others))
            if name in self.others:
                self.chosen = name
            node = self.others.get(name) or self.cluster.nodes.get(name) or self.cluster[reader]
            self.done.append(f"{node.directory.name}: {command}")
            for part in re.split(r" && |; ", command):
                self.run(part, node)
            if "then give it an address" in sentence:
                node.host.ns.ip("addr flush dev eth0", "addr add 10.77.0.66/16 dev eth0")

    def set(self, node, key, value):
        text = re.sub(rf"(?m)^{key} = .*\n", "", node.file.read_text())
        node.file.write_text(f"{key} = {value}\n{text}")

    def run(self, command, node):
        words = shlex.split(command)
        if words[0] == "systemctl":
            self.systemctl(words[1:], node)
        elif words[0] == "vipgossipd" and "-t" not in words:
            node.start()
        elif words[0] == "journalctl":
            pattern = words[words.index("-g") + 1]
            self.seen += "".join(re.findall(f".*{pattern}.*\n", node.log_text()))
        elif words[0] == "cp":
            files = [node.directory / pathlib.Path(word).name for word in words[-2:]]
            subprocess.run([*words[:-2], *files], check=True)
        elif words[0] == "scp":
            self.copy(words[1], node)
        elif words[:2] == ["vipgossip", "doctor"]:
            if node in self.asked:
                return  # the doctor of each node sends to that of the other one
            self.asked.append(node)
            for line in doctor(node):
                if "vipgossip status" not in line["remedy"]:  # which led here
                    self.follow(line["remedy"], node.directory.name)
        elif words[0] == "vipgossip":
            node.tool(*words[1:])
        else:
            self.seen += subprocess.run(node.host.ns.command("sh", "-c", command), text=True,
                                        capture_output=True, timeout=20, check=False).stdout

    def systemctl(self, words, node):
        if words[-1] != "vipgossipd":
            self.rivals.pop(words[-1], lambda: None)()
            return
        if node.pids() and words[0] == "start":
            return  # as with a unit that runs
        if node.pids():
            node.kill()
        if words[0] in ("start", "restart"):
            node.start()

    def copy(self, source, node):
        """HOST:PATH to the same path here: each node has its files in a directory of its own."""
        host, path = source.split(":", 1)
        other = next(one for one in self.cluster.nodes.values() if one.host.v4 == host)
        if path.endswith(".key"):
            node.write_key(other.key.read_text())
        else:
            node.file.write_text(
                other.file.read_text().replace(f"{other.directory}/", f"{node.directory}/"))
