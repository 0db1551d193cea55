# SPDX-License-Identifier: Apache-2.0
# The parts of kezek-setup that need neither root nor systemd. tests/cluster/setup_town.py runs the whole program.
foreach(part alerts backup changes checks command_line configuration notifier_store old_town outbound population
             transfer upgrade witness)
    add_test(NAME setup_${part} COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_${part}.py)
endforeach()
add_test(NAME syncs_setup COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_syncs.py)
kz_suite(quick syncs_setup)
foreach(part failover holidays mirror_keys rights succession)
    add_test(NAME setup_${part} COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_${part}.py)
    set_tests_properties(setup_${part} PROPERTIES SKIP_RETURN_CODE 77
        ENVIRONMENT "KEZEK=$<TARGET_FILE:kezek>;KEZEKD=$<TARGET_FILE:kezekd>")
endforeach()
kz_program(kz_print_settings print_settings.c LINKS kz_process)
add_test(NAME setup_readers COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_readers.py)
set_tests_properties(setup_readers PROPERTIES ENVIRONMENT
    "PRINT_SETTINGS=$<TARGET_FILE:kz_print_settings>;KEZEKD=$<TARGET_FILE:kezekd>;KEZEK_GATEWAY=$<TARGET_FILE:kezek-gateway>")
add_test(NAME setup_portal_matrix COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/portal_matrix.py)
set_tests_properties(setup_portal_matrix PROPERTIES SKIP_RETURN_CODE 77 LABELS release TIMEOUT 1200
    ENVIRONMENT "KEZEK=$<TARGET_FILE:kezek>;KEZEKD=$<TARGET_FILE:kezekd>")
