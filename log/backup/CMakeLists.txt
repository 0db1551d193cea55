# SPDX-License-Identifier: Apache-2.0
kz_library(kz_backup
    cluster_bootstrap.c divergence.c file_owner.c integrity_check.c ledger_copy.c move_aside.c progress_line.c restore.c
    source_ledger.c staging_directory.c
    LINKS kz_log)
