# SPDX-License-Identifier: Apache-2.0
kz_library(kz_mirror
    data_directory.c divergence_report.c event_loop.c fork_writer.c history_worker.c image_saver.c index_waits.c
    ledger_reader.c ledger_writer.c mirror.c position_prover.c queries.c receiver.c replica.c
    LINKS kz_history kz_json kz_proof kz_log kezek_client_uv kezek_client PkgConfig::libuv)
