# SPDX-License-Identifier: MIT
# Sanitizers and coverage need files, processes and ptrace, so those builds have no sandbox.
option(VG_SECCOMP "Close the file system and filter the system calls of keeper and engine" ON)
if(VG_SECCOMP AND NOT VG_ASAN AND NOT VG_COVERAGE)
  set(BACKEND files.c filter_seccomp.c)
else()
  set(BACKEND none.c)
endif()

# Generates a {number, name} row for each system call in the target's headers.
include(${PROJECT_SOURCE_DIR}/scripts/cmake/compiler.cmake)
vg_compiler_output(MACROS -E -dM -include sys/syscall.h -x c /dev/null)
string(REGEX MATCHALL "#define SYS_[A-Za-z0-9_]+" CALLS "${MACROS}")
list(TRANSFORM CALLS REPLACE "#define SYS_(.+)" "    {SYS_\\1, \"\\1\"},")
list(SORT CALLS)
string(REPLACE ";" "\n" CALLS "${CALLS}")
file(GENERATE OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/syscall_names.h CONTENT "${CALLS}\n")

vg_library(sandbox SOURCES ${BACKEND} resident.c sandbox.c LINK vg_log PkgConfig::SECCOMP)
target_include_directories(vg_sandbox PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
