# SPDX-License-Identifier: MIT
"""The hosts and the web site on which the pages of docs/howto are tried."""
import pathlib
from typing import Any, Callable, Iterable

from lab import daemon, network, pages
from lab.cluster import Cluster

VIP, REPLICA, CLIENT = "192.168.4.3", "192.168.4.4", "192.168.4.200"
ADDRESSES = {"n1": "192.168.4.1", "n2": "192.168.4.2", network.CLIENT: CLIENT}
NODES = ("n1", "n2")
PATIENCE = 120
# A site behind Traefik, which replies with the client's address as Traefik passes it on.
SITE = r"""mkdir -p site/bin site/www/cgi-bin; cp /bin/busybox site/bin
printf '%s\n' '#!/bin/busybox sh' 'printf "\r\n$HTTP_X_REAL_IP"' >site/www/cgi-bin/index.cgi
chmod +x site/www/cgi-bin/index.cgi; tar -C site -c . | docker import - localhost:0/site"""
DEPLOY_SITE = """docker service create -q --no-resolve-image --name site --network proxy_default \
    --endpoint-mode dnsrr --no-healthcheck -l traefik.enable=true \
    -l 'traefik.http.routers.site.rule=Host(`www.example.org`)' \
    -l traefik.http.services.site.loadbalancer.server.port=80 \
    localhost:0/site /bin/busybox httpd -f -h /www"""


class Program(daemon.Daemon):
    def __init__(self, host: network.Host, directory: pathlib.Path,
                 words: Iterable[object]) -> None:
        super().__init__(host, directory)
        self.words = [str(word) for word in words]

    def command(self) -> list[str]:
        return self.words


class Site:
    """Two hosts and a client in the network of the pages."""

    def __init__(self, cluster: Cluster, page: str) -> None:
        self.cluster, self.page = cluster, f"docs/howto/{page}.md"
        self.hosts = cluster.net.hosts
        self.client = self.hosts[network.CLIENT]
        self.programs = 0
        for name, address in ADDRESSES.items():
            self.hosts[name].ns.ip("address flush dev eth0 scope global",
                                   f"address add {address}/24 dev eth0")

    def block(self, start: str) -> str:
        return pages.block(self.page, start).replace("192.168.4.100", VIP)

    def spawn(self, name: str, *words: object) -> Program:
        self.programs += 1
        program = Program(self.hosts[name], self.cluster.directory / f"{self.programs}", words)
        self.cluster.closers.append(lambda: (print(program.log_text()[-1500:]), program.close()))
        return program.start()

    def start(self, more: str = "") -> None:
        """vipgossipd with the page's file, in which only the paths are the test's."""
        for name, node in self.cluster.nodes.items():
            node.write_config({})
            with node.file.open("a") as file:
                file.write(self.block("# /etc/vipgossip/vipgossip.conf")
                           .replace('"/etc/vipgossip/', f'"{node.directory}/') + more)
            node.start("-n", name)

    def wait(self, predicate: Callable[[], Any], what: str) -> Any:
        return self.cluster.wait_until(predicate, what, PATIENCE)

    def wait_status(self, code: str, *names: str) -> None:
        def all_say_so() -> bool:
            views = [self.cluster[name].status() for name in names or NODES]
            return all(view and len(view["nodes"]) == 2 and view["status"] == code
                       and all(vip["holder"] or code == "critical" for vip in view["vips"])
                       for view in views)
        self.wait(all_say_so, f"status is {code}")

    def roles(self) -> list[str]:
        """The holder and the other host, once all is well."""
        self.wait_status("ok")
        self.wait(lambda: len(self.cluster.holders(VIP)) == 1, "one holder")
        return sorted(NODES, key=lambda name: name not in self.cluster.holders(VIP))

    def ask(self, *command: Any) -> str:
        return self.client.ns.run(*map(str, command), check=False).strip()

    def etcd(self) -> str:
        url = f"http://{CLIENT}:2379"
        self.spawn(network.CLIENT, "etcd", "--data-dir", self.cluster.directory / "etcd",
                   "--listen-client-urls", url, "--advertise-client-urls", url)
        return url
