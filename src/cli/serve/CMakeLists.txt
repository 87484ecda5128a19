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
vg_helper(serve SOURCES main.c LINK vg_serve)
