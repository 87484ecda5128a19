# SPDX-License-Identifier: MIT
vg_library(ipc SOURCES alive.c archive.c channel.c keeper_messages.c loop.c messages.c
  parcel_message.c route_error.c setup.c status.c LINK vg_conf)
vg_library(ipc_uv SOURCES channel_uv.c LINK vg_ipc PkgConfig::UV)

# IPC_BUILD is a digest of the version and of the headers that the programs share. Programs with
# different digests may disagree about the layout of the messages.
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
