# SPDX-License-Identifier: Apache-2.0
add_subdirectory(trust)

kz_library(kz_far_end far_end.c LINKS kezek_client)
kz_library(kz_scripted scripted.c LINKS kz_far_end PkgConfig::cmocka)

kz_test(test_client test_client.c LINKS kz_scripted)
kz_test(test_calls test_calls.c LINKS kz_scripted)
kz_test(test_changes test_changes.c LINKS kz_scripted)
kz_test(test_commands test_commands.c LINKS kz_scripted)
kz_test(test_sending_again test_sending_again.c LINKS kz_scripted)
kz_library(kz_asking asking.c LINKS kz_scripted)
kz_test(test_contents test_contents.c LINKS kz_asking)
kz_test(test_client_lists test_lists.c LINKS kz_asking)
kz_test(test_questions test_questions.c LINKS kz_asking)
kz_test(test_signing test_signing.c LINKS kz_scripted)
kz_test(test_trust test_trust.c LINKS kz_scripted)
kz_test(test_nearness test_nearness.c LINKS kz_scripted)
kz_test(test_watch test_watch.c LINKS kz_scripted)
kz_test(test_code test_code.c LINKS kz_scripted)
kz_test(test_command test_command.c LINKS kz_scripted)
kz_test(test_client_faults test_faults.c LINKS kz_scripted)
kz_shorten(test_client_faults)
kz_test(test_client_memory test_memory.c LINKS kz_scripted)
target_link_options(test_client_memory PRIVATE -Wl,--wrap=malloc -Wl,--wrap=calloc)
kz_test(test_dial test_dial.c LINKS kezek_client PkgConfig::cmocka)
target_link_options(test_dial PRIVATE -Wl,--wrap=getaddrinfo)
kz_test(test_blocking test_blocking.c LINKS kz_far_end)
kz_library(kz_mock_cluster mock_cluster.c LINKS kz_far_end)
kz_test(test_client_misuse test_misuse.c LINKS kz_mock_cluster)
kz_test(test_client_mix test_mix.c own_adapter.c LINKS kezek_client_uv kz_mock_cluster)
kz_test(test_uv test_uv.c LINKS kezek_client_uv kz_far_end)

# A sanitizer's runtime comes before every library, so a portal's program is tried on plain builds.
if(NOT KZ_SANITIZE AND NOT KZ_COVERAGE)
    add_test(NAME library COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_library.py
        ${PROJECT_BINARY_DIR} ${PROJECT_SOURCE_DIR}/client/include)
    set_tests_properties(library PROPERTIES LABELS processes)
    add_test(NAME library_subproject COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_subproject.py)
    kz_long_only(library_subproject)
endif()

# The ABI is read from gcc's debugging information.
find_program(ABIDIFF abidiff)
if(ABIDIFF AND CMAKE_C_COMPILER_ID STREQUAL GNU AND CMAKE_BUILD_TYPE STREQUAL Debug AND NOT KZ_SANITIZE)
    add_test(NAME library_abi COMMAND ${PROJECT_SOURCE_DIR}/ops/abi ${PROJECT_BINARY_DIR})
endif()

if(TARGET kezekd)
    add_test(NAME examples COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_examples.py
        ${PROJECT_BINARY_DIR}/client/examples)
    set_tests_properties(examples PROPERTIES
        ENVIRONMENT "KEZEK=$<TARGET_FILE:kezek>;KEZEKD=$<TARGET_FILE:kezekd>;KEZEK_AUDIT=$<TARGET_FILE:kezek-audit>")
endif()
