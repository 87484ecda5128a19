# SPDX-License-Identifier: MIT
# vg_compiler_output(VARIABLE ARGUMENT...): runs the C compiler now, and stores what it prints.
# CMAKE_C_COMPILER alone lacks the build's flags, target and sysroot, and would find other headers.
function(vg_compiler_output VARIABLE)
  string(TOUPPER "${CMAKE_BUILD_TYPE}" TYPE)
  # CMAKE_C_COMPILER_ARG1 has the other words of CC, as in CC="ccache gcc".
  set(FLAGS "${CMAKE_C_COMPILER_ARG1}")
  foreach(OPTION TARGET EXTERNAL_TOOLCHAIN)
    if(CMAKE_C_COMPILER_${OPTION} AND CMAKE_C_COMPILE_OPTIONS_${OPTION})
      string(APPEND FLAGS " ${CMAKE_C_COMPILE_OPTIONS_${OPTION}}\"${CMAKE_C_COMPILER_${OPTION}}\"")
    endif()
  endforeach()
  if(CMAKE_SYSROOT_COMPILE)
    string(APPEND FLAGS " --sysroot=\"${CMAKE_SYSROOT_COMPILE}\"")
  elseif(CMAKE_SYSROOT)
    string(APPEND FLAGS " --sysroot=\"${CMAKE_SYSROOT}\"")
  endif()
  separate_arguments(FLAGS UNIX_COMMAND "${FLAGS} ${CMAKE_C_FLAGS} ${CMAKE_C_FLAGS_${TYPE}}")
  execute_process(COMMAND ${CMAKE_C_COMPILER} ${FLAGS} ${ARGN}
    WORKING_DIRECTORY ${CMAKE_BINARY_DIR} RESULT_VARIABLE FAILED
    OUTPUT_VARIABLE OUTPUT OUTPUT_STRIP_TRAILING_WHITESPACE)
  if(FAILED)
    string(JOIN " " LINE ${CMAKE_C_COMPILER} ${FLAGS} ${ARGN})
    message(FATAL_ERROR "the compiler failed (${FAILED}): ${LINE}")
  endif()
  set(${VARIABLE} "${OUTPUT}" PARENT_SCOPE)
endfunction()
