# SPDX-License-Identifier: MIT
set(MAN ${CMAKE_SOURCE_DIR}/src/man)
find_program(MANDOC mandoc)
foreach(PAGE vipgossip.8 vipgossip-sim.8 vipgossipd.8 vipgossip.conf.5)
  if(MANDOC)
    add_test(NAME man_${PAGE} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/lint.sh ${PAGE}
             WORKING_DIRECTORY ${MAN})
  else()
    vg_skipped(man_${PAGE} "mandoc is not installed")
  endif()
  set_tests_properties(man_${PAGE} PROPERTIES LABELS lint)
endforeach()
add_test(NAME man_keys COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/keys.py ${CMAKE_SOURCE_DIR})
add_test(NAME man_examples
         COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/examples.py ${MAN}/vipgossip.conf.5
                 $<TARGET_FILE:vipgossipd>)
add_test(NAME man_options
         COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/options.py ${MAN}
                 $<TARGET_FILE:vipgossipd> $<TARGET_FILE:vipgossip>)
add_test(NAME man_links COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/links.py ${CMAKE_SOURCE_DIR})
add_test(NAME man_manual
         COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/manual.py ${CMAKE_SOURCE_DIR}
                 $<TARGET_FILE:vipgossipd>)
