# SPDX-License-Identifier: MIT
# vg_require(TOOL NEEDED FOUND): refuses an older version, and says how to get a newer one. An old
# CMake must be able to read this file.
function(vg_require TOOL NEEDED FOUND)
  if(NOT FOUND VERSION_LESS NEEDED)
    return()
  endif()
  if(TOOL STREQUAL "clang")
    message(FATAL_ERROR "vipgossip needs clang ${NEEDED} or later, but this is clang ${FOUND}. "
                        "Build with GCC 16, or with clang-${NEEDED}, in a new build folder.")
  endif()
  message(FATAL_ERROR "vipgossip needs ${TOOL} ${NEEDED} or later, but this is ${TOOL} ${FOUND}.\n"
    "On Debian, run 'scripts/install-deps build' as root, and then:\n"
    "  export PATH=/opt/vipgossip-tools/bin:$PATH\n"
    "Then build in a new folder. On other systems, install GCC 16 and CMake 4.4 yourself, or use "
    "a release: see docs/INSTALL.md.")
endfunction()
