# SPDX-License-Identifier: MIT
"""Without a file name, import converts the file that the running keepalived reads, and `migrate
prepare` stops no keepalived whose addresses vipgossip lacks."""
import re

import pytest

from lab import server_host, switch_hosts
from lab.switch_hosts import CONF, INSTANCE, PREPARE, VIP

pytestmark = [pytest.mark.long, pytest.mark.root("boot systemd")]

LOCAL = f"/usr/local{CONF}"
OTHER = "10.77.0.199"
STALE = INSTANCE.format(priority=9, vip=OTHER, more="").replace("id 51", "id 52")
IMPORT = "vipgossip import"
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


def test_a_file_that_cannot_be_found_is_replaced_only_by_one_of_its_name(make_hosts):
    hosts = make_hosts(1)
    host = hosts.master
    hosts.start(command=START)
    daemon = "Type=forking\nPIDFile=/run/keepalived.pid\nWorkingDirectory=/etc/keepalived"
    restart_with(host, "/usr/sbin/keepalived -f keepalived.conf", daemon)
    vips, said = convert(host)
    assert vips == [VIP] and "relative path" in said, said
    host.shell(f"cp {CONF} /etc/keepalived/lan.conf")
    restart_with(host, "/usr/sbin/keepalived -f lan.conf", daemon)
    assert "vipgossip import FILE" in host.shell(IMPORT, (2,))


def list_files(host):
    return host.shell(f"find {server_host.UNITS} /etc/vipgossip -printf '%p %T@\\n' | sort")


def test_prepare_refuses_a_configuration_for_other_addresses_and_its_remedy_works(make_hosts):
    hosts = make_hosts()
    hosts.start(command=START)
    hosts.put(LOCAL, STALE)
    for host in hosts.all:
        host.shell(f"{IMPORT} {LOCAL} >/etc/vipgossip/vipgossip.conf", (0, 1))
        before = list_files(host)
        said = host.shell(PREPARE, (1,))
        assert f"reads {CONF}" in said and list_files(host) == before, said
        assert host.runs("keepalived") and not host.runs("vipgossipd") and hosts.server() == "n1"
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
