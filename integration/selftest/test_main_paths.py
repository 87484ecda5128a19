# SPDX-License-Identifier: MIT
"""Which tests the plain scripts/test runs."""
import subprocess
import sys

from lab import paths

MAIN_PATHS_MAX = 130  # about a minute on two processors


def folders(*options):
    """Lists the folder of each test that pytest selects."""
    listed = subprocess.run([sys.executable, "-m", "pytest", "-q", "--collect-only", *options],
                            cwd=paths.ROOT / "integration", capture_output=True, text=True,
                            check=True).stdout
    return [line.partition("/")[0] for line in listed.splitlines() if ".py::" in line]


def test_each_feature_of_the_regular_suite_has_a_main_path_and_they_stay_few():
    main_paths = folders("-m", "main_path")
    assert set(main_paths) == set(folders())
    assert 0 < len(main_paths) <= MAIN_PATHS_MAX
