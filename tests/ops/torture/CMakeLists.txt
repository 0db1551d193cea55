# SPDX-License-Identifier: Apache-2.0
add_test(NAME torture_resume COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_resume.py)
set_tests_properties(torture_resume PROPERTIES LABELS release)
