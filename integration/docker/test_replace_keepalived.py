# SPDX-License-Identifier: MIT
"""DOCKER.md's steps to replace keepalived, in a container or on a swarm, pasted as printed on two
hosts with real Docker engines, while keepalived serves a client that keeps its ARP entries as a
router does. Run by `scripts/test --long container`."""
import contextlib
import json
import re
import shutil
import subprocess
import time

import pytest

from lab import (artifacts, docker_hosts, http_client, pages, paths, quick_start, steady_client,
                 watch)
from lab.docker_hosts import TASK, VIP, until

pytestmark = pytest.mark.docker
PAGE = "docs/DOCKER.md"
SERVICE = "web_proxy"
PRIORITIES = {"node-1": 200, "node-2": 100}
SWITCH_SECONDS = 1
SWARM_HEADING = "## Replace keepalived on a swarm"
SWARM_COMMANDS_MAX = 11
WAYS = ("variables", "file")
# Both ways tolerate a pause as long as keepalived does.
FAILOVER_SECONDS = 4
# Longer than a container without a check waits before it preempts.
PREEMPTION_SECONDS = 20
OLD_BEHAVIOUR = "-e VIPGOSSIP_PREEMPT=no -e VIPGOSSIP_PAUSE_TOLERANCE=2800ms"
# keepalived waits for up to four advertisements, and Docker has to start and stop containers.
BACK_SECONDS = 8
# Nothing may be waited for this long in a healthy cluster.
SETTLE_SECONDS = 60

CONFIGURATION = """global_defs {{
    script_user root
}}
vrrp_script proxy {{
    script "/bin/true"
    interval 1
}}
vrrp_instance one {{
    state BACKUP
    interface eth0
    virtual_router_id 51
    priority {priority}
    unicast_peer {{
        {peer}
    }}
    virtual_ipaddress {{
        {vip}
    }}
    track_script {{
        proxy
    }}
}}
"""
MOUNT = "/etc/keepalived/keepalived.conf:/etc/keepalived/keepalived.conf"
OLD_IMAGE = "localhost:0/keepalived"
CAPABILITIES = "--cap-add=NET_ADMIN --cap-add=NET_BROADCAST --cap-add=NET_RAW"
RUN_OLD = (f"docker run -d --name keepalived --restart=always --net=host {CAPABILITIES} "
           f"-v {MOUNT} {OLD_IMAGE}")
CREATE_OLD = (f"docker service create -q --no-resolve-image --name keepalived --mode global "
              f"--network host {CAPABILITIES} --mount type=bind,src={MOUNT.replace(':', ',dst=')} "
              f"{OLD_IMAGE}")
NOTIFY = "/etc/keepalived/promote"
PROMOTE = """#!/bin/bash
[ "$3" = MASTER ] || exit 0
exec 3<>"/dev/tcp/127.0.0.1/$REDIS_PORT"
printf 'REPLICAOF NO ONE\\r\\n' >&3
read -r <&3
"""
WITH_NOTIFY = f"-e REDIS_PORT=6379 -v {NOTIFY}:{NOTIFY}"
RUN_REDIS = ("docker run -d --name redis --restart=always --net=host localhost:0/redis "
             "/usr/bin/redis-server --protected-mode no --appendonly yes --dir /tmp "
             "--repl-diskless-sync-delay 0")
COMPOSE = """version: "3.8"
services:
  keepalived:
    container_name: vipgossip
    image: {image}
    network_mode: host
    restart: always
    cap_add: [NET_ADMIN, NET_BROADCAST, NET_RAW]
    volumes: ["{mount}"]
    environment:
      - KEEPALIVED_UNICAST_PEERS=192.168.4.1,192.168.4.2
      - KEEPALIVED_VIRTUAL_IPS={vip}
      - KEEPALIVED_PRIORITY={priority}
      - VIPGOSSIP_KEY
"""


def pack(*programs):
    """Returns a tar archive with these programs of this machine, and what they need."""
    libraries = set(re.findall(r"(/\S+) \(", subprocess.getoutput(f"ldd {' '.join(programs)}")))
    return subprocess.run(["tar", "-chP", "--transform=s|^/||", "/etc/passwd", "/etc/group",
                           "/etc/ld.so.cache", *programs, *libraries,
                           "--no-recursion", "/run", "/tmp"],
                          capture_output=True, check=True).stdout


class Site:
    """node-1 is keepalived's master at first."""

    def __init__(self, hosts, addresses):
        self.hosts, self.addresses = hosts, addresses
        self.master, self.backup = hosts.all
        hosts.client.ns.run("sysctl", "-w", "net.ipv4.neigh.eth0.base_reachable_time_ms=600000")
        hosts.boot()
        for host, peer in (self.master, self.backup), (self.backup, self.master):
            host.sh(docker_hosts.PROXY_IMAGE)
            host.sh(f"""docker import -c 'CMD ["{shutil.which("keepalived")}", "-nlP"]' """
                    f"- {OLD_IMAGE}", pack(shutil.which("keepalived"), "/bin/true", "/bin/bash"))
            host.sh("mkdir /etc/keepalived; cat >/etc/keepalived/keepalived.conf",
                    CONFIGURATION.format(priority=PRIORITIES[host.name], peer=peer.address,
                                         vip=VIP).encode())
        self.key = self.master.sh(pages.block(PAGE, "export VIPGOSSIP_KEY") + "echo $VIPGOSSIP_KEY")

    def paste(self, host, start, options=OLD_BEHAVIOUR):
        """Runs the manual's block that begins so, with this host's priority and these options."""
        block = pages.block(PAGE, start)
        return host.sh(f"export VIPGOSSIP_KEY={self.key}\n" + block.replace(
            "PRIORITY=200", f"PRIORITY={PRIORITIES[host.name]}").replace(
            "docker compose", "docker-compose").replace(
            "==node-1", f"=={self.master.name}").replace(OLD_BEHAVIOUR, options))

    def start_vipgossip(self, host, way, options=OLD_BEHAVIOUR):
        self.paste(host, {"file": "mkdir -p /etc/vipgossip && (umask 077; echo \"$VIPGOSSIP_KEY",
                          "variables": "docker run -d --name vipgossip --restart=always "
                                       "--net=host --cap-add=NET_ADMIN"}[way], options)

    def use_nopreempt(self):
        for host in self.hosts.all:
            host.sh("sed -i '/state BACKUP/a nopreempt' /etc/keepalived/keepalived.conf")

    def fail_over_to_lower_priority(self):
        """Restarts keepalived's master, which is a backup afterwards."""
        self.master.sh("docker stop $(docker ps -q -f name=keepalived)")
        self.master, self.backup = self.backup, self.master
        self.wait_served(self.master)
        self.backup.sh("docker start keepalived", check=False)  # a swarm does that itself
        wait(lambda: "BACKUP STATE" in self.backup.sh(
            "docker logs $(docker ps -q -f name=keepalived) 2>&1", check=False), "it is a backup")

    def switch(self, way, options=OLD_BEHAVIOUR):
        """The manual's three steps. The backup starts first, and so hears no peer for a while."""
        for host in self.backup, self.master:
            self.start_vipgossip(host, way, options)
            wait(lambda: (status(host, "vipgossip") or {}).get("status") == "critical",
                 f"{host.name} finds keepalived's address")
        self.wait_ready()
        for host in self.backup, self.master:
            self.paste(host, "docker update --restart=no")
        self.wait_ok()

    def serve_redis(self):
        """Runs the primary beside keepalived's master, and a replica that a script promotes."""
        self.use_nopreempt()
        for host in self.master, self.backup:
            host.sh("docker import - localhost:0/redis", pack("/usr/bin/redis-server"))
            host.sh(RUN_REDIS + (f" --replicaof {self.master.address} 6379"
                                 if host is self.backup else ""))
            host.sh(f"cat >{NOTIFY}; chmod 755 {NOTIFY}; "
                    f"sed -i '/state BACKUP/a notify {NOTIFY}' /etc/keepalived/keepalived.conf",
                    PROMOTE.encode())
            host.sh("docker run -d --restart=always -p 80:80 localhost:0/proxy")
            host.sh(RUN_OLD.replace(OLD_IMAGE, f"{WITH_NOTIFY} {OLD_IMAGE}"))
            self.wait_served(self.master)
        wait(lambda: "master_link_status:up" in self.backup.host.ns.run(
            "redis-cli", "info", "replication", check=False), "the replica has the data")

    def assert_stays(self, switch):
        since_ns = time.monotonic_ns()
        self.assert_harmless(switch)
        assert self.served_by() == self.master.name
        spans = self.addresses.intervals(VIP).get(self.backup.host.name, [])
        assert not [span for span in spans if span[1] > since_ns], "the backup has had the VIP"

    def make_swarm(self):
        """Makes a swarm of the hosts, with a proxy. The loaded image stands for a built one."""
        for host in self.hosts.all:
            self.hosts.join(host)
            host.sh("docker tag vipgossip localhost:0/vipgossip:VERSION")
        self.master.sh(docker_hosts.PROXY.format(SERVICE))
        self.master.sh("mkdir -p scripts/container; cat >scripts/container/stack.yml",
                       artifacts.stack().read_bytes())

    def create_service(self):
        self.make_swarm()
        self.master.sh(CREATE_OLD)
        self.wait_served(self.master)
        wait(lambda: not self.backup.holds(), "keepalived has one master")

    def deploy_stack(self):
        self.paste(self.hosts.all[0], "head -c 32")

    def serve(self, start_keepalived):
        for host in self.hosts.all:
            host.sh("docker run -d --restart=always -p 80:80 localhost:0/proxy")
            start_keepalived(host)
        self.wait_served(self.master)

    def served_by(self):
        return self.hosts.client.ns.run("curl", "-sf", "-m", "1", "--noproxy", "*",
                                        f"http://{VIP}/", check=False).strip()

    def wait_served(self, host):
        wait(lambda: self.served_by() == host.name, f"{host.name} serves the client")

    def wait_ready(self, container="vipgossip"):
        """Step 2 of the manual."""
        def is_ready(view):
            return view and [node["state"] for node in view["nodes"]] == ["alive"] * 2 and \
                all(check["ok"] for check in view["checks"]) and \
                view["problem_codes"] == ["address_added_locally"] and \
                view["vips"][0]["taken_on"] in ([self.master.name], [self.master.address])
        for host in self.hosts.all:
            wait(lambda: is_ready(status(host, container)), f"{host.name} lists the other node")

    def wait_ok(self, container="vipgossip"):
        for host in self.hosts.all:
            wait(lambda: (status(host, container) or {}).get("status") == "ok",
                 f"status is OK on {host.name}")

    def outage(self, what, action):
        seconds = http_client.longest_outage(self.hosts.client, VIP, action)
        print(f"{what}: the longest outage is {seconds:.2f} s")
        return seconds

    def assert_harmless(self, action):
        """The action is a switch that costs at most a second, and never has two holders."""
        since_ns = time.monotonic_ns()
        assert self.outage("the switch", action) <= SWITCH_SECONDS
        assert self.addresses.dual_ms(VIP, since_ns) == 0

    def assert_fails_over(self):
        """Cuts the holder's power, and boots that host again."""
        holder = self.hosts.holder()
        [standby] = set(self.hosts.all) - {holder}

        def cut():
            holder.power_off()
            self.wait_served(standby)

        assert self.outage("the failover", cut) <= FAILOVER_SECONDS
        # A dead container's namespace lives on while it has sockets, and keeps its address.
        for link in holder.host.ns.json("link", "show", "master", "docker0"):
            holder.host.ns.run("ip", "link", "delete", link["ifname"], check=False)
        holder.host.ns.ip(f"address flush to {VIP}", "link set eth0 up")
        holder.boot()


def wait(predicate, what):
    deadline = time.monotonic() + SETTLE_SECONDS
    until(lambda: predicate() or time.monotonic() > deadline, what)
    assert time.monotonic() <= deadline, f"after {SETTLE_SECONDS} s still not: {what}"


def status(host, container):
    return json.loads(host.sh(f"docker exec {container} vipgossip status --json", check=False)
                      or "null")


@pytest.fixture
def site():
    if reason := docker_hosts.missing():
        pytest.skip(reason)
    with contextlib.closing(docker_hosts.Hosts(2, ["docker-compose"])) as hosts, \
            contextlib.closing(watch.Watch(hosts.net)) as addresses:
        yield Site(hosts, addresses)


@pytest.mark.parametrize("way", WAYS)
@pytest.mark.two_holders("the kernel of a host without power")
def test_the_procedure_switches_fails_over_and_goes_back(site, way):
    site.serve(lambda host: host.sh(RUN_OLD))
    site.assert_stays(lambda: site.switch(way))
    if way == "file":
        assert site.master.sh("stat -c %a /etc/vipgossip/*").split() == ["600"] * 2
    site.assert_fails_over()
    site.wait_ok()
    # keepalived.conf has no nopreempt, but the line for variables has its equivalent.
    holder = site.master if way == "file" else site.backup
    site.wait_served(holder)
    assert not site.master.sh("docker ps -q -f name=keepalived")

    def go_back():
        for host in sorted(site.hosts.all, key=lambda one: one is holder):
            site.paste(host, "docker stop vipgossip")
        for host in site.hosts.all:
            site.paste(host, "docker update --restart=always")
        site.wait_served(site.master)

    since_ns = time.monotonic_ns()
    assert site.outage("going back", go_back) <= BACK_SECONDS
    assert site.addresses.dual_ms(VIP, since_ns) == 0


@pytest.mark.parametrize("way", WAYS)
@pytest.mark.two_holders("the kernel of a host without power")
def test_the_vip_stays_on_a_master_of_lower_priority_under_nopreempt(site, way):
    site.use_nopreempt()
    site.serve(lambda host: host.sh(RUN_OLD))
    site.fail_over_to_lower_priority()
    site.assert_stays(lambda: site.switch(way))
    site.assert_fails_over()


@pytest.mark.parametrize("primary, options", (("node-2", OLD_BEHAVIOUR), ("node-1", "")),
                         ids=("as printed", "with only the script"))
@pytest.mark.two_holders("the kernel of a host without power")
def test_redis_loses_no_write_in_the_switch_or_when_its_old_primary_returns(site, primary, options):
    if primary != site.master.name:
        site.master, site.backup = site.backup, site.master
    site.serve_redis()
    with contextlib.closing(steady_client.RedisClient(site.hosts.client.ns, VIP)) as client:
        site.assert_stays(lambda: site.switch(
            "variables", f"{options} {WITH_NOTIFY} -e KEEPALIVED_NOTIFY={NOTIFY}"))
        assert client.served and not client.lost_writes()
        site.assert_fails_over()
        site.wait_ok()
        returned = time.monotonic()
        time.sleep(PREEMPTION_SECONDS)
        start, end = client.outage(returned)
        assert end - start <= SWITCH_SECONDS and site.served_by() == site.backup.name
        lost = client.lost_writes()
        print(f"{len(lost)} of {len(client.served)} confirmed writes are lost")
        # Redis replicates asynchronously, so the power cut can cost a write under keepalived too.
        assert len(lost) <= 1


@pytest.mark.parametrize("first", ("master", "backup"))
@pytest.mark.two_holders("keepalived on the backup takes over from the killed master")
def test_a_container_that_replaces_a_killed_keepalived_deletes_its_address(site, first):
    site.serve(lambda host: host.sh(RUN_OLD))

    def replace():
        for host in site.hosts.all if first == "master" else reversed(site.hosts.all):
            host.sh("docker rm -f keepalived")
            site.start_vipgossip(host, "variables")
            if host is site.master and first == "master":
                wait(site.backup.holds, "keepalived's backup has taken over")
            wait(lambda: status(host, "vipgossip"), "the daemon runs")
        site.wait_ok()
        # The client may still use the MAC address of the host whose leftover was deleted last.
        wait(site.served_by, "the client is served")

    # Once the master's leftover is deleted, clients wait for keepalived's backup to time out.
    limit = FAILOVER_SECONDS if first == "master" else 2 * SWITCH_SECONDS
    assert site.outage("the switch", replace) <= limit
    site.assert_fails_over()


@pytest.mark.two_holders("the kernel of a host without power")
def test_the_command_that_status_prints_after_a_kill_restores_the_failover(site):
    site.serve(lambda host: host.sh(RUN_OLD))
    for host in site.hosts.all:
        site.start_vipgossip(host, "file")
    site.wait_ready()

    def kill_and_delete():
        for host in site.backup, site.master:
            host.sh("docker rm -f keepalived")
        said = site.master.sh(pages.block(PAGE, "docker exec vipgossip"), check=False)
        site.master.sh(re.search(r"run '(ip addr del .*?)'", said)[1])
        site.wait_ok()

    site.assert_harmless(kill_and_delete)
    site.assert_fails_over()


def test_compose_replaces_the_image_in_place(site):
    def deploy(host, image):
        host.sh("cat >docker-compose.yml", COMPOSE.format(
            image=image, mount=MOUNT, vip=VIP, priority=PRIORITIES[host.name]).encode())
        site.paste(host, "docker compose up")

    def switch():
        for host in site.backup, site.master:
            deploy(host, "vipgossip")
            wait(lambda: status(host, "vipgossip"), "the new container stays up")
        site.wait_ok()

    site.serve(lambda host: deploy(host, OLD_IMAGE))
    site.assert_harmless(switch)


def test_a_first_start_without_the_hosts_network_does_no_lasting_harm(site):
    site.serve(lambda host: None if host is site.backup else host.sh(RUN_OLD))
    line = pages.block(PAGE, "docker run -d --name vipgossip --restart=always --net=host --cap-add")
    site.backup.sh(f"export VIPGOSSIP_KEY={site.key}\n" + line.replace("--net=host", ""))
    wait(lambda: re.search(r"src=172\S+ dst=\S+ sport=7112", site.backup.sh(
        "cat /proc/net/nf_conntrack")), "the container's heartbeats are translated")
    site.start_vipgossip(site.master, "variables")
    site.backup.sh("docker rm -f vipgossip")
    site.start_vipgossip(site.backup, "variables")
    site.wait_ready()


def test_a_swarm_of_two_needs_few_commands():
    section = (paths.ROOT / PAGE).read_text().partition(SWARM_HEADING)[2].partition("\n## ")[0]
    build, deploy, check, stop, _ = (len(quick_start.COMMAND.findall(block))
                                     for block in re.findall(r"```\n(.*?)```", section, re.S))
    prune = 1
    assert 2 * (build + prune + check + stop) + deploy <= SWARM_COMMANDS_MAX


def test_the_stack_replaces_the_containers_of_a_swarm_and_keeps_their_priorities(site):
    site.make_swarm()
    for host in site.hosts.all:
        host.sh(RUN_OLD)
        site.wait_served(site.master)

    def switch():
        site.deploy_stack()
        site.wait_ready(TASK)
        for host in site.backup, site.master:
            site.paste(host, "docker container update")
        site.wait_ok(TASK)

    site.assert_stays(switch)
    shown = site.paste(site.master, "docker exec $(")
    assert dict(re.findall(r"^(node-\d) .* 192\S+ +(\d+) ", shown, re.M)) == {
        name: str(priority) for name, priority in PRIORITIES.items()}


def test_the_stack_replaces_a_swarm_service_and_goes_back(site):
    manager = site.master
    site.create_service()

    def switch():
        site.deploy_stack()
        site.wait_ready(TASK)
        site.paste(manager, "docker service update")
        site.wait_ok(TASK)

    def go_back():
        manager.sh("docker stack rm vipgossip")
        for host in site.hosts.all:
            wait(lambda: not host.sh("docker ps -q -f name=vipgossip"), "vipgossip has stopped")
        manager.sh(CREATE_OLD)
        site.wait_served(site.master)

    site.assert_harmless(switch)
    assert site.outage("going back", go_back) <= 2 * BACK_SECONDS


def test_the_stack_keeps_the_vip_on_a_master_of_lower_priority_under_nopreempt(site):
    site.use_nopreempt()
    site.create_service()
    site.fail_over_to_lower_priority()

    def switch():
        site.deploy_stack()
        site.wait_ready(TASK)
        site.paste(site.hosts.all[0], "docker service update")
        site.wait_ok(TASK)

    site.assert_stays(switch)


def test_each_replacement_for_a_probe_follows_a_service(site):
    section = (paths.ROOT / PAGE).read_text().partition("### What a script lacks in the image")[2]
    probes = re.findall(r"^\| `(\w+).*?` \| .* \| `(.*?)`.* \|$", section, re.M)
    checks = {name: line.replace("URL", "http://127.0.0.1/").replace("haproxy", "docker-proxy")
              for name, line in probes}
    assert list(checks) == ["pgrep", "nc", "netstat", "wget"]
    checks["netstat"] += " | grep -q ':80 '"
    checks["unchanged"] = "netstat -p"
    host = site.master
    host.sh("docker run -d --name proxy -p 80:80 localhost:0/proxy")
    host.sh(f"mkdir /etc/vipgossip; cd /etc/vipgossip; umask 077; echo {site.key} >cluster.key; "
            "cat >vipgossip.conf", "\n".join([
                'cluster = "c"', f'vip "web" {{ address = "{VIP}" }}',
                *(f'check "{name}" {{ exec = {{"/bin/sh", "-c", "{line}"}} user = "root" }}'
                  for name, line in checks.items())]).encode())
    host.sh("docker run -d --name vipgossip --net=host --pid=host --cap-add=NET_ADMIN "
            "-v /etc/vipgossip:/etc/vipgossip:ro vipgossip")

    def results():
        view = status(host, "vipgossip") or {"checks": []}
        return {check["name"]: check["ok"] for check in view["checks"]}

    wait(lambda: results() == {name: name != "unchanged" for name in checks}, "the probes pass")
    said = host.sh("docker exec vipgossip sh -c 'vipgossip status; vipgossip doctor'", check=False)
    assert "invalid option -- 'p'" in said and "systemctl" not in said and ".socket" not in said
    host.sh("docker rm -f proxy")
    wait(lambda: results() == dict.fromkeys(checks, False), "all fail without the service")
