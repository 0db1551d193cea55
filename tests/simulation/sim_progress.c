/* SPDX-License-Identifier: Apache-2.0 */
/* Implements log/files/wal_and_mark_io.h and log/files/file_watch.h on a simulated medium. A power
 * cut loses what was not synced.
 */
#include "log/files/file_watch.h"
#include "statemachine/base/assert.h"
#include "tests/simulation/sim_medium.h"

#include <string.h>

#define WRITEBACK_NOTES 64 /* the kernel writes `reached` back after so many changes */

/* The simulator calls this, so the linker takes this file before it reaches the real one in log/.
 */
void kz_sim_medium_lose_unsynced(struct kz_sim_medium *medium)
{
    medium->files = medium->synced;
}

/* ---- The high-water mark ---- */

enum kz_status kz_high_water_mark_open(struct kz_append_file *file, const char *directory,
                                       struct kz_error *error)
{
    (void)error;
    file->descriptor = kz_sim_medium_by_directory(directory)->number;
    return KZ_OK;
}

enum kz_status kz_high_water_mark_read(const char *directory,
                                       struct kz_high_water_mark *out_reached,
                                       struct kz_error *error)
{
    struct kz_sim_medium *medium = kz_sim_medium_by_directory(directory);
    enum kz_status status = kz_sim_medium_count_read(medium, error);
    if (status == KZ_OK) *out_reached = medium->files.reached;
    return status;
}

enum kz_status kz_high_water_mark_remove(const char *directory, struct kz_error *error)
{
    (void)directory;
    (void)error;
    return KZ_OK;
}

enum kz_status kz_high_water_mark_write(const struct kz_append_file *file,
                                        struct kz_high_water_mark reached, struct kz_error *error)
{
    (void)error;
    struct kz_sim_medium *medium = kz_sim_medium_by_number(file->descriptor);
    medium->files.reached = reached;
    if (++medium->note_count % WRITEBACK_NOTES == 0) medium->synced.reached = reached;
    return KZ_OK;
}

enum kz_status kz_high_water_mark_sync(const struct kz_append_file *file, struct kz_error *error)
{
    (void)error;
    struct kz_sim_medium *medium = kz_sim_medium_by_number(file->descriptor);
    medium->synced.reached = medium->files.reached;
    return KZ_OK;
}

/* ---- The write-ahead log ---- */

static void sync_journal(struct kz_sim_medium *medium)
{
    medium->synced.has_journal = true;
    memcpy(medium->synced.journal, medium->files.journal, JOURNAL_SIZE);
}

enum kz_status kz_wal_file_open(struct kz_append_file *file, const char *directory, bool to_write,
                                struct kz_error *error)
{
    struct kz_sim_medium *medium = kz_sim_medium_by_directory(directory);
    if (to_write) {
        medium->files.has_journal = true;
        memset(medium->files.journal, 0, JOURNAL_SIZE);
        sync_journal(medium);
    }
    if (!medium->files.has_journal)
        return kz_error_set(error, KZ_NOT_FOUND, "%s has no journal", directory);
    file->descriptor = medium->number;
    file->size = JOURNAL_SIZE;
    return KZ_OK;
}

void kz_append_file_close(struct kz_append_file *file)
{
    file->descriptor = -1;
}

/* An interrupted write leaves its first half, which is not synced. */
enum kz_status kz_wal_file_write(const struct kz_append_file *file, size_t offset,
                                 const void *bytes, size_t size, struct kz_error *error)
{
    struct kz_sim_medium *medium = kz_sim_medium_by_number(file->descriptor);
    bool is_cut = medium->power_goes && medium->commits_left == 0;
    KZ_ASSERT(offset + size <= JOURNAL_SIZE);
    if (medium->fails_next || medium->is_dark) return kz_error_set(error, KZ_IO, "the disk failed");
    memcpy(medium->files.journal + offset, bytes, is_cut ? size / 2 : size);
    medium->is_dark = is_cut;
    if (is_cut) return kz_error_set(error, KZ_IO, "the power is gone");
    if (medium->power_goes) medium->commits_left--;
    return KZ_OK;
}

enum kz_status kz_wal_file_sync(const struct kz_append_file *file, struct kz_error *error)
{
    (void)error;
    sync_journal(kz_sim_medium_by_number(file->descriptor));
    return KZ_OK;
}

enum kz_status kz_wal_file_read(const struct kz_append_file *file, size_t offset, size_t size,
                                void *out, struct kz_error *error)
{
    struct kz_sim_medium *medium = kz_sim_medium_by_number(file->descriptor);
    KZ_ASSERT(offset + size <= JOURNAL_SIZE);
    enum kz_status status = kz_sim_medium_count_read(medium, error);
    if (status == KZ_OK) memcpy(out, medium->files.journal + offset, size);
    return status;
}

/* ---- The file watch. A simulated medium has no paths, so its files are always in place. ---- */

struct kz_file_watch *kz_file_watch_create(const char *directory)
{
    (void)directory;
    return NULL;
}

void kz_file_watch_destroy(struct kz_file_watch *watch)
{
    (void)watch;
}

enum kz_status kz_file_watch_add(struct kz_file_watch *watch, enum kz_watched_file file,
                                 struct kz_error *error)
{
    (void)watch, (void)file, (void)error;
    return KZ_OK;
}

enum kz_status kz_file_watch_expect(struct kz_file_watch *watch, enum kz_watched_file file,
                                    size_t offset, const void *bytes, size_t size,
                                    struct kz_error *error)
{
    (void)watch, (void)file, (void)offset, (void)bytes, (void)size, (void)error;
    return KZ_OK;
}

enum kz_status kz_file_watch_check(struct kz_file_watch *watch, enum kz_watched_file file,
                                   struct kz_error *error)
{
    (void)watch, (void)file, (void)error;
    return KZ_OK;
}

enum kz_status kz_file_watch_report_overwritten(const struct kz_file_watch *watch,
                                                enum kz_watched_file file, struct kz_error *error)
{
    (void)watch;
    return kz_error_set(error, KZ_MISMATCH, "file %d was overwritten", (int)file);
}
