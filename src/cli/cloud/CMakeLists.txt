# SPDX-License-Identifier: MIT
# The hook for clouds. It is C because the libraries are there wherever vipgossipd is, and an
# interpreter or a provider's command-line tool is not.
add_executable(vipgossip-cloud aws.c digitalocean.c hetzner.c http.c main.c move.c rest.c)
target_compile_definitions(vipgossip-cloud PRIVATE _GNU_SOURCE)
target_link_libraries(vipgossip-cloud PRIVATE vg_ipc vg_tls vg_shared
                      PkgConfig::CURL PkgConfig::JANSSON)
target_link_options(vipgossip-cloud PRIVATE -Wl,--as-needed)
set_target_properties(vipgossip-cloud PROPERTIES
                      RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/libexec)
install(TARGETS vipgossip-cloud DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/vipgossip)
