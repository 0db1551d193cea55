# SPDX-License-Identifier: Apache-2.0
add_subdirectory(merkle)
# The file utilities are a separate library because libkezek links them too. They must not depend on LMDB.
kz_library(kz_fs files/atomic_file.c files/directory.c files/file_io.c files/ownership.c files/private_keys.c
    LINKS kz_base)
if(NOT KZ_BUILD_ALL)
    return()
endif()

add_subdirectory(store)
add_subdirectory(backup)
kz_library(kz_log
    append.c batch.c checkpoint.c file_checks.c invariants.c leaves.c log.c read.c repair.c rescue.c
    state_digest_tracker.c tlog_tiles.c
    files/copy_kind.c files/file_watch.c files/identity_and_vote_file.c files/image_files.c files/image_process.c
    files/image_saver.c files/metadata_file_format.c files/standard_streams.c files/wal_and_mark_io.c
    ledger/summary_row.c ledger/tables.c ledger/term_index.c ledger/wal.c ledger/wal_cache.c
    ledger_file/format.c ledger_file/reader.c ledger_file/writer.c
    LINKS kz_fs kz_image kz_record kz_merkle kz_store)
