# SPDX-License-Identifier: MIT
"""Situations beside keepalived. In each, n1 holds the VIP and serves all clients at first."""
import dataclasses

from lab import config
from versus.model import BACKEND, HEALTH_URL, PORT, VIP, Clients, Situation, Step
from versus.steps import (
    add_backend, add_clients, after_check, after_heartbeat, answers_arp_first, bind_service, boot,
    break_service, carrier, connect_from_vip, delay_checks, downgrade, drain, edit,
    fail_slow_check_once, fix_service, forget_arp, forwarding, freeze, idle, install_keepalived, ip,
    kill, nft, pause_reception, power_off, register, reload, restart_drained,
    restart_on_every_address, route_to_announcer, start, stop, stop_service, switch_drops,
    switch_forgets, switch_rewrites, sysctl, undrain, upgrade, wait)

# After a failover by keepalived, TCP's backoff delays the pooled client's reset for up to 7 s.
RECOVERY = wait(8)
SWITCHOVER = [drain("n1"), wait(5)]
# With either product, NAT breaks a connection if the move falls between a request and its reply.
QUIET_SWITCHOVER = [idle(1), wait(0.3), *SWITCHOVER]
POWER_CUT = [power_off("n1"), RECOVERY]
ON_N1 = Clients("on n1", host="n1")
# These clients are scored apart, so that a fast failover cannot make up for a needless move later.
LATER_CLIENTS = add_clients(Clients("after the failover"))
NO_ARP_FOR_OTHER_INTERFACES = sysctl("nodes", net__ipv4__conf__all__arp_ignore=1,
                                     net__ipv4__conf__all__arp_announce=2)
QUORUM = {"vip": {"web": {"mode": "quorum"}}}
KEEPS = {"vip": {"web": {"keep_connections": "10m"}}}
APP = "10.77.0.60"
CLIENT = "10.77.0.200"
BETWEEN_NODES = 'iifname != "client" oifname != "client" meta protocol ip'
HEARTBEATS = "udp dport 7112 accept; meta l4proto { vrrp, igmp } accept"


def chain(hook: str, rules: str, kind: str = "filter", priority: str = "filter") -> str:
    """Returns an administrator's own nftables table with one chain."""
    return (f"table ip admin {{ chain {hook}_{priority} {{ "
            f"type {kind} hook {hook} priority {priority}; {rules}; }}; }}\n")


STATEFUL_INPUT = chain("input", f"""policy drop; iif lo accept; ct state established,related accept
    ct state invalid drop; {HEARTBEATS}; th dport {PORT} accept""")
STATEFUL_OUTPUT = chain("output", f"""policy drop; oif lo accept; {HEARTBEATS}
    ct state established,related accept""")
SYNPROXY = chain("prerouting", f"tcp dport {PORT} tcp flags syn notrack", priority="raw") + chain(
    "input", f"tcp dport {PORT} ct state invalid,untracked synproxy mss 1460 wscale 7 timestamp "
             "sack-perm; ct state invalid drop")
NOTRACK = (chain("prerouting", f"th dport {PORT} notrack", priority="raw")
           + chain("output", f"th sport {PORT} notrack", priority="raw"))


def forwarded_port(port: int, source: str | None = None) -> list[Step]:
    """Returns the setup of NAT routers that forward a port of the VIP to the backend. Its replies
    return by SNAT to `source`, or else because the VIP is its gateway."""
    snat = f"ct status dnat snat to {source}" if source else "accept"
    return [add_backend(), ip(BACKEND, f"route add {CLIENT} via {VIP}"),
            sysctl("nodes", net__ipv4__ip_forward=1, net__ipv4__conf__all__send_redirects=0,
                   net__ipv4__conf__eth0__send_redirects=0),
            nft("nodes", chain("prerouting", f"ip daddr {VIP} meta l4proto {{ tcp, udp }} "
                               f"th dport {port} dnat to {APP}:{PORT}", "nat", "dstnat")
                + chain("postrouting", snat, "nat", "srcnat"))]


PLANNED_MOVES = [
    Situation("switchover", "The holder is drained, and later undrained.",
              [drain("n1"), wait(3), undrain("n1"), RECOVERY], "n1"),
    Situation("switchover-ipv6", "The holder of an IPv6 VIP is drained.",
              SWITCHOVER, "n2", address="fd77::100"),
    Situation("two-switchovers", "Two of three nodes are drained, one after the other.",
              [drain("n1"), wait(3), drain("n2"), wait(5)], "n3", nodes=3),
    Situation("clean-stop", "The holder's daemon is stopped.", [stop("n1"), wait(5)], "n2"),
    Situation("slow-successor", "The holder's daemon is stopped while the standby stalls briefly.",
              [freeze("n2", 0.2), stop("n1"), wait(5)], "n2"),
    Situation("upgrade", "Both daemons are restarted, the standby first.",
              [stop("n2"), start("n2"), wait(4), stop("n1"), start("n1"), RECOVERY], "n1"),
    Situation("downgrade", "The holder gets the previous release. Then the other node dies.",
              [stop("n1"), downgrade("n1"), start("n1"), wait(6), power_off("n2"), forget_arp(),
               wait(5)], "n1", needs_previous=True),
    Situation("back-to-keepalived", "Both daemons are stopped and keepalived is started.",
              [stop("n1"), wait(1), stop("n2"), install_keepalived("n1"), start("n1"), wait(10),
               forget_arp(), wait(3)], "n1"),
    Situation("stopped-host-goes-away", "The holder's daemon is stopped, then its host is off.",
              [stop("n1"), wait(1), power_off("n1"), RECOVERY], "n2"),
    Situation("clients-on-stopped-node", "Programs on a node in maintenance use the VIP.",
              [stop("n1"), wait(1), stop_service("n1"), add_clients(ON_N1), wait(5)], "n2"),
    Situation("firewall-reload-on-stopped-node", "A node in maintenance flushes its ruleset.",
              [stop("n1"), wait(1), stop_service("n1"), wait(5), nft("n1", "flush ruleset"),
               forget_arp(), wait(4)], "n2", setup=[answers_arp_first("n1")]),
    Situation("routed-vip", "The VIP is on lo and is routed. The drained node's service fails.",
              [drain("n1"), wait(3), break_service("n1"), wait(4)], "n2",
              address="10.99.0.1", interface="lo", setup=[route_to_announcer()]),
    Situation("route-follows-vip", "The drained node loses its only route to the client.",
              SWITCHOVER, "n2", address="10.88.0.10/28", interface="eth0",
              route="10.89.0.0/24 via 10.88.0.1",
              setup=[sysctl("client", net__ipv4__conf__all__arp_announce=2),
                     ip("client", "addr add 10.88.0.1/28 dev eth0", "addr add 10.89.0.1 dev lo",
                        "route add 10.88.0.10 dev eth0 src 10.89.0.1")]),
    Situation("published-port", "Switchover of a port that DNAT publishes, as Docker does.",
              SWITCHOVER, "n2", port=80, setup=[nft("nodes", chain(
                  "prerouting", f"ip daddr {VIP} meta l4proto {{ tcp, udp }} th dport 80 "
                  f"dnat to $own:{PORT}", "nat", "dstnat"))]),
    Situation("switch-rewrites-dscp", "Switchover behind QoS. Then a stale connection wakes up.",
              [drain("n1"), wait(2), add_clients(Clients("stale connection", stale=True)),
               wait(5)], "n2",
              setup=[switch_drops("meta l4proto tcp limit rate over 3000/second burst 500 packets"),
                     switch_rewrites("ip dscp set 0")]),
    Situation("port-security", "Switchover where a port may send only from its own addresses.",
              SWITCHOVER, "n2", setup=[
                  switch_drops(f'iifname "n{i}" ip saddr != {{ 10.77.0.{i}, {VIP} }}')
                  for i in (1, 2)]),
    Situation("output-firewall", "Switchover on hosts that drop unknown outgoing packets.",
              SWITCHOVER, "n2", setup=[nft("nodes", STATEFUL_OUTPUT)]),
    Situation("synproxy", "Switchover behind SYNPROXY.", SWITCHOVER, "n2",
              setup=[nft("nodes", SYNPROXY),
                     sysctl("nodes", net__netfilter__nf_conntrack_tcp_loose=0)]),
    Situation("notrack", "Switchover of a port that is exempt from connection tracking.",
              SWITCHOVER, "n2", setup=[nft("nodes", NOTRACK)]),
]

# Services and hosts that do not tolerate a former holder that keeps serving.
ONE_SERVER = [
    Situation("subscriber-after-preemption", "The preferred node returns, and gets all messages.",
              [stop("n1"), wait(2), start("n1"), wait(6), break_service("n2"), wait(4)], "n1"),
    Situation("stopped-daemon-then-backend", "The daemon is stopped, and then the application.",
              [stop("n1"), wait(1), break_service("n1"), wait(5)], "n2", check_weight=0),
    Situation("restart-on-stopped-node", "A service that binds every address is restarted.",
              [stop("n1"), wait(1), restart_on_every_address("n1"), wait(4)], "n2",
              clients=[Clients("to n1's own address", address="10.77.0.1", only_from="n1")]),
    Situation("idle-over-failed-check", "The VIP leaves and returns while a session is idle.",
              [idle(11), after_check("n1"), break_service("n1"), wait(4), fix_service("n1"),
               wait(9)], "n1", check_weight=0),
    Situation("idle-over-restart", "The holder's daemon restarts while sessions are idle.",
              [idle(8), wait(0.2), stop("n1"), wait(1), start("n1"), wait(9)], "n1",
              clients=[Clients("on n2", host="n2")]),
    Situation("nat-router-goes-away", "A NAT router is drained, and then switched off.",
              [drain("n1"), wait(2), power_off("n1"), wait(4)], BACKEND,
              setup=forwarded_port(PORT)),
    Situation("nat-router-check-fails", "The check of a NAT router fails.",
              [after_check("n1"), break_service("n1"), wait(7)], BACKEND, check_weight=0,
              setup=forwarded_port(PORT)),
    Situation("nat-to-another-port", "Switchover of a port that has another number inside.",
              QUIET_SWITCHOVER, BACKEND, port=80, setup=forwarded_port(80)),
    Situation("nat-from-the-vip", "Switchover of a forwarded port with SNAT to the VIP.",
              QUIET_SWITCHOVER, BACKEND, setup=forwarded_port(PORT, VIP)),
    Situation("nat-outgoing", "Switchover of a gateway that hides its clients behind the VIP.",
              QUIET_SWITCHOVER, BACKEND, clients=[Clients("through the gateway", address=APP)],
              setup=[*forwarded_port(PORT), ip("client", f"route add {APP} via {VIP}"),
                     nft("nodes", chain("postrouting", f"ip daddr {APP} snat to {VIP}", "nat",
                                        "srcnat"))]),
    Situation("route-follows-another-vip", "The route to the client leaves with a second VIP.",
              SWITCHOVER, "n2", route="10.89.0.0/24 via " + CLIENT, route_address="10.77.0.101",
              setup=[sysctl("client", net__ipv4__conf__all__arp_announce=2),
                     ip("client", "addr add 10.89.0.1 dev lo",
                        f"route add {VIP} dev eth0 src 10.89.0.1")]),
    Situation("earlier-routing-rule", "Switchover beside a VPN's routing rule, without ping.",
              SWITCHOVER, "n2",
              setup=[ip("nodes", "rule add to 10.77.0.0/16 priority 2500 lookup main"),
                     nft("nodes", chain("input", "icmp type echo-request drop"))]),
    Situation("smaller-mtu", "Switchover to a node with a smaller MTU, during uploads.",
              SWITCHOVER, "n2", clients=[Clients("uploads", uploads=3000)],
              setup=[ip("n2", "link set eth0 mtu 1400"),
                     ip("client", "link set eth0 gso_max_segs 1")]),
    Situation("proxy-connects-from-vip", "The service connects from the VIP to its backend.",
              SWITCHOVER, "n2", setup=[add_backend(), connect_from_vip()]),
    Situation("neighbour-misses-the-move", "The client ignores gratuitous ARP in a switchover.",
              [drain("n1"), wait(12)], "n2",
              setup=[sysctl("client", net__ipv4__conf__all__drop_gratuitous_arp=1,
                            net__ipv4__neigh__eth0__base_reachable_time_ms=2000,
                            net__ipv4__neigh__eth0__delay_first_probe_time=2)]),
    Situation("keeps-over-upgrade", "With keep_connections, both daemons are restarted.",
              [stop("n2"), start("n2"), wait(4), stop("n1"), start("n1"), RECOVERY], "n1",
              settings=KEEPS),
    Situation("keeps-stopped-host-goes-away", "With keep_connections, a stopped host goes off.",
              [stop("n1"), wait(1), power_off("n1"), RECOVERY], "n2", settings=KEEPS),
    *(Situation(f"previous-{role}",
                f"A drain, its end and a stop. The {role} runs the previous release.",
                [drain("n1"), wait(3), undrain("n1"), wait(6), stop("n1"), wait(4)], "n2",
                setup=[downgrade(name)], needs_previous=True)
      for role, name in (("holder", "n1"), ("standby", "n2"))),
    Situation("upgrade-from-previous", "Both daemons are upgraded, the holder first.",
              [stop("n1"), upgrade("n1"), start("n1"), wait(6), stop("n2"), upgrade("n2"),
               start("n2"), wait(4)], "n1",
              setup=[downgrade("n1"), downgrade("n2")], needs_previous=True),
]

HEALTH_CHECKS = [
    Situation("check-fails", "The holder's database is demoted, and answers with errors.",
              [after_check("n1"), break_service("n1"), wait(5), add_clients(ON_N1), wait(4)], "n2",
              check_weight=0),
    Situation("weighted-check-fails", "The holder's backend fails, which lowers its priority.",
              [after_check("n1"), break_service("n1"), wait(12)], "n2", check_weight=-150),
    Situation("check-fails-after-move", "The holder is drained. Then its service fails.",
              [drain("n1"), wait(2), break_service("n1"), wait(7)], "n2", check_weight=0),
    Situation("shared-backend-fails", "A backend fails for all nodes. The holder notices first.",
              [after_check("n2"), break_service("nodes"), wait(4.5), after_check("n2"),
               fix_service("nodes"), wait(6)], "n1", check_weight=-150),
    Situation("slow-check-on-standby", "A slow check fails once on the standby. The holder fails.",
              [fail_slow_check_once("n2"), after_check("n1"), break_service("n1"), wait(7)], "n2",
              check_weight=0, slow_check=True),
    Situation("busy-holder", "Load makes the holder's check take 0.7 s.",
              [delay_checks("n1", 0.7), wait(8)], "n1", check_weight=0),
    Situation("crash-loop-with-delay", "The preferred node's service keeps failing and recovering.",
              [wait(6), after_check("n1"), break_service("n1"), wait(5), LATER_CLIENTS,
               *[fix_service("n1"), wait(3.5), break_service("n1"), wait(4.5)] * 2], "n2",
              check_weight=0, preempt_delay_s=8),
    Situation("reload-edits-failing-check", "A broken node with another VIP gets a new check URL.",
              [after_check("n1"), break_service("n1"), wait(5), LATER_CLIENTS,
               edit("n1", check={"health": {"http": HEALTH_URL + "new"}}), reload("n1"), wait(6)],
              "n2", check_weight=0, settings={"vip": {"other": {"address": "10.77.0.101"}},
                                              "check": {"health": {"vip": "web"}}}),
]

ELECTIONS = [
    Situation("standby-receives-nothing", "A standby can send but not receive (one fibre).",
              [switch_drops('oifname "n3"'), wait(10)], "n1", nodes=3),
    Situation("standby-firewall", "A standby drops all IP input, and still answers ARP.",
              [nft("n3", chain("input", "policy drop")), wait(10)], "n1", nodes=3),
    Situation("standby-on-wifi", "The standby's reception pauses for 0.6 s, three times.",
              [pause_reception("n2", 0.6), wait(3)] * 3, "n1"),
    Situation("one-way-link", "The holder does not hear the standby. The other way fails for 2 s.",
              [switch_drops('iifname "n2" oifname "n1" meta protocol ip'), wait(4),
               switch_drops('iifname "n1" oifname "n2" meta protocol ip'), wait(2),
               switch_forgets(), wait(6), forget_arp(), wait(3)], "n1"),
    Situation("heartbeat-cable-breaks", "Heartbeats have a cable of their own, which breaks.",
              [forwarding("n1-cable", False), RECOVERY], None, heartbeat_cable=True),
    Situation("one-way-link-dead-standby", "Of 12 nodes, n2 does not hear n3 and dies. n1 stops.",
              [switch_drops('iifname "n3" oifname "n2" meta protocol ip'), wait(12),
               power_off("n2"), wait(1), stop("n1"), wait(1), stop_service("n1"), wait(6)], "n3",
              nodes=12),
    Situation("quorum-shorter-lease", "A shorter interval is reloaded, on the standbys first.",
              [edit("n3", interval="300ms"), reload("n3"), edit("n2", interval="300ms"),
               reload("n2"), wait(6), edit("n1", interval="300ms"), reload("n1"), wait(4)], "n1",
              nodes=3, settings={**QUORUM, "interval": "500ms"}),
    Situation("quorum-longer-lease", "The preferred node restarts with a longer interval.",
              [stop("n1"), wait(2), edit("n1", interval="500ms"), start("n1"), wait(18)], None,
              nodes=3, settings={**QUORUM, "interval": "300ms"}),
    Situation("quorum-service", "A database on shared storage follows the VIP in a switchover.",
              SWITCHOVER, "n2", nodes=3, follows=True, settings=QUORUM),
    Situation("waiting-client", "The holder dies while a client only waits for events.",
              POWER_CUT, "n2", clients=[Clients("subscriber", subscribes=True)],
              settings={"vip": {"web": {"tickle": True}}}),
]

ADDRESSES = [
    Situation("first-address", "The holder publishes the address of eth0, and is drained.",
              [register("n1"), wait(1), *SWITCHOVER], "n2"),
    Situation("port-redirect", "A port is redirected to a service on the node's own address.",
              SWITCHOVER, "n2", port=80,
              clients=[Clients("to n1's port 80", address="10.77.0.1", port=80, only_from="n1")],
              setup=[bind_service("{own}"), nft("nodes", chain(
                  "prerouting", f"meta l4proto {{ tcp, udp }} th dport 80 redirect to :{PORT}",
                  "nat", "dstnat"))]),
    Situation("outgoing-connections", "The holder's own connections to a backend, in a drain.",
              SWITCHOVER, "n2", clients=[Clients("from n1 to n2", "n1", "10.77.0.2")]),
    Situation("vip-on-dummy", "kube-proxy has the VIP on a dummy interface. The holder dies.",
              POWER_CUT, "n2", setup=[NO_ARP_FOR_OTHER_INTERFACES, ip(
                  "nodes", "link add kube-ipvs0 type bridge", f"addr add {VIP} dev kube-ipvs0")]),
    Situation("vip-on-loopback", "The VIP is also on lo, for direct routing. The holder dies.",
              POWER_CUT, "n2",
              setup=[NO_ARP_FOR_OTHER_INTERFACES, ip("nodes", f"addr add {VIP} dev lo")]),
    Situation("service-bound-to-vip", "The service listens only on the VIP. The holder is drained.",
              SWITCHOVER, "n2", setup=[bind_service(VIP)]),
]

OPERATIONS = [
    Situation("power-cut", "The holder loses power.", POWER_CUT, "n2"),
    Situation("holder-reboots", "The holder crashes, and is back after 8 s.",
              [*POWER_CUT, boot("n1"), RECOVERY], "n1"),
    Situation("standby-reboots", "The standby crashes, and is back after 2 s.",
              [power_off("n2"), wait(2), boot("n2"), wait(6)], "n1"),
    Situation("rack-loses-power", "Both hosts lose power. Only the standby comes back.",
              [power_off("n2"), power_off("n1"), wait(1), boot("n2"), wait(13)], "n2"),
    Situation("cable-pulled", "The holder's cable is out for 5 s.",
              [carrier("n1", False), wait(5), carrier("n1", True), RECOVERY], "n1"),
    Situation("switch-reboots", "All nodes lose their carrier for 3 s.",
              [carrier("n1 n2", False), wait(3), carrier("n1 n2", True), wait(12)], "n1"),
    Situation("spanning-tree", "The standby is plugged in again, and its port blocks for 5 s.",
              [carrier("n2", False), switch_drops('iifname "n2"'), switch_drops('oifname "n2"'),
               carrier("n2", True), wait(5), switch_forgets(), switch_forgets(), wait(6)], "n1"),
    Situation("network-restart", "The holder's network manager reapplies its addresses.",
              [ip("n1", "addr flush dev eth0", "addr add {own}/16 dev eth0"), wait(10)], None),
    Situation("out-of-memory", "The holder's daemon is killed, and restarted after 1 s.",
              [kill("n1"), wait(1), start("n1"), wait(9)], "n1"),
    Situation("daemon-swapped-out", "The holder's daemon stalls for 5 s. Its service runs on.",
              [freeze("n1", 5), wait(11)], "n1"),
    Situation("last-node-stalls", "The standby is stopped. The holder's daemon stalls for 6 s.",
              [stop("n2"), wait(1), freeze("n1", 6), wait(9)], "n1"),
    Situation("last-node-stalls-twice", "The standby is dead. The holder's daemon stalls twice.",
              [power_off("n2"), wait(2), freeze("n1", 0.7), wait(0.9), freeze("n1", 0.7), wait(5)],
              "n1"),
    Situation("virtual-mac-after-kill", "The daemon is killed, a router asks, the host dies.",
              [kill("n1"), forget_arp(), wait(0.2), *POWER_CUT], "n2", virtual_mac=True,
              setup=[sysctl("client", net__ipv4__conf__all__drop_gratuitous_arp=1)]),
    Situation("snapshot", "With keep_connections, the holder's VM is paused for 1 s.",
              [forwarding("n1", False), freeze("n1", 1), wait(1), forwarding("n1", True), wait(6)],
              "n1", settings=KEEPS),
    Situation("lossy-link", "One in ten packets between the nodes is lost.",
              [switch_drops(f"{BETWEEN_NODES} numgen random mod 10 0"), wait(10)], "n1"),
    Situation("configuration-run", "Configuration management reloads firewalls and daemons.",
              [nft("nodes", "flush ruleset\n" + STATEFUL_INPUT), reload("n1"), reload("n2"),
               wait(5)], "n1", setup=[nft("nodes", STATEFUL_INPUT)]),
    Situation("firewall-reload-after-move", "Both nodes flush their rulesets after a switchover.",
              [drain("n1"), wait(2), nft("nodes", "flush ruleset"), forget_arp(), wait(6)], "n2",
              setup=[answers_arp_first("n1")]),
    Situation("hardened-hosts", "Switchover with a stateful firewall and strict rp_filter.",
              [drain("n1"), RECOVERY], "n2",
              setup=[nft("nodes", STATEFUL_INPUT),
                     sysctl("nodes", net__ipv4__conf__all__rp_filter=1)]),
    Situation("service-restart", "The holder's service fails for less time than the check allows.",
              [after_check("n1"), break_service("n1"), wait(1.5), fix_service("n1"), wait(5)], "n1",
              check_weight=0),
]


def spread_over(count: int) -> list[Step]:
    """Reloads both nodes with equal priorities, `spread`, and so many further VIPs."""
    settings = {"spread": True, "node": {"n1": {"priority": 100}},
                "vip": {f"more{i}": {"address": f"10.77.0.{110 + i}"} for i in range(count)}}
    return [one for name in ("n1", "n2")
            for one in (edit(name, **settings), reload(name), wait(0.7))]


WHO_CAN_SERVE = [
    Situation("failure-during-delay", "The holder's service fails in the standby's preempt_delay.",
              [after_check("n1"), break_service("n1"), RECOVERY], "n2", check_weight=0,
              preempt_delay_s=60),
    Situation("drain-during-delay", "The holder is drained in the standby's preempt_delay.",
              SWITCHOVER, "n2", preempt_delay_s=60),
    Situation("stall-beside-broken-standby", "The standby's service is down. The holder stalls.",
              [break_service("n2"), wait(5), freeze("n1", 6), wait(9)], "n1", check_weight=0),
    Situation("hung-holder-standby-recovers", "Daemon and service hang. Then the standby recovers.",
              [break_service("n2"), wait(5), freeze("n1", 60), break_service("n1"), wait(1),
               fix_service("n2"), wait(10)], "n2", check_weight=0),
    Situation("quorum-holder-hangs-and-dies", "The holder hangs, then dies. A standby recovers.",
              [break_service("n2 n3"), wait(5), freeze("n1", 60), wait(2), power_off("n1"),
               fix_service("n2"), wait(10)], "n2", nodes=3, check_weight=0, settings=QUORUM),
    Situation("last-holder-runs-keepalived", "The holder goes back to keepalived. n2 starts again.",
              [stop("n2"), stop("n1"), install_keepalived("n1"), start("n1"), wait(6),
               LATER_CLIENTS, start("n2"), wait(8)], "n1"),
    Situation("drain-without-fail-open", "A group without fail_open is drained during a delay.",
              SWITCHOVER, "n2", nodes=3, preempt_delay_s=60, settings={"vip": {
                  "web": {"group": "all", "fail_open": False},
                  "other": {"address": "10.77.0.101", "group": "all", "fail_open": False,
                            "preempt_delay": "60s"}}}),
    Situation("killed-in-mode-quorum", "The holder's daemon and service die; its host stays up.",
              [kill("n1"), break_service("n1"), RECOVERY], "n2", nodes=3, settings=QUORUM),
    Situation("spread-adds-vips", "With spread, five VIPs are added one by one.",
              [one for count in range(6) for one in spread_over(count)], "n1"),
    Situation("idle-over-upgrade", "The holder is drained, restarted and undrained while idle.",
              [idle(10), wait(0.3), drain("n1"), wait(2), restart_drained("n1"), wait(1),
               undrain("n1"), wait(10)], "n1"),
    Situation("client-on-former-holder", "A program on the holder uses the VIP, which moves.",
              [stop("n1"), RECOVERY], "n2", clients=[ON_N1]),
]


def behind_blocked_port(name: str, *story: Step) -> list[Step]:
    """Returns the story, during which the host's port has a carrier but forwards nothing."""
    return [switch_drops(f'iifname "{name}"'), switch_drops(f'oifname "{name}"'), *story,
            switch_forgets(), switch_forgets()]


GATEWAY = ip("nodes", f"route add default via {CLIENT}", "route add default via fd77::200")
PORT_BLOCKS = [after_heartbeat("n1"), forwarding("n1", False), RECOVERY]
N1_IS_SHUT_DOWN = [stop("n1"), wait(1), power_off("n1"), wait(2), LATER_CLIENTS]

BLOCKED_PORTS = [
    Situation("port-blocks", "Heartbeats have two paths. The holder's port stops forwarding.",
              PORT_BLOCKS, "n2", second_path=True, setup=[GATEWAY]),
    Situation("port-blocks-ipv6", "The port of an IPv6 VIP's holder stops forwarding.",
              [forwarding("n1", False), RECOVERY], "n2", second_path=True, setup=[GATEWAY],
              address="fd77::100"),
    Situation("port-blocks-without-gateway", "The holder's port blocks on a link without a router.",
              PORT_BLOCKS, "n2", second_path=True),
    Situation("port-blocks-in-mode-quorum", "The holder's port blocks, but its votes still arrive.",
              PORT_BLOCKS, "n2", second_path=True, setup=[GATEWAY], nodes=3, settings=QUORUM),
    Situation("port-blocks-one-way", "Heartbeats have two paths. The holder's port only receives.",
              [after_heartbeat("n1"), switch_drops('iifname "n1"'), RECOVERY], "n2",
              second_path=True, setup=[GATEWAY]),
    Situation("switch-loses-uplink", "n1 and n2 reach each other, but only n3 reaches the clients.",
              [after_heartbeat("n1"),
               switch_drops('iifname { "n1", "n2" } oifname { "n3", "client" }'),
               switch_drops('iifname { "n3", "client" } oifname { "n1", "n2" }'), RECOVERY], "n3",
              second_path=True, setup=[GATEWAY], nodes=3),
    Situation("restart-beside-blocked-port", "n1's port blocks. Then n2's daemon is restarted.",
              [*PORT_BLOCKS, stop("n2"), start("n2"), RECOVERY], "n2", second_path=True,
              setup=[GATEWAY]),
    Situation("port-flaps", "Heartbeats have two paths. The holder's port blocks for 1 s, 3 times.",
              [forwarding("n1", False), wait(1), forwarding("n1", True), wait(2)] * 3, "n1",
              second_path=True, setup=[GATEWAY]),
    Situation("standby-port-blocks", "Heartbeats have two paths. The standby's port blocks.",
              [forwarding("n2", False), RECOVERY], "n1", second_path=True, setup=[GATEWAY]),
    Situation("returns-behind-blocked-port", "The preferred node is heard, but reaches no client.",
              [stop("n1"), wait(2), LATER_CLIENTS, forwarding("n1", False), start("n1"), RECOVERY],
              "n2", second_path=True, setup=[GATEWAY]),
    # After the longer blocks, keepalived may give the VIP to n1, or leave clients a stale MAC.
    *(Situation(f"port-forwards-after-{seconds}s", "Without preemption, n1 boots on a slow port.",
                [*N1_IS_SHUT_DOWN, *behind_blocked_port("n1", boot("n1"), wait(seconds)), wait(5),
                 forget_arp(), wait(3)], ends_on, preempts=False)
      for seconds, ends_on in ((2, "n2"), (10, None))),
    Situation("cable-returns-on-slow-port", "Without preemption, n1 is plugged into a slow port.",
              [carrier("n1", False), wait(5), LATER_CLIENTS,
               *behind_blocked_port("n1", carrier("n1", True), wait(10)), wait(5), forget_arp(),
               wait(3)], None, preempts=False),
    Situation("spread-cut-off-node-returns", "With spread, the other node is cut off for 5 s.",
              [*spread_over(0), *spread_over(5), *behind_blocked_port("n2", wait(5)), wait(6)],
              "n1"),
]

ALL = (PLANNED_MOVES + ONE_SERVER + HEALTH_CHECKS + ELECTIONS + ADDRESSES + OPERATIONS
       + WHO_CAN_SERVE + BLOCKED_PORTS)

# Kept connections could harm the clients in these, so they also run with keep_connections.
ALSO_KEPT = """
    switchover switchover-ipv6 two-switchovers routed-vip route-follows-vip published-port
    switch-rewrites-dscp port-security nat-router-goes-away nat-to-another-port nat-from-the-vip
    nat-outgoing route-follows-another-vip earlier-routing-rule smaller-mtu proxy-connects-from-vip
    neighbour-misses-the-move check-fails-after-move first-address port-redirect
    outgoing-connections service-bound-to-vip firewall-reload-after-move hardened-hosts""".split()
ALL += [dataclasses.replace(one, name=f"{one.name}-kept",
                            summary=f"{one.summary} With keep_connections.",
                            settings=config.merge(one.settings, KEEPS))
        for one in ALL if one.name in ALSO_KEPT]
