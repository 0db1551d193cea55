# SPDX-License-Identifier: Apache-2.0
kz_library(kz_history
    application_history.c change_index.c ledger_binding.c rows_by_queue.c state_at_entry.c state_images.c state_query.c
    time_search.c
    LINKS kz_explain kz_proof kz_log kz_replies kezek_client)
