# SPDX-License-Identifier: Apache-2.0
kz_library(kz_backup
    cluster_bootstrap.c cluster_opening.c divergence.c effective_user_switch.c integrity_check.c ledger_builder.c
    move_aside.c offline_ledger_access.c progress_line.c restore.c staging_directory.c withdrawn_rights.c
    LINKS kz_log)
