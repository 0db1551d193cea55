# SPDX-License-Identifier: Apache-2.0
add_test(NAME mutants_fit COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run fit)
set_tests_properties(mutants_fit PROPERTIES ENVIRONMENT PYTHONDONTWRITEBYTECODE=1)
add_test(NAME mutants_fit_conditions COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/conditions --fit)
set_tests_properties(mutants_fit_conditions PROPERTIES ENVIRONMENT PYTHONDONTWRITEBYTECODE=1)
