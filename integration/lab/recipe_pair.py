# SPDX-License-Identifier: MIT
"""Two hosts that run a recipe, the steps of their migration, and their faults."""
import re
import time

from lab import cluster as lab_cluster
from lab import import_advice, network, recipes, server_host

# Enough for a preempt_delay that import advises.
RETURN_SECONDS = 90


class Pair:
    """Starts with keepalived on both hosts, and a client that n1 serves."""

    def __init__(self, cluster: lab_cluster.Cluster, recipe: recipes.Recipe) -> None:
        self.cluster, self.recipe = cluster, recipe
        self.uses_keepalived = True
        self.hosts = [self.boot(name) for name in cluster.nodes]
        self.preferred, self.standby = self.hosts
        for host in self.hosts:
            host.shell("systemctl enable --now keepalived")
            cluster.wait_holder("n1", seconds=RETURN_SECONDS)
        time.sleep(recipe.startup_seconds)  # keepalived on n2 is no standby before then
        self.client = recipe.client(cluster.net.hosts[network.CLIENT].ns, lab_cluster.VIP)
        cluster.closers.append(self.client.close)
        self.settle()

    def boot(self, name: str) -> server_host.ServerHost:
        host = server_host.ServerHost(self.cluster.net, name)
        self.cluster.closers += [host.close, host.print_journal]
        self.recipe.install(host)
        host.put("/root/cluster.key", self.cluster.key, 0o600)
        host.boot()
        host.shell(f"systemctl {'start' if self.recipe.stays_away else 'enable --now'} "
                   f"{self.recipe.unit}")
        return host

    def wait_served(self, name: str, requests: int = 20) -> None:
        """Waits until that host alone has the VIP, and the client has had so many replies."""
        self.cluster.wait_holder(name, seconds=RETURN_SECONDS)
        since = time.monotonic()
        self.cluster.wait_until(lambda: len(self.client.replies(since)) >= requests,
                                f"{name} serves the client")

    def settle(self) -> None:
        """Waits until n1 serves, and n2 has a copy of the data."""
        self.wait_served("n1")
        if self.recipe.has_data:
            self.cluster.wait_until(
                lambda: "master_link_status:up" in self.standby.shell("redis-cli info replication"),
                "n2 replicates")
            self.wait_served("n1")

    # The migration, as in docs/KEEPALIVED.md.

    def prepare(self, edits: bool) -> None:
        for host in self.hosts:
            printed = import_advice.convert(host)
            print(printed)
            if edits:
                import_advice.Operator(host, printed, self.recipe.has_data).follow()
            host.shell("vipgossip migrate prepare </root/cluster.key")
        self.uses_keepalived = False
        self.settle()

    def finish(self) -> None:
        for host in self.hosts:
            host.shell("vipgossip migrate finish")
        self.settle()

    def roll_back(self) -> None:
        self.standby.shell("vipgossip migrate back")
        printed = self.preferred.shell("vipgossip migrate back")
        (command,) = re.findall(r"run '(.*)' on each", printed)
        for host in self.hosts:
            host.shell(command)
        self.uses_keepalived = True
        self.settle()

    # Faults and their repair, on n1 unless another host is given.

    def kill_service(self, host: server_host.ServerHost | None = None) -> None:
        (host or self.preferred).shell(f"systemctl kill --signal=KILL {self.recipe.unit}")

    def break_service(self, host: server_host.ServerHost | None = None) -> None:
        """Kills the service. Neither systemd nor a check can start it until repair_service()."""
        (host or self.preferred).shell(f"chmod a-x {self.recipe.program}")
        self.kill_service(host)

    def repair_service(self, host: server_host.ServerHost | None = None) -> None:
        host = host or self.preferred
        host.shell(f"chmod a+x {self.recipe.program} && systemctl reset-failed && "
                   f"systemctl start {self.recipe.unit}")
        if self.uses_keepalived and not self.recipe.stays_away:
            host.shell("systemctl start keepalived")

    def wait_started(self, host: server_host.ServerHost) -> None:
        daemon = "keepalived" if self.uses_keepalived else "vipgossipd"
        self.cluster.wait_until(lambda: host.run(
            "show", "-P", "ExecMainStartTimestamp", daemon).strip(), f"the boot starts {daemon}")

    def power_on(self) -> None:
        self.preferred.power_on()
        self.wait_started(self.preferred)
        if self.recipe.stays_away:
            time.sleep(2 * recipes.CHECK_SECONDS)  # the check finds no service
            self.repair_service()
