# SPDX-License-Identifier: MIT
vg_library(ipc SOURCES alive.c archive.c checker.c connections.c ipc.c parent.c setup.c state.c
  LINK vg_conf)

# The programs of one installation share these headers. A program of another version, or built with
# other headers, may lay the same structs out differently.
file(GLOB contracts CONFIGURE_DEPENDS include/ipc/*.h ../conf/include/conf/*.h
     ../wire/include/wire/keyring.h)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${contracts})
set(digests ${PROJECT_VERSION})
foreach(contract IN LISTS contracts)
  file(SHA256 ${contract} digest)
  list(APPEND digests ${digest})
endforeach()
string(SHA256 digest "${digests}")
string(SUBSTRING ${digest} 0 8 digest)
set_source_files_properties(setup.c PROPERTIES COMPILE_DEFINITIONS IPC_BUILD=0x${digest}U)
