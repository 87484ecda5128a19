# SPDX-License-Identifier: MIT
"""A pair with a check that the test controls, and a receiver of the webhook on each host."""
import json
from typing import Any, Callable

from lab.cluster import Cluster

PATH = "/messages"
URL = f"http://127.0.0.1:9100{PATH}"
MATTERMOST = "/hooks/8kq3xw9c7fbyzr1nmt5hdg6aeo"


class Chat:
    """Writes the configuration, with `check` as further keys of the check "up"."""

    def __init__(self, cluster: Cluster, api: Callable[..., Any], **check: Any) -> None:
        self.cluster = cluster
        self.bodies: list[bytes] = []
        for name, node in cluster.nodes.items():
            receiver = api(cluster, name, dict.fromkeys((PATH, MATTERMOST), (204, {}, b"")))
            receiver.server.bodies = self.bodies
            self.serve(name, True)
            node.write_config({**cluster.config, "check": {"up": {
                "exec": ["/bin/ls", str(node.directory / "up")], "interval": "300ms",
                "timeout": "3s", **check}}})

    def serve(self, name: str, works: bool) -> None:
        flag = self.cluster[name].directory / "up"
        if works:
            flag.touch()
        else:
            flag.unlink()

    def posts(self, **keys: Any) -> list[dict[str, Any]]:
        """Returns the posts with these values, in the order of their arrival."""
        return [post for post in map(json.loads, self.bodies) if keys.items() <= post.items()]

    def wait(self, **keys: Any) -> dict[str, Any]:
        self.cluster.wait_until(lambda: self.posts(**keys), f"a post with {keys}", seconds=45)
        return self.posts(**keys)[-1]
