# SPDX-License-Identifier: MIT
# bash-completion looks for a file with the name of the command.
set(COMMANDS vipgossip vipgossipd)
if(VG_TESTS OR VG_SIM)
  list(APPEND COMMANDS vipgossip-sim)
endif()
foreach(COMMAND ${COMMANDS})
  install(FILES vipgossip.bash DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions
          RENAME ${COMMAND})
endforeach()
install(FILES vipgossip.fish vipgossipd.fish
        DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d)
# What a package of Debian installs, its zsh looks for in a folder of its own.
if(CMAKE_INSTALL_PREFIX STREQUAL "/usr" AND EXISTS /etc/debian_version)
  install(FILES _vipgossip DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/vendor-completions)
else()
  install(FILES _vipgossip DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/site-functions)
endif()
