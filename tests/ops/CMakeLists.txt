# SPDX-License-Identifier: Apache-2.0
foreach(part bench container demo packages prometheus ci setup torture)
    add_subdirectory(${part})
endforeach()

# The generated pages of the manual match the programs, every option has a description, and the installed manual has no
# dead links.
if(TARGET kezekd)
    add_test(NAME docs_reference COMMAND ${PROJECT_SOURCE_DIR}/ops/reference --check ${PROJECT_BINARY_DIR}/bin)
    add_test(NAME help_descriptions COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_help.py ${PROJECT_BINARY_DIR}/bin)
endif()
add_test(NAME docs_installed COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_installed_docs.py)

add_test(NAME compiler_safety COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_compiler_safety.py)
add_test(NAME dependencies COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_dependencies.py)
set_tests_properties(dependencies PROPERTIES LABELS release)
add_test(NAME line_ends COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_line_ends.py)
add_test(NAME progress COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_progress.py)
add_test(NAME second_opinion COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_second_opinion.py)
add_test(NAME systemd_units COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_units.py)
add_test(NAME version COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_version.py)
