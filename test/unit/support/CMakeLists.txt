# SPDX-License-Identifier: MIT
vg_unit_helper(namespace namespace.c silent_network.c LINK vg_common)
vg_unit_helper(confine_support confine_support.c LINK vg_log vg_sandbox)
add_executable(skipping skipping.c) # for the test of test/tally.py
target_link_libraries(skipping PRIVATE PkgConfig::CMOCKA)
