# SPDX-License-Identifier: MIT
# The C library of msgpack as the target vg_msgpack. Its name is msgpack-c, or msgpack where it
# comes with that for C++, and some of its .pc files name a folder relative to nothing: pkg-config
# is only asked where to look first.
pkg_search_module(MSGPACK QUIET msgpack-c msgpack)
find_path(MSGPACK_HEADERS msgpack.h HINTS ${MSGPACK_INCLUDE_DIRS} REQUIRED)
find_library(MSGPACK_FILE NAMES msgpack-c msgpackc HINTS ${MSGPACK_LIBRARY_DIRS} REQUIRED)
mark_as_advanced(MSGPACK_HEADERS MSGPACK_FILE)
add_library(vg_msgpack UNKNOWN IMPORTED GLOBAL)
set_target_properties(vg_msgpack PROPERTIES
  IMPORTED_LOCATION ${MSGPACK_FILE} INTERFACE_INCLUDE_DIRECTORIES ${MSGPACK_HEADERS})
