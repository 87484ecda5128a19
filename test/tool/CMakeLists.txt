# SPDX-License-Identifier: MIT
# The tool as a program, beside what tests of its parts can show.
add_test(NAME tool_decode
  COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/decode.py $<TARGET_FILE:vipgossip>)
add_test(NAME tool_events
  COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/events.py $<TARGET_FILE:vipgossip>)
set_tests_properties(tool_events PROPERTIES ENVIRONMENT PYTHONDONTWRITEBYTECODE=1)
add_test(NAME tool_completion
  COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/completion.py ${CMAKE_BINARY_DIR})
set_tests_properties(tool_completion PROPERTIES ENVIRONMENT PYTHONDONTWRITEBYTECODE=1)
set_tests_properties(tool_decode PROPERTIES ENVIRONMENT PYTHONDONTWRITEBYTECODE=1)
add_test(NAME tool_import
  COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/import.py ${CMAKE_BINARY_DIR})
set_tests_properties(tool_import PROPERTIES ENVIRONMENT PYTHONDONTWRITEBYTECODE=1)
add_test(NAME tool_import_privacy
  COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/import_privacy.py ${CMAKE_BINARY_DIR})
add_test(NAME tool_import_advice
  COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/import_advice.py ${CMAKE_BINARY_DIR})
add_test(NAME tool_import_json
  COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/import_json.py ${CMAKE_BINARY_DIR})
add_test(NAME tool_import_limits
  COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/import_limits.py ${CMAKE_BINARY_DIR})
vg_strict_only(tool_import_limits)
add_test(NAME tool_import_timers
  COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/import_timers.py ${CMAKE_BINARY_DIR})
if(TARGET PkgConfig::YAML)
  add_test(NAME tool_compose
    COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/compose.py $<TARGET_FILE:vipgossip>)
else()
  vg_skipped(tool_compose "built without libyaml")
endif()
add_test(NAME tool_codes
  COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/codes.py ${PROJECT_SOURCE_DIR})
add_test(NAME tool_help COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/help.py
  $<TARGET_FILE:vipgossip> $<TARGET_FILE:vipgossipd> $<TARGET_FILE:vipgossip-cloud>
  $<TARGET_FILE:vipgossip-sim>)
add_test(NAME tool_hints
  COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/hints.py $<TARGET_FILE:vipgossipd>)
add_test(NAME tool_snippets COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/snippets.py)
vg_strict_only(tool_completion tool_decode)
