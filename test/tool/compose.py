#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""compose.py VIPGOSSIP: `vipgossip import` on the variables of containers. Every file in the folder
compose describes the same container, in another notation."""
import itertools
import pathlib
import re
import resource
import subprocess
import sys
import unittest

SAMPLES = sorted(pathlib.Path(__file__).with_suffix("").iterdir())
VIP = "KEEPALIVED_VIRTUAL_IPS: 10.1.0.9"
TOOL = None


def run(text, **environment):
    """Imports the text. The limit on processor time catches a quadratic reader."""
    return subprocess.run([TOOL, "import", "-"], input=text, encoding="utf-8", env=environment,
                          preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_CPU, (10, 10)),
                          capture_output=True, timeout=120, check=False)


def settings(done):
    return re.findall(r"^ *((?:join|priority|address|interface|tcp|exec) = .*)", done.stdout, re.M)


def service(*variables, more=""):
    lines = "".join(f"      {line}\n" for line in variables)
    return f"services:\n  vip:\n    environment:\n{lines}    {more}\n"


class Notations(unittest.TestCase):
    def test_each_sample_gives_the_same_settings(self):
        self.assertGreaterEqual(len(SAMPLES), 10)
        for sample in SAMPLES:
            text = sample.read_text(encoding="utf-8")
            for saved in (text, "\ufeff" + text.replace("\n", "\r\n")):
                with self.subTest(sample.name):
                    done = run(saved)
                    self.assertEqual(settings(done), [
                        'join = {"10.1.0.1", "10.1.0.2"}', "priority = 150",
                        'address = {"10.1.0.8", "10.1.0.9"}', 'interface = "eth1"'], done.stderr)
                    self.assertEqual("searched as text" in done.stderr, sample.suffix == ".j2")

    def test_each_container_keeps_its_own_variables(self):
        first = ["KEEPALIVED_VIRTUAL_IPS=10.1.0.9", "KEEPALIVED_UNICAST_SRC_IP=10.1.0.1"]
        second = ["KEEPALIVED_PRIORITY=50", first[0], "KEEPALIVED_UNICAST_SRC_IP=10.1.0.2"]
        services = f" a:\n  environment: {first}\n b:\n  environment: {second}\n"
        commands = "".join(f"docker run -e {' -e '.join(one)} image\n" for one in (first, second))
        for text in ("services:\n" + services, services, commands):
            self.assertEqual(re.findall(r"priority = (\d+)", run(text).stdout), ["150", "50"], text)

    def test_an_override_file_adds_to_the_service_of_its_name(self):
        override = service("KEEPALIVED_PRIORITY: 140", more="env_file: a.env")
        for glue in ("", "---\n", "  web:\n    image: nginx\n---\n"):
            done = run(service(VIP) + glue + override)
            self.assertEqual(settings(done), ["priority = 140", 'address = {"10.1.0.9"}'])
            self.assertIn("env_file a.env", done.stderr)
            other = run(service(VIP) + glue + override.replace("vip:", "other:"))
            self.assertEqual(settings(other), settings(run(VIP)))

    def test_the_files_of_two_hosts_are_two_nodes(self):
        text = "---\n".join(service(VIP, f"KEEPALIVED_PRIORITY: {one}") for one in (150, 50))
        self.assertEqual(re.findall(r"priority = (\d+)", run(text).stdout), ["150", "50"])

    def test_an_address_that_an_env_file_repeats_is_named(self):
        done = run("KEEPALIVED_VIRTUAL_IPS=10.1.0.8\nKEEPALIVED_VIRTUAL_IPS=10.1.0.9\n")
        self.assertIn("KEEPALIVED_VIRTUAL_IPS is set more than once", done.stderr)

    def test_variables_in_a_command_or_an_embedded_file_are_found(self):
        for text in (service(more="command: docker run -e KEEPALIVED_VIRTUAL_IPS=10.1.0.9 image"),
                     service() + f"configs:\n  env:\n    content: |\n      {VIP}\n",
                     '[{"Config": {"Env": ["KEEPALIVED_VIRTUAL_IPS=10.1.0.9"]}}]'):
            self.assertEqual(settings(run(text)), settings(run(VIP)), text)

    def test_a_name_with_a_prefix_counts_only_in_a_file_of_variables(self):
        old = "OLD_KEEPALIVED_VIRTUAL_IPS: 10.1.0.7"
        for text in ("LB_" + VIP, f"{VIP}\n{old}", service(VIP, old)):
            self.assertEqual(settings(run(text)), settings(run(VIP)), text)

    def test_a_spelling_that_only_import_accepts_is_reported(self):
        done = run(services({"VIRTUAL_IP_1": "10.1.0.9", "UNICAST_PEER": "10.1.0.1"}))
        self.assertLessEqual({'join = {"10.1.0.1"}', 'address = {"10.1.0.9"}'}, set(settings(done)))
        self.assertEqual(done.stderr.count("ignores this spelling"), 2)

    def test_a_value_in_text_ends_where_its_list_does(self):
        for rest in ('="10.1.0.8 10.1.0.9" ./run 10.1.0.7', '="10.1.0.8", "10.1.0.9"',
                     ' = "10.1.0.8,10.1.0.9", dns = "10.1.0.7"', "=10.1.0.8;10.1.0.9; a 10.1.0.7",
                     "=10.1.0.8,\n10.1.0.9\nDNS=10.1.0.7", " 10.1.0.8/$BITS 10.1.0.9"):
            self.assertIn('address = {"10.1.0.8", "10.1.0.9"}',
                          run("KEEPALIVED_VIRTUAL_IPS" + rest).stdout, rest)


def services(*containers):
    """Each container is a dictionary of variables without their prefix."""
    return "services:\n" + "".join(
        f"  s{index}:\n    environment:\n" +
        "".join(f"      KEEPALIVED_{name}: {value}\n" for name, value in variables.items())
        for index, variables in enumerate(containers))


def sections(done, kind):
    return dict(re.findall(rf'^{kind} "(.*?)" {{\n(.*?)^}}', done.stdout, re.M | re.S))


class Hosts(unittest.TestCase):
    def test_containers_with_different_vips_are_one_host(self):
        done = run(services({"VIRTUAL_IPS": "10.1.0.8", "PRIORITY": 200, "CHECK_PORT": 53},
                            {"VIRTUAL_IPS": "10.1.0.9", "PRIORITY": 90, "CHECK_PORT": 80}))
        vips, checks = sections(done, "vip"), sections(done, "check")
        self.assertNotIn("node-", done.stdout + done.stderr)
        self.assertNotIn("group =", done.stdout)
        for address, priority, port in (("10.1.0.8", 200, 53), ("10.1.0.9", 90, 80)):
            self.assertIn(f"priority = {priority}", vips[address])
            self.assertIn(f'tcp = "127.0.0.1:{port}"', checks[f"port-{address}"])
            self.assertIn(f'vip = {{"{address}"}}', checks[f"port-{address}"])

    def test_different_source_addresses_alone_make_no_second_node(self):
        done = run(services({"VIRTUAL_IPS": "10.1.0.9", "UNICAST_SRC_IP": "10.1.0.1"},
                            {"VIRTUAL_IPS": "10.2.0.9", "UNICAST_SRC_IP": "10.2.0.1"}))
        self.assertEqual((len(sections(done, "vip")), sections(done, "node")), (2, {}))

    def test_a_link_local_address_on_two_interfaces_is_two_vips_of_one_host(self):
        done = run(services({"VIRTUAL_IPS": "fe80::1", "INTERFACE": "eth0", "ROUTER_ID": 1},
                            {"VIRTUAL_IPS": "fe80::1/64 dev eth1", "ROUTER_ID": 2}))
        self.assertEqual((len(sections(done, "vip")), sections(done, "node")), (2, {}))

    def test_two_pairs_in_any_order_are_two_nodes(self):
        containers = [{"VIRTUAL_IPS": vip, "UNICAST_SRC_IP": f"10.1.0.{own}",
                       "UNICAST_PEERS": f"10.1.0.{3 - own}", "PRIORITY": 100 + own}
                      for vip in ("10.1.0.8", "10.1.0.9") for own in (1, 2)]
        without_peers = [{name: value for name, value in one.items() if name != "UNICAST_PEERS"}
                         for one in containers]
        for order in (*itertools.permutations(containers), *itertools.permutations(without_peers)):
            done = run(services(*order))
            nodes = sections(done, "node")
            self.assertEqual(sorted(nodes), ["10.1.0.1", "10.1.0.2"], done.stdout)
            self.assertIn("priority = 102", nodes["10.1.0.2"])
            self.assertEqual(len(sections(done, "vip")), 2)
            self.assertNotIn("cannot fail over", done.stderr)

    def test_containers_beyond_the_limit_are_refused(self):
        for count in (128, 129):
            done = run(services(*[{"VIRTUAL_IPS": f"10.1.0.{i + 1}"} for i in range(count)]))
            self.assertEqual("more than 128 containers" in done.stderr, count == 129)


class Commands(unittest.TestCase):
    def test_a_check_script_arrives_unchanged_from_each_notation(self):
        name, vip = "KEEPALIVED_CHECK_SCRIPT", "KEEPALIVED_VIRTUAL_IPS=10.1.0.9"
        for text in (f'{vip}\n{name}=grep "a b" /f; test ! -e /g\n',
                     f"""export {vip}\nexport {name}='grep "a b" /f; test ! -e /g'\n""",
                     f"""docker run -e {name}='grep "a b" /f; test ! -e /g' -e {vip} image""",
                     f"""docker run -e '{name}=grep "a b" /f; test ! -e /g' -e {vip} image""",
                     f'docker run -e "{name}=grep \\"a b\\" /f; test ! -e /g" -e {vip} image',
                     service(f"- {vip}", f'- {name}=grep "a b" /f; test ! -e /g'),
                     service(VIP, f"{name}: |", '  grep "a b" /f; test ! -e /g')):
            self.assertIn(r'exec = {"/bin/sh", "-c", "grep \"a b\" /f; test ! -e /g"}',
                          run(text).stdout, text)

    def test_compose_leaves_a_doubled_dollar_sign_to_the_shell(self):
        done = run(service(VIP, 'KEEPALIVED_CHECK_SCRIPT: test -n "$$(pidof a)"'))
        self.assertIn(r'"test -n \"$(pidof a)\""', done.stdout)

    def test_a_script_that_is_known_only_in_part_is_not_converted(self):
        for lines, cause in ((["KEEPALIVED_CHECK_SCRIPT: pidof ${NAME}"], "${NAME}"),
                             (["KEEPALIVED_CHECK_SCRIPT: |", "  a", "  b"], "several lines")):
            done = run(service(VIP, *lines))
            self.assertEqual(sections(done, "check"), {})
            self.assertIn(cause, done.stderr)


class Unresolved(unittest.TestCase):
    def test_what_is_missing_is_named_and_not_guessed(self):
        for text, name in (
                (service(VIP, "KEEPALIVED_INTERFACE: $NIC"), "$NIC"),
                (service(VIP, "KEEPALIVED_INTERFACE: '{{ nic }}'"), "{{ nic }}"),
                (service(VIP, "KEEPALIVED_INTERFACE:"), "KEEPALIVED_INTERFACE"),
                (service(VIP, "KEEPALIVED_INTERFACE: {a: b}"), "KEEPALIVED_INTERFACE"),
                (service(VIP, "KEEPALIVED_INTERFACE: *nic"), "*nic"),
                (service(VIP, "KEEPALIVED_PRIORITY: 1${RANK:?}"), "${RANK:?}"),
                (service(VIP, "KEEPALIVED_CHECK_PORT: ${PORT}"), "${PORT}"),
                (service(VIP + ",10.1.0.1${LAST}"), "${LAST}"),
                (service(VIP, more="env_file: [a.env, {path: b.env}]"), "env_file b.env"),
                (service(VIP, more="extends: {file: base.yml, service: a}"), "extends base.yml"),
                (service(VIP, more="volumes: [./a:/container/environment/a]"), "/environment"),
                (service(VIP) + "include: [more.yml]", "include more.yml"),
                ("docker run --env-file a.env -e KEEPALIVED_VIRTUAL_IPS=10.1.0.9 image", "a.env")):
            with self.subTest(name):
                done = run(text)
                self.assertIn(name, done.stderr)
                self.assertEqual(settings(done), ["priority = 150", 'address = {"10.1.0.9"}'])

    def test_a_file_without_an_address_is_refused_with_the_cause(self):
        for text, cause in ((service(more="env_file: a.env"), "env_file a.env"),
                            ("#!/bin/sh\ndocker run --env-file=a.env osixia/keepalived", "a.env"),
                            (service("- KEEPALIVED_VIRTUAL_IPS"), "has no value"),
                            (service("KEEPALIVED_VIRTUAL_IPS: ${VIP}"), "${VIP}"),
                            (service("# " + VIP), "no container sets")):
            done = run(text)
            self.assertEqual(done.returncode, 2)
            self.assertIn(cause, done.stderr)

    def test_no_part_of_a_password_is_shown(self):
        done = run(service(VIP, "KEEPALIVED_PASSWORD: a$hidden"))
        self.assertNotIn("hidden", done.stdout + done.stderr)


class Limits(unittest.TestCase):
    def test_yaml_is_read_up_to_each_limit_and_refused_beyond_it(self):
        def chain(count, width):
            return "a: &a [x]\n" + f"a: &a [{'*a,' * width}]\n" * count

        for make, most, limit in (
                (lambda n: "a: " + "[" * n + "]" * n, 63, "64 levels"),
                (lambda n: chain(n, 1), 62, "64 levels"),
                (lambda n: f"a: [{'x,' * n}]", 99995, "100,000 items"),
                (lambda n: "KEEPALIVED_UNICAST_PEERS: " + "10.1.0.1 " * n, 910, "8 KiB"),
                (lambda n: chain(n, 10), 4, "100,000 items"),
                (lambda n: f"a: &a {'x' * 100000}\nb: [{'*a,' * n}]", 40, "4 MiB"),
                (lambda n: "".join(f"KEEPALIVED_{i}: 1\n" for i in range(n)), 4095, "4,096")):
            with self.subTest(limit):
                self.assertEqual(run(f"{VIP}\n{make(most)}").returncode, 1)
                done = run(f"{VIP}\n{make(most + 1)}")
                self.assertEqual(done.returncode, 2)
                self.assertIn(limit, done.stderr)

    def test_a_circular_alias_is_named(self):
        self.assertIn("*a is undefined or circular", run(f"{VIP}\na: &a {{<<: *a}}").stderr)

    def test_a_large_repetitive_file_ends_quickly(self):
        """AddressSanitizer's own strstr() measures the whole text in each call."""
        for start in ("KEEPALIVED_VIRTUAL_IPS=", "KEEPALIVED_VIRTUAL_IPS: "):
            for piece in ("[", "${A:-", "{{", "'", " ", "\n", " {#", "KEEPALIVED_", "\\\""):
                text = start + piece * (200000 // len(piece))
                self.assertEqual(run(text, ASAN_OPTIONS="intercept_strstr=0").returncode, 2, piece)


if __name__ == "__main__":
    TOOL = sys.argv.pop(1)
    unittest.main(verbosity=2)
