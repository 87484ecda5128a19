# SPDX-License-Identifier: MIT
"""An operator who does what `vipgossip import` prints, and nothing else.

The operator recognises each step by its key words.
"""
import re

from lab import server_host

CONF = "/etc/vipgossip/vipgossip.conf"
STOP = "systemctl stop keepalived"


def convert(host: server_host.ServerHost) -> str:
    """Runs import, and enables the units that it asks for. Returns what it printed."""
    printed = host.shell(f"vipgossip import >{CONF}", (0, 1))
    for command in set(re.findall(r"systemctl enable --now vipgossip-[\w.]*\w", printed)):
        host.shell(command)
    return printed


class Operator:
    """Follows the notes about a configuration with one VIP and one check. Advice about databases
    applies only if the service `has_data`."""

    def __init__(self, host: server_host.ServerHost, printed: str, has_data: bool) -> None:
        self.host, self.printed, self.has_data = host, printed, has_data

    def follow(self) -> None:
        """Fails at a listed step that it does not understand, so that no new advice is ignored."""
        steps = {r"'exit 1' after that command, as in: (.*)": self.replace_stop,
                 r"Keep the (command) itself": lambda _command: None,
                 r"Delete this check's (\w+) line from the result": self.delete_key,
                 r"a healthy run must now exit 0 within (\d+)s": self.test_script,
                 r"preempt_delay = (\w+)": self.set_delay,
                 r"keeps no data, you can set preempt_delay to (\w+)": self.restore_delay}
        delays = set(re.findall(r"preempt_delay = (\w+)", self.printed))
        assert len(delays) <= 1, f"import advises different delays for one VIP:\n{self.printed}"
        for line in self.printed.splitlines():
            known = [(step, found[1]) for words, step in steps.items()
                     if (found := re.search(words, line))]
            assert known or not line.lstrip().startswith("- "), f"an unknown step: {line}"
            for step, argument in known:
                step(argument)

    @property
    def script(self) -> str:
        (path,) = set(re.findall(r"(/\S+):\d+ mentions keepalived", self.printed))
        return path

    def edit(self, path: str, pattern: str, replacement: str) -> None:
        file = self.host.path(path)
        self.host.put(path, re.sub(pattern, replacement, file.read_text(), flags=re.M),
                      file.stat().st_mode)

    def replace_stop(self, command: str) -> None:
        self.edit(self.script, STOP, command)

    def test_script(self, seconds: str) -> None:
        run = f"timeout {seconds} {self.script}"
        if self.host.shell(f"{run} >/dev/null 2>&1; echo $?") != "0\n":
            self.edit(self.script, r"\Z", "exit 0\n")
            self.host.shell(run)

    def delete_key(self, key: str) -> None:
        self.edit(CONF, rf"^ *{key} = .*\n", "")

    def set_delay(self, delay: str) -> None:
        if self.has_data:
            self.write_delay(delay)

    def restore_delay(self, delay: str) -> None:
        if not self.has_data:
            self.write_delay(delay)

    def write_delay(self, delay: str) -> None:
        self.delete_key("preempt_delay")
        self.edit(CONF, r"^vip .*\n", rf"\g<0>    preempt_delay = {delay}\n")
