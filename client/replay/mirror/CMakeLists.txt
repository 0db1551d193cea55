# SPDX-License-Identifier: Apache-2.0
kz_library(kz_mirror
    data_directory.c divergence_report.c end_index.c health.c images.c index_waits.c ledger_reader.c
    ledger_writer.c libuv_loop_setup.c mirror.c past_state_worker.c position_prover.c queries.c receiver.c replica.c
    LINKS kz_history kz_json kz_proof kz_log kz_state_check_pace kezek_client_uv kezek_client PkgConfig::libuv)
