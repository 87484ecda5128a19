# SPDX-License-Identifier: MIT
"""The description of a situation, and the result of running it with one product."""
import dataclasses
from typing import Any, Callable, Sequence

VIP = "10.77.0.100"
PORT = 9000
WEBHOOK_PORT = 9100
HEALTH_URL = "http://127.0.0.1:8080/"
BACKEND = "app"  # a host behind the nodes; where they only route, it answers from start to end
SLOW_CHECK_URL = HEALTH_URL + "slow"
SLOW_CHECK_S = 10
VIRTUAL_MAC = "00:00:5e:00:01:33"  # what keepalived derives from router id 51
# The kinds of client. Each runs on every host that a situation names.
KINDS = ("UDP", "new TCP", "pooled TCP")
# The products with which this tree can be compared.
KEEPALIVED = "keepalived"
PREVIOUS = "previous"  # the release in integration/earlier-version

Step = Callable[[Any], None]  # acts on the testbed; steps.py has the precise type


@dataclasses.dataclass(frozen=True)
class Clients:
    """One client of each kind, on one host and with one destination."""

    label: str = ""
    host: str = "client"
    address: str | None = None  # default: the VIP
    port: int = PORT
    only_from: str | None = None  # a reply from another node counts as a failure
    subscribes: bool = False  # the pooled client only reads what the server pushes
    stale: bool = False  # the pooled client begins with a connection that no server knows
    uploads: int = 0  # bytes that the pooled client adds to each request


@dataclasses.dataclass(frozen=True)
class Situation:
    """Nodes n1..nN serve a VIP, and n1 holds it. Then the story happens."""

    name: str
    summary: str
    story: Sequence[Step]
    ends_on: str | None  # the node that must serve at the end; None if any may
    setup: Sequence[Step] = ()  # runs before the daemons start
    clients: Sequence[Clients] = ()  # in addition to those on the host "client"
    nodes: int = 2
    network: str | None = None  # names from lab/profiles; the run then has `effects`
    expected_harm: str | None = None  # a regular expression for the harm that the story causes
    address: str = VIP  # may have a prefix length
    interface: str | None = None
    port: int = PORT  # to which the clients connect
    route: str | None = None  # follows the VIP
    route_address: str | None = None  # the route follows this second VIP of the group instead
    virtual_mac: bool = False
    slow_check: bool = False  # a second check, with a small weight, runs every SLOW_CHECK_S
    check_weight: int | None = None  # None: no health check; 0: a check without a weight
    preempts: bool = True
    preempt_delay_s: int = 0
    heartbeat_cable: bool = False  # n1 and n2 send heartbeats on a cable of their own
    second_path: bool = False  # vipgossip uses such a cable and the VIP's link; VRRP only the link
    follows: bool = False  # a systemd unit follows the VIP
    pool: bool = False  # the VIP is a pool address; the service is a container on every node
    baselines: Sequence[str] = (KEEPALIVED,)  # vipgossip must serve no worse than any of them
    needs_previous: bool = False  # the previous release is a baseline, or a step installs it
    # Settings of vipgossip, only where the situation is about them.
    settings: dict[str, Any] = dataclasses.field(default_factory=dict)

    @property
    def vip(self) -> str:
        return self.address.partition("/")[0]


@dataclasses.dataclass
class Score:
    """How one client was served during the story."""

    outage_s: float = 0.0
    broken: int = 0  # established connections that were reset or closed
    served_by: str | None = None  # at the end; None if the client was not served then


@dataclasses.dataclass
class Effects:
    """What a run did to others than the clients."""

    arp_peak: int  # the most ARP packets that a node sent in a second
    harm: list[str]  # to the switch, the router and other hosts
    events: list[str]  # that the webhook posted


@dataclasses.dataclass
class Result:
    """One run of a situation with one product."""

    # By label of the clients, then by kind.
    scores: dict[str, dict[str, Score]] = dataclasses.field(default_factory=dict)
    effects: Effects | None = None
    error: str | None = None  # why the run did not finish
    logs: str = ""
