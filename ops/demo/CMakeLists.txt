# SPDX-License-Identifier: Apache-2.0
kz_program(kezek-families
    families/main.c families/task_queue.c families/territory_view.c
    LINKS kezek_client_uv)
kz_program(kezek-village village/village.c LINKS kz_statemachine kz_json)
