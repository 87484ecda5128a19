#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""import_privacy.py DIRECTORY: what `vipgossip import` writes is as private as what it reads."""
import pathlib
import subprocess
import sys
import tempfile
import unittest

TOOL = pathlib.Path(sys.argv.pop(1)).resolve() / "vipgossip"
CHECK = 'vrrp_script db {\nscript "/usr/bin/mysqladmin -phunter2 ping"\n}\n'
MAIN = """include db.conf
vrrp_instance web {
interface eth0
virtual_router_id 51
track_script {
db
}
virtual_ipaddress {
192.0.2.9
}
}
"""


class Privacy(unittest.TestCase):
    def modes(self, script):
        """Returns the modes of the result and of the notes. `script` ends with the import."""
        with tempfile.TemporaryDirectory(dir="/tmp") as name:
            folder = pathlib.Path(name)
            (folder / "main.conf").write_text(MAIN)
            (folder / "db.conf").write_text(CHECK)
            subprocess.run(["sh", "-c", f"umask 022; chmod 755 .; chmod 644 *; {script} >out 2>err",
                            TOOL], cwd=folder, timeout=60, check=False)
            self.assertIn("hunter2", (folder / "out").read_text())
            return [(folder / one).stat().st_mode & 0o777 for one in ("out", "err")]

    def test_the_output_for_public_files_stays_public(self):
        for script in ('"$0" import main.conf',
                       'tail -n +2 main.conf >>db.conf; "$0" import - <db.conf'):
            with self.subTest(script):
                self.assertEqual(self.modes(script), [0o644, 0o644])

    def test_the_output_is_private_if_any_input_is(self):
        for script in ('chmod 600 main.conf; "$0" import main.conf',
                       'chmod 640 db.conf; "$0" import main.conf',
                       'chmod 750 .; "$0" import main.conf',
                       'tail -n +2 main.conf >>db.conf; chmod 600 db.conf; "$0" import - <db.conf',
                       'tail -n +2 main.conf | cat db.conf - | "$0" import -'):
            with self.subTest(script):
                self.assertEqual(self.modes(script), [0o600, 0o644])

    def test_an_existing_file_that_is_not_public_keeps_its_group(self):
        script = 'touch out; chmod 640 out main.conf; "$0" import main.conf'
        self.assertEqual(self.modes(script), [0o640, 0o644])

    def test_the_notes_quote_no_password(self):
        for line in ('script /bin/mysqladmin -phunter2', 'script "/bin/mysqladmin -phunter2 \'a"',
                     'script "PGPASSWORD=hunter2 psql"', 'script "/bin/true -phunter2 >/dev/null"',
                     'script "/bin/sh -c \'mysql -phunter2 || pkill keepalived\'"',
                     'script "/bin/curl -f http://me:hunter2@192.0.2.9/?hunter2"',
                     'script "/bin/curl -f http://192.0.2.9/hunter2"',
                     'script "/bin/mysqladmin -h 192.0.2.9 -phunter2 ping"',
                     'auth_pass hunter2', 'PASSWORD=hunter2', '~SEQ(a) script "a -phunter2"'):
            with self.subTest(line):
                text = MAIN.replace("include db.conf", f"vrrp_script db {{\n{line}\n}}")
                done = subprocess.run([TOOL, "import", "-"], input=text, text=True, timeout=60,
                                      capture_output=True, check=False)
                self.assertIn("vipgossip: ", done.stderr)
                self.assertNotIn("hunter2", done.stderr)


if __name__ == "__main__":
    unittest.main()
