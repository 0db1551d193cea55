/* SPDX-License-Identifier: Apache-2.0 */
/* What a process can still do for a ledger whose files were lost while it had them open. */
#include "log/log_internal.h"

#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>

#define COPIES_MAX     1000
#define DIRECTORY_MODE 0700

enum kz_status kz_log_leave_mark(const struct kz_log *log, const char *directory,
                                 struct kz_error *error)
{
    const struct kz_high_water_mark mark = {log->transaction, log->wal.count};
    struct kz_append_file file = {.descriptor = -1};
    enum kz_status status = kz_high_water_mark_open(&file, directory, error);
    if (status == KZ_OK) status = kz_high_water_mark_write(&file, mark, error);
    if (status == KZ_OK) status = kz_high_water_mark_sync(&file, error);
    kz_append_file_close(&file);
    return status == KZ_OK ? kz_directory_sync(directory, error) : status;
}

static enum kz_status make_folder(const char *directory, char out_path[static KZ_PATH_SIZE],
                                  struct kz_error *error)
{
    for (int number = 1;; number++) {
        char name[32];
        (void)snprintf(name, sizeof name, "rescued-%d", number);
        enum kz_status status = kz_path_join(directory, name, out_path, error);
        if (status != KZ_OK) return status;
        if (mkdir(out_path, DIRECTORY_MODE) == 0) return kz_directory_sync(directory, error);
        if (errno != EEXIST || number == COPIES_MAX) return kz_file_fail("create", out_path, error);
    }
}

bool kz_log_needs_rescue(const struct kz_log *log)
{
    return kz_file_watch_is_deleted(log->watch, KZ_WATCHED_DATA) ||
           kz_file_watch_is_deleted(log->watch, KZ_WATCHED_WAL) ||
           kz_file_watch_is_deleted(log->watch, KZ_WATCHED_IDENTITY) ||
           kz_file_watch_is_deleted(log->watch, KZ_WATCHED_KEY);
}

enum kz_status kz_log_rescue(const struct kz_log *log, const char *directory,
                             char out_path[static KZ_PATH_SIZE], struct kz_error *error)
{
    char ledger[KZ_PATH_SIZE];
    enum kz_status status = make_folder(directory, out_path, error);
    if (status == KZ_OK) status = kz_path_join(out_path, "ledger", ledger, error);
    if (status == KZ_OK) status = kz_directory_make(ledger, error);
    /* The small files come first, in case the disk has no room for the large one. */
    if (status == KZ_OK) status = kz_file_watch_copy(log->watch, KZ_WATCHED_KEY, out_path, error);
    if (status == KZ_OK) status = kz_file_watch_copy(log->watch, KZ_WATCHED_WAL, out_path, error);
    if (status == KZ_OK) status = kz_file_watch_copy(log->watch, KZ_WATCHED_DATA, out_path, error);
    if (status == KZ_OK) status = kz_directory_sync(ledger, error);
    return status == KZ_OK ? kz_log_leave_mark(log, out_path, error) : status;
}
