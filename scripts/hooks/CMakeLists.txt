# SPDX-License-Identifier: MIT
install(PROGRAMS move-address webhook DESTINATION ${CMAKE_INSTALL_DATADIR}/vipgossip/hooks)
