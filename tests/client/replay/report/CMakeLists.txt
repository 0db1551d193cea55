# SPDX-License-Identifier: Apache-2.0
add_test(NAME test_report
    COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_report.py $<TARGET_FILE:kezek-audit>)
kz_shorten(test_report)

add_test(NAME test_report_transfers
    COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_transfer_figures.py $<TARGET_FILE:kezek-audit>)
kz_shorten(test_report_transfers)

add_test(NAME test_report_headline
    COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_headline.py $<TARGET_FILE:kezek-audit>)

set(tests ${PROJECT_SOURCE_DIR}/tests)
set(python_path ${tests}/client/audit:${tests}/client/replay/favour:${tests}/statemachine/rules)
add_test(NAME test_given_up_calls
    COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_given_up_calls.py $<TARGET_FILE:kezek-audit>)
add_test(NAME test_changed_settings
    COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_changed_settings.py $<TARGET_FILE:kezek-audit>)
set_tests_properties(test_given_up_calls test_changed_settings
    PROPERTIES ENVIRONMENT "PYTHONPATH=${python_path};PYTHONDONTWRITEBYTECODE=1")
