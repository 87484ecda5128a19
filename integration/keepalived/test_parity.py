# SPDX-License-Identifier: MIT
"""An imported configuration behaves as keepalived did: same holders, same notify calls."""
import os

import pytest

from lab import parity

pytestmark = pytest.mark.root("switch users")
FIRST = int(os.environ.get("VG_PARITY_FIRST", "0"))
COUNT = int(os.environ.get("VG_PARITY_COUNT", "200"))


@pytest.mark.parametrize("seed", (1, 2))
def test_a_few_setups_behave_as_under_keepalived(seed):
    parity.compare(seed, 2)


def test_a_host_without_an_instance_runs_none_of_its_notify_scripts():
    parity.compare(191, 0)


@pytest.mark.long
@pytest.mark.parametrize("seed", range(FIRST, FIRST + COUNT))
def test_many_setups_behave_as_under_keepalived(seed):
    parity.compare(seed, 6)
