# SPDX-License-Identifier: MIT
"""Looks at keepalived's processes and their configuration. Runs on the hosts.

`notify` prints FILE:LINE for each notify script of keepalived.service.
`delay` prints its startup delay as a duration, if it has one. Both fail if it is not certain which
file keepalived reads.
`outside ADDRESS...` prints how to stop each keepalived that may take one of the addresses, and that
would keep running if keepalived.service were stopped.
"""
import getopt
import glob
import ipaddress
import os
import re
import shlex
import string
import subprocess
import sys
import time
from typing import Dict, Iterator, List, Optional, Set, Tuple

# FILE:LINE and the line's words, or None for a file that cannot be read.
Line = Tuple[str, Optional[List[str]]]

KEEPALIVED = "keepalived.service"
# keepalived's snap names the program like keepalived-519.
KEEPALIVED_PROGRAM = re.compile(r"keepalived(-[0-9.]+)?( \(deleted\))?")
# An init script may return before keepalived has exited.
EXIT_SECONDS = 5
ETC_FILE = "/etc/keepalived/keepalived.conf"
SNAP_FILE = "/usr" + ETC_FILE
SNAP_DATA = "/var/snap/keepalived"
# The default files of a distribution's package, of the snap, and of a build from source.
USUAL_FILES = [ETC_FILE, SNAP_FILE, "/usr/local" + ETC_FILE]
PROGRAMS = ["/usr/local/sbin/keepalived", "/usr/sbin/keepalived"]
BUILT_IN_FILE = re.compile(r"/[\w./+-]*/keepalived\.conf(?=\0)", re.ASCII)
NOTIFY = re.compile(r"notify(_(master|backup|fault|stop|deleted|master_rx_lower_pri|up|down))?"
                    r"|(vrrp_|lvs_)?notify_fifo_script")
STARTUP_DELAY = re.compile(r"\bvrrp_(?:startup_delay|delay_after_boot) \"?(\d*\.?\d+)")
STARTUP_DELAY_MAX_SECONDS = 3600
ADDRESS_BLOCK = re.compile(r"\bvirtual_ipaddress(?:_excluded)?\s*\{([^}]*)")
# keepalived's short options that need a value, and its long options that matter here.
VALUE_LETTERS = "ASbcfiprsu"
LONG_OPTIONS = {"use-file=": "-f", "config-id=": "-i", "vrrp": "-P", "check": "-C"}
CAP_NET_ADMIN = 1 << 12
INCLUDE = re.compile(r"include[rmwba]?")
WORD = re.compile(r'"[^"]*"|[#!].*|[^\s"#!]+')


def read(path: str) -> str:
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            return file.read()
    except OSError:
        return ""


def read_link(path: str) -> str:
    try:
        return os.readlink(path)
    except OSError:
        return ""


def get_property(unit: str, name: str) -> str:
    return subprocess.run(["systemctl", "show", "--value", "-p", name, "--", unit],
                          stdout=subprocess.PIPE, encoding="utf-8", errors="replace").stdout.strip()


def expand_braces(pattern: str) -> List[str]:
    found = re.search(r"\{([^{}]*)\}", pattern)
    if not found:
        return [pattern]
    return [expanded for choice in found.group(1).split(",")
            for expanded in expand_braces(pattern[:found.start()] + choice + pattern[found.end():])]


def applies(condition: str, config_id: str) -> bool:
    return condition[2:] != config_id if condition[:2] == "@^" else condition[1:] == config_id


def read_lines(root: str, path: str, config_id: Optional[str], seen: Set[str]) -> Iterator[Line]:
    """Yields the lines of a file below `root`, and of the files that it includes. `config_id`
    selects the lines that begin with `@ID`; None selects all."""
    if os.path.realpath(root + path) in seen:
        return
    seen.add(os.path.realpath(root + path))
    if not os.path.isfile(root + path):
        yield path, None
    for number, line in enumerate(read(root + path).splitlines(), 1):
        words = [word for word in WORD.findall(line) if word[0] not in "#!"]
        while words and words[0][0] == "@":
            words = words[1:] if config_id is None or applies(words[0], config_id) else []
        if len(words) > 1 and INCLUDE.fullmatch(words[0]):
            name = words[1].strip('"').replace("${_PWD}", os.path.dirname(path))
            for pattern in expand_braces(os.path.join(os.path.dirname(path), name)):
                if "$" in pattern:
                    yield pattern, None
                for included in sorted(glob.glob(root + pattern)):
                    yield from read_lines(root, included[len(root):], config_id, seen)
        else:
            yield f"{path}:{number}", words


def find_preferred_files(pid: str, root: str) -> List[str]:
    """Returns the file that the running keepalived prefers to the one in /etc, if there is one. If
    no keepalived runs, the installed one counts.

    Since version 2.2.5, a keepalived that was configured with --prefix prefers the file below that
    prefix. Other builds read only /etc, so the path is taken from the program. Running the program
    with --help would not be safe, because it may come from a container.
    """
    for program in [f"/proc/{pid}/exe", *(root + path for path in PROGRAMS)]:
        if os.access(program, os.R_OK):
            return [path for path in BUILT_IN_FILE.findall(read(program)) if path != ETC_FILE]
    return [SNAP_FILE] if os.path.exists(root + SNAP_DATA) else []


def find_default_file(pid: str, root: str) -> str:
    """Returns the file that keepalived reads without -f, in the order of `vipgossip import`. An
    empty file in a usual place is skipped: the snap creates one in /etc."""
    found = [path for path in find_preferred_files(pid, root) if os.path.exists(root + path)]
    found += [path for path in USUAL_FILES if read(root + path)]
    return found[0] if found else ETC_FILE


def read_options(pid: str) -> Dict[str, str]:
    """Returns the last value of each option on a command line, by its short name."""
    letters = "".join(letter + ":" * (letter in VALUE_LETTERS) for letter in string.ascii_letters)
    # Python's getopt knows no optional values, and stops at a long option that it does not know.
    words = [re.sub(f"^(-[^-{VALUE_LETTERS}]*?[Mgt]).*", r"\1", word)
             for word in read(f"/proc/{pid}/cmdline").split("\0")[1:]
             if not word.startswith("--")
             or any(name.startswith(word[2:].partition("=")[0]) for name in LONG_OPTIONS)]
    short = {"--" + name.rstrip("="): letter for name, letter in LONG_OPTIONS.items()}
    return {short.get(name, name): value
            for name, value in getopt.gnu_getopt(words, letters, list(LONG_OPTIONS))[0]}


def runs_vrrp(pid: str) -> bool:
    options = read_options(pid)
    return "-P" in options or "-C" not in options


def find_file(pid: str, root: str) -> str:
    path = read_options(pid).get("-f") or find_default_file(pid, root)
    return os.path.join("/", read_link(f"/proc/{pid}/cwd"), path)


def read_configuration(pid: str, root: str) -> List[Line]:
    config_id = read_options(pid).get("-i") or os.uname().nodename.partition(".")[0]
    return list(read_lines(root, find_file(pid, root), config_id, set()))


def may_be_one_of(word: str, addresses: List[str]) -> bool:
    """Returns True for anything but another address, because it may be a variable."""
    try:
        return ipaddress.ip_address(word.partition("/")[0]) in map(ipaddress.ip_address, addresses)
    except ValueError:
        return True


def may_take(pid: str, addresses: List[str]) -> bool:
    """Returns False for a keepalived that only balances load, or that has other addresses."""
    if not runs_vrrp(pid):
        return False
    root = f"/proc/{pid}/root"
    # In a container, keepalived may have another host name, and so another ID.
    lines = [words for _, words in read_lines(root, find_file(pid, root), None, set())]
    text = "\n".join(" ".join(words) for words in lines if words)
    return None in lines or any(
        may_be_one_of(entry.split()[0], addresses)
        for block in ADDRESS_BLOCK.findall(text) for entry in block.splitlines() if entry.strip())


def read_status(pid: str, key: str) -> str:
    found = re.search(rf"\n{key}:\s*(\w+)", read(f"/proc/{pid}/status"))
    return found.group(1) if found else ""


def shares(pid: str, namespace: str) -> bool:
    return read_link(f"/proc/{pid}/ns/{namespace}") == read_link(f"/proc/self/ns/{namespace}")


def is_keepalived(pid: str) -> bool:
    return bool(KEEPALIVED_PROGRAM.fullmatch(os.path.basename(read_link(f"/proc/{pid}/exe"))))


def list_ancestors(pid: str) -> List[str]:
    parent = read_status(pid, "PPid")
    return [parent, *list_ancestors(parent)] if parent else []


def list_daemons() -> List[str]:
    """Returns the parent process of each keepalived that may add addresses. A program that any
    user has merely named keepalived may not."""
    return [pid for pid in sorted(filter(str.isdigit, os.listdir("/proc")), key=int)
            if is_keepalived(pid) and not any(map(is_keepalived, list_ancestors(pid)))
            and int(read_status(pid, "CapEff") or "0", 16) & CAP_NET_ADMIN and shares(pid, "user")]


def get_unit_of(pid: str) -> str:
    found = re.search(r"[^/\n]+\.service", read(f"/proc/{pid}/cgroup"))
    return found.group() if found else ""


def is_in_unit(pid: str) -> bool:
    """systemd may not know an init script's main process."""
    unit, main = get_property(KEEPALIVED, "Id"), get_property(KEEPALIVED, "MainPID")
    return get_unit_of(pid) == unit or (main != "0" and main in (pid, *list_ancestors(pid)))


def find_own_daemons() -> List[str]:
    """Returns the keepalived of the unit, or else root's: the unit may have started a container."""
    daemons = list(filter(runs_vrrp, list_daemons()))
    return (list(filter(is_in_unit, daemons))
            or [pid for pid in daemons if read_status(pid, "Uid") == "0" and shares(pid, "net")])


def read_own_configuration() -> List[Line]:
    """Reads the files as the running keepalived sees them, or else the default file."""
    daemons = find_own_daemons()
    if not daemons:
        return read_configuration("0", "")
    if len(daemons) > 1:
        sys.exit("several keepalived daemons are running")
    pid, root = daemons[0], f"/proc/{daemons[0]}/root"
    path, usual = find_file(pid, root), find_default_file("0", "")
    if not os.path.isfile(root + path):
        sys.exit(f"the file that keepalived (pid {pid}) was started with cannot be found")
    if not is_in_unit(pid) and read(usual) and not os.path.samefile(root + path, usual):
        sys.exit(f"keepalived (pid {pid}) runs outside {KEEPALIVED} and reads {path}, "
                 f"but {usual} exists too")
    return read_configuration(pid, root)


def find_scripts() -> Iterator[str]:
    for place, words in read_own_configuration():
        if words and any(NOTIFY.fullmatch(word) and before in ("{", "}")
                         for before, word in zip(["{"] + words, words)):
            yield place


def find_startup_delay() -> Iterator[str]:
    """keepalived's two delays overlap, so the longer one counts."""
    lines = [words for _, words in read_own_configuration() if words]
    seconds = max((float(found) for words in lines
                   for found in STARTUP_DELAY.findall(" ".join(words))), default=0)
    if seconds > 0:
        yield f"{round(min(seconds, STARTUP_DELAY_MAX_SECONDS) * 1000)}ms"


def advise_stopping(pid: str) -> str:
    """Names a unit only if it exists for keepalived: cron or monit must keep running."""
    unit = get_unit_of(pid)
    if not unit or (get_property(unit, "MainPID") != pid
                    and "keepalived" not in get_property(unit, "ExecStart")):
        return ("To stop keepalived, remove what starts it (rc.local, cron, monit or a container), "
                f"and run 'kill {pid}'.")
    caution = f"If {unit} also starts your service, first give the service a unit of its own."
    source, word = get_property(unit, "SourcePath"), shlex.quote(unit).replace("'", '"')
    # For an init script, `disable --now` disables the script but does not stop it.
    if "/init.d/" in source:
        return (f"{caution} To stop keepalived, run "
                f"'systemctl disable {word} && systemctl stop {word}'.")
    # systemctl cannot disable any other generated unit.
    if source:
        return f"{caution} To stop keepalived, remove {source}, and run 'systemctl stop {word}'."
    return f"{caution} To stop keepalived, run 'systemctl disable --now {word}'."


def list_outsiders(addresses: List[str]) -> List[str]:
    daemons = [pid for pid in list_daemons() if shares(pid, "net")]
    if get_property(KEEPALIVED, "ActiveState") in ("active", "activating", "reloading"):
        # These units stop when keepalived.service is stopped: the unit itself, whose Id differs if
        # keepalived.service is an alias, and those with PartOf=, BindsTo= or Requires= on it.
        stopping = {unit for name in ("Id", "ConsistsOf", "BoundBy", "RequiredBy")
                    for unit in get_property(KEEPALIVED, name).split()}
        others = [pid for pid in daemons if get_unit_of(pid) not in stopping]
        # If no keepalived runs in those units, keepalived.service may have started one in a
        # container, whose processes belong to another unit. That one looks like an outsider, so
        # none is reported now. The playbook checks again after it has stopped keepalived.service.
        daemons = others if others != daemons else []
    return [pid for pid in daemons if may_take(pid, addresses)]


def find_outsiders(addresses: List[str]) -> Iterator[str]:
    deadline = time.monotonic() + EXIT_SECONDS
    while list_outsiders(addresses):
        if time.monotonic() > deadline:
            yield from map(advise_stopping, list_outsiders(addresses))
            return
        time.sleep(0.5)


if __name__ == "__main__":
    results = {"notify": find_scripts(), "delay": find_startup_delay(),
               "outside": find_outsiders(sys.argv[2:])}
    for result in results[sys.argv[1]]:
        print(result)
