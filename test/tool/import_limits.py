#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""import_limits.py DIRECTORY: past a limit, `vipgossip import` refuses quickly, and names it."""
import resource
import unittest

from import_support import Conversions, instance, run

VIP = instance("10.1.0.9")
CPU_SECONDS = 5


def repeat(pattern, count):
    return "".join(pattern.format(i, address=f"10.7.{i // 250}.{i % 250 + 1}")
                   for i in range(count))


def count_cpu_seconds():
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


class Limits(Conversions):
    def read(self, text):
        (self.directory / "f.conf").write_text(text)
        before = count_cpu_seconds()
        done = run("f.conf", cwd=self.directory)
        self.assertLess(count_cpu_seconds() - before, CPU_SECONDS)
        return done

    def assert_refused(self, text, limit):
        done = self.read(text)
        self.assertEqual((done.returncode, done.stdout), (2, b""))
        self.assertIn(limit, done.stderr.decode())

    def test_the_257th_included_file_is_refused(self):
        text = instance("10.1.0.9\ninclude *.address")
        for i, line in enumerate(repeat("{address}\n", 256).split()):
            (self.directory / f"{i}.address").write_text(line)
        self.assertEqual(self.read(text).stdout.count(b'"10.7.'), 256)
        (self.directory / "last.address").write_text("10.8.0.1")
        self.assert_refused(text, "include *.address stands for more than 256 files")

    def test_each_is_converted_up_to_its_limit_and_refused_beyond_it(self):
        for make, most, limit in (
                (lambda n: repeat("$V{}=1\n", n) + VIP, 507, "512 definitions"),
                (lambda n: repeat("@h{} a\n", n) + VIP, 64, "64 hosts"),
                (lambda n: f"a {'b' * n}\n{VIP}", 16381, "16 KiB"),
                (lambda n: f"include {'{a,b}' * n}\n{VIP}", 8, "256 files"),
                (lambda n: f"include {'{' * n}a{'}' * n}\n{VIP}", 32, "32 levels"),
                (lambda n: "a {\n" * n + "}\n" * n + VIP, 16, "16 levels"),
                (lambda n: repeat("include absent{}\n", n) + VIP, 4096, "4096 patterns"),
                (lambda n: instance(repeat("{address}\n", n)), 1000, "1000 addresses"),
                (lambda n: instance("10.1.0.9", inside="virtual_routes {\n" + repeat(
                    "{address}/32 dev eth0\n", n) + "}"), 64, "64 routes"),
                (lambda n: repeat('vrrp_script c{0} {{\nscript "pidof p{0}"\n}}\n', n) + instance(
                    "10.1.0.9", inside="track_script {\n" + repeat("c{}\n", n) + "}"),
                 32, "32 checks")):
            with self.subTest(limit):
                done = self.read(make(most))
                self.assertIn(done.returncode, (0, 1), done.stderr)
                self.assert_refused(make(most + 1), limit)

    def test_oversized_input_gets_a_quick_and_true_answer(self):
        (self.directory / "large").write_text("#" * 2**21)
        (self.directory / "loop").write_text("include loop\n")
        for i in range(256):
            (self.directory / "parts" / str(i)).mkdir(parents=True)
            (self.directory / "parts" / str(i) / "empty").touch()
        variables = "KEEPALIVED_VIRTUAL_IPS: 10.1.0.9\n"
        for text, limit in (
                ("a b\n" * 250000 + VIP, "32 MiB"),
                (repeat("A{}_KEEPALIVED_X: 1\n", 40000) + variables, "4,096"),
                (repeat("A{}_KEEPALIVED_X: 1\n", 40000) + variables + "KEEPALIVED_X: 1\n", "4,096"),
                (repeat("vrrp_script c{} {{\nscript a\n}}\n", 20000) + instance(
                    "10.1.0.9", inside="track_script {\n" + repeat("c{}\n", 20000) + "}"),
                 "32 checks"),
                (instance("10.1.0.9", inside="unicast_peer {\n" + repeat("{address}\n", 65) + "}"),
                 "64 peers"),
                (f"include {'{a,b}' * 30}\n{VIP}", "256 files"),
                (f"include {'{' * 30}a{',b}' * 30}\n{VIP}", "256 files"),
                (f"~SEQ(I, 19000) include {'{a,b}' * 8}\n{VIP}", "4096 patterns"),
                (f"~SEQ(I, 30000) a\n{VIP}", "20000 lines"),
                (f"include {'{' * 7000}a{'}' * 7000}\n{VIP}", "32 levels"),
                (f"include {'*/' * 7000}a\n{VIP}", "32 levels"),
                ("a {\n" * 100000 + VIP, "16 levels"),
                ("{\n" * 100000 + VIP, "16 levels"),
                ("include parts/*/empty\n" * 4000 + VIP, "4096 patterns"),
                (repeat("include absent{}\n", 40000) + VIP, "4096 patterns"),
                (f"include parts/{'*/../' * 8}absent\n{VIP}", "4096 patterns"),
                (f"{VIP}include large\n", "large: the file is larger than 1 MiB"),
                (f"{VIP}include loop\n", "24 levels")):
            with self.subTest(text[:40]):
                self.assert_refused(text, limit)


if __name__ == "__main__":
    unittest.main(verbosity=2)
