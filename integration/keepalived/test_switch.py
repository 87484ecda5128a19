# SPDX-License-Identifier: MIT
"""The switch from keepalived and the way back stop no healthy service. The hosts have systemd,
Debian's keepalived and nginx."""
import re
import time

import pytest

from lab import server_host, switch_hosts
from lab.switch_hosts import CONF, INSTANCE, NOTIFY, PREPARE, ROLE, SLEEPER, drop_in

pytestmark = [pytest.mark.long, pytest.mark.root("boot systemd")]

UNITS = server_host.UNITS
DOWNLOAD_BYTES = 64 << 20  # more than the sockets can buffer
ENABLED = "[Install]\nWantedBy=multi-user.target\n"
ONESHOT = """[Unit]
Requires=keepalived.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart={}
"""


@pytest.fixture
def make_hosts(make_cluster):
    if reason := switch_hosts.missing():
        pytest.skip(reason)
    return lambda count=2: switch_hosts.Hosts(make_cluster(count))


def take_calls(host):
    return host.shell("cat /var/log/calls; : >/var/log/calls").split()


def test_a_download_survives_the_switch_and_keepalived_fails_over_after_a_rollback(make_hosts):
    hosts = make_hosts()
    hosts.each(f"truncate -s {DOWNLOAD_BYTES} /srv/file")
    hosts.start(NOTIFY)
    hosts.cluster.wait_until(lambda: take_calls(hosts.backup), "n2 has become a backup")
    take_calls(hosts.master)
    with hosts.request("/file") as connection, connection.makefile("rb") as download:
        while download.readline().strip():
            pass
        first = download.read(1 << 20)
        assert "warning" not in hosts.migrate()
        time.sleep(4)
        assert [take_calls(host) for host in hosts.all] == [["master"], ["backup"]]
        assert len(first + download.read()) == DOWNLOAD_BYTES
    assert "failover" in hosts.master.shell("vipgossip migrate finish")
    hosts.roll_back()
    hosts.assert_keepalived_fails_over()


@pytest.mark.parametrize("has_watcher", (True, False))
def test_a_service_that_dies_slowly_with_keepalived_is_started_again(make_hosts, has_watcher):
    hosts = make_hosts()
    hosts.put("/usr/local/bin/slow", "#!/bin/sh\ntrap 'sleep 5; exit' TERM\nnginx\n"
              "while :; do sleep 1 & wait; done\n", 0o755)
    hosts.put("/etc/keepalived/role", ROLE.format(
        start="pgrep -x slow || setsid -f slow >/dev/null 2>&1", stop=":"), 0o755)
    hosts.start(NOTIFY)
    take_calls(hosts.master)
    hosts.each(PREPARE)
    if not has_watcher:
        hosts.master.shell("systemctl stop vipgossip-migrate")
    hosts.each("vipgossip migrate finish")
    hosts.wait_served("n1")
    assert take_calls(hosts.master) == ["master"]


# The files of each tie. app.service runs, and would stop with keepalived.
HARMFUL = [
    *(drop_in("app.service", f"{key}=network.target \\\n keepalived.service")
      for key in ("Requires", "BindsTo", "Requisite", "PartOf", "StopPropagatedFrom")),
    drop_in("keepalived.service", "PropagatesStopTo=app.service"),
    {f"{UNITS}/ha.target": "[Unit]\nBindsTo=keepalived.service\n",
     **drop_in("app.service", "Requires=ha.target")},
    {"/lib/systemd/system/app.service.d/tie.conf": "[Unit]\nRequires=keepalived.service\n"},
    {"/lib/systemd/system/app.service": f"[Unit]\nRequires=keepalived.service\n{SLEEPER}"},
    {f"{UNITS}/app.service": ONESHOT.format("/usr/bin/setsid -f sleep infinity")},
    {**drop_in("keepalived.service", "Wants=app.service"),
     **drop_in("app.service", "StopWhenUnneeded=yes")},
]


def follow_remedy(host, said):
    """Does what an operator would do, also in place of an editor."""
    if found := re.search(r"copy (\S+) to (\S+), remove (\S+) from \w+= in the copy", said):
        host.shell(f"mkdir -p {found[2]} && cp {found[1]} {found[2]} && "
                   f"sed -i s/{found[3]}// {found[2]}*")
    elif found := re.search(r"remove (\S+) from \w+= with 'systemctl edit --full (\S+)'", said):
        host.shell(f"sed s/{found[1]}// /lib/systemd/system/{found[2]} >{UNITS}/{found[2]}")
    elif found := re.search(r"set (\S+) with 'systemctl edit (\S+)'", said):
        host.put(f"{UNITS}/{found[2]}.d/zz.conf", f"[Unit]\n{found[1]}\n")
    else:
        found = re.search(r"remove (\S+) from \w+= in (/\S+),", said)
        host.shell(f"sed -i s/{found[1]}// {found[2]}")
    host.shell("systemctl daemon-reload")


def tie(host, files, *running):
    host.shell(f"systemctl stop app; rm -rf {UNITS}/app.* {UNITS}/ha.* {UNITS}/keepalived.*.d "
               "/lib/systemd/system/app.*")
    for path, text in {"/lib/systemd/system/app.service": SLEEPER, **files}.items():
        host.put(path, text)
    host.shell(f"systemctl daemon-reload && systemctl start keepalived {' '.join(running)}")


def test_prepare_refuses_each_tie_that_stops_a_service_and_its_remedy_works(make_hosts):
    hosts = make_hosts(1)
    host = hosts.master
    hosts.start()
    host.put("/lib/systemd/system/app.service", SLEEPER)
    for files in HARMFUL:
        tie(host, files, "app")
        said = host.shell(PREPARE, (1,))
        assert "app.service would stop" in said, files
        assert host.runs("keepalived") and not host.runs("vipgossipd")
        host.shell("systemctl stop keepalived")
        hosts.cluster.wait_until(lambda: not host.runs("app"), f"the refusal was right: {files}")
        host.shell("systemctl start keepalived app")
        follow_remedy(host, said)
        host.shell("systemctl stop keepalived")
        assert host.runs("app"), said


# The files of each tie, whether app.service runs, and what `prepare` says about it.
HARMLESS = [
    ({}, True, ""),
    (drop_in("app.service", "After=keepalived.service"), True, ""),
    (drop_in("keepalived.service", "Wants=snmpd.service network.target"), True, ""),
    (drop_in("app.service", "Wants=keepalived.service"), True, "app.service starts keepalived"),
    (drop_in("app.service", "Upholds=keepalived.service"), True, "app.service starts keepalived"),
    (drop_in("keepalived.service", "Wants=app.service"), True, "app.service starts at boot"),
    (drop_in("keepalived.service", "PartOf=app.service"), True, "app.service stops, add a check"),
    ({**drop_in("keepalived.service", "Before=app.service"),
      **drop_in("app.service", "PartOf=keepalived.service")}, False, "app.service depends on"),
    (drop_in("keepalived.service", "[Service]\nExecStartPre=/bin/true"), True, "ExecStartPre="),
]


def test_prepare_names_other_ties_and_goes_on(make_hosts):
    hosts = make_hosts()
    host = hosts.backup
    hosts.start()
    hosts.master.shell(PREPARE)
    host.put("/lib/systemd/system/app.service", SLEEPER)
    for files, runs, words in HARMLESS:
        tie(host, files, *["app"] * runs)
        said = host.shell(PREPARE)
        assert words in said and ("warning" in said) == bool(words), (files, said)
        assert host.runs("app") == runs
    tie(host, {f"{UNITS}/app.service": ONESHOT.format("/bin/true")}, "app")
    assert "app.service starts keepalived" in host.shell(PREPARE)
    tie(host, drop_in("keepalived.service", "[Install]\nRequiredBy=app.service"))
    host.shell("systemctl enable keepalived && systemctl start app")
    assert "warning" not in host.shell(PREPARE) and host.runs("app")
    assert hosts.server() == "n1"


def test_a_keepalived_that_is_started_again_is_not_called_stopped(make_hosts):
    hosts = make_hosts()
    hosts.put(f"{UNITS}/app.service", f"[Unit]\nUpholds=keepalived.service\n{SLEEPER}")
    hosts.start(command="systemctl start app")
    hosts.master.shell(PREPARE)
    for host, command, code in ((hosts.backup, PREPARE, 0),
                                (hosts.master, "vipgossip migrate finish", 1)):
        said = host.shell(command, (code,))
        assert "has started again" in said and "has stopped" not in said
        host.shell(f"sed -i /Upholds/d {UNITS}/app.service && systemctl daemon-reload")
        assert "has stopped" in host.shell(command) and not host.runs("keepalived")
    hosts.wait_served("n1")


@pytest.mark.parametrize("command", ("systemd-run --scope keepalived",
                                     "systemctl enable --now ha.service"))
def test_a_keepalived_outside_its_unit_is_refused_and_the_remedy_works(make_hosts, command):
    hosts = make_hosts()
    if "ha.service" in command:
        hosts.each(f"mv /lib/systemd/system/keepalived.service {UNITS}/ha.service")
    hosts.start(command=command)
    for host in hosts.backup, hosts.master:
        said = host.shell(PREPARE, (1,))
        assert hosts.server() == "n1" and not host.runs("vipgossipd")
        host.shell(re.search(r"un '((kill|systemctl disable) .*?)'", said)[1])
        hosts.cluster.wait_until(lambda host=host: host.call("pgrep", "keepalived").returncode,
                                 "keepalived has stopped")
        host.shell(PREPARE)
    hosts.each("vipgossip migrate finish")
    hosts.wait_served("n1")
    hosts.master.shell("vipgossip drain")
    hosts.wait_served("n2")


# How lb.service starts keepalived after nginx.
@pytest.mark.parametrize("line", ("exec keepalived -n", "keepalived -n"))
def test_the_remedy_first_saves_a_service_that_starts_with_keepalived(make_hosts, line):
    hosts = make_hosts(1)
    host = hosts.master
    host.put("/opt/start", f"#!/bin/sh\npgrep -x nginx || nginx\n{line}\n", 0o755)
    host.put(f"{UNITS}/lb.service", f"[Service]\nExecStart=/opt/start\n{ENABLED}")
    hosts.start("nopreempt", "systemctl enable --now lb")
    first, remedy = re.search(r"(?s)(.*)un '((?:kill|systemctl) .*?)'",
                              host.shell(PREPARE, (1,))).groups()
    assert "move your service to a unit of its own" in first
    host.shell("sed -i /nginx/d /opt/start && pkill -x nginx && sleep 1 && "
               f"systemctl enable --now nginx && {remedy}")
    hosts.cluster.wait_until(lambda: not host.runs("lb"), "keepalived has stopped")
    host.shell(PREPARE)
    hosts.wait_served("n1")


GENERATOR = """#!/bin/sh
for source in /etc/sources/*; do
    unit=$(basename $source).service
    { printf '[Unit]\\nSourcePath=%s\\n' $source; cat $source; } >$1/$unit
    grep -q WantedBy $source || continue
    mkdir -p $1/multi-user.target.wants && ln -s ../$unit $1/multi-user.target.wants
done
"""
KEEPALIVED_UNIT = f"[Service]\nExecStart=/usr/sbin/keepalived -n\n{ENABLED}"


def make_generated(make_hosts, name, text):
    """Returns one host on which a generator writes that unit, as Podman's Quadlet would."""
    hosts = make_hosts(1)
    hosts.put("/etc/systemd/system-generators/sources", GENERATOR, 0o755)
    hosts.put(f"/etc/sources/{name}", text)
    return hosts, hosts.master


def test_the_remedy_for_a_generated_service_outlasts_a_reload(make_hosts):
    hosts, host = make_generated(make_hosts, "app", f"Requires=keepalived.service\n{SLEEPER}")
    hosts.start(command="systemctl enable --now keepalived; systemctl start app")
    follow_remedy(host, host.shell(PREPARE, (1,)))
    host.shell(PREPARE + " && systemctl stop keepalived")
    assert host.runs("app")


@pytest.mark.parametrize("name, code", (("ha", 1), ("keepalived", 0)))
def test_a_generated_keepalived_stays_off_after_the_remedy(make_hosts, name, code):
    hosts, host = make_generated(make_hosts, name, KEEPALIVED_UNIT)
    hosts.start(command=f"systemctl enable nginx; systemctl start {name}")
    source, command = re.search(r"the \[Install\] section from (\S+), and run '(.*?)'",
                                host.shell(PREPARE, (code,))).groups()
    host.shell(f"sed -i '/Install/,$d' {source} && {command}")
    assert "warning" not in host.shell(PREPARE)
    host.cut_power()
    host.power_on()
    hosts.wait_served("n1")
    assert not host.runs(name)


SNAP = "snap.keepalived.daemon"


def install_snap(hosts):
    """Gives keepalived the names that it has in its snap."""
    hosts.each("install -D /usr/sbin/keepalived /snap/keepalived-519")
    hosts.put(f"{UNITS}/{SNAP}.service", "[Unit]\nAfter=nginx.service\n[Service]\nType=forking\n"
              f"ExecStart=/snap/keepalived-519\n{ENABLED}")


def test_the_snap_is_migrated_and_rolled_back(make_hosts):
    hosts = make_hosts()
    install_snap(hosts)
    hosts.each("rm /lib/systemd/system/keepalived.service")
    hosts.start(NOTIFY, f"systemctl enable --now {SNAP}")
    assert "keepalived is running" in hosts.master.doctor("rivals")["detail"]
    said = hosts.migrate()
    assert "waits at boot for nginx.service" in said and "warning" not in said
    assert hosts.each(f"pgrep keepalived; systemctl is-enabled {SNAP}; true") == ["disabled\n"] * 2
    hosts.roll_back()
    hosts.wait_served("n1")
    hosts.master.shell(f"systemctl stop {SNAP}")
    hosts.wait_served("n2")


@pytest.mark.two_holders("keepalived starts beside vipgossipd")
def test_the_snap_is_rolled_back_although_its_file_in_etc_is_empty(make_hosts):
    hosts = make_hosts()
    install_snap(hosts)
    hosts.each("rm /lib/systemd/system/keepalived.service /usr/sbin/keepalived")
    # Debian's program stands in for the snap's, and finds the file only with -f.
    hosts.put(f"{UNITS}/{SNAP}.service.d/file.conf",
              f"[Service]\nExecStart=\nExecStart=/snap/keepalived-519 -f /usr{CONF}\n")
    hosts.start("track_interface {\nlo weight -10\n}",
                f"install -D -m644 {CONF} /usr{CONF} && : >{CONF} && "
                f"systemctl enable --now {SNAP} nginx", "vrrp_startup_delay 1")
    assert f"/usr{CONF} contains the VIP" in hosts.master.doctor("rivals")["detail"]
    hosts.migrate()
    assert "startup_delay = 1s" in hosts.master.shell("cat /etc/vipgossip/vipgossip.conf")
    hosts.roll_back()
    hosts.wait_served("n1")
    assert hosts.master.runs(SNAP) and not hosts.master.runs("vipgossipd")


def test_the_steps_that_restore_load_balancing_name_the_unit_of_the_snap(make_hosts):
    hosts = make_hosts()
    install_snap(hosts)
    hosts.start(command=f"systemctl enable --now {SNAP}")
    # The running keepalived does not read this, so the kernel needs no IPVS.
    hosts.master.shell(f"printf 'virtual_server {switch_hosts.VIP} 81 {{\\n}}\\n' >>{CONF}")
    assert f"Run 'systemctl enable --now {SNAP}'." in hosts.migrate()


@pytest.mark.parametrize("unit", ("systemctl enable keepalived", "systemctl start keepalived"),
                         ids=("enabled", "active"))
def test_the_snap_beside_another_unit_is_refused_and_the_remedy_works(make_hosts, unit):
    hosts = make_hosts()
    install_snap(hosts)
    hosts.put(f"{UNITS}/keepalived.service", SLEEPER + ENABLED)
    hosts.start(command=f"{unit}; systemctl enable --now {SNAP}")
    for host in hosts.backup, hosts.master:
        said = host.call("sh", "-c", f"{PREPARE} && vipgossip migrate finish", seconds=120).stdout
        assert "has stopped" not in said and hosts.server() == "n1"
        host.shell(re.search(r"Run '(systemctl disable .*?)'", said)[1])
        host.shell(PREPARE)
    hosts.each("vipgossip migrate finish")
    hosts.wait_served("n1")
    hosts.master.cut_power()
    hosts.wait_served("n2")


@pytest.mark.parametrize("has_finished", (False, True), ids=("prepared", "finished"))
def test_a_backup_that_reboots_during_the_migration_takes_over_later(make_hosts, has_finished):
    hosts = make_hosts()
    hosts.start(command="systemctl enable --now keepalived nginx")
    hosts.each(PREPARE)
    if has_finished:
        hosts.backup.shell("vipgossip migrate finish")
    hosts.backup.cut_power()
    hosts.backup.power_on()
    hosts.cluster.wait_until(lambda: not hosts.backup.facts().get("starting", True), "n2 is back")
    if not has_finished:
        hosts.backup.shell("vipgossip migrate finish")
    hosts.master.shell("vipgossip migrate finish")
    hosts.cluster.wait_until(lambda: not any(hosts.each(f"find {UNITS} -name '*-migrate.*'")),
                             "the watchers have deleted their units")
    assert hosts.server() == "n1"
    hosts.master.cut_power()
    hosts.wait_served("n2")


def test_a_keepalived_for_other_addresses_is_not_refused(make_hosts):
    hosts = make_hosts()
    hosts.start()
    hosts.backup.put("/etc/other.conf", INSTANCE.format(priority=9, vip="10.77.0.199", more="")
                     .replace("id 51", "id 52"))
    hosts.backup.shell("systemctl stop keepalived && systemd-run keepalived -nf /etc/other.conf")
    hosts.migrate()


def test_a_keepalived_without_vrrp_is_not_refused(make_hosts):
    hosts = make_hosts()
    hosts.start()
    # The real program exits without IPVS, so a shell with its name and its options stands in.
    hosts.each("cp /bin/sh /opt/keepalived && "
               "systemd-run /opt/keepalived -c 'sleep infinity; :' keepalived -nC")
    hosts.migrate()


# How to break keepalived, and how to repair it.
BREAKAGES = [
    ("systemctl mask keepalived", "systemctl unmask keepalived"),
    ("mv /lib/systemd/system/keepalived.service /root",
     "mv /root/keepalived.service /lib/systemd/system"),
    ("mv /usr/sbin/keepalived /root", "mv /root/keepalived /usr/sbin"),
    (f"mv {CONF} /root", f"mv /root/keepalived.conf {CONF}"),
]


@pytest.mark.two_holders("keepalived starts beside vipgossipd")
@pytest.mark.parametrize("more", ("", NOTIFY), ids=("plain", "scripts"))
def test_the_last_daemon_stays_if_keepalived_cannot_start(make_hosts, more):
    hosts = make_hosts()
    host = hosts.master
    hosts.start(more)
    hosts.migrate()
    hosts.backup.shell("vipgossip migrate back")
    pid = host.show("MainPID")
    for damage, repair in BREAKAGES:
        host.shell(f"{damage} && systemctl daemon-reload")
        assert "vipgossipd keeps serving" in host.shell("vipgossip migrate back", (1,)), damage
        assert host.show("MainPID") == pid and hosts.server() == "n1"
        host.shell(f"{repair} && systemctl daemon-reload")
    # Only a start shows this fault.
    host.shell(f"sed -i s/eth0/eth9/ {CONF}")
    assert "vipgossipd keeps serving" in host.shell("vipgossip migrate back", (1,))
    hosts.wait_served("n1")
    assert host.run("is-enabled", "vipgossipd", "keepalived").split() == ["enabled", "disabled"]
    host.shell(f"sed -i s/eth9/eth0/ {CONF}")
    hosts.roll_back()
    hosts.assert_keepalived_fails_over()


@pytest.mark.two_holders("keepalived starts beside vipgossipd")
@pytest.mark.parametrize("setting", ("vrrp_startup_delay 6", "vrrp_down_timer_adverts 9"))
def test_the_last_daemon_serves_until_a_slow_keepalived_is_master(make_hosts, setting):
    hosts = make_hosts(1)
    hosts.start(defaults=setting)
    hosts.master.shell(f"{PREPARE} && systemctl stop keepalived")
    hosts.wait_served("n1")
    hosts.cluster.wait_until(lambda: hosts.master.facts()["vips"][0]["holder"], "n1 holds the VIP")
    said = hosts.master.shell("vipgossip migrate back")
    assert hosts.server() == "n1" and not hosts.master.runs("vipgossipd")
    assert ("needs up to 10" in said) == ("startup_delay" in setting), said


@pytest.mark.two_holders("the kernel of a host without power")
def test_a_prepared_backup_lets_a_slow_keepalived_replace_a_dead_master(make_hosts):
    """n3 is not prepared, so its keepalived takes the VIP whatever n2 does."""
    hosts = make_hosts(3)
    hosts.start(defaults="vrrp_down_timer_adverts 10")
    second, third = hosts.all[1:]
    third.put(CONF, second.path(CONF).read_text().replace("priority 100", "priority 50"))
    third.shell("systemctl start nginx keepalived")
    for host in hosts.master, second:
        host.shell(f"sed -i /pause_tolerance/d /etc/vipgossip/vipgossip.conf && {PREPARE}")
    hosts.cluster.wait_until(lambda: second.facts()["vips"][0]["taken_on"], "n2 knows the master")
    hosts.master.cut_power()
    assert hosts.cluster.wait_until(hosts.server, "a host serves the client", 30) == "n3"


def test_the_way_back_works_with_an_init_script(make_hosts):
    hosts = make_hosts()
    with open("/etc/init.d/keepalived", encoding="utf-8") as script:
        hosts.put("/etc/init.d/keepalived", script.read(), 0o755)
    hosts.each("rm /lib/systemd/system/keepalived.service")
    hosts.start(NOTIFY, "systemctl enable keepalived; systemctl start keepalived")
    assert "warning" not in hosts.migrate()
    hosts.backup.shell("vipgossip migrate back")
    hosts.master.shell("mv /usr/sbin/keepalived /root")  # as after `apt remove`
    assert "/usr/sbin/keepalived does not" in hosts.master.shell("vipgossip migrate back", (1,))
    hosts.master.shell("mv /root/keepalived /usr/sbin")
    hosts.roll_back()
    hosts.assert_keepalived_fails_over()
