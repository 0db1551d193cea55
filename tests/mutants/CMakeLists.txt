# SPDX-License-Identifier: Apache-2.0
add_test(NAME mutants_fit COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run fit)
add_test(NAME mutants_fit_conditions COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/conditions --fit)
add_test(NAME mutants_operators COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_operators.py)
set_tests_properties(mutants_fit mutants_fit_conditions mutants_operators PROPERTIES ENVIRONMENT PYTHONDONTWRITEBYTECODE=1)
