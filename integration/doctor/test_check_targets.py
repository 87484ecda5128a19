# SPDX-License-Identifier: MIT
"""Doctor finds a check that connects to its own VIP, even by name."""
import json

from lab import paths
from lab.cluster import VIP
from lab.doctor import assert_line


def test_doctor_resolves_the_host_of_a_check(make_cluster):
    cluster = make_cluster(2, check={"named": {"http": "http://shop.test/"},
                                     "literal": {"tcp": f"{VIP}:80"},
                                     "local": {"tcp": "localhost:80"}})
    node, hosts = cluster["n1"], cluster.directory / "hosts"
    hosts.write_text(f"127.0.0.1 localhost\n{VIP} shop.test\n")
    output = node.host.ns.run(
        "unshare", "--mount", "sh", "-ec", 'mount --bind "$0" /etc/hosts; exec "$@"', str(hosts),
        str(paths.TOOL), "doctor", "--json", "-c", str(node.file), check=False)
    [line] = [line for line in json.loads(output)["checks"] if line["name"] == "targets"]
    assert_line(line, "warn", '"named"', '"literal"', "127.0.0.1")
    assert '"local"' not in line["detail"]
