# SPDX-License-Identifier: Apache-2.0
# kz_suite() adds the dependencies of these targets.
add_custom_target(kz_unit_tests)
add_custom_target(kz_quick_tests)

foreach(part statemachine log simulation node client acceptance ops fuzz layers cluster linearizability mutants released docs)
    add_subdirectory(${part})
endforeach()

# Makes kz_default_tests build the cmocka programs of DIRECTORY and below, and appends the other tests to `ignored`.
function(kz_keep_unit_tests directory)
    get_directory_property(tests DIRECTORY ${directory} TESTS)
    foreach(test ${tests})
        if(TARGET ${test})
            add_dependencies(kz_default_tests ${test})
        else()
            list(APPEND ignored ${test})
        endif()
    endforeach()
    get_directory_property(children DIRECTORY ${directory} SUBDIRECTORIES)
    foreach(child ${children})
        kz_keep_unit_tests(${child})
    endforeach()
    return(PROPAGATE ignored)
endfunction()

# Without a preset, only the cmocka programs are built and run. The other tests need the packages of ops/test.
# A parent project builds them all, because its ctest would not read the list of ignored tests.
set(ignored "")
if(KZ_TESTS STREQUAL AUTO AND PROJECT_IS_TOP_LEVEL)
    get_directory_property(folders SUBDIRECTORIES)
    foreach(folder ${folders} ${PROJECT_SOURCE_DIR}/ops/bench ${PROJECT_SOURCE_DIR}/ops/demo)
        set_property(DIRECTORY ${folder} PROPERTY EXCLUDE_FROM_ALL ON)
    endforeach()
    add_custom_target(kz_default_tests ALL)
    kz_keep_unit_tests(${CMAKE_CURRENT_SOURCE_DIR})
endif()
file(WRITE ${PROJECT_BINARY_DIR}/CTestCustom.cmake "set(CTEST_CUSTOM_TESTS_IGNORE ${ignored})\n")
