# SPDX-License-Identifier: MIT
"""Which alerts fire, and what the dashboard shows, when the nodes disagree or fall silent."""
import json
import pathlib
import shutil
import subprocess
import tempfile
import unittest

FILES = pathlib.Path(__file__).resolve().parents[2] / "scripts/monitoring"
PANELS = {panel["title"]: panel["targets"][0]["expr"].replace("$cluster", "one")
          for panel in json.loads((FILES / "grafana.json").read_text("ascii"))["panels"]}
STATES = ("alive", "suspect", "dead", "left", "unknown")  # as the dashboard numbers them
OK, WARNING, CRITICAL = range(3)


def node(name, sees="alive alive alive", status=OK, cluster="one", holder="n1", **vip):
    """Returns a node's samples. `sees` has the states of n1, n2 and so on; `vip` overrides the
    metrics of the VIP web, and None removes one. A node without `served` is isolated."""
    target = f'job="v",instance="{name}"'
    vip = {"served": 1, "holders": int(bool(holder)), "in_kernel": int(name == holder), **vip}
    samples = {f'build_info{{{target},cluster="{cluster}",node="{name}"}}': 1,
               f"status{{{target}}}": status,
               f"isolated{{{target}}}": int(vip["served"] is None),
               f'vip_holder{{{target},vip="web",node="{holder}"}}': holder and 1}
    samples |= {f'vip_{key}{{{target},vip="web"}}': value for key, value in vip.items()}
    samples |= {f'node_state{{{target},node="n{number}",vipgossip_node_state="{state}"}}':
                int(state == seen)
                for number, seen in enumerate(sees.split(), 1) for state in STATES}
    return {f"vipgossip_{key}": value for key, value in samples.items() if value is not None}


def alerts(*names):
    """Exactly these fire. "NodeDead n3" also gives the node that the alert names."""
    return ('group by (alertname, node) (ALERTS{alertstate="firing"})',
            {f'alertname="Vipgossip{name}"' + "".join(f',node="{one}"' for one in nodes): 1
             for name, *nodes in map(str.split, names)})


def shows_status(level):
    return PANELS["Status"], {"": level}


def shows_served(value):
    return PANELS["VIPs"], {'vip="web"': value}


def shows_holders(*names):
    return PANELS["Holders"], {f'vip="web",node="{name}"': 1 for name in names}


def shows_nodes(states):
    return PANELS["Nodes"], {f'node="n{number}"': STATES.index(state)
                             for number, state in enumerate(states.split(), 1)}


HEALTHY = node("n1") | node("n2") | node("n3")


@unittest.skipUnless(shutil.which("promtool"), "promtool is not installed")
class Observers(unittest.TestCase):
    def expect(self, samples, *results):
        """A healthy cluster of three changes to `samples`, and stays so for 20 minutes."""
        series = [{"series": name, "values": f"{HEALTHY.get(name, '_')} "
                   + (f"{samples[name]}x20" if name in samples else "stale")}
                  for name in HEALTHY | samples]
        queries = [{"expr": query, "eval_time": "20m",
                    "exp_samples": [{"labels": f"{{{labels}}}", "value": value}
                                    for labels, value in result.items()]}
                   for query, result in results]
        with tempfile.NamedTemporaryFile("w", suffix=".yml", encoding="ascii") as file:
            json.dump({"rule_files": [str(FILES / "alarms.yml")], "tests": [
                {"interval": "1m", "input_series": series, "promql_expr_test": queries}]}, file)
            file.flush()
            done = subprocess.run(["promtool", "test", "rules", file.name], capture_output=True,
                                  text=True, timeout=60, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_a_healthy_cluster_is_quiet(self):
        self.expect(HEALTHY, alerts(), shows_status(OK), shows_served(1), shows_holders("n1"))

    def test_a_node_that_hears_nobody_is_named_and_not_believed(self):
        deaf = node("n3", "dead dead alive", CRITICAL, holder="n2", served=0, holders=2, tier=1,
                    flapping=1, unverified=1, standby_missing=1)
        self.expect(node("n1") | node("n2") | deaf, alerts("NodeIsolated n3", "Warning"),
                    shows_status(WARNING), shows_nodes("alive alive alive"), shows_served(1),
                    shows_holders("n1"))

    def test_a_cut_off_node_that_holds_the_vip_is_a_split_brain(self):
        self.expect(node("n1", "alive alive dead") | node("n2", "alive alive dead")
                    | node("n3", "dead dead alive", holder="n3", served=None),
                    alerts("NodeDead n3", "NodeIsolated n3", "VipWithTwoHolders"),
                    shows_nodes("alive alive dead"), shows_holders("n1", "n3"))

    def test_of_two_nodes_that_hear_nobody_the_one_with_a_verdict_is_believed(self):
        self.expect(node("n1", "alive dead")
                    | node("n2", "dead alive", CRITICAL, holder=None, served=None),
                    alerts("NodeDead n2", "NodeIsolated n1", "NodeIsolated n2", "Warning",
                           "MetricsMissing n3"), shows_status(WARNING), shows_nodes("alive dead"))

    def test_the_last_node_is_believed_even_without_a_verdict(self):
        self.expect(node("n3", "dead dead alive", CRITICAL, holder=None, served=None),
                    alerts("NodeDead n1", "NodeDead n2", "MetricsMissing n1", "MetricsMissing n2",
                           "VipWithoutHolder", "Critical"), shows_status(CRITICAL))

    def test_the_holder_knows_best_that_its_vip_is_down(self):
        self.expect(HEALTHY | node("n1", served=0), alerts("VipDown"), shows_served(0))

    def test_an_outage_with_an_alert_of_its_own_is_not_named_twice(self):
        self.expect(HEALTHY | node("n1", served=0, tier=1), alerts("VipUnhealthy"))

    def test_a_vip_that_keeps_flapping_is_named(self):
        self.expect(HEALTHY | node("n1", flapping=1), alerts("VipFlaps"))

    def test_a_node_that_keeps_crashing_is_named(self):
        crashes = {'vipgossip_node_flapping{job="v",instance="n1",node="n2"}': 1}
        self.expect(HEALTHY | crashes, alerts("NodeFlaps n2"))

    def test_the_states_of_a_node_do_not_add_up(self):
        self.expect(node("n1", "alive alive left") | node("n2", "alive alive unknown"),
                    shows_nodes("alive alive left"))

    def test_a_silent_cluster_is_critical_beside_one_that_reports(self):
        self.expect(node("m1", cluster="two"), shows_status(CRITICAL),
                    alerts("ClusterSilent", *(f"MetricsMissing n{one}" for one in (1, 2, 3))))

    def test_a_renamed_cluster_is_not_silent(self):
        self.expect(node("n1", cluster="two") | node("n2", cluster="two")
                    | node("n3", cluster="two"), alerts())


if __name__ == "__main__":
    unittest.main(verbosity=2)
