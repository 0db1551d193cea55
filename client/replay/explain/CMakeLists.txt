# SPDX-License-Identifier: Apache-2.0
kz_library(kz_explain
    application_map.c cause_names.c daily_position_changes.c entry_changes.c entry_queue_changes.c
    operation.c passed_over.c position_change_causes.c reorganisation.c section_entry.c section_moves.c
    section_table.c
    LINKS kz_json kz_statemachine)
