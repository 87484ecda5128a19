# SPDX-License-Identifier: MIT
add_test(NAME monitoring
  COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/monitoring.py $<TARGET_FILE:vipgossip>)
set_tests_properties(monitoring PROPERTIES ENVIRONMENT PYTHONDONTWRITEBYTECODE=1)
add_test(NAME monitoring_observers COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/observers.py)
vg_strict_only(monitoring monitoring_observers)
