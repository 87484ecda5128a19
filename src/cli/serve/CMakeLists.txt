# SPDX-License-Identifier: MIT
# The parts of the page's script, in the order in which they are concatenated.
set(SCRIPTS state.js elements.js words.js meaning.js banner.js tables.js timeline.js events.js
            present.js)
set(PAGE_BYTES ${CMAKE_CURRENT_BINARY_DIR}/page_bytes.c)
list(JOIN SCRIPTS "," SCRIPT_NAMES)
list(TRANSFORM SCRIPTS PREPEND page/)
add_custom_command(OUTPUT ${PAGE_BYTES}
  COMMAND ${CMAKE_COMMAND} -D FROM=${CMAKE_CURRENT_SOURCE_DIR}/page -D SCRIPTS=${SCRIPT_NAMES}
          -D TO=${PAGE_BYTES} -P ${CMAKE_CURRENT_SOURCE_DIR}/embed.cmake
  DEPENDS page/index.html page/style.css ${SCRIPTS} embed.cmake VERBATIM)

vg_library(serve
  SOURCES answer.c listen.c request.c server.c upstream.c ${PAGE_BYTES}
  LINK vg_conf vg_ipc vg_launch vg_log vg_metrics vg_sandbox vg_status PkgConfig::UV
       PkgConfig::MICROHTTPD PkgConfig::JANSSON PkgConfig::SODIUM PkgConfig::SECCOMP)

# `vipgossip serve` executes this program, the only one that links libmicrohttpd.
add_executable(vipgossip-serve main.c)
target_compile_definitions(vipgossip-serve PRIVATE _GNU_SOURCE)
target_link_libraries(vipgossip-serve PRIVATE vg_serve)
target_link_options(vipgossip-serve PRIVATE -Wl,--as-needed)
set_target_properties(vipgossip-serve PROPERTIES
                      RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/libexec)
install(TARGETS vipgossip-serve DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/vipgossip)
