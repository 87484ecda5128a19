# SPDX-License-Identifier: MIT
"""What real daemons send, as others read it: the reference of proto/ and Wireshark's tshark."""
import base64
import shutil
import subprocess
import sys

import pytest

from lab import paths, timing, wire

sys.path.insert(0, str(paths.ROOT / "proto" / "reference"))
import keys  # noqa: E402
import pcap  # noqa: E402
import record as records  # noqa: E402
from packing import pack  # noqa: E402
from receiver import UNKNOWN, Knowledge, Receiver  # noqa: E402

NAMES = ("n1", "n2", "n3")
HOLDING = records.STATES.index("holding")


def change_priority(cluster, priority):
    """A record that says something new is sent as a whole; what follows renews it."""
    nodes = cluster.config["node"]
    changed = nodes | {"n1": nodes["n1"] | {"priority": priority}}
    cluster["n1"].write_config(cluster.config | {"node": changed})
    assert cluster["n1"].tool("reload").returncode == 0


def listen(cluster, count=60):
    """Datagrams to n2 while n3 reaches it through n1 alone, as (source, target, bytes)."""
    cluster.net.cut("n2", "n3")
    cluster.wait_until(lambda: cluster["n2"].sees("n3")["path"] == "relayed via n1",
                       "n2 hears of n3 through n1")
    captured = wire.capture(cluster.net, "n2", count, after=lambda: change_priority(cluster, 210))
    change_priority(cluster, 200)
    return [each for each in captured if each[1] == cluster.net.hosts["n2"].v4]


def reference_of(cluster, name):
    """The reference in the place of that node; it has confirmed n1, whatever its incarnation."""
    cluster_key = base64.b64decode(cluster.key)
    ring = keys.Keyring("lab", dict.fromkeys(NAMES), name, [cluster_key])
    return Receiver(ring, Knowledge(NAMES))


@pytest.mark.main_path
@timing.sensitive()
def test_reference_verifies_and_decodes_what_daemons_send(three):
    reader = reference_of(three, "n2")
    said, renewed = [], 0
    for _, _, data in listen(three):
        reader.knowledge.incarnation["n1"] = int.from_bytes(data[16:24], "big")
        message = reader.receive(data)
        said += message["records"]
        for item in message["records"]:
            if item["record"]["node"] == keys.name_id("n1"):
                reader.knowledge.seq["n1"] = item["record"]["seq"]
        if message.get("renewed", UNKNOWN) != UNKNOWN:
            reader.knowledge.seq["n1"] = message["renewed"]
            renewed += 1
    # Until it says something new, the reference has nothing that is renewed.
    assert set(reader.drops) <= {"record_missing", "record_known"} and not reader.mac_failures
    assert renewed > 10
    holders = {item["record"]["node"] for item in said for vip in item["record"]["vips"]
               if vip["vip"] == keys.name_id("web") and vip["state"] == HOLDING}
    assert holders == {keys.name_id("n1")}
    assert keys.name_id("n3") in {item["record"]["node"] for item in said}
    for item in said:
        steps = item.get("renewal", {"steps": 0})["steps"]
        signed = dict(item["record"], seq=item["record"]["seq"] - steps)
        assert pack(records.elements(signed)) == item["bytes"]


@timing.sensitive()
def test_wireshark_shows_who_holds(three, tmp_path):
    if shutil.which("tshark") is None:
        pytest.skip("tshark is not installed")
    capture = tmp_path / "capture.pcap"
    capture.write_bytes(pcap.capture(listen(three)))
    text = subprocess.run(
        [paths.ROOT / "test/wire/tshark.sh", capture, "-X", "lua_script:vipgossip.lua"],
        capture_output=True, text=True, timeout=60, check=True).stdout
    n1, n2, n3 = (f"{keys.name_id(name):08x}" for name in NAMES)
    lines = [line for line in text.splitlines() if f"{n1} > {n2} #" in line]
    assert any(f"record of {n1}, seq " in line and ", holding 1" in line for line in lines)
    assert any(f"record of {n3}, seq " in line and ", standby 1" in line for line in lines)
    assert "alformed" not in text
