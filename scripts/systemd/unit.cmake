# SPDX-License-Identifier: MIT
# Runs when the units have been installed, and makes them name what is installed beside them. Where
# that is, is not known before (cmake --install DIRECTORY --prefix PREFIX).
get_filename_component(PREFIX "${CMAKE_INSTALL_PREFIX}" ABSOLUTE)
get_filename_component(SBINDIR "${VG_SBINDIR}" ABSOLUTE BASE_DIR "${PREFIX}")
get_filename_component(BINDIR "${VG_BINDIR}" ABSOLUTE BASE_DIR "${PREFIX}")
foreach(NAME vipgossipd vipgossip-serve vipgossip-follow vipgossip-scripts)
  set(FILE "$ENV{DESTDIR}${PREFIX}/lib/systemd/system/${NAME}.service")
  file(READ "${FILE}" UNIT)
  string(REPLACE "/usr/sbin/vipgossipd" "${SBINDIR}/vipgossipd" UNIT "${UNIT}")
  string(REPLACE "/usr/bin/vipgossip" "${BINDIR}/vipgossip" UNIT "${UNIT}")
  # systemd-tmpfiles finds a name where it looks, and anything else by its path.
  if(NOT PREFIX MATCHES "^/usr(/local)?$")
    string(REPLACE "--create vipgossip.conf"
           "--create ${PREFIX}/lib/tmpfiles.d/vipgossip.conf" UNIT "${UNIT}")
  endif()
  file(WRITE "${FILE}" "${UNIT}")
endforeach()
