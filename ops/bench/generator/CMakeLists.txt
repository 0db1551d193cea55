# SPDX-License-Identifier: Apache-2.0
kz_program(kz_generate
    daily_work.c leader.c main.c staff.c
    LINKS kz_bench_common kz_backup kz_crypto kz_json kz_waiting m)
