# SPDX-License-Identifier: Apache-2.0
kz_test(test_catalogue test_catalogue.c LINKS kz_catalogue)
add_test(NAME test_catalogue_words COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_words.py)
add_test(NAME test_catalogue_terms COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_terms.py)
add_test(NAME test_catalogue_promises COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_promises.py)
