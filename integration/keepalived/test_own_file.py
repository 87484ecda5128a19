# SPDX-License-Identifier: MIT
"""Without a file name, import converts the file that the running keepalived reads, or asks for
it. `migrate prepare` stops no keepalived that vipgossip could not replace."""
import json
import re

import pytest

from lab import import_advice, server_host, switch_hosts
from lab.switch_hosts import CONF, INSTANCE, PREPARE, VIP

pytestmark = [pytest.mark.long, pytest.mark.root("boot systemd")]

LOCAL = f"/usr/local{CONF}"
OTHER = "10.77.0.199"
STALE = INSTANCE.format(priority=9, vip=OTHER, more="").replace("id 51", "id 52")
IMPORT = "vipgossip import"
RESULT = import_advice.CONF
START = "systemctl enable --now keepalived nginx"


@pytest.fixture
def make_hosts(make_cluster):
    if reason := switch_hosts.missing():
        pytest.skip(reason)
    return lambda count=2: switch_hosts.Hosts(make_cluster(count))


def leave_old_build(hosts):
    """The program stands in for a build from source, which has its default file compiled in."""
    hosts.put(LOCAL, STALE)
    hosts.each(f"{{ cat /usr/sbin/keepalived; printf '\\0{LOCAL}\\0'; }} "
               ">/usr/local/sbin/keepalived")


def restart_with(host, command, settings=""):
    host.put(f"{server_host.UNITS}/keepalived.service.d/own.conf",
             f"[Service]\n{settings}\nExecStart=\nExecStart={command}\n")
    host.shell("systemctl daemon-reload && systemctl restart keepalived")


def convert(host, prefix=""):
    """Returns the VIPs of the result, and all that import has printed."""
    said = host.shell(prefix + IMPORT, (0, 1))
    return re.findall(r'^vip "(.*)"', said, re.M), said


def test_an_old_build_counts_only_while_no_keepalived_runs(make_hosts):
    hosts = make_hosts()
    leave_old_build(hosts)
    hosts.start(command=START)
    for user in "", "setpriv --reuid nobody ":
        vips, said = convert(hosts.master, user)
        assert vips == [VIP] and "converting" not in said and "/proc/" not in said, said
    hosts.migrate()
    vips, said = convert(hosts.master)
    assert vips == [OTHER] and f"converting {LOCAL}" in said and f"'-f {CONF}'" in said, said


def test_the_options_of_the_unit_count_before_another_keepalived(make_hosts):
    hosts = make_hosts(1)
    host = hosts.master
    hosts.start(command=START)
    text = host.path(CONF).read_text()
    host.put("/opt/lan.conf", text.replace("priority 150", "@lan priority 150\n@wan priority 77"))
    host.put(CONF, STALE)
    restart_with(host, "/usr/sbin/keepalived -n -f /opt/lan.conf -i lan")
    host.shell("systemd-run -p Type=notify keepalived -n -p /run/a.pid -r /run/b.pid")
    vips, said = convert(host)
    assert vips == [VIP] and "converting /opt/lan.conf" in said and "priority = 150" in said, said
    hosts.wait_served("n1")
    host.shell(f"{IMPORT} >/etc/vipgossip/vipgossip.conf", (0, 1))
    assert "still serves" in host.shell(PREPARE)


DAEMON = "Type=forking\nPIDFile=/run/keepalived.pid\nWorkingDirectory=/etc/keepalived"
LAN = "/etc/keepalived/lan.conf"
OTHER_DAEMON = "systemd-run -u other -p Type=notify keepalived -n -p /run/a.pid -r /run/b.pid"


def start_with_ids(make_hosts):
    """Returns a host with a stale default file. LAN has the right priority only with `-i lan`."""
    hosts = make_hosts(1)
    hosts.start(command=START)
    text = hosts.master.path(CONF).read_text()
    hosts.put(LAN, text.replace("priority 150", "@lan priority 150\n@^lan priority 77"))
    hosts.put(CONF, STALE)
    return hosts.master


def assert_converted(host, operand=""):
    said = host.shell(f"{IMPORT} {operand}", (0, 1))
    assert re.findall(r'^vip "(.*)"', said, re.M) == [VIP], said
    assert re.findall(r"priority = (\d+)", said) == ["150"] and "/proc/" not in said, said
    return said


def assert_asks(host, operand=""):
    said = host.shell(f"{IMPORT} {operand}", (2,))
    assert "vipgossip import FILE" in said and "/proc/" not in said, said


def test_the_units_file_is_found_however_the_unit_starts_keepalived(make_hosts):
    host = start_with_ids(make_hosts)
    host.put("/opt/keepalived", f"#!/bin/sh\n/usr/sbin/keepalived -nf {LAN} -i lan\n", 0o755)
    host.shell(OTHER_DAEMON)
    for command, settings in (
            (f"/usr/sbin/keepalived --dont-f --use={LAN} --config-i lan", ""),
            (f"/usr/sbin/keepalived -nDf{LAN} -Dilan", "Slice=ha.slice"),
            (f"/usr/sbin/keepalived -nf {LAN} -i lan", "PrivateTmp=yes\nProtectSystem=full"),
            ("/opt/keepalived", "Type=simple\nExecStartPost=/bin/sleep 1")):
        host.shell("systemctl stop keepalived")
        restart_with(host, command, settings)
        assert_converted(host)


def test_a_relative_path_leads_to_the_real_directory(make_hosts):
    host = start_with_ids(make_hosts)
    host.shell(f"sed -i '/interface/a notify ${{_PWD}}/role' {LAN}")
    restart_with(host, "/usr/sbin/keepalived -nf lan.conf -i lan",
                 "WorkingDirectory=/etc/keepalived\nPrivateTmp=yes")
    assert '"/etc/keepalived/role"' in assert_converted(host)


def test_import_asks_in_doubt_and_the_named_file_keeps_its_id(make_hosts):
    host = start_with_ids(make_hosts)
    restart_with(host, "/usr/sbin/keepalived -f lan.conf -i lan", DAEMON)
    assert_asks(host)
    assert "only the file name matches" in assert_converted(host, LAN)
    host.shell(f"systemctl stop keepalived; systemd-run -p Type=notify keepalived -nf {LAN} -i lan")
    assert_asks(host)
    assert "only the file name matches" not in assert_converted(host, LAN)
    host.shell(f"mv {CONF} /opt/other.conf")
    assert_converted(host)
    host.shell(f"{OTHER_DAEMON} -f /opt/other.conf")
    assert_asks(host)
    assert_converted(host, LAN)


def test_the_files_of_a_container_are_not_confused_with_those_of_the_host(make_hosts):
    host = start_with_ids(make_hosts)
    host.shell(f"mkdir -p /opt/box/parts /etc/keepalived/parts && cp {LAN} /opt/box/parts")
    for path in "/opt/box/keepalived.conf", CONF:
        host.put(path, "include /etc/keepalived/parts/*.conf\n")
    host.put("/etc/keepalived/parts/old.conf", STALE)
    restart_with(host, "/usr/sbin/keepalived -n -i lan", "BindPaths=/opt/box:/etc/keepalived")
    assert_asks(host)
    assert_converted(host, "/opt/box/keepalived.conf")
    restart_with(host, "/usr/sbin/keepalived -n -i lan",
                 "BindPaths=/opt/box/parts:/etc/keepalived/parts")
    assert_asks(host)
    host.shell("rm /etc/keepalived/parts/old.conf")
    assert_asks(host, CONF)


def test_the_process_of_another_user_counts_for_nothing(make_hosts):
    hosts = make_hosts(1)
    host = hosts.master
    hosts.start(command=START)
    host.put("/opt/own.conf", STALE.replace(OTHER, f"{OTHER}\n{VIP}"))
    host.shell("systemctl stop keepalived && cp /bin/sh /opt/keepalived && systemd-run --uid nobody"
               " -p Type=exec /opt/keepalived -c 'sleep infinity; :' x -V -f /opt/own.conf")
    assert_converted(host)
    assert "vipgossipd is running" in host.shell(PREPARE)


def list_files(host):
    return host.shell(f"find {server_host.UNITS} /etc/vipgossip -printf '%p %T@\\n' | sort")


def assert_refused(host, words):
    before = list_files(host)
    said = host.shell(PREPARE, (1,))
    assert words in said and list_files(host) == before, said
    assert host.runs("keepalived") and not host.runs("vipgossipd")
    return said


def test_prepare_refuses_a_configuration_for_other_addresses_and_its_remedy_works(make_hosts):
    hosts = make_hosts()
    hosts.start(command=START)
    hosts.put(LOCAL, STALE)
    for host in hosts.all:
        host.shell(f"{IMPORT} {LOCAL} >/etc/vipgossip/vipgossip.conf", (0, 1))
        said = assert_refused(host, f"reads {CONF}")
        assert hosts.server() == "n1"
        host.shell(re.search(r"run '(vipgossip import.*?)'", said)[1], (0, 1))
    hosts.migrate()
    hosts.master.shell("vipgossip drain")
    hosts.wait_served("n2")


# keepalived has one more address than vipgossip, none at all, or one that only it can read.
@pytest.mark.parametrize("edit", (
    f"s,{VIP},&\\n{OTHER},", f"s,virtual_ipaddress,virtual_routes,; s,{VIP},10.9.0.0/16 dev eth0,",
    f"s,{VIP},{OTHER}\\n$VIP,"), ids=("more", "routes", "variable"))
def test_prepare_accepts_a_keepalived_that_may_have_a_vip_or_has_no_address(make_hosts, edit):
    hosts = make_hosts(1)
    hosts.start(command=START)
    hosts.master.shell(f"sed -i '{edit}' {CONF}")
    assert "vipgossipd is running" in hosts.master.shell(PREPARE)


@pytest.mark.parametrize("old, new", ((VIP, OTHER), ("fd77::100", "fd77::199")))
def test_prepare_refuses_an_edit_that_keepalived_has_not_loaded(make_hosts, old, new):
    hosts = make_hosts()
    hosts.start(command=START)
    hosts.each(f"sed -i s/{VIP}/{old}/ {CONF} && systemctl restart keepalived")
    hosts.cluster.wait_until(lambda: old in hosts.master.shell("ip address"), "n1 is master")
    for host in hosts.backup, hosts.master:
        host.shell(f"sed -i s/{old}/{new}/ {CONF} && {IMPORT} >{RESULT}", (0, 1))
        assert_refused(host, "no host answers")
        host.shell(f"sed -i s/{new}/{old}/ {CONF} && {IMPORT} >{RESULT}", (0, 1))
        host.shell(PREPARE)


def test_prepare_accepts_a_floating_address_for_which_nobody_answers(make_hosts):
    hosts = make_hosts()
    hosts.start(command=START)
    hosts.each(f"sed -i s/{VIP}/203.0.113.9/ {CONF} && systemctl reload keepalived")
    hosts.master.shell("systemctl stop keepalived")
    text = hosts.backup.path(CONF).read_text()
    hosts.backup.put(CONF, "global_defs {\nvrrp_startup_delay 60\n}\n" + text)
    hosts.backup.shell(f"systemctl restart keepalived && {IMPORT} >{RESULT}", (0, 1))
    assert "vipgossipd is running" in hosts.backup.shell(PREPARE)


def test_prepare_waits_for_a_keepalived_that_has_just_started(make_hosts):
    hosts = make_hosts(1)
    hosts.start(command=START)
    assert "still serves" in hosts.master.shell(f"systemctl restart keepalived && {PREPARE}")


def test_prepare_refuses_a_keepalived_that_keeps_its_addresses(make_hosts):
    hosts = make_hosts()
    hosts.put("/etc/default/keepalived", 'DAEMON_ARGS="-DV"\n')
    hosts.start(command=START)
    for host in hosts.backup, hosts.master:
        assert_refused(host, "--dont-release-vrrp")
        host.shell(": >/etc/default/keepalived && systemctl restart keepalived")
    hosts.migrate()
    hosts.master.shell("vipgossip drain")
    hosts.wait_served("n2")


def test_prepare_refuses_another_network_namespace_and_its_remedy_works(make_hosts):
    hosts = make_hosts(1)
    host = hosts.master
    hosts.start(command=START)
    host.shell("ip netns add lb && ip -n lb link add eth0 type veth peer name other && "
               "ip -n lb address add 10.77.0.1/16 dev eth0 && "
               "for link in lo eth0 other; do ip -n lb link set $link up; done")
    restart_with(host, "/usr/sbin/keepalived -n --namespace lb")
    said = assert_refused(host, "another network namespace")
    name = host.shell(re.search(r"Run '(.*?)'", said)[1]).strip()
    setting = re.search(r"NetworkNamespacePath=\S+", said)[0].replace("NAME", name)
    host.put(f"{server_host.UNITS}/vipgossipd.service.d/lb.conf", f"[Service]\n{setting}\n")
    host.shell(f"systemctl daemon-reload && {PREPARE}")
    host.shell("systemctl stop keepalived")
    hosts.cluster.wait_until(lambda: VIP in host.shell("ip -n lb address"), "vipgossipd serves")


def describe(host, prefix=""):
    return json.loads(host.shell(f"{prefix}{IMPORT} --json 2>/dev/null", (0, 1, 2)))["keepalived"]


def test_the_answer_has_the_scripts_and_the_delay_of_the_files_that_keepalived_sees(make_hosts):
    host = start_with_ids(make_hosts)
    host.shell("mkdir -p /opt/box")
    host.put("/opt/box/part.conf", "@wan notify /bin/true\n@lan $FIFO\n")
    host.put("/opt/box/keepalived.conf",
             "$FIFO=vrrp_notify_fifo_script /bin/true\n$WAIT=0.5\nglobal_defs {\n"
             "include part.conf\nvrrp_startup_delay $WAIT\n}\n" + host.path(LAN).read_text())
    restart_with(host, "/usr/sbin/keepalived -n -i lan", "BindPaths=/opt/box:/etc/keepalived")
    assert_asks(host)
    found = describe(host)
    assert found["notify_scripts"] == [{"file": "/etc/keepalived/part.conf", "line": 2}], found
    assert (found["unit"], found["doubt"], found["startup_delay_ms"]) == (
        "keepalived.service", None, 500)


def test_the_answer_does_not_take_an_unknown_file_for_one_without_scripts(make_hosts):
    host = start_with_ids(make_hosts)
    assert describe(host)["notify_scripts"] == []
    host.shell(f"chmod 600 {CONF}")
    doubts = [describe(host, "setpriv --reuid nobody ")]
    host.put(CONF, f"include {CONF}\n")
    doubts.append(describe(host))
    restart_with(host, "/usr/sbin/keepalived -f lan.conf -i lan", DAEMON)
    doubts.append(describe(host))
    for found, why in zip(doubts, ("Permission denied", "levels deep", "relative path")):
        assert why in found["doubt"] and found["notify_scripts"] is None, found
    assert doubts[-1]["daemons"][0]["addresses"] is None
    host.shell(f"systemctl stop keepalived; rm {CONF}")
    assert describe(host)["notify_scripts"] == []


def test_the_answer_says_which_daemons_outlive_the_unit(make_hosts):
    def outliving():
        return [(one["addresses"], one["how_to_stop"])
                for one in describe(host)["daemons"] if one["outlives_unit"]]

    host = start_with_ids(make_hosts)
    other = [([VIP], "Run 'systemctl disable --now other.service'")]
    host.shell(OTHER_DAEMON.replace("other", "tied -p PartOf=keepalived.service") + f" -f {LAN}")
    assert len(describe(host)["daemons"]) == 2 and not outliving()
    host.shell(f"systemctl stop tied; {OTHER_DAEMON} -f {LAN}")
    assert outliving() == other
    # The unit may have started that one in a container.
    restart_with(host, "/bin/sleep infinity", "Type=simple")
    assert not outliving()
    host.shell("systemctl stop keepalived")
    assert outliving() == other
