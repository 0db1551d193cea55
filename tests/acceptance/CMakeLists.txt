# SPDX-License-Identifier: Apache-2.0
# The built pages in a browser, on a real town.
find_program(NODE node)
find_program(CHROMIUM_ENGINE chromium-headless-shell)
if(NOT TARGET kezekd OR NOT TARGET kezek-portal OR NOT NODE)
    return()
endif()
function(kz_acceptance name file)
    add_test(NAME ${name} COMMAND ${NODE} --test ${CMAKE_CURRENT_SOURCE_DIR}/${file}.js)
    set_tests_properties(${name} PROPERTIES COST 100 LABELS "${ARGN}" ENVIRONMENT
        "KEZEK=$<TARGET_FILE:kezek>;KEZEKD=$<TARGET_FILE:kezekd>;KEZEK_GATEWAY=$<TARGET_FILE:kezek-gateway>;KEZEK_AUDIT=$<TARGET_FILE:kezek-audit>;KEZEK_PAGES=${PROJECT_BINARY_DIR}/portal;CHROMIUM=${CHROMIUM_ENGINE}")
endfunction()

kz_acceptance(acceptance beginning)
kz_acceptance(acceptance_quickstart quickstart)
kz_acceptance(acceptance_forms forms/chained)
kz_acceptance(acceptance_forms_separate forms/separate release)
kz_acceptance(acceptance_long index release)
foreach(name
        attendance
        both_queues
        calendar
        city
        confirmations
        consequences
        desk
        dividing
        kindergartens
        ledger_download
        mistakes
        opening
        overview
        head_sections
        heads
        offline
        reach
        register
        reconciliation
        restore
        ring
        sections
        tasks
        witnesses
        work)
    kz_acceptance(acceptance_${name} ${name} release)
endforeach()
set_tests_properties(acceptance_city acceptance_forms_separate PROPERTIES TIMEOUT 3600)

add_test(NAME acceptance_reorganising COMMAND ${NODE} --test ${CMAKE_CURRENT_SOURCE_DIR}/reorganising.js)
get_test_property(acceptance ENVIRONMENT environment)
set_tests_properties(acceptance_reorganising PROPERTIES COST 100 LABELS release ENVIRONMENT "${environment}")

add_test(NAME acceptance_firefox COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_firefox.py)
set_tests_properties(acceptance_firefox PROPERTIES LABELS release SKIP_RETURN_CODE 77 ENVIRONMENT
    "KEZEK=$<TARGET_FILE:kezek>;KEZEKD=$<TARGET_FILE:kezekd>;KEZEK_GATEWAY=$<TARGET_FILE:kezek-gateway>;KEZEK_PAGES=${PROJECT_BINARY_DIR}/portal")

if(TARGET kezek-audit-page)
    add_test(NAME acceptance_audit_page_firefox COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_audit_page_firefox.py)
    get_test_property(acceptance ENVIRONMENT environment)
    set_tests_properties(acceptance_audit_page_firefox PROPERTIES LABELS release SKIP_RETURN_CODE 77 ENVIRONMENT
        "${environment};KEZEK_AUDIT_PAGE=${PROJECT_BINARY_DIR}/kezek-audit.html")

    add_test(NAME acceptance_webkit COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_webkit.py)
    get_test_property(acceptance_audit_page_firefox ENVIRONMENT environment)
    set_tests_properties(acceptance_webkit PROPERTIES LABELS release ENVIRONMENT "${environment}")

    add_test(NAME acceptance_reorganising_audit
        COMMAND ${NODE} --test ${CMAKE_CURRENT_SOURCE_DIR}/reorganising_audit.js)
    set_tests_properties(acceptance_reorganising_audit PROPERTIES LABELS release ENVIRONMENT "${environment}")
endif()

kz_suite(quick acceptance NEEDS kezekd kezek kezek-audit kezek-gateway kezek-portal)
set_property(TEST acceptance APPEND PROPERTY LABELS tests/client/portal)
