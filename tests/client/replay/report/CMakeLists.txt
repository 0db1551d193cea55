# SPDX-License-Identifier: Apache-2.0
add_test(NAME test_report
    COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_report.py $<TARGET_FILE:kezek-audit>)
kz_shorten(test_report)

add_test(NAME test_report_transfers
    COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_transfer_figures.py $<TARGET_FILE:kezek-audit>)
kz_shorten(test_report_transfers)

add_test(NAME test_report_headline
    COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_headline.py $<TARGET_FILE:kezek-audit>)
