#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""import.py DIRECTORY [--write]: `vipgossip import` over the situations in the folder import, each
with the files that people have: what it prints must be result.conf and result.txt there, and the
daemon must accept it. --write puts what is printed into these files; read the difference then.
"""
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

from import_support import Conversions, delays_of, instance, refusal, run

HERE = pathlib.Path(__file__).resolve().parent / "import"
ROOT = pathlib.Path(__file__).resolve().parents[2]
SITUATIONS = sorted(path for path in HERE.iterdir() if path.is_dir())
WRITE = False
PLAIN = """vrrp_instance web {
    state MASTER
    interface eth0
    virtual_router_id 5
    priority 150
    virtual_ipaddress {
        10.1.0.9/24
    }
    unicast_src_ip 10.1.0.1
    unicast_peer {
        10.1.0.2
    }
}
"""


def files_of(situation):
    return sorted(str(path.relative_to(situation)) for path in situation.iterdir()
                  if path.is_file() and not path.name.startswith("result."))


class Situations(unittest.TestCase):
    def compare(self, path, text):
        if WRITE:
            path.write_bytes(text)
        self.assertEqual(path.read_bytes().decode(), text.decode(), path)

    @unittest.skipUnless(shutil.which("killall") and shutil.which("ping"),
                         "import looks for killall and ping, which are not installed")
    def test_each_becomes_what_its_folder_says(self):
        self.assertGreaterEqual(len(SITUATIONS), 10)
        for situation in SITUATIONS:
            with self.subTest(situation.name):
                done = run(*files_of(situation), cwd=situation)
                if b"built without libyaml" in done.stderr:
                    self.skipTest("built without libyaml")
                self.compare(situation / "result.conf", done.stdout)
                self.compare(situation / "result.txt",
                             done.stderr + f"exit {done.returncode}\n".encode())

    def test_the_daemon_accepts_each(self):
        for situation in SITUATIONS:
            result = (situation / "result.conf").read_bytes()
            code = (situation / "result.txt").read_text(encoding="utf-8").splitlines()[-1]
            with self.subTest(situation.name):
                self.assertEqual(code == "exit 2", result == b"")
                if result:
                    self.assertIsNone(refusal(result))


class Files(unittest.TestCase):
    """The same file, as editors, other systems and shells hand it over."""

    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.directory = pathlib.Path(directory.name)
        self.wanted = self.read(PLAIN.encode())

    def read(self, data, code=0):
        (self.directory / "f.conf").write_bytes(data)
        done = run("f.conf", cwd=self.directory)
        self.assertEqual(done.returncode, code, done.stderr.decode())
        return done.stdout or done.stderr.decode()

    def test_other_ends_of_lines_marks_and_blanks_change_nothing(self):
        for data in (b"\xef\xbb\xbf" + PLAIN.encode(), PLAIN.replace("\n", "\r\n").encode(),
                     PLAIN.replace("\n", "\r").encode(), PLAIN.rstrip().encode(),
                     PLAIN.replace("    ", "\u00a0\u2009 \t").encode(),
                     PLAIN.replace("MASTER", "MASTER # Stra\u00dfe").encode("latin-1"),
                     PLAIN.replace(" {", "\n{").encode()):
            self.assertEqual(self.read(data), self.wanted, data)

    def test_a_comment_in_any_encoding_changes_nothing(self):
        # In Shift JIS and Big5, these characters end with a backslash or a brace.
        for comment, encoding in (("\u201cStra\u00dfe\u201d \u2013", "cp1252"),
                                  ("\u500d\u8868", "shift_jis"), ("\u8a31\u529f", "big5"),
                                  ("\u4e3b\u5907", "gbk"), ("\u0443\u0437\u0435\u043b", "koi8-r"),
                                  ("\u8868\u3042", "iso2022_jp"), ("\u201ca\u201d\u200b", "utf-8")):
            for mark in "#!":
                data = PLAIN.replace("\n", f" {mark} {comment}\n").encode(encoding)
                self.assertEqual(self.read(data), self.wanted, encoding)

    def test_a_misprint_outside_a_comment_is_refused_with_its_line_and_cause(self):
        for line, encoding, cause in (
                ("interface \u201ceth0\u201d", "utf-8", "typographic quote"),
                ("interface \"eth0\u201d", "utf-8", "typographic quote"),
                ("include \u2018a.conf\u2019", "utf-8", "typographic quote"),
                ("track_interface { lo weight \u201320 }", "utf-8", "typographic dash"),
                ("notify \"/bin/logger \u2013t a\"", "utf-8", "typographic dash"),
                ("interface eth\u200b0", "utf-8", "U+200B"),
                ("virtual_ipaddress { \u201c10.1.0.8\u201d }", "utf-8", "typographic quote"),
                ("notify \u201c/opt/role a\u201d", "utf-8", "typographic quote"),
                ("interface \u201ceth0\u201d", "cp1252", "save the file as UTF-8"),
                ("notify \"/opt/pr\u00fcfen\"", "latin-1", "save the file as UTF-8")):
            said = self.read(PLAIN.replace("interface eth0", line).encode(encoding), 2)
            self.assertIn("f.conf:3: ", said)
            self.assertIn(cause, said)
        self.assertIn("KEEPALIVED_INTERFACE: \u201c is a typographic quote", self.read(
            "KEEPALIVED_VIRTUAL_IPS=10.1.0.9\nKEEPALIVED_INTERFACE=\u201ceth0\u201d".encode(), 2))

    def test_a_misprint_in_text_that_is_not_converted_changes_nothing(self):
        for old, new, encoding in (
                ("MASTER", "MASTER // \u4e3b\u5907", "gbk"),
                ("150", "150 \u4e3b\u5907", "gbk"),
                ("150", "150 //\u68c0\u67e5\u201c\u5fc3\u8df3\u201d", "utf-8"),
                ("150", "150\nauthentication {\nauth_pass gr\u00fcn\n}", "latin-1"),
                ("vrrp_instance", "global_defs { router_id LVS\u20131 }\nvrrp_instance", "utf-8")):
            self.assertEqual(self.read(PLAIN.replace(old, new).encode(encoding)), self.wanted, new)
        data = PLAIN.replace("9/24", "9/24 // \u4e3b\u5907").encode("gbk")
        self.assertIn('"10.1.0.9/24"', self.read(data, 1).decode())

    def test_a_line_with_a_misprinted_keyword_is_skipped_as_keepalived_does(self):
        for line, cause in (("no\u200bpreempt", "U+200B"), ("//\u201ca\u201d", "typographic")):
            text = PLAIN.replace("150", f"150\n{line}")
            self.assertIn(cause.encode(), self.read(text.encode(), 1))

    def test_more_ipv6_prefixes_than_routes_are_refused(self):
        for count, code, expected in (64, 0, "2001:db8:64::/64"), (65, 2, "more than 64 routes"):
            addresses = "\n".join(f"2001:db8:{i + 1}::9/64" for i in range(count))
            self.assertIn(expected, str(self.read(PLAIN.replace("10.1.0.9/24", addresses).encode(),
                                                  code)))

    def test_text_in_quotes_stays_as_it_is(self):
        text = "\u201cb\u00a0c\u201d \u2013 d\u2019\u200d"
        data = PLAIN.replace("state MASTER", f"notify \"/bin/logger '{text}'\" nobody").encode()
        self.assertIn(f'"{text}"'.encode(), self.read(data))

    def test_the_directory_of_the_file_is_an_absolute_path(self):
        (self.directory / "part").mkdir()
        (self.directory / "part/a").write_text("priority 150\n")
        data = PLAIN.replace("priority 150", "include part/a\nnotify ${_PWD}/role nobody").encode()
        self.assertIn(f'"{self.directory.resolve()}/role"'.encode(), self.read(data))

    def test_what_is_no_text_is_refused_with_the_reason(self):
        self.assertIn("f.conf: the file is empty", self.read(b"", 2))
        self.assertIn("f.conf: the file is empty", self.read(b" \n\n", 2))
        self.assertIn("save it as UTF-8", self.read(PLAIN.encode("utf-16"), 2))
        self.assertIn("not a text file", self.read(b"vrrp_instance\0", 2))
        self.assertIn("larger than 1 MiB", self.read(b"#" * 2**21, 2))
        self.assertIn("no vrrp_instance", self.read(b"hello\n", 2))

    def test_a_directory_and_a_missing_file_are_refused(self):
        for name, reason in ((".", "is a directory"), ("none", "cannot open")):
            done = run(name, cwd=self.directory)
            self.assertEqual((done.returncode, done.stdout), (2, b""))
            self.assertIn(reason, done.stderr.decode())

    @unittest.skipIf(os.path.exists("/etc/keepalived/keepalived.conf"),
                     "this host has /etc/keepalived/keepalived.conf")
    def test_without_arguments_the_file_of_this_host_is_read(self):
        done = run()
        self.assertEqual(done.returncode, 2)
        self.assertIn(b"/etc/keepalived/keepalived.conf: cannot open", done.stderr)

    def test_no_address_is_invented_and_nothing_is_printed_that_the_daemon_refuses(self):
        self.assertIn("has not been filled in",
                      self.read(PLAIN.replace("10.1.0.9/24", "{{ vip }}").encode(), 2))
        multicast = PLAIN.replace("state", "use_vmac 01:00:5e:00:00:01\nstate")
        self.assertIn("vipgossipd would reject the result", self.read(multicast.encode(), 2))

    def test_addresses_on_more_than_32_interfaces_are_refused(self):
        def router(count):
            return "".join(f"vrrp_instance v{n} {{\ninterface lan.{n}\nvirtual_router_id {n}\n"
                           f"virtual_ipaddress {{ 10.18.{n}.1/24 }}\n}}\n"
                           for n in range(1, count + 1)).encode()

        self.read(router(32))
        self.assertIn("on more than 32 interfaces", self.read(router(33), 2))

    def test_a_check_that_pings_keeps_even_the_user_nobody(self):
        script = self.directory / "check"
        script.write_text("#!/bin/sh\nping -c 1 10.1.0.254 >/dev/null 2>&1\n")
        script.chmod(0o755)
        text = (f"vrrp_script gw {{\nscript {script}\nuser nobody\n}}\n"
                + PLAIN.replace("state MASTER", "track_script { gw }"))
        self.assertIn(b'user = "nobody"', self.read(text.encode(), 1))
        self.assertIn(b"which ping needs", run("f.conf", cwd=self.directory).stderr)
        script.write_text("#!/bin/sh\nredis-cli ping\n")
        self.assertNotIn(b"user =", self.read(text.encode()))

    def test_hosts_that_convert_their_own_files_agree_on_names(self):
        other = PLAIN.replace("web", "VI_2").replace("MASTER", "BACKUP\nnopreempt")
        shared = [re.findall(rb"^(?:cluster|vip| +address| +preempt\b).*", result, re.M)
                  for result in (self.wanted, self.read(other.encode()))]
        self.assertEqual(shared[0], shared[1])

    def test_one_included_file_for_two_nodes_is_a_difference(self):
        (self.directory / "own").write_text("priority 100\n")
        text = PLAIN.replace("priority 150", "include /etc/keepalived/own")
        (self.directory / "a.conf").write_text(text)
        (self.directory / "b.conf").write_text(
            text.replace("0.2", "0.X").replace("0.1\n", "0.2\n").replace("0.X", "0.1"))
        done = run("a.conf", "b.conf", cwd=self.directory)
        self.assertEqual(done.returncode, 1)
        self.assertIn(b"read for two nodes, a and b", done.stderr)

    def test_a_pipe_is_read_to_its_end(self):
        os.mkfifo(self.directory / "pipe")
        with subprocess.Popen(["sh", "-c", "cat f.conf >pipe"], cwd=self.directory):
            done = run("pipe", cwd=self.directory)
        self.assertEqual(done.stdout, self.wanted.replace(b"f.conf", b"pipe"))
        done = run("-", data=PLAIN.encode())
        self.assertEqual(done.stdout, self.wanted.replace(b"f.conf", b"-"))

    def test_an_include_is_followed_wherever_the_file_was_copied_to(self):
        (self.directory / "f.conf").write_text("include /etc/keepalived/vips/*.conf\n")
        (self.directory / "web.conf").write_text(PLAIN)
        named = run("f.conf", "web.conf", cwd=self.directory)
        self.assertEqual(named.stdout, self.wanted.replace(b"from f.conf", b"from f.conf web.conf"))
        missing = run("f.conf", cwd=self.directory).stderr.decode()
        self.assertIn("f.conf:1: include /etc/keepalived/vips/*.conf: no such file. "
                      "Pass it too: vipgossip import f.conf FILE\n", missing)
        (self.directory / "vips").mkdir()
        (self.directory / "web.conf").rename(self.directory / "vips" / "web.conf")
        self.assertEqual(run("f.conf", cwd=self.directory).stdout, self.wanted)

    def test_a_part_of_a_section_is_read_at_its_place_even_if_it_is_named_too(self):
        (self.directory / "f.conf").write_text(PLAIN.replace("10.1.0.9/24", "include vips"))
        missing = run("f.conf", cwd=self.directory).stderr.decode()
        self.assertIn("f.conf:7: include vips: no such file. Put a copy next to f.conf.\n",
                      missing)
        (self.directory / "vips").write_text("10.1.0.9/24\n")
        self.assertEqual(run("f.conf", cwd=self.directory).stdout, self.wanted)
        self.assertIn(b'address = {"10.1.0.9/24"}',
                      run("f.conf", "vips", cwd=self.directory).stdout)

    def test_a_label_is_left_out_and_said_to_be(self):
        labelled = PLAIN.replace("10.1.0.9/24", "10.1.0.9/24 dev eth0 label eth0:web")
        result, note, _ = self.read(labelled.encode()).partition(b"# f.conf:7: label eth0:web: ")
        self.assertEqual((result, bool(note)), (self.wanted, True))
        said = run("f.conf", cwd=self.directory).stderr.decode()
        self.assertIn("for information:\n  f.conf:7: label eth0:web: ", said)


class Pair(unittest.TestCase):
    """The files of two nodes, in which @N is 1 and 2. Exit 0 promises that nothing is lost."""

    def convert(self, code, inside="", before="", address="10.1.0.9/24"):
        with tempfile.TemporaryDirectory() as directory:
            for node in (1, 2):
                text = (f"{before}\nvrrp_instance web {{\ninterface eth0\nvirtual_router_id 51\n"
                        f"priority @N\nunicast_src_ip 10.1.0.@N\n"
                        f"unicast_peer {{ 10.1.0.{3 - node} }}\n"
                        f"virtual_ipaddress {{ {address} }}\n{inside}\n}}\n")
                pathlib.Path(directory, f"n{node}.conf").write_text(text.replace("@N", str(node)))
            done = run("n1.conf", "n2.conf", cwd=directory)
        said = (done.stdout + done.stderr).decode()
        self.assertEqual(done.returncode, code, said)
        self.assertIsNone(refusal(done.stdout))
        return said

    def check(self, code, script, keys="", inside=""):
        return self.convert(code, f"track_script {{ c }}\n{inside}",
                            f'vrrp_script c {{\nscript "{script}"\n{keys}\n}}')

    def test_a_script_that_may_need_its_user_keeps_it_and_names_the_command(self):
        for script in ("/etc/keepalived/check.sh", "pkill -f -0 java", "test -f /root/up",
                       "nc -U /run/haproxy/admin.sock"):
            said = self.check(1, script)
            self.assertIn('user = "root"', said)
            self.assertIn("systemctl enable --now vipgossip-scripts.socket", said)
        self.assertIn('user = "postgres"', self.check(1, "/opt/check", "user postgres"))
        self.assertIn('user = "nobody"', self.check(1, "sudo /opt/check", "user nobody"))

    def test_a_script_that_needs_no_privileges_gets_none(self):
        for script in ("/usr/bin/systemctl is-active a", "curl -sL localhost", "pgrep php-fpm",
                       "killall -q -0 a", "</dev/tcp/127.0.0.1/80"):
            self.assertNotIn("user =", self.check(0, script))
        self.assertNotIn("user =", self.check(0, "/opt/check", "user nobody"))

    def test_curl_keeps_its_options(self):
        self.assertIn('http = "https://a/"\n    status = "100-599"\n    insecure = "true"',
                      self.check(0, "curl -sk https://a/"))

    def test_no_text_of_the_input_reaches_a_shell(self):
        said = self.check(0, "/opt/check@N a&b 'x$(id) ${A:-b}'", "user nobody")
        self.assertIn("""esac", "sh", "/opt/check1", "a&b", 'x$(id) ${A:-b}'}""", said)
        self.assertIn("passes '||' as an argument", self.check(1, "pidof a || pidof b"))
        self.assertNotIn('check "c"', self.check(1, "[[ -e /run/a ]]"))

    def test_a_word_behind_a_notify_script_is_its_user(self):
        self.assertIn('user = "redis"', self.convert(1, "notify_master /opt/up redis"))
        self.assertNotIn('notify "master"', self.convert(1, "notify_master /opt/up master"))

    def test_what_one_file_cannot_say_for_both_nodes_is_a_difference(self):
        self.assertIn("notify_master differs", self.convert(1, 'notify_master "logger @N"'))
        self.assertIn("preempt_delay differs",
                      self.check(1, "pidof a", "weight -5", "preempt_delay @N"))

    def test_the_wait_of_the_preferred_node_counts(self):
        self.assertEqual(delays_of(self.check(0, "pidof a", "weight -5")), ["4s"])
        self.assertEqual(delays_of(self.convert(0, "nopreempt")), [])
        for code, inside, wanted in ((0, "down_timer_adverts @N0", "21s"),
                                     (1, "preempt_delay @N0", "24s")):
            self.assertEqual(delays_of(self.check(code, "pidof a", "weight -5", inside)), [wanted])

    def test_the_shortest_interval_counts_even_if_it_is_the_default(self):
        self.assertNotIn("interval", self.convert(0, "advert_int @N"))
        self.assertIn("interval = 10s", self.convert(0, "advert_int 2@N"))

    def test_the_tolerated_pause_is_that_of_keepalived_up_to_the_limit(self):
        for advert, tolerance in (("1", "2800ms"), ("0.01", "20ms"), ("2", "4s"), ("30", "10s")):
            said = self.convert(0, f"version 3\nadvert_int {advert}")
            self.assertIn(f"pause_tolerance = {tolerance}", said)
            self.assertEqual("tolerated more" in said, advert == "30")

    def test_an_interface_that_no_route_may_lead_to_is_named(self):
        for address in ("203.0.113.5/29 dev ens@N", "203.0.113.5", "fe80::9/64"):
            self.assertIn("cannot hold the VIP", self.convert(1, "interface e@N", address=address))
        self.convert(0, "interface e@N", address="10.1.0.9")

    def test_an_interface_of_keepalived_becomes_the_one_below_it(self):
        for keyword, name in (("use_vmac", "vrrp.51"), ("use_vmac mac0", "mac0")):
            said = self.convert(0, f"{keyword}\ntrack_interface {{ {name} }}\n"
                                   f"virtual_routes {{ 10.9.0.0/16 dev {name} }}",
                                address=f"10.1.0.9/24 dev {name}")
            self.assertIn('interface = "eth0"', said)
            self.assertIn('mac = "00:00:5e:00:01:33"', said)
            self.assertNotIn(name, said)

    def test_routes_that_differ_are_named(self):
        said = self.convert(1, "virtual_routes { 10.9.0.0/16 via 10.1.0.25@N }")
        self.assertIn("10.9.0.0/16 via 10.1.0.251: n1 has this route and n2 does not", said)
        self.assertIn("10.9.0.0/16 via 10.1.0.252: n2 has this route and n1 does not", said)
        self.convert(0, "interface e@N\nvirtual_routes { 10.9.0.0/16 via 10.1.0.254 dev e@N }")

    def test_the_weight_of_a_file_is_one_and_keeps_its_sign(self):
        for weight, wanted in (("", ["1"]), ("weight -9", ["-9"]), ("weight 9 reverse", ["-9"]),
                               ("weight 0", [])):
            said = self.convert(len(wanted), f"track_file {{\nf {weight}\n}}",
                                "track_file f {\nfile /run/f\n}")
            self.assertEqual(re.findall(r"weight = (\S+)", said), wanted)

    def test_a_file_that_the_daemon_cannot_read_is_checked_as_root(self):
        for keys, needs_root in (("/etc/passwd", False), ("/etc/passwd\ninit_file 0", False),
                                 ("/run/absent", False), ("/run/absent\ninit_file 0", True),
                                 ("/proc/self/environ", True), ("/proc/self/fd/absent", True),
                                 ("/tmp/absent", True), ("/home/pi/absent", True)):
            said = self.convert(int(needs_root or "init_file" in keys), "track_file { f }",
                                f"track_file f {{\nweight 0\nfile {keys}\n}}")
            self.assertEqual('user = "root"' in said, needs_root, keys)
            self.assertEqual("vipgossip-scripts.socket" in said, needs_root, keys)
            self.assertEqual("does not exist here" in said, keys == "/run/absent", keys)

    def test_low_priorities_leave_room_for_a_failure(self):
        said = self.check(0, "pidof nginx", "weight 50")
        self.assertEqual(re.findall(r"(?:priority|weight) = (\S+)", said), ["51", "52", "-50"])


def vips_of(said):
    """The name of each VIP, with its interface and its MAC address."""
    return {name: " ".join(re.findall(r'^    (?:interface|mac) = "(.*)"', body, re.M))
            for name, body in re.findall(r'^vip "(.*?)" \{$(.*?)^\}', said, re.M | re.S)}


class Layouts(Conversions):
    def script(self, code, text):
        (self.directory / "check").write_text(f"#!/bin/sh\n{text}\n")
        return self.check(code, f"{self.directory}/check")

    def test_the_script_of_an_instance_that_a_host_lacks_does_not_run_there(self):
        def file(host, has_second):
            def peers(hosts):
                others = " ".join(f"10.1.0.{one}" for one in hosts if one != host)
                return f"unicast_src_ip 10.1.0.{host}\nunicast_peer {{ {others} }}\n"
            second = instance("10.1.0.8", number=52, inside=peers((1, 2)) + "track_script { c }")
            return ('vrrp_script c {\nscript "/bin/true"\nuser nobody\n}\n'
                    + instance("10.1.0.9", inside=peers((1, 2, 3))) + second * has_second)

        said = self.convert(0, file(1, True), file(2, True), file(3, False))
        self.assertEqual(len(re.findall(r"VIPGOSSIP_NODE in [^|)]+\|[^|)]+\) exec", said)), 1, said)

    def test_multicast_on_another_interface_names_that_interface(self):
        for device in ("eth0", "lo"):
            text = instance(f"10.1.0.9 dev {device}", "eth1")
            self.assertIn('heartbeat_interface = {"eth1"}', self.convert(0, text))
            self.assertIn('heartbeat_interface = {"eth1", "ens4"}',
                          self.convert(0, text, text.replace("e eth1", "e ens4")))

    def test_the_interface_of_vrrp_is_named_only_if_four_others_would_displace_it(self):
        five = [f"10.{i + 1}.0.9/24 dev eth{i}" for i in range(5)]
        peer = "unicast_peer { 10.9.0.2 }"
        for addresses, interface, inside, is_named in (
                (five, "eth4", "", True), (five, "eth3", "", False), (five[1:], "eth4", "", False),
                (five[:4], "eth4", peer, True), (five[:3], "eth4", peer, False),
                (five[1:], "eth0", "virtual_ipaddress_excluded { fd00::9 }", True)):
            with self.subTest((addresses, interface, inside)):
                said = self.convert(0, instance("\n".join(addresses), interface, inside=inside))
                self.assertEqual(re.findall("^heartbeat_interface = (.*)", said, re.M),
                                 [f'{{"{interface}"}}'] if is_named else [])
        said = self.convert(0, "".join(instance(one, one[-4:]) for one in five))
        self.assertNotIn("heartbeat_interface =", said)
        self.assertIn("heartbeats use only eth0, eth1, eth2 and eth3", said)

    def test_a_file_that_1_0_0_converted_well_gets_no_new_key_and_no_other_name(self):
        for text in (instance("10.1.0.9"), instance("10.1.0.9\n10.2.0.9 dev eth1"),
                     instance("10.1.0.9 dev eth0", "eth1", inside="unicast_peer { 10.9.0.2 }")):
            said = self.convert(0, text)
            self.assertNotIn("heartbeat_interface", said)
            self.assertIn('cluster = "keepalived"', said)
            self.assertEqual(vips_of(said)["10.1.0.9"], "eth0")

    def test_dont_track_primary_is_a_difference_only_on_the_interface_of_a_vip(self):
        keyword = "dont_track_primary"
        self.assertIn('check "', self.convert(0, instance("10.1.0.9 dev eth0", "eth1")))
        self.assertNotRegex(self.convert(0, instance("10.1.0.9 dev eth0", "eth1", inside=keyword)),
                            f'check "|{keyword}')
        self.assertIn(f"{keyword}: not converted",
                      self.convert(1, instance("10.1.0.9", inside=keyword)))

    def test_what_lo_cannot_do_is_a_difference(self):
        self.assertIn("the whole network", self.convert(1, instance("10.1.0.9/29 dev lo")))
        self.assertIn("Set join", self.convert(1, instance("10.1.0.9", "lo")))

    def test_a_script_that_relies_on_keepalived_is_reported_with_its_line(self):
        for text in ("systemctl stop keepalived", "/usr/bin/systemctl kill keepalived.service",
                     "pidof nginx || sudo service keepalived stop", "/etc/init.d/keepalived stop",
                     "/etc/rc.d/init.d/keepalived restart", "rc-service keepalived stop",
                     "killall keepalived", "pkill -9 keepalive", "kill $(pidof keepalived)",
                     "kill -15 `cat /var/run/keepalived.pid`", "kill $PPID", "stop keepalived",
                     "ps -ef | grep [k]eepalived | awk '{print $2}' | xargs kill -9",
                     "if [ $# = 0 ]; then echo down && systemctl disable --now keepalived; fi",
                     'UNIT="keepalived"; systemctl stop "${UNIT}"', "$CTL stop keepalived",
                     "read P </run/keepalived.pid; kill $P",
                     "P=$(cat /run/keepalived.pid); kill $P", "stop_service keepalived",
                     "for s in nginx keepalived; do service $s stop; done",
                     "subprocess.call(['systemctl', 'stop', 'keepalived'])",
                     'os.system("killall keepalived")', "docker stop lb-keepalived",
                     'echo "stopped: $(systemctl stop keepalived)"',
                     'echo "### down"; killall -v keepalived', "r=$(service keepalived stop)",
                     "readonly SVC=keepalived; systemctl stop $SVC", "A=1 killall keepalived",
                     "declare -r SVC='keepalived'; B=$SVC; systemctl stop $B",
                     'echo "### down" >>log; systemctl stop keepalived',
                     'echo "a # b"; killall keepalived', "echo 'a # b' && killall keepalived",
                     'echo "a \\" # b"; killall keepalived', "echo `killall keepalived`",
                     'echo "`date`: `systemctl stop keepalived`"', "pkill $(echo keepalived)",
                     "echo keepalived | xargs killall", "pgrep -v keepalived",
                     'echo "systemctl stop keepalived" | tee -a log | at now',
                     "sh -c 'echo down; killall keepalived'", "svc -d /etc/service/keepalived",
                     'r=os.system("killall keepalived")', "halt_unit keepalived",
                     'CMD="systemctl stop keepalived"; $CMD', "kill $(cat /run/keepalived/*.pid)",
                     "supervisorctl stop keepalived", "systemctl is-active keepalived"):
            with self.subTest(text):
                self.assertIn("/check:2 mentions keepalived", self.script(1, text))

    def test_a_script_that_only_mentions_keepalived_is_not(self):
        for text in ("# systemctl stop keepalived", "exit 1 # killall keepalived",
                     'echo "kill keepalived" >>/var/log/keepalived.log', "cd /etc/keepalived",
                     "logger -t keepalived 'service down'; systemctl restart nginx",
                     "ps ax | grep nginx | grep -v keepalived", "curl --no-keepalive localhost",
                     "systemctl status nginx | mail -s 'keepalived alert' root",
                     'TEXT="keepalived service stop"; systemctl start nginx; echo $TEXT',
                     'echo "$(date) | `hostname`; keepalived is master" | tee -a keepalived.log',
                     "echo keepalived || exit 1", "LOG=/var/log/keepalived.log; date >>$LOG",
                     "readonly TAG=keepalived; logger -t $TAG down",
                     "kill -0 $(cat /etc/keepalived/nginx.pid)"):
            with self.subTest(text):
                self.script(0, text)

    def test_it_is_found_inline_behind_an_interpreter_and_in_a_second_script(self):
        (self.directory / "stop.sh").write_text("true\n\nkillall \\\n keepalived\n")
        for command in ("/bin/sh -c 'pidof nginx || service keepalived stop'",
                        "killall -0 keepalived", f"bash {self.directory}/stop.sh",
                        "/etc/keepalived/stop.sh"):
            self.assertIn("'exit 1' after that command", self.check(1, command))
        self.assertIn("stop.sh:4 mentions", self.script(1, '. "$(dirname "$0")/stop.sh"'))
        self.assertIn("'vipgossip drain'", self.convert(
            1, instance("10.1.0.9", inside='notify_fault "systemctl stop keepalived" nobody')))

    def test_what_is_defined_below_its_user_is_ignored(self):
        for track, section in (("track_script", 'vrrp_script c {\nscript "pidof a"\n}\n'),
                               ("track_process", "vrrp_track_process c {\nprocess a\n}\n"),
                               ("track_file", "track_file c {\nfile /run/c\nweight 0\n}\n")):
            user = instance("10.1.0.9", inside=f"{track} {{ c }}")
            group = f"vrrp_sync_group g {{\ngroup {{ v51eth0 }}\n{track} {{ c }}\n}}\n"
            self.assertIn('check "c"', self.convert(0, section + user))
            for text in (user + section, group + section + instance("10.1.0.9")):
                said = self.convert(0, text)
                self.assertNotIn('check "c"', said)
                self.assertIn("comes later in the file", said)

    def test_script_user_counts_only_for_the_scripts_below_it(self):
        user = "global_defs {\nscript_user nobody\n}\n"
        text = instance("10.1.0.9", inside="notify_master /opt/up")
        self.convert(0, user + text)
        self.assertIn('user = "root"', self.convert(1, text + user))

    def test_use_vmac_on_an_address_gives_that_address_the_mac(self):
        said = self.convert(0, instance("10.1.0.8\n10.1.0.9 use_vmac\n10.2.0.9 dev eth1 use_vmac",
                                        inside="virtual_ipaddress_excluded { fd00::9 use_vmac }"))
        self.assertEqual(vips_of(said), {
            "10.1.0.8": "eth0", "10.1.0.9": "eth0 00:00:5e:00:01:33",
            "10.2.0.9": "eth1 00:00:5e:00:01:33", "fd00::9": "eth0 00:00:5e:00:02:33"})
        self.assertEqual(said.count('group = "10.1.0.8"'), 4)
        self.assertIn("use_vmac differs", self.convert(1, instance("10.1.0.8\n10.1.0.9"),
                                                       instance("10.1.0.8\n10.1.0.9 use_vmac")))

    def test_a_link_local_address_is_a_vip_on_each_interface_in_any_order(self):
        lan, guests = instance("fe80::1/64", "eth0", 5), instance("fe80::1/64", "eth1", 6)
        for text in (lan + guests, guests + lan):
            self.assertEqual(vips_of(self.convert(1, text)),
                             {"fe80::1": "eth0", "fe80::1-6": "eth1"})
        self.assertIn("the same name on every host", self.convert(1, lan + guests))
        self.assertEqual(vips_of(self.convert(0, guests)), {"fe80::1": "eth1"})
        self.assertEqual(vips_of(self.convert(1, instance("fe80::1 dev eth1\nfe80::1"))),
                         {"fe80::1": "eth0", "fe80::1-eth1": "eth1"})
        self.assertEqual(vips_of(self.convert(0, lan + guests, guests + lan)),
                         {"v5eth0": "eth0", "v6eth1": "eth1"})
        self.assertIn("on two interfaces", self.convert(1, instance("fd00::1 dev eth1\nfd00::1")))

    def route(self, code, routes, inside=""):
        return self.convert(code, instance("10.1.0.9/24",
                                           inside=f"virtual_routes {{\n{routes}\n}}\n{inside}"))

    def test_the_vip_is_the_source_of_a_route_only_where_the_host_has_no_address(self):
        near, far = "10.8.0.0/16 via 10.1.0.254", "10.7.0.0/16 via 10.9.0.254"
        outside = "unicast_src_ip 10.9.0.1\nunicast_peer { 10.9.0.2 }"
        self.assertNotIn("source =", self.route(0, near, "unicast_peer { 10.1.0.2 }"))
        self.assertNotIn("source =", self.route(0, "10.8.0.0/16 dev eth0"))
        self.assertIn('source = "true"', self.route(0, near, outside))
        said = self.route(0, f"{near}\n{far}", outside)
        self.assertNotIn("source =", said)
        self.assertIn(f'{{"{near} src 10.1.0.9", "{far}"}}', said)
        said = self.route(1, near)
        self.assertNotIn("source =", said)
        self.assertIn("run 'vipgossip import' on each host", said)


class Targets(unittest.TestCase):
    def test_a_check_of_the_vip_itself_needs_review(self):
        done = run("-", data=b"KEEPALIVED_VIRTUAL_IP=10.1.0.9\nKEEPALIVED_CHECK_IP=10.1.0.9\n"
                             b"KEEPALIVED_CHECK_PORT=80\n")
        self.assertIn(b"connects to the VIP 10.1.0.9", done.stderr)


class Mounts(unittest.TestCase):
    def notes(self, volume):
        done = run("-", data=("services:\n  vrrp:\n    environment:\n"
                              "      KEEPALIVED_VIRTUAL_IPS: 10.1.0.9\n"
                              f"    volumes:\n      {volume}\n").encode())
        self.assertEqual(done.returncode, 1)
        self.assertIn(b"10.1.0.9", done.stdout)
        return done.stderr.decode()

    def test_a_configuration_that_is_mounted_beside_variables_is_asked_for(self):
        for volume in ("- ./a.conf:/container/service/keepalived/assets/keepalived.conf:ro",
                       "- ./conf:/etc/keepalived", '- "./conf:/usr/local/etc/keepalived/:ro"',
                       "- {type: bind, source: ./conf, target: /etc/keepalived}"):
            with self.subTest(volume):
                self.assertIn("Pass the keepalived.conf", self.notes(volume))
                self.assertNotIn("may not need", self.notes(volume))

    def test_a_comment_or_a_mounted_script_is_no_configuration(self):
        for volume in ("# - ./keepalived.conf:/etc/keepalived/keepalived.conf",
                       "- ./notify.sh:/etc/keepalived/notify.sh"):
            with self.subTest(volume):
                self.assertNotIn("mounts", self.notes(volume))


class Manual(unittest.TestCase):
    def test_has_every_keyword_that_import_knows(self):
        source = (ROOT / "src/cli/import/keepalived/keyword.c").read_text(encoding="utf-8")
        manual = (ROOT / "docs/reference/KEYWORDS.md").read_text(encoding="utf-8")
        rows = re.findall(r'^    \{((?:"[\w ]+"\s*)+),\s+(?:CONVERTED|INFO|REVIEW),', source, re.M)
        self.assertEqual([row for row in rows if re.search(r'\w"', row)], [])  # lacks its blank
        known = re.findall(r"\w+", "".join(rows))
        known += re.findall(r'\{"(\w+)", [a-z]+\}', source)  # the converted sections
        self.assertGreaterEqual(len(known), 100)
        self.assertEqual([name for name in known if f"`{name}`" not in manual], [])


if __name__ == "__main__":
    if "--write" in sys.argv:
        sys.argv.remove("--write")
        WRITE = True
    unittest.main(verbosity=2)
