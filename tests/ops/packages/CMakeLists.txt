# SPDX-License-Identifier: Apache-2.0
add_test(NAME packages_installation COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_installation.py)
set_tests_properties(packages_installation PROPERTIES LABELS release)
