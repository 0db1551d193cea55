# SPDX-License-Identifier: Apache-2.0
kz_library(kz_follower
    difference.c event_loop.c follower.c forked.c home.c keeper.c prover.c questions.c reader.c recall.c receiver.c replica.c
    saver.c waits.c
    LINKS kz_past kz_lines kz_proof kz_log kezek_client_uv kezek_client PkgConfig::libuv)
