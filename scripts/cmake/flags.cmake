# SPDX-License-Identifier: MIT
# Warnings, hardening and sanitizers, for every target of the tree.
add_compile_options(
  -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wsign-conversion -Wstrict-prototypes
  -Wmissing-prototypes -Wold-style-definition -Wpointer-arith -Wcast-qual -Wcast-align
  -Wwrite-strings -Wundef -Wformat=2 -Wvla -Wswitch-enum -Wnull-dereference
  -Wimplicit-fallthrough -Wdouble-promotion)
if(CMAKE_C_COMPILER_ID STREQUAL "GNU")
  add_compile_options(-Wlogical-op -Wduplicated-cond -Wduplicated-branches -Wjump-misses-init
                      -Wtrampolines -Walloca)
  # Messages between the processes are structs, whose padding would otherwise be old stack.
  add_compile_options(-fzero-init-padding-bits=all)
elseif(CMAKE_C_COMPILER_ID MATCHES "Clang")
  add_compile_options(-Wthread-safety -Wcomma -Wassign-enum)
endif()
if(VG_WERROR)
  add_compile_options(-Werror)
endif()

# Without it, stat() and readdir() of a 32-bit program fail on large inode numbers, as on XFS.
add_compile_definitions(_FILE_OFFSET_BITS=64)

# Only Debian's compilers pass this by default. Without it the .deb would depend on msgpack's
# library, which no program calls, and which has another name on Debian 13.
add_link_options(-Wl,--as-needed)

# One source tree, one build: no build path in the binaries, so that two builds are the same.
if(NOT VG_COVERAGE)
  add_compile_options(-ffile-prefix-map=${CMAKE_SOURCE_DIR}=.)
endif()

if(VG_FUZZ)
  if(NOT CMAKE_C_COMPILER_ID MATCHES "Clang")
    message(FATAL_ERROR "VG_FUZZ needs libFuzzer: -DCMAKE_C_COMPILER=clang-22")
  endif()
  set(VG_ASAN ON)
  add_compile_options(-fsanitize=fuzzer-no-link)
endif()
if(VG_ASAN)
  add_compile_options(-fsanitize=address,undefined -fno-sanitize-recover=all
                      -fno-omit-frame-pointer)
  add_link_options(-fsanitize=address,undefined)
  # Optimising takes longer than most tests run. Only the code of simulations gains by it.
  if(NOT VG_FUZZ)
    add_compile_options($<$<NOT:$<BOOL:$<TARGET_PROPERTY:VG_SIMULATES>>>:-O0>)
  endif()
elseif(VG_COVERAGE)
  # Not optimised: every branch of the text is one of the program.
  add_compile_options(--coverage -O0 -U_FORTIFY_SOURCE)
  add_link_options(--coverage)
else()
  add_compile_options(-fstack-protector-strong)
  # Each is for some processors only.
  include(CheckCCompilerFlag)
  foreach(FLAG -fstack-clash-protection -fcf-protection -mbranch-protection=standard)
    string(MAKE_C_IDENTIFIER "VG_HAS${FLAG}" HAS)
    check_c_compiler_flag("${FLAG} -Werror" ${HAS})
    if(${HAS})
      add_compile_options(${FLAG})
    endif()
  endforeach()
  if(NOT CMAKE_BUILD_TYPE STREQUAL "Debug")
    add_compile_options(-U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=3)
  endif()
  add_link_options(-pie -Wl,-z,relro,-z,now -Wl,-z,noexecstack)
  # A heartbeat finds the caches cold, so each call across files costs. The programs that wake for
  # it link with VG_WHOLE_PROGRAM; all others use the plain code of the same objects, and link fast.
  if(VG_LTO AND CMAKE_C_COMPILER_ID STREQUAL "GNU" AND NOT CMAKE_BUILD_TYPE STREQUAL "Debug")
    add_compile_options(-flto -ffat-lto-objects -fno-plt)
    # In such objects the assembler names the directory, and gcc does not tell it the map.
    add_compile_options("SHELL:-Xassembler \"--debug-prefix-map=${CMAKE_SOURCE_DIR}=.\"")
    add_link_options(-fno-lto)
    set(VG_WHOLE_PROGRAM -flto -flto-partition=one -ffile-prefix-map=${CMAKE_SOURCE_DIR}=.)
  endif()
endif()
