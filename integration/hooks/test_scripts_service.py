# SPDX-License-Identifier: MIT
"""The service that runs checks and notify programs as another user."""
import json
import os
import pathlib
import pwd
import socket
import struct
import subprocess
import tempfile
import time

import pytest

from lab import network, paths, safety

pytestmark = pytest.mark.root("switch users")
REFUSED = 126
LISTED = """cluster = "c"
vip "v" {{
    address = "10.0.0.9"
    notify "any" {{ exec = {{"/bin/sh", "-c", 'echo "$*" >{0}/told', "sh"}}  user = "root" }}
}}
check "uid" {{ exec = {{"/bin/sh", "-c", "exit $(($(id -u) % 100))"}}  user = "nobody" }}
check "slow" {{ exec = {{"/bin/sh", "-c", "echo $$ >{0}/pid; sleep 60"}}  user = "root" }}
check "ping" {{ exec = {{"/bin/ping", "-c1", "127.0.0.1"}}  user = "nobody" }}
check "plain" {{ exec = "/bin/true" }}
"""


class Service:
    """`vipgossip scripts` on a socket of the test's own."""

    def __init__(self, directory, text=LISTED):
        self.directory = directory
        self.file = directory / "vipgossip.conf"
        self.file.write_text(text.format(directory))
        self.file.chmod(0o644)
        with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as listener:
            listener.bind(str(directory / "socket"))
            listener.listen()
            self.process = subprocess.Popen([paths.TOOL, "scripts", "-c", self.file],
                                            stdin=listener)

    def send(self, *words):
        client = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        client.settimeout(20)
        client.connect(str(self.directory / "socket"))
        client.send("".join(f"{word}\0" for word in words).encode())
        return client

    def run(self, *words):
        with self.send(*words) as client:
            return client.recv(1)[0]


@pytest.fixture
def service(tmp_path):
    one = Service(tmp_path)
    yield one
    one.process.terminate()
    one.process.wait(5)


@pytest.mark.main_path
def test_only_listed_commands_run_and_only_as_their_user(service):
    uid = ("/bin/sh", "-c", "exit $(($(id -u) % 100))")
    assert service.run("nobody", "n1", *uid) == 65534 % 100
    for words in (("root", "n1", *uid), ("nobody", "n1", *uid, "more"), ("nobody", "n1", *uid[:2]),
                  ("nobody", "n 1", *uid), ("root", "n1", "/bin/true"), ("", "n1", "/bin/true"),
                  ("root",)):
        assert service.run(*words) == REFUSED, words


@pytest.mark.skipif(not os.path.exists("/bin/ping"), reason="ping is not installed")
def test_a_check_can_ping_if_its_user_can(service):
    """Debian 12's ping has a file capability. Debian 13's needs a sysctl, which may be unset."""
    ping = ("/bin/ping", "-c1", "127.0.0.1")
    direct = subprocess.run(ping, user="nobody", group=pwd.getpwnam("nobody").pw_gid,
                            extra_groups=[], timeout=20, check=False)
    if direct.returncode != 0:
        pytest.skip("an ordinary user cannot ping here")
    assert service.run("nobody", "n1", *ping) == 0


def test_notify_any_takes_a_state_and_a_priority_and_nothing_else(service):
    command = ("root", "n1", "/bin/sh", "-c", f'echo "$*" >{service.directory}/told', "sh")
    for more in ((), ("MASTER",), ("master", "1"), ("MASTER", "1x"), ("MASTER", "1", "2")):
        assert service.run(*command, *more) == REFUSED, more
    assert service.run(*command, "MASTER", "150") == 0
    assert (service.directory / "told").read_text() == "MASTER 150\n"


def test_a_new_command_counts_only_if_nobody_else_can_write_the_file(service):
    assert service.run("root", "n1", "/bin/false") == REFUSED
    with service.file.open("a") as file:
        file.write('check "new" { exec = "/bin/false"  user = "root" }\n')
    assert service.run("root", "n1", "/bin/false") == 1
    service.file.chmod(0o664)
    assert service.run("root", "n1", "/bin/false") == REFUSED


def test_a_script_configured_after_the_start_still_runs_while_the_file_is_broken(tmp_path):
    service = Service(tmp_path, 'cluster = "c"\nvip "v" {{ address = "10.0.0.9" }}\n')
    try:
        assert service.run("root", "n1", "/bin/false") == REFUSED
        with service.file.open("a") as file:
            file.write('check "new" { exec = "/bin/false"  user = "root" }\n')
        assert service.run("root", "n1", "/bin/false") == 1
        service.file.write_text("cluster = ")
        assert service.run("root", "n1", "/bin/false") == 1
    finally:
        service.process.terminate()
        service.process.wait(5)


def test_a_file_in_a_directory_that_others_can_write_does_not_count(service):
    assert service.run("root", "n1", "/bin/false") == REFUSED  # it has read the first version
    with service.file.open("a") as file:
        file.write('check "new" { exec = "/bin/false"  user = "root" }\n')
    assert service.run("root", "n1", "/bin/false") == 1
    service.directory.chmod(0o777)
    assert service.run("root", "n1", "/bin/false") == REFUSED


def test_a_program_that_the_daemon_could_replace_is_refused(service):
    program, link = service.directory / "bin" / "check", service.directory / "link"
    program.parent.mkdir(0o755)
    program.write_text("#!/bin/sh\nexit 7\n")
    program.chmod(0o755)
    link.symlink_to(program)
    with service.file.open("a") as file:
        file.write(f'check "link" {{ exec = "{link}"  user = "root" }}\n')
    for path in (program, program.parent):
        assert service.run("root", "n1", link) == 7
        path.chmod(0o757)
        assert service.run("root", "n1", link) == REFUSED, path
        path.chmod(0o755)


@pytest.mark.parametrize("before", ((), ("/usr/bin/env",)))
def test_a_program_that_another_user_could_replace_is_refused(service, before):
    program = service.directory / "bin" / "check"
    program.parent.mkdir(0o755)
    program.write_text("#!/bin/sh\nexit 7\n")
    command = (*before, str(program))
    words = ", ".join(f'"{word}"' for word in command)
    with service.file.open("a") as file:
        file.write(f'check "new" {{ exec = {{{words}}}  user = "root" }}\n')
    for path in (program, program.parent):
        for owner, group, mode, code in ((1234, 0, 0o755, REFUSED), (0, 1234, 0o775, REFUSED),
                                         (0, 1234, 0o755, 7), (0, 0, 0o775, 7)):
            os.chown(path, owner, group)
            path.chmod(mode)
            assert service.run("root", "n1", *command) == code, (path, owner, group, mode)


def script(path, text="#!/bin/sh\nexit 7\n"):
    path.write_text(text)
    path.chmod(0o755)
    return path


def quoted(word):
    return json.dumps(str(word))


def run_as_root(service, *command):
    """Lists the command as the only one, and runs it."""
    words = ", ".join(quoted(word) for word in command)
    service.file.write_text(LISTED.format(service.directory) +
                            f'check "new" {{ exec = {{{words}}}  user = "root" }}\n')
    return service.run("root", "n1", *command)


def set_acl(path, tag, identity, rights):
    """As setfacl does for a file of mode 775, with one entry for a user (2) or a group (8)."""
    entries = sorted([(1, 7, 0), (4, 7, 0), (16, 7, 0), (32, 5, 0), (tag, rights, identity)])
    os.setxattr(path, "system.posix_acl_access",
                struct.pack("<I", 2) + b"".join(struct.pack("<HHI", *one) for one in entries))


def test_write_access_by_an_acl_counts(service):
    (service.directory / "bin").mkdir(0o755)
    program = script(service.directory / "bin" / "check")
    for path in (program, program.parent):
        for entry, code in (((2, 1234, 7), REFUSED), ((8, 1234, 7), REFUSED), ((8, 0, 7), 7),
                            ((2, 1234, 5), 7)):
            set_acl(path, *entry)
            assert run_as_root(service, program) == code, (path, entry)


def test_every_link_on_the_way_counts(service):
    top = service.directory
    program = script(top / "check")
    for name, owner, mode in (("root", 0, 0o755), ("user", 1234, 0o755), ("sticky", 0, 0o1777)):
        (top / name).mkdir()
        (top / name).chmod(mode)
        os.chown(top / name, owner, 0)
        (top / name / "current").symlink_to("../check")
        (top / name / "up").symlink_to(top)
        (top / f"to-{name}").symlink_to(f"{name}/current")
        (top / f"through-{name}").symlink_to(top / name / "up" / program.name)
        for link in (f"to-{name}", f"through-{name}"):
            assert run_as_root(service, top / link) == (REFUSED if owner else 7), link
    for name, code in (("root", 7), ("sticky", REFUSED)):
        os.lchown(top / name / "current", 1234, 0)
        assert run_as_root(service, top / f"to-{name}") == code, name
    (top / "loop").symlink_to("loop")
    assert run_as_root(service, top / "loop") == REFUSED


def test_interpreters_and_the_scripts_that_they_are_given_count(service):
    inner = script(service.directory / "inner")
    commands = [(script(service.directory / "direct", f"#!{inner}\n"),),
                (script(service.directory / "by-env", f"#! /usr/bin/env {inner}\n"),),
                ("/bin/sh", "-e", inner), ("/bin/bash", "-ec", f"{inner} now"),
                ("/usr/bin/env", "A=b", "sh", inner),
                ("/usr/bin/timeout", "-s", "KILL", "9", inner)]
    for owner, code in ((0, 7), (1234, REFUSED)):
        os.chown(inner, owner, 0)
        for command in commands:
            assert run_as_root(service, *command) == code, command
    for command in (("/usr/bin/env", "test", "-x", inner), ("/bin/sh", "-c", "true", inner)):
        assert run_as_root(service, *command) == 0, command  # these do not run it


def test_a_script_counts_however_it_is_wrapped(service):
    inner = script(service.directory / "inner", "exit (7)\n")  # for Python
    shell = script(service.directory / "shell")
    lock = service.directory / "lock"
    on_node = """case $VIPGOSSIP_NODE in 'n0'|'n1') exec "$@";; esac"""
    inverted = ("/bin/sh", "-c", '! "$@"', "sh", shell)
    commands = {inverted: 0, ("/bin/sh", "-c", on_node, "sh", *inverted): 0,
                ("/bin/sh", "-c", on_node, "sh", shell): 7,
                ("/bin/sh", "-c", f"/bin/bash {shell} || exit 1"): 1,
                ("/bin/sh", "-c", f"exec {shell}"): 7,
                ("/bin/sh", "-c", f"true && A=b '{shell}' >/dev/null"): 7,
                ("/bin/bash", "-Eeuo", "pipefail", "-c", f"{shell} MASTER"): 7,
                ("/usr/bin/env", "-C", "/", shell): 7, ("/usr/bin/env", "-S", f"{shell} a"): 7,
                ("/usr/bin/python3", "-Wignore", inner): 7,
                ("/usr/bin/flock", "-w", "5", lock, shell): 7,
                ("/usr/bin/flock", lock, "-c", f"{shell} a"): 7}
    for owner in (0, 1234):
        os.chown(inner, owner, 0)
        os.chown(shell, owner, 0)
        for command, code in commands.items():
            assert run_as_root(service, *command) == (REFUSED if owner else code), command


def test_inline_code_may_name_a_missing_program_only_where_nobody_else_can_create_it(service):
    safe = script(service.directory / "safe")
    folder = service.directory / "folder"
    folder.mkdir()
    command = ("/bin/sh", "-c", f"{folder}/missing/program || {safe}")
    assert run_as_root(service, *command) == 7
    folder.chmod(0o1777)
    assert run_as_root(service, *command) == REFUSED


def test_arguments_that_are_not_executed_may_belong_to_anyone(service):
    safe = script(service.directory / "safe")
    home = service.directory / "home"
    home.mkdir()
    data = script(home / "data", "7\n")
    for path in (home, data):
        os.chown(path, 1234, 0)
    for command in (("/bin/bash", "-Eeuc", f"{safe} MASTER"),
                    ("/bin/sh", "-c", f'{safe} "$@"', "sh", data),
                    ("/bin/sh", "-c", f"echo 'a; {data}' 2>&1 > {home}/log; {safe} {data}"),
                    ("/bin/sh", "-c", f"A=safe; sh {service.directory}/$A"),
                    ("/bin/sh", "-c", f"{safe} $(echo $((1 + 1)) | cat) {data}"),
                    ("/usr/bin/perl", "-E", "exit 7", home / "flag"),
                    ("/usr/bin/perl", "-I", home, script(service.directory / "pl", "exit 7")),
                    ("/usr/bin/python3", "-cexit(7)", data),
                    ("/usr/bin/env", "-C", home, safe),
                    ("/usr/bin/env", f"PATH={service.directory}", "safe", data),
                    ("/usr/bin/flock", data, safe)):
        assert run_as_root(service, *command) == 7, command
    assert run_as_root(service, "/usr/bin/python3", "-mjson.tool", data) == 0


def test_a_program_may_belong_to_its_own_user(service):
    with tempfile.TemporaryDirectory() as directory:  # tmp_path lets only root in
        program = pathlib.Path(directory, "check")
        program.write_text("#!/bin/sh\nexit 7\n")
        program.chmod(0o755)
        with service.file.open("a") as file:
            file.write(f'check "new" {{ exec = "{program}"  user = "nobody" }}\n')
        for path in (program, directory):
            os.chown(path, 65534, 65534)
        assert service.run("nobody", "n1", program) == 7


def test_a_program_is_killed_when_the_checker_hangs_up(service):
    pid = service.directory / "pid"
    with service.send("root", "n1", "/bin/sh", "-c", f"echo $$ >{pid}; sleep 60"):
        deadline = time.monotonic() + 20
        while not (pid.exists() and pid.read_text()) and time.monotonic() < deadline:
            time.sleep(0.01)
    safety.require(network.wait_gone([int(pid.read_text())]))


def test_the_log_repeats_no_password_of_a_check_even_from_a_program_that_it_leaves(tmp_path, capfd):
    command = ("/bin/sh", "-c", "(sleep 0.2; echo later $0 >&2) & echo $0 is wrong >&2; exit 3",
               "sesame")
    words = ", ".join(f"'{word}'" for word in command)
    one = Service(tmp_path, LISTED + f'check db {{{{ exec = {{{{{words}}}}}  user = "nobody" }}}}')
    try:
        assert one.run("nobody", "n1", *command) == 3
        said, deadline = "", time.monotonic() + 20
        while "later" not in said and time.monotonic() < deadline:
            time.sleep(0.05)
            said += capfd.readouterr().err
        assert sorted(said.splitlines()) == ["(hidden) is wrong", "later (hidden)"]
    finally:
        one.process.terminate()
        one.process.wait(5)
