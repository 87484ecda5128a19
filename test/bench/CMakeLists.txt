# SPDX-License-Identifier: MIT
# Instruments of the integration tests, scripts/demo and scripts/bench. Never installed.
foreach(TOOL ping echo answer watch stalls flood hog)
  add_executable(vg-${TOOL} ${TOOL}.c)
  target_compile_definitions(vg-${TOOL} PRIVATE _GNU_SOURCE)
endforeach()
target_link_libraries(vg-watch PRIVATE PkgConfig::NL)
if(NOT VG_TESTS)
  return()
endif()

add_executable(bench_wire wire.c)
target_compile_definitions(bench_wire PRIVATE _GNU_SOURCE)
target_link_libraries(bench_wire PRIVATE wire_fixture)

# What the protocol's rules cost and give, on simulated clusters.
add_executable(bench_core core.c)
target_link_libraries(bench_core PRIVATE vg_cluster)


# The instructions of a heartbeat.
add_executable(bench_steps steps.c)
target_link_libraries(bench_steps PRIVATE vg_cluster)
target_include_directories(bench_steps PRIVATE ${CMAKE_SOURCE_DIR}/src/core)
find_program(VALGRIND valgrind)
# With other flags there are other instructions.
if(CMAKE_C_COMPILER_ID STREQUAL "GNU" AND NOT VG_ASAN AND NOT VG_COVERAGE)
  if(NOT CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
    vg_skipped(instructions "the counts are those of x86_64")
  elseif(NOT VG_LTO)
    vg_skipped(instructions "the counts are those of a build with VG_LTO")
  elseif(NOT VALGRIND)
    vg_skipped(instructions "valgrind is not installed")
  else()
    add_test(NAME instructions
      COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/instructions.py $<TARGET_FILE:bench_steps>)
  endif()
  vg_strict_only(instructions)
endif()
