# SPDX-License-Identifier: MIT
# What `cmake --install` gives to systemd, as systemd's own programs read it.
add_test(NAME systemd_installed
  COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/installed.py ${CMAKE_BINARY_DIR})
set_tests_properties(systemd_installed PROPERTIES SKIP_RETURN_CODE 77)
vg_strict_only(systemd_installed)
