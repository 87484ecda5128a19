# SPDX-License-Identifier: MIT
"""All situations, in the order in which they run."""
from versus import combinations, networks, situations

ALL = situations.ALL + combinations.ALL + networks.ALL
BY_NAME = {one.name: one for one in ALL}
