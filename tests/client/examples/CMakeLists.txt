# SPDX-License-Identifier: Apache-2.0
if(NOT TARGET kezekd)
    return()
endif()

function(kz_example_test name script)
    add_test(NAME examples_${name} COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/${script} ${ARGN})
    set_tests_properties(examples_${name} PROPERTIES SKIP_RETURN_CODE 77 ENVIRONMENT KEZEK_BUILD=${PROJECT_BINARY_DIR})
endfunction()

kz_example_test(sandbox test_sandbox.py)
kz_long_only(examples_sandbox)
kz_example_test(c test_portals.py)
kz_example_test(package test_package.py Faults Specification Gateway)
kz_example_test(package_installation test_package.py Installation)
kz_example_test(backend test_backend.py)
kz_long_only(examples_package_installation examples_backend)
foreach(language javascript php java)
    kz_example_test(${language} test_signing.py ${language})
    set_tests_properties(examples_${language} PROPERTIES LABELS release)
endforeach()

# A program that is built without a sanitizer cannot use a library that has one.
if(NOT KZ_SANITIZE AND NOT KZ_COVERAGE)
    kz_example_test(guide test_guides.py Installed)
    kz_example_test(guide_from_git test_guides.py FromGit)
    kz_long_only(examples_guide_from_git)
endif()
