# SPDX-License-Identifier: MIT
# Below the prefix, not below its libdir: systemd looks into /usr/lib and /usr/local/lib.
install(FILES vipgossipd.service vipgossip-serve.service vipgossip-follow.service
        vipgossip-scripts.service vipgossip-scripts.socket
        DESTINATION lib/systemd/system)
install(CODE "set(VG_SBINDIR [==[${CMAKE_INSTALL_SBINDIR}]==])")
install(CODE "set(VG_BINDIR [==[${CMAKE_INSTALL_BINDIR}]==])")
install(SCRIPT unit.cmake)
install(FILES sysusers.conf DESTINATION lib/sysusers.d RENAME vipgossip.conf)
install(FILES tmpfiles.conf DESTINATION lib/tmpfiles.d RENAME vipgossip.conf)
install(FILES sysctl.conf DESTINATION lib/sysctl.d RENAME 50-vipgossip.conf)

# What is the administrator's choice, or needs the name of an interface: to be copied.
set(EXAMPLES ${CMAKE_INSTALL_DOCDIR}/examples)
install(FILES ${CMAKE_SOURCE_DIR}/vipgossip.conf.example DESTINATION ${EXAMPLES})
install(FILES modules-load.conf DESTINATION ${EXAMPLES} RENAME modules-load-ip_vs.conf)
install(FILES networkd.conf NetworkManager.conf DESTINATION ${EXAMPLES})
