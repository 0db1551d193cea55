# SPDX-License-Identifier: Apache-2.0
add_subdirectory(merkle)
add_subdirectory(store)
# libkezek links these too, so they must not depend on LMDB.
kz_library(kz_fs files/atomic_file.c files/directory.c files/file_io.c LINKS kz_base)
kz_library(kz_log
    files/node_files.c files/progress.c files/small_file.c files/state_files.c files/streams.c
    ledger/head.c ledger/history.c ledger/journal.c ledger/tables.c ledger/tail.c
    append.c batch.c checkpoint.c digests.c log.c published.c read.c repair.c
    LINKS kz_fs kz_image kz_record kz_merkle kz_store)
