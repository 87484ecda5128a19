# SPDX-License-Identifier: MIT
vg_unit_helper(namespace namespace.c silent_network.c LINK vg_common)
vg_unit_helper(confine_support confine_support.c LINK vg_log vg_sandbox)
add_executable(skipping skipping.c) # for the test of test/tally.py
target_link_libraries(skipping PRIVATE PkgConfig::CMOCKA)

add_library(cheap_hash OBJECT cheap_hash.c ${CMAKE_SOURCE_DIR}/test/sim/cheap.c)
target_include_directories(cheap_hash PRIVATE ${CMAKE_SOURCE_DIR}/test/sim)
target_link_libraries(cheap_hash PUBLIC PkgConfig::SODIUM)
get_directory_property(CHEAP_WRAPS DIRECTORY ${CMAKE_SOURCE_DIR}/test/sim DEFINITION CHEAP_WRAPS)
target_link_options(cheap_hash INTERFACE ${CHEAP_WRAPS})
set_target_properties(cheap_hash PROPERTIES VG_SIMULATES ON)
