# SPDX-License-Identifier: MIT

# vg_library(NAME SOURCES file... [LINK arrow...])
# One static library per folder. Its public headers are in include/NAME there; private ones lie
# beside the sources. LINK names every library whose headers it may include, and no other is seen.
function(vg_library NAME)
  cmake_parse_arguments(ARG "" "" "SOURCES;LINK" ${ARGN})
  add_library(vg_${NAME} STATIC ${ARG_SOURCES})
  target_include_directories(vg_${NAME} PUBLIC include PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})
  target_link_libraries(vg_${NAME} PUBLIC ${ARG_LINK})
  target_compile_definitions(vg_${NAME} PRIVATE _GNU_SOURCE)
endfunction()

# vg_helper(NAME SOURCES file... LINK arrow...)
# The program libexec/vipgossip-NAME.
function(vg_helper NAME)
  cmake_parse_arguments(ARG "" "" "SOURCES;LINK" ${ARGN})
  add_executable(vipgossip-${NAME} ${ARG_SOURCES})
  target_compile_definitions(vipgossip-${NAME} PRIVATE _GNU_SOURCE)
  target_link_libraries(vipgossip-${NAME} PRIVATE ${ARG_LINK})
  set_target_properties(vipgossip-${NAME} PROPERTIES
                        RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/libexec)
  install(TARGETS vipgossip-${NAME} DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/vipgossip)
endfunction()
