# SPDX-License-Identifier: Apache-2.0
include(KezekLlhttp)

# All of kezekd but its main() and the core that it runs.
kz_library(kz_shell
    checker.c loop.c
    admin/admin.c admin/admin_request.c admin/metrics.c admin/systemd.c
    base/addresses.c base/inbox.c base/journal.c base/system.c base/worker.c
    disk/directory.c disk/failure_marker.c disk/figures.c disk/loader.c disk/probe.c disk/writer.c
    images/images.c
    options/checks.c options/demo_clock.c options/options.c
    sockets/dialing.c sockets/greeting.c sockets/link.c sockets/listening.c sockets/origins.c sockets/reading.c
    sockets/sending.c sockets/sockets.c
    LINKS kz_log kz_tls kz_wire kz_lost kz_hashing kz_record PkgConfig::libuv PkgConfig::inih kz_llhttp Threads::Threads)

if(TARGET kz_core)
    kz_program(kezekd main.c LINKS kz_shell kz_core)
    install(TARGETS kezekd RUNTIME DESTINATION ${CMAKE_INSTALL_SBINDIR})
    kz_manual(kezekd 8)
endif()
