# SPDX-License-Identifier: MIT
# Fuzzers: what comes from outside and crosses a border of trust. docs/internals/TESTING.md says how
# to run them, how to add one, and what they prove.
#
# Every build replays the corpora. With -DVG_FUZZ=ON (clang) the whole tree is instrumented, and
# each fuzzer is a libFuzzer program too, which scripts/fuzz runs.

# vg_fuzzer(NAME LENGTH n SOURCES file... LINK library... [PRIVATE folder...] [MUTATOR file]
# [OPTIONS linker-option...]): inputs of at most n bytes; PRIVATE: folders of src/ whose private
# headers are included; MUTATOR has LLVMFuzzerCustomMutator() in it.
function(vg_fuzzer NAME)
  cmake_parse_arguments(ARG "" "LENGTH;MUTATOR" "SOURCES;LINK;PRIVATE;OPTIONS" ${ARGN})
  set(CORPUS ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${NAME})
  set(PROGRAMS fuzz_replay_${NAME})
  add_executable(fuzz_replay_${NAME} replay.c ${ARG_SOURCES})
  vg_compile_quickly(fuzz_replay_${NAME})
  if(VG_FUZZ)
    list(APPEND PROGRAMS fuzz_${NAME})
    add_executable(fuzz_${NAME} ${ARG_SOURCES} ${ARG_MUTATOR})
    target_link_options(fuzz_${NAME} PRIVATE -fsanitize=fuzzer)
    add_dependencies(fuzzers fuzz_${NAME})
    set(FLAGS -max_len=${ARG_LENGTH})
    if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${NAME}.dict)
      list(APPEND FLAGS -dict=${CMAKE_CURRENT_SOURCE_DIR}/${NAME}.dict)
    endif()
    # scripts/fuzz asks for them.
    list(JOIN FLAGS "\n" LINES)
    file(WRITE ${CMAKE_CURRENT_BINARY_DIR}/flags/${NAME} "${LINES}\n")
  endif()
  foreach(PROGRAM ${PROGRAMS})
    target_link_libraries(${PROGRAM} PRIVATE ${ARG_LINK})
    target_link_options(${PROGRAM} PRIVATE ${ARG_OPTIONS})
    target_compile_definitions(${PROGRAM} PRIVATE _GNU_SOURCE)
    foreach(FOLDER ${ARG_PRIVATE})
      target_include_directories(${PROGRAM} PRIVATE ${CMAKE_SOURCE_DIR}/src/${FOLDER})
    endforeach()
  endforeach()
  add_test(NAME fuzz_corpus_${NAME} COMMAND fuzz_replay_${NAME} ${CORPUS})
endfunction()

add_custom_target(fuzzers)

vg_fuzzer(ingress LENGTH 1401 SOURCES ingress.c LINK wire_fixture)
vg_fuzzer(beacon LENGTH 4096 SOURCES beacon.c LINK vg_engine vg_wire PRIVATE lib/wire)
vg_fuzzer(sealed LENGTH 2048 SOURCES sealed.c core_guard.c core_guard_votes.c
          MUTATOR sealed_mutator.c
          LINK vg_core vg_wire PkgConfig::SODIUM PRIVATE lib/wire
          OPTIONS LINKER:--wrap=crypto_sign_detached LINKER:--wrap=crypto_sign_verify_detached)
vg_fuzzer(core LENGTH 2048 SOURCES core.c core_draw.c core_guard.c core_guard_votes.c
          LINK vg_core vg_wire PRIVATE lib/wire)
vg_fuzzer(conf LENGTH 4096 SOURCES conf.c conf_guard.c LINK vg_conf vg_engine
          PRIVATE lib/conf)
vg_fuzzer(environment LENGTH 2048 SOURCES environment.c conf_guard.c LINK vg_conf vg_engine
          PRIVATE lib/conf)
# Its own netlink, packets and time.
vg_fuzzer(keeper LENGTH 1024 SOURCES keeper.c fake_kernel.c quiet_log.c LINK vg_keeper
          PRIVATE daemon/keeper OPTIONS LINKER:--wrap=poll LINKER:--wrap=__poll_chk
          LINKER:--wrap=clock_gettime LINKER:--wrap=if_nametoindex
          LINKER:--wrap=if_indextoname LINKER:--wrap=will_send LINKER:--wrap=timerfd_gettime)
# The linker's names for what it wraps begin with two underscores.
set_source_files_properties(keeper.c fake_kernel.c sealed.c PROPERTIES
  COMPILE_OPTIONS "$<$<C_COMPILER_ID:Clang>:-Wno-reserved-identifier>")
vg_fuzzer(link LENGTH 1024 SOURCES link.c core_guard.c core_guard_votes.c LINK vg_engine vg_wire
          PRIVATE lib/wire daemon/engine)
vg_fuzzer(control LENGTH 1024 SOURCES control.c LINK vg_engine vg_parent vg_shared
          PRIVATE daemon/engine daemon/parent)
vg_fuzzer(import LENGTH 4096 SOURCES import.c LINK vg_import)
vg_fuzzer(compose LENGTH 2048 SOURCES compose.c LINK vg_import PRIVATE cli/import)
vg_fuzzer(script LENGTH 256 SOURCES script.c LINK vg_script)
vg_fuzzer(arguments LENGTH 256 SOURCES arguments.c LINK vg_text)
vg_fuzzer(ping LENGTH 128 SOURCES ping.c LINK vg_host)
vg_fuzzer(archive LENGTH 992 SOURCES archive.c LINK vg_ipc vg_shared vg_msgpack)
vg_fuzzer(inventory LENGTH 2048 SOURCES inventory.c LINK vg_engine
          PRIVATE daemon/engine)
vg_fuzzer(parcel LENGTH 1400 SOURCES parcel.c LINK vg_conns PRIVATE daemon/conns)
vg_fuzzer(containers LENGTH 2048 SOURCES containers.c LINK vg_checker PRIVATE daemon/checker)
vg_fuzzer(webhook LENGTH 2048 SOURCES webhook.c LINK vg_webhook)
