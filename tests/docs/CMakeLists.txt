# SPDX-License-Identifier: Apache-2.0
# Checks the links and paths in the documents, and the references to documents in all other files.
add_test(NAME docs_links COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/check_links.py ${PROJECT_SOURCE_DIR})
add_test(NAME docs_index COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_index.py)
add_test(NAME docs_link_checker COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_check_links.py)
add_test(NAME docs_translations COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_translations.py)
