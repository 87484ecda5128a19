# SPDX-License-Identifier: MIT
# This tree mirrors src. In each folder, FOLDER is its path below both, such as daemon/keeper, and
# LIBRARY is the last part of that path.

# vg_unit_includes(TARGET [FOLDER...]): shows it the private headers of FOLDER, and of more folders.
function(vg_unit_includes TARGET)
  target_include_directories(${TARGET} PUBLIC . PRIVATE ${CMAKE_SOURCE_DIR}/test/unit/support)
  foreach(folder ${FOLDER} ${ARGN})
    target_compile_options(${TARGET} PRIVATE -iquote${CMAKE_SOURCE_DIR}/src/${folder})
  endforeach()
endfunction()

# vg_unit_helper(NAME FILE... LINK library...): code that several tests link.
function(vg_unit_helper NAME)
  cmake_parse_arguments(ARG "" "" "LINK" ${ARGN})
  add_library(${NAME} OBJECT ${ARG_UNPARSED_ARGUMENTS})
  target_link_libraries(${NAME} PUBLIC ${ARG_LINK})
  vg_test_options(${NAME})
  vg_unit_includes(${NAME})
endfunction()

# vg_units(FILE... [LINK library...] [INCLUDE folder...]): a test of LIBRARY for each file.
# daemon/keeper/base/vip.c becomes the test keeper_vip, and lib/conf/model/key.c the test conf_key.
function(vg_units)
  cmake_parse_arguments(ARG "" "" "LINK;INCLUDE" ${ARGN})
  foreach(file ${ARG_UNPARSED_ARGUMENTS})
    get_filename_component(name ${file} NAME_WE)
    if(NOT name MATCHES "^${LIBRARY}(_|$)")
      set(name ${LIBRARY}_${name})
    endif()
    vg_test(${name} SOURCES ${file} LINK ${ARG_LINK} $<TARGET_NAME_IF_EXISTS:vg_${LIBRARY}>)
    vg_unit_includes(test_${name} ${ARG_INCLUDE})
    set_tests_properties(${name} PROPERTIES LABELS ${FOLDER}/${file})
  endforeach()
endfunction()

# vg_layers(FILE [--own-headers [SHARED]]): checks the folders and calls inside LIBRARY against the
# map at the top of that source. See test/layers.sh.
function(vg_layers FILE)
  if(NOT VG_ASAN AND NOT VG_COVERAGE)
    add_test(NAME ${LIBRARY}_layers COMMAND ${CMAKE_SOURCE_DIR}/test/layers.sh
      $<TARGET_FILE:vg_${LIBRARY}> ${CMAKE_SOURCE_DIR}/src/${FOLDER}/${FILE} ${ARGN})
  endif()
endfunction()

file(GLOB lists RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS
  */CMakeLists.txt */*/CMakeLists.txt)
foreach(list ${lists})
  get_filename_component(FOLDER ${list} DIRECTORY)
  get_filename_component(LIBRARY ${FOLDER} NAME)
  add_subdirectory(${FOLDER})
endforeach()
