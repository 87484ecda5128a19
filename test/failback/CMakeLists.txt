# SPDX-License-Identifier: MIT
vg_test(failback SOURCES failback.c judge.c setup.c world.c LINK cheap_hash vg_cluster vg_engine)
set_tests_properties(failback PROPERTIES LABELS core/election)
