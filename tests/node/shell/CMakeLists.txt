# SPDX-License-Identifier: Apache-2.0
foreach(noun bounds checker clocks machine_memory metrics options systemd)
    kz_test(test_shell_${noun} test_${noun}.c LINKS kz_shell)
endforeach()
target_link_options(test_shell_clocks PRIVATE -Wl,--wrap=adjtimex)
target_link_options(test_shell_checker PRIVATE -Wl,--wrap=kz_signature_verify)
kz_test(test_shell_listener test_listener.c LINKS kz_shell)
kz_test(test_shell_writer test_writer.c ../../log/failing.c LINKS kz_shell)
kz_test(test_shell_handshakes test_handshakes.c LINKS kz_shell)
target_link_options(test_shell_handshakes PRIVATE -Wl,--wrap=uv_tcp_getsockname,--wrap=uv_tcp_getpeername)
kz_test(test_shell_loader test_loader.c ../../log/fixture.c LINKS kz_shell)
kz_test(test_shell_acknowledgements test_acknowledgements.c LINKS kz_shell kz_durable_operation)
target_link_options(test_shell_acknowledgements PRIVATE -Wl,--wrap=kz_logger_write)
kz_test(test_shell_syncs test_syncs.c LINKS kz_shell kz_durable_operation)

# The shell around a core that does what a client's frame tells it.
kz_program(kezekd_fake ../../../node/shell/main.c fake_core.c LINKS kz_shell)
add_test(NAME shell_ports COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_ports.py)
add_test(NAME shell_floods COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_floods.py)
add_test(NAME shell_strangers COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_strangers.py)
add_test(NAME shell_admin COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_admin.py)
add_test(NAME shell_start COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_start.py)
set_tests_properties(shell_ports shell_floods shell_strangers shell_admin shell_start PROPERTIES
    ENVIRONMENT "KEZEKD=$<TARGET_FILE:kezekd_fake>;PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/cluster;PYTHONDONTWRITEBYTECODE=1")
set_tests_properties(shell_ports PROPERTIES COST 20)
kz_long_only(shell_floods shell_ports)

# The same on the real program: a node that nobody else answers.
if(TARGET kezekd)
    add_test(NAME shell_start_real COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_start.py)
    add_test(NAME shell_admin_real COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_admin.py)
    add_test(NAME shell_images COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_images.py)
    add_test(NAME shell_accepting COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_accepting.py)
    add_test(NAME shell_nodes COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_nodes.py)
    add_test(NAME shell_memory COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_memory.py)
    add_test(NAME shell_probe COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_probe.py)
    add_test(NAME shell_disk_failures COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_disk_failures.py)
    set_tests_properties(shell_disk_failures shell_probe PROPERTIES SKIP_RETURN_CODE 77)
    set_tests_properties(shell_disk_failures shell_probe shell_start_real shell_admin_real shell_accepting shell_images shell_nodes shell_memory PROPERTIES
        ENVIRONMENT "KEZEKD=$<TARGET_FILE:kezekd>;KEZEK_FAILING_CALLS=${PROJECT_BINARY_DIR}/bin/libkezek-failing-calls.so;PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/cluster;PYTHONDONTWRITEBYTECODE=1")
    add_test(NAME shell_lost_files COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_lost_files.py)
    add_test(NAME shell_image_saver COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_image_saver.py)
    add_test(NAME shell_trial_node COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_trial_node.py)
    set_tests_properties(shell_lost_files shell_image_saver shell_trial_node PROPERTIES SKIP_RETURN_CODE 77
        ENVIRONMENT "KEZEKD=$<TARGET_FILE:kezekd>;KEZEK=$<TARGET_FILE:kezek>;PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/cluster;PYTHONDONTWRITEBYTECODE=1")
    kz_mostly_waits(shell_image_saver shell_strangers shell_nodes shell_admin)
    set_tests_properties(shell_memory PROPERTIES LABELS release) # 2,000 TLS handshakes and 200,000 queries
endif()
