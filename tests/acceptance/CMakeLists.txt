# SPDX-License-Identifier: Apache-2.0
# The built pages in a browser, on a real town.
find_program(NODE node)
find_program(CHROMIUM_ENGINE chromium-headless-shell)
if(NOT TARGET kezekd OR NOT TARGET kezek-portal OR NOT NODE)
    return()
endif()
add_test(NAME acceptance COMMAND ${NODE} --test ${CMAKE_CURRENT_SOURCE_DIR}/beginning.js)
add_test(NAME acceptance_attendance COMMAND ${NODE} --test ${CMAKE_CURRENT_SOURCE_DIR}/attendance.js)
add_test(NAME acceptance_desk COMMAND ${NODE} --test ${CMAKE_CURRENT_SOURCE_DIR}/desk.js)
add_test(NAME acceptance_long COMMAND ${NODE} --test ${CMAKE_CURRENT_SOURCE_DIR}/index.js)
add_test(NAME acceptance_restore COMMAND ${NODE} --test ${CMAKE_CURRENT_SOURCE_DIR}/restore.js)
add_test(NAME acceptance_reach COMMAND ${NODE} --test ${CMAKE_CURRENT_SOURCE_DIR}/reach.js)
add_test(NAME acceptance_ring COMMAND ${NODE} --test ${CMAKE_CURRENT_SOURCE_DIR}/ring.js)
set_tests_properties(acceptance acceptance_attendance acceptance_desk acceptance_reach acceptance_long acceptance_restore acceptance_ring PROPERTIES COST 100 ENVIRONMENT
    "KEZEK=$<TARGET_FILE:kezek>;KEZEKD=$<TARGET_FILE:kezekd>;KEZEK_GATEWAY=$<TARGET_FILE:kezek-gateway>;KEZEK_AUDIT=$<TARGET_FILE:kezek-audit>;KEZEK_PAGES=${PROJECT_BINARY_DIR}/portal;CHROMIUM=${CHROMIUM_ENGINE}")
set_tests_properties(acceptance_attendance acceptance_desk acceptance_long acceptance_reach acceptance_restore acceptance_ring PROPERTIES LABELS release)

add_test(NAME acceptance_firefox COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_firefox.py)
set_tests_properties(acceptance_firefox PROPERTIES LABELS release SKIP_RETURN_CODE 77 ENVIRONMENT
    "KEZEK=$<TARGET_FILE:kezek>;KEZEKD=$<TARGET_FILE:kezekd>;KEZEK_GATEWAY=$<TARGET_FILE:kezek-gateway>;KEZEK_PAGES=${PROJECT_BINARY_DIR}/portal")
