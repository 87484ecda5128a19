# SPDX-License-Identifier: MIT
# The wire from outside: against the independent implementation in proto/reference, and as Wireshark
# shows it.
add_executable(wire_judge judge.c)
target_link_libraries(wire_judge PRIVATE vector_judge wire_fixture PkgConfig::JANSSON)
target_compile_definitions(wire_judge PRIVATE _GNU_SOURCE)

# Debian's Python: its packages are not those of another one that may come first in PATH.
find_program(VG_PYTHON python3 PATHS /usr/bin NO_DEFAULT_PATH)
set(REFERENCE ${CMAKE_SOURCE_DIR}/proto/reference)
file(GLOB VECTORS CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/proto/vectors/*.json)

# proto_test(NAME SCRIPT argument...): exit 77 is "skipped", where a package is missing.
function(proto_test NAME SCRIPT)
  add_test(NAME ${NAME} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/with_packages.sh
           ${VG_PYTHON} ${SCRIPT} ${ARGN})
  set_tests_properties(${NAME} PROPERTIES SKIP_RETURN_CODE 77
    ENVIRONMENT PYTHONDONTWRITEBYTECODE=1)
endfunction()
proto_test(wire_differential ${CMAKE_CURRENT_SOURCE_DIR}/differential.py
           $<TARGET_FILE:wire_judge>)
vg_strict_only(wire_differential)
# These run nothing of the build.
if(NOT VG_ASAN)
  proto_test(reference_unit ${REFERENCE}/test_reference.py)
  proto_test(reference_vectors ${REFERENCE}/check_vectors.py ${VECTORS})
  proto_test(beacons ${CMAKE_CURRENT_SOURCE_DIR}/beacons.py $<TARGET_FILE:vipgossip>)
  proto_test(reference_vectors_current ${REFERENCE}/make_vectors.py --check)
  proto_test(wire_dissector ${CMAKE_CURRENT_SOURCE_DIR}/dissector.py)
  vg_strict_only(beacons wire_dissector)
endif()
