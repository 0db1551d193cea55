# SPDX-License-Identifier: Apache-2.0
# Tests of the scripts that CI runs.
add_test(NAME ci_retry COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_retry.py)
set_tests_properties(ci_retry PROPERTIES LABELS release)
add_test(NAME ci_explain_skips COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_explain_skips.py)
# This one installs ESLint and starts every linter many times, so it runs in the long suite.
add_test(NAME ci_lint COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_lint.py)
set_tests_properties(ci_lint PROPERTIES LABELS release SKIP_RETURN_CODE 77)
