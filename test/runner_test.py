#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""scripts/test and its runner, in a small repository with parts and tests of its own."""
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import tempfile
import time
import unittest
import unittest.mock

from runner import parts, results, search, tree

ROOT = pathlib.Path(__file__).resolve().parents[1]
COPIED = ("scripts/test", "scripts/lib", "test/allowed-skips.txt", "test/ctest.sh",
          "test/lint.sh", "test/tally.py", "test/runner")
ALL_PRIVILEGES = "find_namespaces() { as_root=(); }; is_in_user_namespace() { false; }"
NO_PRIVILEGES = "find_namespaces() { obstacle=denied; false; }"
# Configures a build with a test that runs src/NAME, and one that the plain command leaves out.
BUILD = '''cd "$(dirname "$0")/.." && mkdir -p "$1" &&
echo "add_test(lint_$1 sh $PWD/src/$1)
add_test(slow true)
set_tests_properties(slow PROPERTIES LABELS strict)" >"$1/CTestTestfile.cmake"'''
JUNIT = """echo "<testsuite>%s</testsuite>" >"$VG_JUNIT"; """


@unittest.skipIf(not all(map(shutil.which, ("git", "/usr/bin/python3"))),
                 "needs git and the system's Python")
class Tree(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.root)
        for name in COPIED:
            (self.root / name).parent.mkdir(exist_ok=True)
            (shutil.copytree if (ROOT / name).is_dir() else shutil.copy)(ROOT / name,
                                                                         self.root / name)
        (self.root / ".gitignore").write_text("/build*\n/ran\n__pycache__\n")
        self.script("scripts/install-deps", "true")
        self.script("scripts/build", BUILD)
        self.script("src/build", "true")
        self.script("src/build-asan", "true")
        self.script("bin/clang-22", "true")
        unittest.mock.patch.dict(os.environ, PATH=f"{self.root}/bin:{os.environ['PATH']}").start()
        self.addCleanup(unittest.mock.patch.stopall)
        self.pretend(ALL_PRIVILEGES)
        self.git("init", "-q")

    def pretend(self, functions):
        with (self.root / "scripts/lib/host.sh").open("a") as file:
            print(functions, file=file)

    def script(self, name, text):
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(f"#!/bin/sh\n{text}\n")
        path.chmod(0o755)

    def part(self, name, text="true", minutes=1):
        self.script(f"scripts/long/{name}",
                    f"# minutes: {minutes}\necho {name} >>{self.root}/ran\n{text}")

    def git(self, *arguments):
        return subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@example.org",
                               "-c", "commit.gpgsign=false", "-C", self.root, *arguments],
                              check=True, capture_output=True, text=True).stdout.strip()

    def commit(self):
        self.git("add", "-A")
        self.git("commit", "-qm", "change")
        return self.git("rev-parse", "--short=8", "HEAD")

    def run_script(self, *arguments):
        (self.root / "ran").write_text("")
        return subprocess.run([self.root / "scripts/test", *arguments], capture_output=True,
                              text=True, timeout=120, check=False)

    def ran(self, *arguments):
        """Returns the parts that ran, in their order."""
        self.run_script(*arguments)
        return (self.root / "ran").read_text().split()

    def table(self, *arguments):
        """Returns the exit code, and the outcome of each part in the closing table."""
        done = self.run_script(*arguments)
        rows = re.findall(r"(?m)^([a-z]+) +(passed|failed|skipped|not run)\b", done.stdout)
        return done.returncode, dict(rows)

    def release(self):
        """Makes the present files the previous release."""
        (self.root / "integration").mkdir(exist_ok=True)
        (self.root / tree.EARLIER_VERSION).write_text(self.commit())

    def interrupt(self, name, *arguments):
        """Ends a run during that part, which passes from then on."""
        self.part(name, f"cd {self.root}/build; [ ! -e pid ] || exit 0\n"
                        "sleep 100 & echo $! >draft; mv draft pid; wait")
        pid = self.root / "build/pid"
        with subprocess.Popen([self.root / "scripts/test", *arguments],
                              stdout=subprocess.DEVNULL) as process:
            while not pid.exists() and process.poll() is None:
                time.sleep(0.02)
            process.terminate()
        self.assertEqual(process.returncode, 128 + signal.SIGTERM)
        self.assertFalse(pathlib.Path(f"/proc/{int(pid.read_text())}/exe").exists())


class LongParts(Tree):
    def test_a_failure_hides_nothing(self):
        self.part("bad", "exit 1")
        self.part("good")
        self.part("killed", "kill -KILL $$")
        self.part("unfit", "exit 77")
        self.assertEqual(self.table("--all"), (1, {"bad": "failed", "good": "passed",
                                                   "killed": "failed", "unfit": "skipped"}))

    def test_the_least_recent_part_runs_first_and_none_starts_that_would_overrun(self):
        for name, minutes in (("new", 1), ("old", 1), ("older", 20), ("unrun", 1)):
            self.part(name, minutes=minutes)
        for name in ("older", "old", "new"):
            self.run_script("--long", name)
        self.assertEqual(self.ran("--all", "--for", "0"), [])
        self.assertEqual(self.ran("--all", "--for", "10"), ["unrun", "old", "new"])
        self.assertEqual(self.ran("--all"), ["older", "unrun", "old", "new"])

    def test_an_interrupted_part_is_ended_and_the_next_run_begins_with_it(self):
        self.part("first")
        self.interrupt("second", "--all")
        self.assertEqual(self.ran("--all"), ["second", "first"])

    def test_the_tests_of_a_part_count_as_well_as_its_exit_code(self):
        self.part("hidden", JUNIT % "<testcase name='a'><failure/></testcase>")
        self.part("late", JUNIT % "<testcase name='a'/>" + "exit 1")
        self.part("nothing", JUNIT % "<testcase name='a'><skipped/></testcase>")
        outcomes = {"hidden": "failed", "late": "failed", "nothing": "skipped"}
        self.assertEqual(self.table("--all"), (1, outcomes))
        for name in outcomes:
            self.assertEqual(self.run_script("--long", name).returncode, 1)

    def test_a_strict_run_accepts_only_the_listed_skips(self):
        self.script("test/allowed-skips.txt", "sky: *: no moon")
        for reason, code in (("no moon", 0), ("no sun", 1)):
            self.part("one", JUNIT % ("<testcase name='a'/><testcase classname='sky' name='b'>"
                                      f"<skipped message='{reason}'/></testcase>"))
            self.assertEqual(self.run_script("--long", "one").returncode, 0)
            self.assertEqual(self.run_script("--strict", "--long", "one").returncode, code)

    def test_wrong_arguments_and_damaged_results_run_nothing(self):
        self.part("one")
        for arguments in ("--for 5", "--all --for", "--all --for -1", "--all --minutes 5", "--long",
                          "--long two", "--long ../test", "--all --long one", "--fresh --all",
                          "--long one --minutes 0", "--release --all", "--release --minutes 5",
                          "--release --for 5"):
            done = self.run_script(*arguments.split())
            self.assertEqual((done.returncode, done.stdout), (2, ""), arguments)
        self.script(results.FILE, "")
        self.assertIn(f"{results.FILE} is damaged", self.run_script("--all").stderr)
        self.assertEqual(self.ran("--long", "one"), [])


class Release(Tree):
    PASSED = dict.fromkeys(parts.RELEASE, "passed")

    def setUp(self):
        super().setUp()
        for name in (*parts.RELEASE, parts.SEARCH, "other"):
            self.part(name)
        for folder in parts.SEARCHED:
            self.script(f"{folder}/file.c", "")
        self.release()

    def red_test(self, alone="", message="late", code=1, more=""):
        """The part `docker` has a test that fails among others. `alone` is what it gives alone."""
        self.part("docker", 'if [ "$VG_ONLY" = "a: red" ]; then '
                  + JUNIT % f"<testcase classname='a' name='red'>{alone}</testcase>"
                  + f"exit {int('failure' in alone)}; fi\n"
                  + JUNIT % ("<testcase classname='a' name='green'/><testcase classname='a' "
                             f"name='red'><failure message='{message}'/>{more}</testcase>")
                  + f"exit {code}")

    def test_each_part_runs_once_and_leaves_nothing_to_commit(self):
        self.commit()
        self.assertEqual(self.ran("--release"), list(parts.RELEASE))
        self.assertEqual(self.git("status", "--porcelain"), "")
        self.script("src/daemon/fix.c", "")
        self.assertEqual(self.table("--release"), (0, self.PASSED))
        self.assertEqual((self.root / "ran").read_text(), "")

    def test_earlier_runs_and_those_of_the_previous_release_do_not_count(self):
        self.run_script("--long", "docker")
        self.assertEqual(self.ran("--release"), list(parts.RELEASE))
        self.release()
        self.assertEqual(self.ran("--release"), list(parts.RELEASE))

    def test_a_run_resumes_where_it_stopped_before_it_repeats_a_failure(self):
        self.part("versus", "exit 1")
        self.interrupt("distributions", "--release")
        self.assertEqual(self.ran("--release"), ["distributions", "artifacts", "versus"])

    def test_after_a_fix_only_a_whole_run_of_the_part_that_failed_is_needed(self):
        self.part("pools", f"test -e {self.root}/src/fix")
        self.assertEqual(self.table("--release"), (1, self.PASSED | {"pools": "failed"}))
        self.script("src/fix", "")
        self.run_script("--long", "pools", "--minutes", "1")
        with unittest.mock.patch.dict(os.environ, VG_ONLY="a: test"):
            self.run_script("--long", "pools")
        self.assertIn('"failed",', (self.root / results.FILE).read_text())
        self.run_script("--long", "pools")
        self.assertEqual(self.ran("--release"), [])

    def test_a_skipped_part_or_test_fails_the_run(self):
        self.part("pools", "exit 77")
        self.part("egress", JUNIT % "<testcase name='a'/><testcase name='b'><skipped/></testcase>")
        self.assertEqual(self.table("--release"),
                         (1, self.PASSED | {"pools": "failed", "egress": "failed"}))
        self.assertEqual(self.run_script("--long", "egress").returncode, 1)

    def test_a_part_outside_the_release_may_skip_after_one_inside_it(self):
        self.part("other", JUNIT % "<testcase name='a'/><testcase name='b'><skipped/></testcase>")
        self.run_script("--release")
        self.run_script("--long", "other")
        self.assertEqual(self.table("--all")[1]["other"], "passed")

    def test_a_red_test_that_passes_alone_is_named_as_flaky(self):
        self.red_test()
        for _ in range(2):
            done = self.run_script("--release")
            self.assertEqual(done.returncode, 0)
            self.assertIn("FLAKY in docker: a: red\n", done.stdout)

    def test_a_red_test_stays_red_unless_only_timing_can_explain_it(self):
        for changes in ({"alone": "<failure/>"}, {"alone": "<skipped/>"}, {"code": 2},
                        {"more": "<properties><property name='unsafe'/></properties>"},
                        {"message": "lab.safety.SafetyError: two hosts had the VIP"}):
            self.red_test(**changes)
            done = self.run_script("--release")
            self.assertEqual(done.returncode, 1, changes)
            self.assertIn("FAILED in docker: a: red\n", done.stdout)

    def test_a_test_that_passes_in_a_second_run_of_one_commit_is_named_as_flaky(self):
        self.red_test(alone="<failure/>")
        self.run_script("--release")
        self.part("docker")
        self.assertIn("FLAKY in docker: a: red\n", self.run_script("--release").stdout)

    def test_a_failure_of_safety_stands_until_the_next_commit(self):
        self.red_test(message="lab.safety.SafetyError: two hosts had the VIP")
        self.run_script("--release")
        self.part("docker")
        for _ in range(2):
            done = self.run_script("--release")
            self.assertEqual(done.returncode, 1)
            self.assertIn("FAILED in docker: a: red\n", done.stdout)
        self.assertIn("stands until a commit", done.stdout)
        self.git("commit", "--allow-empty", "-m", "fix")
        self.assertEqual(self.run_script("--release").returncode, 0)

    def test_a_failure_of_safety_in_the_repetition_stands_too(self):
        self.red_test(alone="<failure message='SafetyError'/>")
        self.run_script("--release")
        self.part("docker")
        self.assertEqual(self.run_script("--release").returncode, 1)

    def test_a_change_of_the_core_or_the_wire_format_adds_the_whole_search(self):
        for folder in parts.SEARCHED:
            self.script(f"{folder}/new.c", "")
            self.assertEqual(self.table("--release"), (1, self.PASSED | {"sim": "not run"}))
            (self.root / folder / "new.c").unlink()
        self.script("src/core/file.c", "changed")
        state = search.Search(self.git("rev-parse", "--short=8", "HEAD"), 1, 5, histories=5)
        (self.root / search.FILE).write_text(json.dumps(vars(state)))
        self.assertEqual(self.table("--release"), (0, self.PASSED | {"sim": "passed"}))


class RegularSuite(Tree):
    def setUp(self):
        super().setUp()
        if subprocess.run(["/usr/bin/python3", "-c", "import pytest"], check=False).returncode:
            self.skipTest("pytest is not installed")
        self.pretend(NO_PRIVILEGES)
        self.clusters("pass")

    def clusters(self, statement):
        self.script("integration/feature/test_it.py",
                    "import os, pytest\ndef test_detail(): pass\n"
                    "@pytest.mark.main_path\ndef test_first(): pass\n"
                    f"@pytest.mark.main_path\ndef test_second(): {statement}")

    def assert_tally(self, done, passed, failed):
        self.assertEqual(done.stdout.splitlines()[-2],
                         f"{passed} passed, {failed} failed, 0 skipped", done.stdout + done.stderr)
        self.assertEqual(done.returncode, int(failed > 0))

    def test_the_plain_command_installs_and_runs_only_its_share_and_names_the_rest(self):
        self.script("scripts/install-deps", f'[ "$1" = --missing ] || echo "$*" >{self.root}/ran')
        done = self.run_script()
        self.assert_tally(done, 3, 0)
        self.assertEqual((self.root / "ran").read_text(), "quick\n")
        self.assertIn("scripts/test --strict", done.stdout.splitlines()[-3])
        self.assert_tally(self.run_script("--full"), 6, 0)

    def test_killed_runs_are_failures_in_the_tally(self):
        self.script("src/build", "kill -KILL $PPID")
        self.clusters("raise KeyboardInterrupt")  # leaves a file in which nothing has failed
        done = self.run_script()
        self.assertEqual(done.returncode, 1)
        self.assertIn("FAILED scripts/test: unit: exit code 137", done.stdout)
        self.assertIn("FAILED scripts/test: clusters: exit code 2", done.stdout)
        self.assertRegex(done.stdout.splitlines()[-2], r"^\d passed, 3 failed, 0 skipped$")

    def test_a_build_that_fails_is_a_failure_in_the_tally(self):
        self.script("scripts/build", "exit 1")
        self.assert_tally(self.run_script(), 0, 1)

    def test_the_callers_settings_do_not_reach_the_tests(self):
        os.environ.update(VIPGOSSIP_BUILD="other", http_proxy="other", LC_ALL="C")
        self.addCleanup(os.umask, os.umask(0o077))
        self.script("src/build",
                    '[ "$VIPGOSSIP_BUILD$http_proxy$LC_ALL $(umask)" = "C.UTF-8 0022" ]')
        self.assert_tally(self.run_script(), 3, 0)

    def test_a_skip_has_its_reason_and_remedy_and_fails_a_strict_run(self):
        self.script("scripts/install-deps", 'case $* in --missing\\ [acq]*) echo nftables; esac')
        done = self.run_script()
        self.assertEqual(done.returncode, 0)
        self.assertRegex(done.stdout, r"SKIPPED .*nftables\n.*--privileged.*\n.*install-deps quick")
        self.assertEqual(self.run_script("--strict").returncode, 2)
        self.pretend(ALL_PRIVILEGES)
        self.assert_tally(self.run_script("--strict"), 3, 1)

    def test_a_fresh_run_has_only_committed_files_and_an_empty_cache(self):
        self.clusters("assert not os.path.exists(os.environ['VG_ROOTS'])")
        self.commit()
        self.script("src/build", "exit 1")
        self.assert_tally(self.run_script("--fresh"), 3, 0)


class Linters(Tree):
    def setUp(self):
        super().setUp()
        os.environ["VG_ROOTS"] = str(self.root / "build/cache")
        self.part("analyzer")
        self.script(".clang-tidy", "")
        self.script("test/.clang-tidy", "")
        self.script("test/c-exempt.txt", "src/exempt.c")
        self.script("bin/clang-tidy-22",
                    'for file; do :; done; [ "$file" != --version ] || exec echo 22.1.0\n'
                    f'echo "$file" >>{self.root}/ran; ! grep -q finding "$file"')

    def lint(self, check):
        return subprocess.run([self.root / "test/lint.sh", check, "build"], capture_output=True,
                              timeout=60, check=False).returncode

    def analyzed(self, code=0):
        (self.root / "ran").write_text("")
        self.assertEqual(self.lint("clang-tidy"), code)
        return sorted((self.root / "ran").read_text().split())

    def test_only_new_code_is_analyzed_and_only_until_it_has_passed(self):
        for name in ("old.c", "old.h", "other.c"):
            self.script(f"src/{name}", name)
        self.release()
        self.assertEqual(self.analyzed(), [])
        self.script("src/good.c", "good")
        self.script("src/bad.c", "finding")
        self.commit()
        self.assertEqual(self.analyzed(1), ["src/bad.c", "src/good.c"])
        self.assertEqual(self.analyzed(1), ["src/bad.c"])
        self.script("src/bad.c", "fixed")
        self.script("src/old.h", "changed")
        self.assertEqual(self.analyzed(), ["src/bad.c", "src/old.c"])
        self.assertEqual(self.analyzed(), [])
        self.script(".clang-tidy", "other checks")
        self.assertEqual(len(self.analyzed()), 4)

    def test_a_tag_is_a_release_too(self):
        self.release()
        self.script("src/new.c", "new")
        self.commit()
        self.git("tag", "--no-sign", "v1.0.0")
        self.assertEqual(self.analyzed(), [])

    def test_a_moved_file_stays_analyzed_unless_it_was_exempt(self):
        self.script("src/checked.c", "one")
        self.script("src/exempt.c", "two")
        self.release()
        self.git("mv", "src/checked.c", "src/exempt.c", "test")
        self.assertEqual(self.analyzed(), ["test/exempt.c"])

    def test_only_the_findings_of_the_version_in_ci_fail(self):
        for version, findings, code in (("5.0.4", 0, 0), ("5.0.4", 1, 1), ("7.1.1", 0, 0),
                                        ("7.1.1", 1, 77), ("50.1", 1, 77)):
            self.script("bin/flake8", f"echo version {version}; exit {findings}")
            self.script("test/python-exempt.txt", "")
            self.assertEqual(self.lint("flake8"), code, version)

    def test_a_tree_without_its_history_is_not_analyzed(self):
        self.script("src/new.c", "finding")
        self.commit()
        self.assertEqual(self.lint("clang-tidy"), 1)
        (self.root / ".git/shallow").write_text(self.git("rev-parse", "HEAD") + "\n")
        self.assertEqual(self.lint("clang-tidy"), 77)
        shutil.rmtree(self.root / ".git")
        self.assertEqual(self.lint("clang-tidy"), 77)


class ThisTree(unittest.TestCase):
    def test_each_part_says_how_long_it_takes(self):
        for part in parts.by_name().values():
            self.assertRegex(part.program.read_text(), r"(?m)^# minutes: \d+$", part.name)
            self.assertLessEqual(part.minutes, parts.MINUTES_MAX, part.name)

    def test_the_parts_of_a_release_exist_and_take_about_three_hours(self):
        minutes = sum(parts.by_name()[name].minutes for name in parts.RELEASE)
        self.assertEqual(round(minutes / 60), 3)
        for folder in parts.SEARCHED:
            self.assertTrue((ROOT / folder).is_dir(), folder)

    def test_each_file_with_long_tests_belongs_to_a_part(self):
        named = re.findall(r"\w+/test_[\w*]+\.py", " ".join(
            part.program.read_text() for part in parts.by_name().values()))
        for path in (ROOT / "integration").glob("*/test_*.py"):
            if re.search(r"mark\.(long|docker|mesh)\b", path.read_text()):
                self.assertTrue(any(map(path.match, named)), path.name)


if __name__ == "__main__":
    unittest.main(verbosity=2)
