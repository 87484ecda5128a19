# SPDX-License-Identifier: MIT
"""Which file the role reads as keepalived's, and which of its lines. Run by
`scripts/test --long playbook`."""
import pathlib
import runpy
import socket
import subprocess
import time

import pytest

from lab import ansible

pytestmark = pytest.mark.long
ETC, USR, LOCAL, OPT = (f"{prefix}/etc/keepalived/keepalived.conf"
                        for prefix in ("", "/usr", "/usr/local", "/opt/keepalived-2.3"))


def wait_for_command_line(process):
    deadline = time.monotonic() + 10
    while not pathlib.Path(f"/proc/{process.pid}/cmdline").read_text():
        assert time.monotonic() < deadline, "the process has no command line"
        time.sleep(0.01)


@pytest.mark.parametrize("built_in,files,expected", [
    pytest.param([ETC], {ETC: "a", USR: "b", LOCAL: "c"}, ETC, id="a package"),
    pytest.param([ETC, LOCAL], {ETC: "a", LOCAL: "b"}, LOCAL, id="from source"),
    pytest.param([LOCAL], {ETC: "a", USR: "b"}, ETC, id="from source, with the old file"),
    pytest.param([OPT], {ETC: "a", LOCAL: "b", OPT: "c"}, OPT, id="another prefix"),
    pytest.param([USR], {ETC: "", USR: "a", LOCAL: "b"}, USR, id="the snap"),
    pytest.param([USR], {ETC: "a"}, ETC, id="the snap, with the old file"),
    pytest.param([], {ETC: "a", LOCAL: "b"}, ETC, id="unknown"),
    pytest.param([], {LOCAL: "b"}, LOCAL, id="unknown, from source"),
    pytest.param([], {ETC: "", USR: "a"}, USR, id="unknown, the snap")])
def test_the_file_is_read_that_keepalived_reads_by_default(tmp_path, built_in, files, expected):
    for name, text in files.items():
        path = tmp_path / name.lstrip("/")
        path.parent.mkdir(parents=True)
        path.write_text(text)
    program = tmp_path / "cat"
    program.write_bytes(pathlib.Path("/bin/cat").read_bytes() + "\0".join([*built_in, ""]).encode())
    program.chmod(0o755)
    reader = runpy.run_path(str(ansible.ROLE / "files/read_keepalived.py"))
    with subprocess.Popen([program], stdin=subprocess.PIPE) as process:
        lines = reader["read_configuration"](str(process.pid), str(tmp_path))
    assert lines == [(f"{expected}:1", [files[expected]])]


@pytest.mark.parametrize("installed,expected", [
    pytest.param({}, ETC, id="nothing"),
    pytest.param({"/usr/sbin/keepalived": ETC, "/var/snap/keepalived": ""}, ETC, id="a package"),
    pytest.param({"/usr/sbin/keepalived": ETC, "/usr/local/sbin/keepalived": LOCAL}, LOCAL,
                 id="from source"),
    pytest.param({"/var/snap/keepalived": ""}, USR, id="the snap")])
def test_without_a_running_keepalived_the_installed_one_decides(tmp_path, installed, expected):
    for name, text in {ETC: "a", USR: "b", LOCAL: "c", **installed}.items():
        path = tmp_path / name.lstrip("/")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(f"\0{text}\0")
    reader = runpy.run_path(str(ansible.ROLE / "files/read_keepalived.py"))
    assert reader["find_default_file"]("0", str(tmp_path)) == expected


@pytest.mark.parametrize("options,expected", [
    ("--use=/a.conf", "/a.conf"), ("--dont-fork --use-f /a.conf --config-i lan", "/a.conf"),
    ("-f /b.conf -Df/a.conf", "/a.conf"), ("-Dfa.conf", "/usr/a.conf"),
    ("-p/run/f.pid -g/var/logfile --vrrp_pid /run/v.pid", ETC)])
def test_the_file_option_counts_in_any_spelling(tmp_path, options, expected):
    reader = runpy.run_path(str(ansible.ROLE / "files/read_keepalived.py"))
    (tmp_path / "wait").write_text("read line\n")
    with subprocess.Popen(["/bin/sh", tmp_path / "wait", *options.split()], cwd="/usr",
                          stdin=subprocess.PIPE) as process:
        wait_for_command_line(process)
        assert reader["find_file"](str(process.pid), str(tmp_path)) == expected


@pytest.mark.parametrize("options,expected", [
    ("", "here not-lan"), ("-i lan", "lan"), ("--config-i=wan", "not-lan")])
def test_only_the_lines_for_keepaliveds_id_count(tmp_path, options, expected):
    reader = runpy.run_path(str(ansible.ROLE / "files/read_keepalived.py"))
    name = socket.gethostname().partition(".")[0]
    (tmp_path / "a.conf").write_text(f"@{name} here\n@lan lan\n@^lan not-lan\n@other other\n")
    with subprocess.Popen(["/bin/sh", "-c", "read line", "-f/a.conf", *options.split()],
                          stdin=subprocess.PIPE) as process:
        wait_for_command_line(process)
        lines = reader["read_configuration"](str(process.pid), str(tmp_path))
    assert [word for _, words in lines for word in words] == expected.split()
