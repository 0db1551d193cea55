# SPDX-License-Identifier: Apache-2.0
# The portal's pages. Their build installs what these need; ops/setup installs Chromium.
if(NOT TARGET kezek-portal)
    return()
endif()
find_program(NODE node REQUIRED)
find_program(CHROMIUM chromium) # Without it, the tests fail.
# Its engine without windows needs less than half the time, and shows no notifications.
find_program(CHROMIUM_ENGINE chromium-headless-shell)
set(portal ${PROJECT_SOURCE_DIR}/client/portal)
add_test(NAME portal_units COMMAND ${NPM} test --silent WORKING_DIRECTORY ${portal})
set_tests_properties(portal_units PROPERTIES ENVIRONMENT KZ_SHORT=1)
add_test(NAME portal_units_long COMMAND ${NPM} test --silent WORKING_DIRECTORY ${portal})
set_tests_properties(portal_units_long PROPERTIES LABELS release)
add_test(NAME portal_contract COMMAND ${NODE} --test ${CMAKE_CURRENT_SOURCE_DIR}/contract.test.js)
kz_program(kz_print_calling_order print_calling_order.c LINKS kz_statemachine)
add_test(NAME portal_calling_order COMMAND ${NODE} --test ${CMAKE_CURRENT_SOURCE_DIR}/calling_order.test.js)
set_tests_properties(portal_calling_order PROPERTIES
    ENVIRONMENT PRINT_CALLING_ORDER=$<TARGET_FILE:kz_print_calling_order>)
if(TARGET kezekd)
    add_test(NAME portal_losses COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_losses.py)
    set_tests_properties(portal_losses PROPERTIES ENVIRONMENT
        "KEZEK=$<TARGET_FILE:kezek>;KEZEKD=$<TARGET_FILE:kezekd>;KEZEK_AUDIT=$<TARGET_FILE:kezek-audit>;KEZEK_GATEWAY=$<TARGET_FILE:kezek-gateway>")
endif()
# COST: the longest tests of all begin first, so that no core idles at the end.
foreach(name advice attendance country decisions desk desk_actions desk_transfers families head live moving one_child pages past_places population public push receipt register second_tap settings shared_device staff staff_country steps telling unopened witnesses)
    add_test(NAME portal_${name} COMMAND ${NODE} --test ${CMAKE_CURRENT_SOURCE_DIR}/${name}.test.js)
    set_tests_properties(portal_${name} PROPERTIES COST 100
        ENVIRONMENT "CHROMIUM=${CHROMIUM_ENGINE};KEZEK_PAGES=${PROJECT_BINARY_DIR}/portal")
endforeach()
# The long suite runs the part of each matrix that the tests above leave out (matrix.js).
foreach(name attendance decisions desk desk_actions desk_transfers head moving one_child pages public settings staff steps telling witnesses)
    add_test(NAME portal_${name}_matrix
        COMMAND ${NODE} --test "--test-name-pattern=[(]matrix[)]$" ${CMAKE_CURRENT_SOURCE_DIR}/${name}.test.js)
    set_tests_properties(portal_${name}_matrix PROPERTIES LABELS release
        ENVIRONMENT "CHROMIUM=${CHROMIUM_ENGINE};KEZEK_PAGES=${PROJECT_BINARY_DIR}/portal;KEZEK_MATRIX=rest")
endforeach()
set_property(TEST portal_push APPEND PROPERTY ENVIRONMENT CHROMIUM_FULL=${CHROMIUM})
set_tests_properties(portal_staff_country PROPERTIES LABELS release)
# To keep the default suite short, it checks these actions only through the unit tests of src/desk.
set_tests_properties(portal_desk_transfers PROPERTIES LABELS release)
# The default suite sends the forms of these pages in acceptance_forms.
set_tests_properties(portal_moving portal_settings PROPERTIES LABELS release)
if(TARGET kezek-audit-page)
    foreach(name portal_audit_page portal_audit_page_long)
        add_test(NAME ${name} COMMAND ${NODE} --test ${CMAKE_CURRENT_SOURCE_DIR}/audit_page.test.js)
        set_tests_properties(${name} PROPERTIES COST 100 ENVIRONMENT
            "CHROMIUM=${CHROMIUM_ENGINE};KEZEK_AUDIT=$<TARGET_FILE:kezek-audit>;KEZEK_AUDIT_PAGE=${PROJECT_BINARY_DIR}/kezek-audit.html")
    endforeach()
    set_property(TEST portal_audit_page APPEND PROPERTY ENVIRONMENT KZ_SHORT=1)
    set_tests_properties(portal_audit_page_long PROPERTIES LABELS release)
endif()
kz_long_only(portal_country portal_population portal_push portal_witnesses)
