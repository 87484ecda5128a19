# SPDX-License-Identifier: MIT
"""Records the metrics of running nodes, and evaluates the shipped alerts on them with promtool."""
import json
import re
import subprocess
import threading
import time
from typing import Optional

from lab import paths
from lab.cluster import Cluster

RULES = paths.ROOT / "scripts/monitoring/alarms.yml"
SCRAPE_SECONDS = 2
EVALUATION_SECONDS = 10  # short enough to see the shortest flapping, which lasts 20 s
# The last scrape is repeated for this long, so that an alert with a long `for` can still fire.
AFTERMATH_SECONDS = 20 * 60
FIRED = 'group by (alertname) (last_over_time(ALERTS{alertstate="firing"}[1d]))'


class Recorder:
    """Scrapes every node until stop(). A node that does not reply has no samples."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.used = set(re.findall(r"\bvipgossip_\w+", RULES.read_text(encoding="ascii")))
        self.scrapes: list[dict[str, str]] = []
        self.is_over = threading.Event()
        self.thread = threading.Thread(target=self.run)
        self.thread.start()
        cluster.closers.append(self.stop)

    def scrape(self) -> dict[str, str]:
        samples = {}
        for name, node in self.cluster.nodes.items():
            text = node.tool("metrics", "--format", "prometheus").stdout
            for metric, labels, value in re.findall(r"^(\w+)(?:\{(.*)\})? (\S+)$", text, re.M):
                if metric in self.used:
                    samples[f'{metric}{{job="lab",instance="{name}",{labels}}}'] = value
        return samples

    def run(self) -> None:
        """A late scrape fills the slots that it has missed, so that durations stay true."""
        start = time.monotonic()
        while not self.is_over.wait(SCRAPE_SECONDS - (time.monotonic() - start) % SCRAPE_SECONDS):
            samples = self.scrape()
            slots = int((time.monotonic() - start) / SCRAPE_SECONDS)
            self.scrapes += [samples] * (slots - len(self.scrapes))

    def stop(self) -> None:
        self.is_over.set()
        self.thread.join()

    def assert_fired(self, *alerts: str) -> None:
        """Ends the recording. Exactly these alerts must have fired, during it or afterwards."""
        self.stop()
        scrapes = self.scrapes + [self.scrape()] * (AFTERMATH_SECONDS // SCRAPE_SECONDS)
        series = [{"series": name, "values": notation([one.get(name) for one in scrapes])}
                  for name in sorted(set().union(*scrapes))]
        assert self.scrapes and series, "nothing was recorded"
        query = {"expr": FIRED, "eval_time": f"{(len(scrapes) - 1) * SCRAPE_SECONDS}s",
                 "exp_samples": [{"labels": f'{{alertname="{name}"}}', "value": 1}
                                 for name in alerts]}
        file = self.cluster.directory / "recording.yml"
        file.write_text(json.dumps({
            "rule_files": [str(RULES)], "evaluation_interval": f"{EVALUATION_SECONDS}s",
            "tests": [{"interval": f"{SCRAPE_SECONDS}s", "input_series": series,
                       "promql_expr_test": [query]}]}), encoding="ascii")
        done = subprocess.run(["promtool", "test", "rules", file], capture_output=True, text=True,
                              timeout=300, check=False)
        assert done.returncode == 0, done.stdout + done.stderr


def notation(values: list[Optional[str]]) -> str:
    """Returns a series as promtool reads it. Prometheus marks a missing sample as stale."""
    return " ".join(value or "stale" for value in values)
