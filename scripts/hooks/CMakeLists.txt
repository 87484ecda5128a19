# SPDX-License-Identifier: MIT
install(PROGRAMS move-address webhook DESTINATION ${CMAKE_INSTALL_DATADIR}/vipgossip/hooks)
# For a configuration that names the script in a build that is not installed.
configure_file(webhook ${CMAKE_BINARY_DIR}/libexec/webhook COPYONLY)
