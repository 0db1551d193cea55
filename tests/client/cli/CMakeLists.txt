# SPDX-License-Identifier: Apache-2.0
add_test(NAME cli COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_cli.py)
add_test(NAME cli_load COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_cli_load.py)
add_test(NAME cli_questions COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_cli_questions.py)
add_test(NAME cli_members COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_cli_members.py)
add_test(NAME cli_completion COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_completion.py)
set_tests_properties(cli cli_questions cli_members cli_load cli_completion PROPERTIES ENVIRONMENT
    "KEZEK=$<TARGET_FILE:kezek>;KEZEK_MANUAL=${PROJECT_BINARY_DIR}/client/cli/kezek.1")
set_tests_properties(cli cli_members PROPERTIES COST 20)

if(TARGET kezek-audit)
    add_test(NAME snapshot COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_snapshot.py)
    add_test(NAME snapshot_restore COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_restore.py)
    set_tests_properties(snapshot snapshot_restore PROPERTIES ENVIRONMENT
        "KEZEK=$<TARGET_FILE:kezek>;KEZEK_AUDIT=$<TARGET_FILE:kezek-audit>;KEZEK_FAILING_CALLS=${PROJECT_BINARY_DIR}/bin/libkezek-failing-calls.so")
endif()

if(TARGET kezek-audit AND TARGET kezek-gateway)
    # The test finds a call by its number. A sanitizer first reads the memory map, whose size varies with the addresses.
    if(KZ_SANITIZE)
        set(fixed_addresses setarch --addr-no-randomize)
    endif()
    add_test(NAME client_io_errors COMMAND ${fixed_addresses} python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_io_errors.py)
    set_tests_properties(client_io_errors PROPERTIES ENVIRONMENT
        "KEZEK=$<TARGET_FILE:kezek>;KEZEK_AUDIT=$<TARGET_FILE:kezek-audit>;KEZEK_GATEWAY=$<TARGET_FILE:kezek-gateway>")
    kz_long_only(client_io_errors)
endif()

if(TARGET kezekd AND TARGET kezek-audit)
    add_test(NAME restore_rights COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_restore_rights.py)
    add_test(NAME restore_ids_live COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_restore_ids.py)
    set_tests_properties(restore_rights restore_ids_live PROPERTIES ENVIRONMENT
        "KEZEK=$<TARGET_FILE:kezek>;KEZEKD=$<TARGET_FILE:kezekd>;KEZEK_AUDIT=$<TARGET_FILE:kezek-audit>")
endif()

if(TARGET kezekd AND TARGET kezek-audit AND TARGET kezek-gateway)
    add_test(NAME messages_live COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_messages.py)
    set_tests_properties(messages_live PROPERTIES ENVIRONMENT
        "KEZEK=$<TARGET_FILE:kezek>;KEZEKD=$<TARGET_FILE:kezekd>")
endif()

if(TARGET kezekd)
    add_test(NAME cli_live COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_live.py)
    add_test(NAME older_register_live COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_older_register.py)
    add_test(NAME load_checks_live COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_load_checks.py)
    add_test(NAME load_order_live COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_load_order.py)
    add_test(NAME listings_live COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_listings.py)
    add_test(NAME keys_live COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_keys.py)
    add_test(NAME actors_live COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_actors.py)
    add_test(NAME consequences_live COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_consequences.py)
    add_test(NAME scopes_live COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_scopes.py)
    add_test(NAME transfers_live COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_transfers.py)
    add_test(NAME endpoints_live COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_endpoints.py)
    add_test(NAME addresses_live COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_addresses.py)
    add_test(NAME describe_live COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_describe.py)
    add_test(NAME territory_import_live COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_territory_import.py)
    set_tests_properties(cli_live transfers_live consequences_live older_register_live keys_live actors_live scopes_live
        addresses_live describe_live endpoints_live load_checks_live load_order_live listings_live territory_import_live
        PROPERTIES ENVIRONMENT "KEZEK=$<TARGET_FILE:kezek>;KEZEKD=$<TARGET_FILE:kezekd>;KEZEK_AUDIT=$<TARGET_FILE:kezek-audit>")
    set_tests_properties(addresses_live PROPERTIES SKIP_RETURN_CODE 77)
    kz_suite(quick cli_live NEEDS kezekd kezek kezek-audit)
    kz_shorten(keys_live endpoints_live)
endif()

# The library that makes a disk hang is not built for the sanitizers.
if(TARGET kezekd AND NOT KZ_SANITIZE AND NOT KZ_COVERAGE)
    add_test(NAME concurrent_changes_live COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_concurrent_changes.py)
    set_tests_properties(concurrent_changes_live PROPERTIES
        ENVIRONMENT "KEZEK=$<TARGET_FILE:kezek>;KEZEKD=$<TARGET_FILE:kezekd>")
endif()
