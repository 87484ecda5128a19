# SPDX-License-Identifier: MIT
"""The doctor warns of exactly those UDP services whose replies a client of the VIP drops."""
import contextlib
import socket

from lab import network, timing
from lab.doctor import assert_line, doctor

VIP = "10.77.0.100"
VIP6 = "fd77::100"
IP_PKTINFO = 8
V6ONLY = (socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 1)
PKTINFO = (socket.IPPROTO_IP, IP_PKTINFO, 1)
PKTINFO6 = (socket.IPPROTO_IPV6, socket.IPV6_RECVPKTINFO, 1)
# Port: the address that a client uses, the addresses that the service binds, its options.
SERVICES = {
    5001: (VIP, ["0.0.0.0"], []),
    5002: (VIP, ["0.0.0.0"], [PKTINFO]),
    5003: (VIP, [VIP], []),
    5004: (VIP, ["0.0.0.0", VIP], []),
    5005: (VIP, ["::"], []),
    5006: (VIP, ["::"], [PKTINFO6]),
    5007: (VIP6, ["::"], [V6ONLY]),
    5008: (VIP6, ["::"], [V6ONLY, PKTINFO6]),
}


def udp(stack, host, address, options=()):
    with host.ns.inside():
        made = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET,
                             socket.SOCK_DGRAM)
    made.settimeout(5)
    for option in ((socket.SOL_SOCKET, socket.SO_REUSEADDR, 1), *options):
        made.setsockopt(*option)
    return stack.enter_context(made)


def listen(stack, host, port):
    """The socket that receives the requests to the VIP."""
    _, addresses, options = SERVICES[port]
    for address in addresses:
        server = udp(stack, host, address, options)
        server.bind((address, port))
    return server


def reply_source(client, server, target):
    client.sendto(b"request", target)
    _, destination, _, peer = server.recvmsg(99, 99)
    server.sendmsg([b"reply"], destination, 0, peer)
    return client.recvfrom(99)[1][0]


def warned(node):
    line = doctor(node)["udp_source"]
    assert_line(line, "warn", "python", "including the VIP")
    return {port for port in (*SERVICES, 68, 50000) if f"port {port} " in line["detail"]}


@timing.sensitive()
def test_doctor_names_the_services_that_reply_from_another_address(make_cluster):
    cluster = make_cluster(2, vip={"web": {"address": [VIP, VIP6]}})
    hosts = cluster.net.hosts
    hosts["n2"].ns.sysctl(net__ipv4__ip_nonlocal_bind=1)
    cluster.start()
    cluster.settle("n1")
    wrong = set()
    with contextlib.ExitStack() as stack:
        for port, (target, _, _) in SERVICES.items():
            listen(stack, hosts["n2"], port)
            client = udp(stack, hosts[network.CLIENT], target)
            if reply_source(client, listen(stack, hosts["n1"], port), (target, port)) != target:
                wrong.add(port)
        for port in (68, 50000):  # clients
            udp(stack, hosts["n1"], "0.0.0.0").bind(("0.0.0.0", port))
        assert wrong == {5001, 5005, 5007}
        assert warned(cluster["n1"]) == warned(cluster["n2"]) == wrong
