# SPDX-License-Identifier: MIT
pkg_check_modules(CMOCKA REQUIRED IMPORTED_TARGET cmocka)

# vg_strict_only(TEST...): leaves these tests to `scripts/test --strict`. It is for a test that
# is among the slowest, or needs a package beyond `scripts/install-deps quick`.
function(vg_strict_only)
  set_property(TEST ${ARGN} APPEND PROPERTY LABELS strict)
endfunction()

# vg_compile_quickly(TARGET): a test's own code takes longer to optimise than to run.
function(vg_compile_quickly TARGET)
  if(CMAKE_C_COMPILER_ID STREQUAL "GNU" AND NOT VG_ASAN AND NOT VG_COVERAGE)
    target_compile_options(${TARGET} PRIVATE -Og -fno-lto)
  endif()
endfunction()

# vg_test_options(TARGET): how code that uses cmocka is compiled.
function(vg_test_options TARGET)
  target_link_libraries(${TARGET} PRIVATE PkgConfig::CMOCKA)
  target_compile_definitions(${TARGET} PRIVATE _GNU_SOURCE VG_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
  # cmocka 2 deprecates assert_in_range(), but cmocka 1.1 lacks its replacements.
  if(CMOCKA_VERSION VERSION_GREATER_EQUAL 2)
    target_compile_definitions(${TARGET} PRIVATE CMOCKA_DISABLE_DEPRECATION_WARNINGS)
  endif()
  # cmocka's own macros cast qualifiers and pointers away.
  target_compile_options(${TARGET} PRIVATE -Wno-cast-qual)
  vg_compile_quickly(${TARGET})
endfunction()

# vg_test(NAME SOURCES file... LINK library...): one program of cmocka tests, run by ctest.
function(vg_test NAME)
  cmake_parse_arguments(ARG "" "" "SOURCES;LINK" ${ARGN})
  add_executable(test_${NAME} ${ARG_SOURCES})
  target_link_libraries(test_${NAME} PRIVATE ${ARG_LINK})
  vg_test_options(test_${NAME})
  add_test(NAME ${NAME} COMMAND test_${NAME})
endfunction()

# vg_skipped(NAME REASON): stands in for a test that cannot run here, so that it is counted.
function(vg_skipped NAME REASON)
  add_test(NAME ${NAME} COMMAND sh -c "echo '${REASON}'; exit 77")
  set_tests_properties(${NAME} PROPERTIES SKIP_RETURN_CODE 77)
endfunction()

add_subdirectory(lib)
add_subdirectory(trace)
add_subdirectory(sim)
add_subdirectory(unit)
add_subdirectory(failback)
add_subdirectory(wire)
add_subdirectory(tool)
add_subdirectory(bench)
add_subdirectory(fuzz)
add_subdirectory(man)
add_subdirectory(monitoring)
add_subdirectory(package)
add_subdirectory(systemd)

# The model depends on neither the compiler nor src. This only shows that it still runs;
# scripts/model searches it for two holders.
if(CMAKE_C_COMPILER_ID STREQUAL "GNU")
  add_test(NAME model COMMAND python3 ${CMAKE_SOURCE_DIR}/proto/model/check.py
                              progress-bound half-is-enough)
  set_tests_properties(model PROPERTIES LABELS model SKIP_RETURN_CODE 77)
  vg_strict_only(model)
endif()

add_test(NAME compiler_flags COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/compiler_flags.sh ${CMAKE_COMMAND}
  ${CMAKE_GENERATOR} "${CMAKE_C_COMPILER} ${CMAKE_C_COMPILER_ARG1}")

add_test(NAME of_source COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/of_source_test.py)
add_test(NAME tally COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/tally_test.py
                            $<TARGET_FILE:skipping> ${CMAKE_CTEST_COMMAND})
if(CMAKE_C_COMPILER_ID STREQUAL "GNU")
  add_test(NAME runner COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/runner_test.py)
  set_tests_properties(runner PROPERTIES ENVIRONMENT PYTHONDONTWRITEBYTECODE=1)
  vg_strict_only(runner)
endif()

# The tree's own rules, and what clang and its tools see that gcc does not.
add_test(NAME tidy COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/tidy.py ${CMAKE_SOURCE_DIR})
foreach(library core engine keeper)
  add_test(NAME ${library}_parts COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/parts.py
    ${CMAKE_C_COMPILER} $<TARGET_PROPERTY:vg_${library},SOURCE_DIR>
    "$<TARGET_PROPERTY:vg_${library},INCLUDE_DIRECTORIES>" COMMAND_EXPAND_LISTS)
  vg_strict_only(${library}_parts)
endforeach()
set_tests_properties(tidy PROPERTIES LABELS lint)
if(CMAKE_C_COMPILER_ID MATCHES "Clang")
  foreach(CHECK format clang-tidy shellcheck flake8 mypy)
    add_test(NAME lint_${CHECK}
             COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/lint.sh ${CHECK} ${CMAKE_BINARY_DIR})
    set_tests_properties(lint_${CHECK} PROPERTIES LABELS lint SKIP_RETURN_CODE 77)
  endforeach()
endif()
