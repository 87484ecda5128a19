# SPDX-License-Identifier: MIT
"""Import reads the same values from a Compose file as Compose does. `config` needs no Docker
engine. Run by `scripts/test --long import`."""
import json
import os
import pathlib
import shutil
import subprocess

import pytest

from lab import paths

pytestmark = pytest.mark.long
TOOL_TESTS = pathlib.Path(__file__).resolve().parents[2] / "test/tool"
SAMPLES = sorted([*TOOL_TESTS.glob("compose/*.yml"), *TOOL_TESTS.glob("import/*/compose.yml")])


def run(*command, text=None):
    return subprocess.run(command, input=text, env={"PATH": os.environ["PATH"]}, encoding="utf-8",
                          capture_output=True, timeout=60, check=False)


def compose_config(path, *options):
    if not shutil.which("docker-compose") or \
            run("docker-compose", "version", "--short").stdout.startswith("1."):
        pytest.skip("docker-compose 2 or later is not installed")
    done = run("docker-compose", "-p", "test", "-f", path, "config", "--no-consistency", *options)
    assert done.returncode == 0, done.stderr
    return done.stdout


def settings(text):
    done = run(paths.TOOL, "import", "-", text=text)
    assert done.returncode == 1 and "searched as text" not in done.stderr, done.stderr
    return [line.strip() for line in done.stdout.splitlines() if line.split("#")[0].strip()]


@pytest.mark.parametrize("path", SAMPLES, ids=lambda path: f"{path.parent.name}/{path.name}")
def test_import_agrees_with_compose(path):
    # As plain lines, Compose's values do not pass through the YAML reader under test.
    lines = []
    for service in json.loads(compose_config(path, "--format", "json"))["services"].values():
        variables = service["environment"]
        if any("VIRTUAL_IP" in name for name in variables):
            lines += [f"{name}={' '.join((value or '').split())}"
                      for name, value in variables.items()]
    assert settings(path.read_text("utf-8")) == settings("\n".join(lines))


def test_the_advised_command_resolves_what_import_names(tmp_path):
    text = ("services:\n  vip:\n    extends: {file: base.yml, service: base}\n"
            "    env_file: vip.env\n    environment: ['KEEPALIVED_PRIORITY=${RANK}']\n")
    for name, content in {
            "compose.yml": "include: [vip.yml]\n", "vip.yml": text, ".env": "RANK=150\n",
            "vip.env": "KEEPALIVED_VIRTUAL_IPS=10.1.0.9\n",
            "base.yml": "services: {base: {environment: [KEEPALIVED_INTERFACE=eth1]}}\n"}.items():
        (tmp_path / name).write_text(content)
    assert "compose config | vipgossip import -" in run(paths.TOOL, "import", "-", text=text).stderr
    assert {"priority = 150", 'address = {"10.1.0.9"}', 'interface = "eth1"'} <= set(
        settings(compose_config(tmp_path / "compose.yml")))
