# SPDX-License-Identifier: MIT
install(FILES vipgossip.conf.5 DESTINATION ${CMAKE_INSTALL_MANDIR}/man5)
install(FILES vipgossip.8 vipgossipd.8 DESTINATION ${CMAKE_INSTALL_MANDIR}/man8)
install(FILES ${CMAKE_SOURCE_DIR}/docs/KEEPALIVED.md ${CMAKE_SOURCE_DIR}/docs/STATUS.md
              ${CMAKE_SOURCE_DIR}/docs/PAGE.md ${CMAKE_SOURCE_DIR}/docs/GLOSSARY.md
        DESTINATION ${CMAKE_INSTALL_DOCDIR})
if(VG_TESTS OR VG_SIM)
  install(FILES vipgossip-sim.8 DESTINATION ${CMAKE_INSTALL_MANDIR}/man8)
endif()
