# SPDX-License-Identifier: MIT
add_executable(test_trace trace.c)
target_link_libraries(test_trace PRIVATE vg_cluster)
target_compile_definitions(test_trace PRIVATE _GNU_SOURCE)

file(GLOB STORIES CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/stories/*.story)
foreach(STORY ${STORIES})
  get_filename_component(NAME ${STORY} NAME_WE)
  add_test(NAME story_${NAME} COMMAND test_trace ${STORY})
endforeach()
