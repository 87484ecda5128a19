# SPDX-License-Identifier: MIT
"""A situation as the configuration of keepalived and of vipgossip. Both run with their default
timers, and with the same priorities and the same health check."""
import pathlib
from typing import Any

from lab import config, daemon, network
from versus import model, units

SLOW_WEIGHT = -10
# vipgossip's default timing for a check, which keepalived is given too.
KEEPALIVED_CHECK = """vrrp_script {name} {{
    script "/usr/bin/curl -sf --noproxy 127.0.0.1 -o /dev/null {url}"
    interval {interval}
    rise 2
    fall 3
    weight {weight}
}}
"""


def priority(name: str) -> int:
    """Returns 200 for n1, the default of 100 for n2, and less for each further node."""
    number = int(name[1:])
    return 200 if number == 1 else 110 - 5 * number


def block(title: str, *lines: str) -> str:
    return "\n".join([title + " {", *lines, "}\n"])


def configure_keepalived(node: daemon.Keepalived, situation: model.Situation) -> None:
    """VRRP over multicast, one advertisement per second."""
    text = block("global_defs", "script_user root")
    device = "" if situation.virtual_mac else f" dev {situation.interface or 'eth0'}"
    lines = [f"interface {network.CABLE if situation.heartbeat_cable else 'eth0'}",
             "virtual_router_id 51", f"priority {priority(node.host.name)}",
             block("virtual_ipaddress",
                   situation.address + device, situation.route_address or "")]
    if situation.virtual_mac:
        lines.insert(2, "use_vmac")
    if not situation.preempts:
        lines.append("nopreempt")
    if situation.preempt_delay_s:
        lines.append(f"preempt_delay {situation.preempt_delay_s}")
    if situation.route:
        lines.append(block("virtual_routes", situation.route))
    if situation.check_weight is not None:
        text += KEEPALIVED_CHECK.format(name="health", url=model.HEALTH_URL, interval=1,
                                        weight=situation.check_weight)
        lines.append(block("track_script", "health", "slow" if situation.slow_check else ""))
    if situation.slow_check:
        text += KEEPALIVED_CHECK.format(name="slow", url=model.SLOW_CHECK_URL,
                                        interval=model.SLOW_CHECK_S, weight=SLOW_WEIGHT)
    if situation.follows:
        lines.append(f'notify_master "/usr/bin/systemctl start {units.UNIT}"')
        lines += [f'notify_{state} "/usr/bin/systemctl stop {units.UNIT}"'
                  for state in ("backup", "fault", "stop")]
    node.file.write_text(text + block("vrrp_instance web", *lines))


def docker_socket(directory: pathlib.Path, name: str) -> pathlib.Path:
    return directory / f"{name}.docker"


def as_pool(vip: dict[str, Any], socket: pathlib.Path) -> dict[str, Any]:
    """Returns the changes that turn the VIP into a pool. Docker's events replace the check."""
    return {"vip": {"web": None}, "check": None,
            "pool": {"lan": {**vip, "docker_socket": str(socket)}}}


def configure_vipgossip(node: daemon.Vipgossip, situation: model.Situation, key: str,
                        changes: dict[str, Any]) -> None:
    own = network.CABLE_V4 if situation.heartbeat_cable else (
        network.V6 if ":" in situation.address else network.V4)
    paths = [own, network.CABLE_V4] if situation.second_path else [own]
    data: dict[str, Any] = {
        "cluster": "versus",
        "node": {f"n{i}": {"address": [path.format(i) for path in paths],
                           "priority": priority(f"n{i}")}
                 for i in range(1, situation.nodes + 1)},
        "vip": {"web": config.merge({"address": situation.address}, {
            "interface": situation.interface, "route": situation.route,
            "preempt_delay": f"{situation.preempt_delay_s}s",
            "preempt": None if situation.preempts else False,
            "source": True if situation.route else None,
            "mac": model.VIRTUAL_MAC if situation.virtual_mac else None,
            "service": units.UNIT if situation.follows else None})}}
    if situation.route_address:
        web = data["vip"]["web"]
        web["group"] = "all"
        data["vip"]["uplink"] = {"address": situation.route_address, "group": "all",
                                 **{key: web.pop(key) for key in ("route", "source")}}
    if situation.check_weight is not None:
        data["check"] = {"health": config.merge({"http": model.HEALTH_URL},
                                                {"weight": situation.check_weight or None})}
    if situation.slow_check:
        data["check"]["slow"] = {"http": model.SLOW_CHECK_URL, "weight": SLOW_WEIGHT,
                                 "interval": f"{model.SLOW_CHECK_S}s"}
    if situation.network:
        data["webhook"] = f"http://127.0.0.1:{model.WEBHOOK_PORT}/"
    data = config.merge(config.merge(data, situation.settings), changes)
    if situation.pool:
        socket = docker_socket(node.directory.parent, node.host.name)
        data = config.merge(data, as_pool(data["vip"]["web"], socket))
    node.write_key(key)
    node.write_config(data)


def configure(node: daemon.Product, situation: model.Situation, key: str,
              changes: dict[str, Any]) -> None:
    """`key` and `changes` concern only vipgossip."""
    if isinstance(node, daemon.Keepalived):
        configure_keepalived(node, situation)
    else:
        configure_vipgossip(node, situation, key, changes)
