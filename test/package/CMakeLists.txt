# SPDX-License-Identifier: MIT
# scripts/test --long deb builds and installs the package.
add_test(NAME package_control
  COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/control.py ${CMAKE_SOURCE_DIR})
add_test(NAME package_context
  COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/context.py ${CMAKE_SOURCE_DIR} ${CMAKE_BINARY_DIR})
add_test(NAME package_release_notes
  COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/release_notes.py ${CMAKE_SOURCE_DIR})
add_test(NAME package_apt_repository
  COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/apt_repository.py ${CMAKE_SOURCE_DIR})
add_test(NAME package_install_deps COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/install_deps.py)
# Sanitizers bring libraries of their own.
if(NOT VG_ASAN AND NOT VG_COVERAGE)
  add_test(NAME package_libraries
    COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/libraries.py ${CMAKE_SOURCE_DIR}
            $<TARGET_FILE:vipgossipd> $<TARGET_FILE:vipgossip> $<TARGET_FILE:vipgossip-engine>
            $<TARGET_FILE:vipgossip-checker> $<TARGET_FILE:vipgossip-serve>
            $<TARGET_FILE:vipgossip-cloud> $<TARGET_FILE:vipgossip-webhook>)
  set_tests_properties(package_libraries PROPERTIES SKIP_RETURN_CODE 77)
  # Two builds of one tree are the same, wherever it lies.
  file(RELATIVE_PATH BUILD ${CMAKE_SOURCE_DIR} ${CMAKE_BINARY_DIR})
  add_test(NAME package_names_no_build_directory
    COMMAND sh -c "grep -l -F \"$@\"; test $? = 1" sh
            -e ${CMAKE_SOURCE_DIR}/src/ -e ${CMAKE_SOURCE_DIR}/${BUILD}
            $<TARGET_FILE:vipgossipd> $<TARGET_FILE:vipgossip> $<TARGET_FILE:vipgossip-engine>
            $<TARGET_FILE:vipgossip-checker> $<TARGET_FILE:vipgossip-serve>
            $<TARGET_FILE:vipgossip-cloud> $<TARGET_FILE:vipgossip-webhook>)
endif()
