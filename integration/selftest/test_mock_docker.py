# SPDX-License-Identifier: MIT
"""The mock of Docker's API, where tests of the daemon would notice a fault only by chance."""
import contextlib
import http.client
import json
import socket
import time
import urllib.parse

import pytest

from lab import mock_docker


@pytest.mark.parametrize("has_since,names", [(True, ["missed", "live"]), (False, ["live"])])
def test_a_stream_begins_with_the_events_since_the_requested_time(tmp_path, has_since, names):
    query = {"filters": json.dumps({"type": ["container"], "event": ["start"]})}
    with contextlib.closing(mock_docker.Engine(tmp_path / "s")) as engine, \
            contextlib.closing(http.client.HTTPConnection("docker")) as connection:
        engine.run("old")
        if has_since:
            query["since"] = time.time()
        engine.run("missed")
        connection.sock = socket.socket(socket.AF_UNIX)
        connection.sock.connect(str(engine.path))
        connection.request("GET", f"/events?{urllib.parse.urlencode(query)}")
        reply = connection.getresponse()
        engine.run("live")
        for name in names:
            assert json.loads(reply.readline())["Actor"]["Attributes"]["name"] == name
