# SPDX-License-Identifier: Apache-2.0

# This library contains all of kezekd except main() and the core.
kz_library(kz_shell
    loop.c signature_pool.c state_images.c trial_node.c
    admin/admin_request.c admin/http_server.c admin/metrics_and_health.c admin/systemd.c
    base/clocks_and_memory.c base/event_inbox.c base/worker.c
    disk/corruption_probe.c disk/data_directory.c disk/failure_marker.c disk/ledger_reader_threads.c
    disk/clock_file.c disk/ledger_writer.c disk/lost_files.c disk/metrics.c disk/vote_writer.c
    options/demo_clock.c options/options.c options/validation.c
    sockets/accept.c sockets/dial.c sockets/link.c sockets/receive.c sockets/remote_address.c sockets/send.c
    sockets/sockets.c sockets/tls_handshakes.c
    LINKS kz_process kz_log kz_crypto kz_protocol kz_replacement_hint kz_hashing kz_record PkgConfig::libuv kz_llhttp
          kz_state_check_pace kz_resolver Threads::Threads)

if(TARGET kz_core)
    kz_program(kezekd main.c LINKS kz_shell kz_core)
    install(TARGETS kezekd RUNTIME DESTINATION ${CMAKE_INSTALL_SBINDIR})
    kz_manual(kezekd 8)
endif()
