# SPDX-License-Identifier: MIT
"""Real OVN with port security, set up as OpenStack sets it up.

    n1 -- bridge n1-br -- n1-ovs --.
    n2 -- bridge n2-br -- n2-ovs --+-- br-int: logical switch "lan" -- logical router

All of OVN runs in the switch's namespace, over Unix sockets in a temporary directory. Open vSwitch
uses its userspace datapath, which needs no kernel module. Each port stays on a Linux bridge of its
own, so the lab's faults and taps work as on the plain network.
"""
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import tempfile
import time
from typing import Collection

from lab import netns, network
from lab.profiles import base, router

SCHEMAS = {"db": "/usr/share/openvswitch/vswitch.ovsschema",
           "ovnnb_db": "/usr/share/ovn/ovn-nb.ovsschema",
           "ovnsb_db": "/usr/share/ovn/ovn-sb.ovsschema"}
ROUTER_MAC = "02:00:00:00:00:fa"
ROUTER_FAR_MAC = "02:00:00:00:01:fa"
START_SECONDS = 25


class Ovn(base.AllowList):
    """Each VIP is an allowed address of the nodes' ports. With `virtual_ports` it is also a port of
    type `virtual`, as when the VIP is reserved with a port in OpenStack."""

    directory: pathlib.Path

    def __init__(self, ports: Collection[str] | None = None, forbidden: Collection[str] = (),
                 virtual_ports: bool = True) -> None:
        super().__init__(ports, forbidden)
        self.virtual_ports = virtual_ports
        self.parents: dict[str, set[str]] = {}  # by VIP

    def missing(self) -> str | None:
        if not all(map(shutil.which, ("ovs-vswitchd", "ovn-northd", "ovn-controller"))):
            return "OVN is not installed (scripts/install-deps networks)"
        if not os.access("/dev/net/tun", os.R_OK | os.W_OK):
            return "Open vSwitch needs /dev/net/tun"
        return None

    def start(self) -> None:
        self.directory = pathlib.Path(
            self.cleanup.enter_context(tempfile.TemporaryDirectory(prefix="vg-ovn-")))
        self.net.switch.sysctl(net__ipv6__conf__default__disable_ipv6=1)
        for name, schema in SCHEMAS.items():
            self.start_database(self.directory / name, schema)
        self.run("ovs-vsctl", "--no-wait init",
                 "set Open_vSwitch . external_ids:system-id=lab external_ids:hostname=lab "
                 f"external_ids:ovn-remote=unix:{self.directory}/ovnsb_db.sock "
                 "external_ids:ovn-encap-type=geneve external_ids:ovn-encap-ip=127.0.0.1 "
                 "external_ids:ovn-bridge-datapath-type=netdev",
                 "add-br br-int", "set Bridge br-int datapath_type=netdev fail_mode=secure")
        self.spawn("ovs-vswitchd", "--disable-system")
        self.run("ovn-nbctl", "init", "ls-add lan")
        self.spawn("ovn-northd")
        # ovn-controller 23.03 can die if it starts before ovn-northd has filled the database.
        self.run("ovn-nbctl", "--wait=sb", "sync")
        self.spawn("ovn-controller")

    def start_database(self, path: pathlib.Path, schema: str) -> None:
        netns.run("ovsdb-tool", "create", str(path), schema)
        self.spawn("ovsdb-server", str(path), f"--remote=punix:{path}.sock")
        deadline = time.monotonic() + START_SECONDS
        while not path.with_suffix(".sock").exists():
            if time.monotonic() > deadline:
                raise RuntimeError((self.directory / "log").read_text())
            time.sleep(0.01)

    def plug(self, host: network.Host) -> None:
        self.connect(host.name, "lan", f"{host.mac} {host.v4} {host.v6}")
        super().plug(host)

    def connect(self, name: str, switch: str, addresses: str) -> None:
        """Joins an interface of the switch's namespace to a logical switch."""
        self.run("ovs-vsctl", f"add-port br-int {name}-ovs",
                 f"set Interface {name}-ovs type=internal external_ids:iface-id={name}")
        self.net.switch.ip(f"link add {name}-br up type bridge mcast_snooping 0 ageing_time 0",
                           f"link set {name}-ovs master {name}-br up",
                           f"link set {name} master {name}-br up")
        self.run("ovn-nbctl", f"lsp-add {switch} {name}", f"lsp-set-addresses {name} '{addresses}'")
        self.configure(f"wait-until Logical_Switch_Port {name} up=true", "sync")

    def enforce(self, name: str) -> None:
        listed = self.listed(name)
        entries = " ".join(f"'{mac} {' '.join(addresses)}'" for mac, addresses in listed.items())
        commands = [f"lsp-set-port-security {name} {entries}"]
        if len(listed) > 1:
            # OVN learns no MAC address on a secured port, so it has to flood a virtual one.
            commands.append(f"add Logical_Switch_Port {name} addresses unknown")
        self.configure(*commands)

    def allow(self, name: str, vips: base.Vips) -> None:
        super().allow(name, vips)
        for vip in vips.values():
            if self.virtual_ports and "mac" not in vip:
                for address in base.addresses_of(vip):
                    self.add_parent(address, name)

    def add_parent(self, address: str, name: str) -> None:
        parents = self.parents.setdefault(address, set())
        if name in parents:
            return
        parents.add(name)
        number = list(self.parents).index(address)
        self.configure(f"--may-exist lsp-add lan vip{number}", f"lsp-set-type vip{number} virtual",
                       f"lsp-set-addresses vip{number} '02:00:00:00:02:{number:02x} {address}'",
                       f"lsp-set-options vip{number} virtual-ip={address} "
                       f"virtual-parents={','.join(sorted(parents))}")

    def add_router(self) -> netns.Netns:
        """Adds a logical router with the addresses of the Linux one. Returns the host behind it."""
        far = router.make_far_host(self.net, self.net.switch, self.cleanup)
        self.configure("lr-add router", "ls-add wan")
        for switch, addresses in (
                ("lan", f"{ROUTER_MAC} {router.V4}/16 {router.V6}/64"),
                ("wan", f"{ROUTER_FAR_MAC} {router.FAR_GATEWAY_V4}/24 {router.FAR_GATEWAY_V6}/64")):
            self.configure(f"lrp-add router to-{switch} {addresses}",
                           f"lsp-add {switch} {switch}-up", f"lsp-set-type {switch}-up router",
                           f"lsp-set-addresses {switch}-up router",
                           f"lsp-set-options {switch}-up router-port=to-{switch}")
        self.connect(router.FAR, "wan", f"{far.mac()} {router.FAR_V4} {router.FAR_V6}")
        for host in self.net.hosts.values():
            router.add_default_routes(host)
        return far

    def adapt_rules(self, rules: str) -> str:
        """A frame crosses two bridges, and neither knows both of its ports. So a rule for two ports
        matches the sender's MAC address, and a rule for none applies only on the first bridge."""
        rules = re.sub(r'iifname "(\w+)" (?=oifname)',
                       lambda found: f"ether saddr {self.net.hosts[found[1]].mac} ", rules)
        inner = ", ".join(f'"{name}-ovs"' for name in self.net.hosts)
        return re.sub(r"forward (?!.*[io]ifname)", f"forward iifname != {{ {inner} }} ", rules)

    def command(self, *words: str) -> list[str]:
        places = [f"{product}_{kind}={self.directory}" for product in ("OVS", "OVN")
                  for kind in ("RUNDIR", "LOGDIR", "DBDIR", "SYSCONFDIR")]
        return self.net.switch.command("env", "-i", f"PATH={os.environ['PATH']}", *places, *words)

    def spawn(self, *words: str) -> None:
        with (self.directory / "log").open("ab") as log:
            process = subprocess.Popen(self.command(*words, "-vsyslog:off"), stdout=log, stderr=log,
                                       stdin=subprocess.DEVNULL, start_new_session=True)
        self.cleanup.callback(process.wait)
        self.cleanup.callback(process.kill)

    def run(self, program: str, *commands: str) -> str:
        """Runs commands of ovs-vsctl or ovn-nbctl as one transaction."""
        try:
            return netns.run(*self.command(program, "-vsyslog:off", f"--timeout={START_SECONDS}",
                                           *shlex.split(" -- ".join(commands))))
        except RuntimeError as error:
            raise RuntimeError(f"{error}\n{(self.directory / 'log').read_text()}") from None

    def configure(self, *commands: str) -> None:
        """Changes the logical network, and waits until the switch has the new flows."""
        self.run("ovn-nbctl", "--wait=hv", *commands)
