# SPDX-License-Identifier: Apache-2.0
add_test(NAME demo_summary COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_summary.py)
add_test(NAME demo_portal COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_portal.py)
add_test(NAME demo_movers COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_movers.py)
add_test(NAME demo_village_help COMMAND kezek-village --help)
set_tests_properties(demo_village_help PROPERTIES PASS_REGULAR_EXPRESSION "^usage: kezek-village SEED")
