# SPDX-License-Identifier: MIT
"""The verbs of a story: what administrators do, and what happens to hosts and networks.

A step does the same to both products. It knows no process name, nftables table or message of
either. `@step` turns `verb(bed, ...)` into `verb(...)`, which returns the step.
"""
import fcntl
import functools
import signal
import socket
import struct
import threading
import time
from typing import Any, Callable, Concatenate, ParamSpec

from lab import daemon, earlier, network, paths, wire
from lab.profiles import router
from versus import configs, model
from versus.testbed import Testbed

P = ParamSpec("P")
SIOCGIFADDR = 0x8915


def step(action: Callable[Concatenate[Testbed, P], None]) -> Callable[P, model.Step]:
    @functools.wraps(action)
    def bind(*arguments: P.args, **options: P.kwargs) -> model.Step:
        return lambda bed: action(bed, *arguments, **options)
    return bind


def hosts(bed: Testbed, names: str) -> list[network.Host]:
    """Returns the hosts of a list such as "n1 client"; "nodes" stands for all nodes."""
    return [bed.net.hosts[name] for name in (bed.names if names == "nodes" else names.split())]


@step
def wait(bed: Testbed, seconds: float) -> None:
    bed.wait(seconds)


@step
def from_now(bed: Testbed) -> None:
    """Makes the next wait count from here, however long the previous step took."""
    bed.clock = time.monotonic()


# The daemon.


@step
def start(bed: Testbed, name: str) -> None:
    bed.daemons[name].start()


@step
def stop(bed: Testbed, name: str) -> None:
    bed.daemons[name].stop()


@step
def drain(bed: Testbed, name: str) -> None:
    bed.daemons[name].drain()


@step
def undrain(bed: Testbed, name: str) -> None:
    bed.daemons[name].undrain()


@step
def take(bed: Testbed, name: str) -> None:
    """Requests the VIP, which may be refused. keepalived has no such command."""
    if isinstance(node := bed.daemons[name], daemon.Vipgossip):
        node.tool("take", "web")


@step
def restart_drained(bed: Testbed, name: str) -> None:
    bed.daemons[name].restart_drained()


@step
def edit(bed: Testbed, name: str, **settings: Any) -> None:
    """Changes settings of vipgossip. keepalived has none like them, and keeps its file."""
    configs.configure(bed.daemons[name], bed.situation, bed.key, settings)


@step
def reload(bed: Testbed, name: str) -> None:
    bed.daemons[name].reload()


@step
def kill(bed: Testbed, name: str) -> None:
    bed.daemons[name].kill()


@step
def freeze(bed: Testbed, name: str, seconds: float) -> None:
    """Stops all processes of the daemon for so long. The story continues meanwhile."""
    pids = bed.daemons[name].pids()
    network.kill(pids, signal.SIGSTOP)
    timer = threading.Timer(seconds, network.kill, (pids, signal.SIGCONT))
    timer.start()
    bed.cleanup.callback(timer.cancel)


@step
def downgrade(bed: Testbed, name: str) -> None:
    if isinstance(node := bed.daemons[name], daemon.Vipgossip):
        node.programs = earlier.programs()


@step
def upgrade(bed: Testbed, name: str) -> None:
    if isinstance(node := bed.daemons[name], daemon.Vipgossip):
        node.programs = earlier.programs() if node.label == model.PREVIOUS else paths.BUILD


@step
def install_keepalived(bed: Testbed, name: str) -> None:
    bed.install(name, daemon.Keepalived)


# The service.


@step
def stop_service(bed: Testbed, name: str) -> None:
    bed.loop.call(bed.servers[name].stop())


@step
def break_service(bed: Testbed, names: str) -> None:
    """Makes the service answer with errors, and its health check fail."""
    for host in hosts(bed, names):
        bed.servers[host.name].works = False


@step
def fix_service(bed: Testbed, names: str) -> None:
    for host in hosts(bed, names):
        bed.servers[host.name].works = True


@step
def delay_checks(bed: Testbed, name: str, seconds: float) -> None:
    """Makes the health page answer that late, as under load. Clients are served as before."""
    bed.servers[name].check_takes_s = seconds


@step
def after_check(bed: Testbed, name: str) -> None:
    """Waits for the node's next health check, so that neither product gains by its phase."""
    checked = bed.servers[name].checked
    checked.clear()
    if not checked.wait(5):
        raise TimeoutError(f"{name} ran no health check for 5 s")
    bed.clock = time.monotonic()


@step
def after_heartbeat(bed: Testbed, name: str) -> None:
    """Waits for the node's next heartbeat over IPv4. The phase is worth a second to keepalived."""
    wire.wait_beat(bed.net, name)
    bed.clock = time.monotonic()


@step
def bind_service(bed: Testbed, address: str) -> None:
    """Makes the service listen on one address only; {own} is the address of the host."""
    for host in hosts(bed, "nodes"):
        host.ns.sysctl(net__ipv4__ip_nonlocal_bind=1)
        bed.servers[host.name].address = address.format(own=host.v4)


@step
def fail_slow_check_once(bed: Testbed, name: str) -> None:
    """Waits for the node's next slow check, which fails."""
    bed.servers[name].fails_slow_check = True
    deadline = time.monotonic() + model.SLOW_CHECK_S + 5
    while bed.servers[name].fails_slow_check:
        if time.monotonic() > deadline:
            raise TimeoutError(f"{name} did not run its slow check")
        time.sleep(0.01)
    bed.clock = time.monotonic()


@step
def restart_on_every_address(bed: Testbed, name: str) -> None:
    """Breaks the service unless it can bind each IPv4 address of the host, as dnsmasq has to."""
    host, server = bed.net.hosts[name], bed.servers[name]
    try:
        for link in host.ns.json("-4", "addr"):
            for address in link.get("addr_info", []):
                server.bind(address["local"], 53, socket.SOCK_DGRAM).close()
    except OSError:
        server.works = False


@step
def add_backend(bed: Testbed) -> None:
    """Adds the backend, 10.77.0.60, which runs the service too."""
    bed.net.add_host(model.BACKEND, 60)
    bed.add_server(model.BACKEND)
    bed.loop.call(bed.servers[model.BACKEND].start())


@step
def connect_from_vip(bed: Testbed) -> None:
    """Makes the service connect from the VIP to the backend for each request over TCP."""
    for host in hosts(bed, "nodes"):
        host.ns.sysctl(net__ipv4__ip_nonlocal_bind=1)
        bed.servers[host.name].backend = (bed.situation.vip, bed.net.hosts[model.BACKEND].v4)


@step
def end_container(bed: Testbed, name: str) -> None:
    bed.loop.call(bed.servers[name].stop())
    bed.containers[name].end()


@step
def start_container(bed: Testbed, name: str) -> None:
    bed.loop.call(bed.servers[name].start())
    bed.containers[name] = bed.containers[name].engine.tenant("web", bed.situation.vip)


@step
def signal_container(bed: Testbed, name: str) -> None:
    """Sends the stop signal. The container serves until it ends."""
    bed.containers[name].kill(signal.SIGTERM)


# The host.


@step
def power_off(bed: Testbed, name: str) -> None:
    bed.net.isolate(name)
    bed.daemons[name].kill()
    network.kill(bed.net.hosts[name].pids())
    bed.loop.call(bed.servers[name].stop())


@step
def boot(bed: Testbed, name: str) -> None:
    """Brings a host back with a new network stack, and with its former MAC address and files."""
    old = bed.net.hosts[name]
    bed.net.switch.ip(f"link del {name}")
    bed.net.isolated.discard(name)
    old.ns.remove()
    new = bed.net.add_host(name, int(name[1:]))
    new.ns.ip(f"link set eth0 address {old.mac}")
    new.mac = old.mac
    bed.add_server(name)
    bed.loop.call(bed.servers[name].start())
    bed.install(name, type(bed.daemons[name]))
    bed.daemons[name].start()


@step
def ip(bed: Testbed, names: str, *lines: str) -> None:
    """Runs lines of ip(8), in which {own} is the address of the host."""
    for host in hosts(bed, names):
        host.ns.ip(*(line.format(own=host.v4) for line in lines))


@step
def sysctl(bed: Testbed, names: str, **values: int) -> None:
    for host in hosts(bed, names):
        host.ns.sysctl(**values)


@step
def nft(bed: Testbed, names: str, text: str) -> None:
    """Runs nft(8), with $own as the address of the host."""
    for host in hosts(bed, names):
        host.ns.run("nft", "-f", "-", stdin=f"define own = {host.v4}\n{text}\n")


# The network.


@step
def limit_arp(bed: Testbed, packets: int) -> None:
    """Makes the switch shut a port that sends more in a second."""
    bed.observers.counter.limit = packets


@step
def change_mac(bed: Testbed, name: str) -> None:
    """Gives the host another MAC address, which it does not announce."""
    host = bed.net.hosts[name]
    host.mac = "02:00:00:00:77:01"
    host.ns.ip(f"link set eth0 address {host.mac}")


@step
def knows_router(bed: Testbed, names: str) -> None:
    for host in hosts(bed, names):
        host.ns.run("ping", "-c1", "-W5", router.V4)


@step
def switch_drops(bed: Testbed, match: str) -> None:
    """Drops frames that match in the switch, whose ports have the names of their hosts."""
    bed.net.rules.append(f"{match} drop")
    bed.net.apply()


@step
def switch_rewrites(bed: Testbed, rule: str) -> None:
    bed.net.rules.append(rule)
    bed.net.apply()


@step
def switch_forgets(bed: Testbed) -> None:
    """Removes the most recent rule of the switch."""
    bed.net.rules.pop()
    bed.net.apply()


@step
def pause_reception(bed: Testbed, name: str, seconds: float) -> None:
    """Drops all frames to the host for so long. The kernel ends the pause, so it is exact."""
    bed.net.switch.run("nft", "-f", "-", stdin=f"""
        add table bridge pause
        add set bridge pause ports {{ type ifname; flags timeout; }}
        add chain bridge pause forward {{ type filter hook forward priority 0; }}
        add rule bridge pause forward oifname @ports drop
        add element bridge pause ports {{ "{name}" timeout {round(1000 * seconds)}ms }}\n""")


@step
def carrier(bed: Testbed, ports: str, is_up: bool) -> None:
    bed.net.switch.ip(*(f"link set {port} {'up' if is_up else 'down'}" for port in ports.split()))


@step
def forwarding(bed: Testbed, port: str, is_on: bool) -> None:
    """Blocks or unblocks a switch port. The host keeps its carrier."""
    bed.net.set_port(port, "3" if is_on else "0")


@step
def answers_arp_first(bed: Testbed, name: str) -> None:
    """Makes the switch flood to this host first: a Linux bridge begins with its newest port."""
    bed.net.switch.ip(f"link set {name} nomaster", f"link set {name} master br0")


@step
def route_to_announcer(bed: Testbed) -> None:
    """Acts as a routing daemon: routes the client to the first node that has the address."""
    vip, ended = bed.situation.vip, threading.Event()

    def follow() -> None:
        current = None
        while not ended.wait(0.05):
            announcing = [host.name for host in hosts(bed, "nodes")
                          if host.ns.run("ip", "-o", "addr", "show", "to", vip)]
            if announcing and current != announcing[0]:
                current = announcing[0]
                bed.net.hosts["client"].ns.ip(
                    f"route replace {vip} via {bed.net.hosts[current].v4}")

    thread = threading.Thread(target=follow, daemon=True)
    thread.start()
    bed.cleanup.callback(thread.join)
    bed.cleanup.callback(ended.set)


# The clients.


def forget_arp() -> model.Step:
    """Makes the client resolve the VIP again, as a client does that has just appeared."""
    return ip("client", "neigh flush all")


@step
def idle(bed: Testbed, seconds: float) -> None:
    """Makes the pooled clients send nothing for so long."""
    for group in bed.groups:
        group.idle_until = time.monotonic() + seconds


@step
def add_clients(bed: Testbed, spec: model.Clients) -> None:
    bed.add_clients(spec)


@step
def register(bed: Testbed, name: str) -> None:
    """Publishes "the address of eth0" as that of the node, and adds clients that use it."""
    with bed.net.hosts[name].ns.inside(), socket.socket(type=socket.SOCK_DGRAM) as any_socket:
        reply = fcntl.ioctl(any_socket, SIOCGIFADDR, struct.pack("256s", b"eth0"))
    bed.add_clients(model.Clients(f"to {name}'s published address", only_from=name,
                                  address=socket.inet_ntoa(reply[20:24])))
