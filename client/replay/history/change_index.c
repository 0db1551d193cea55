/* SPDX-License-Identifier: Apache-2.0 */
/* The queue change index, implemented as a memory-mapped file. Opening it validates the seals (the
 * commit records in the file) and builds the list of each queue's rows in memory. */
#include "client/replay/history/change_index.h"

#include "log/files/directory.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/xxh3_hash.h"

#include <errno.h>
#include <fcntl.h>
#include <stddef.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

/* The format's name in the file header. Change it whenever the layout or the meaning of the rows
 * changes, so that existing files are rebuilt. */
#define NAME     "trail 4"
#define ROW_SIZE sizeof(struct kz_step)
#define ROWS_MIN 16384U
#define ROWS_MAX (UINT32_MAX - 1)
/* The maximum number of seals (commit records) to try, newest first, to find one that matches the
 * ledger. */
#define SEALS_MAX 64

struct index_header {
    char name[8];
    struct kz_ledger_binding ledger;
    uint64_t zero;
};

struct seal {
    uint64_t checksum;
    uint64_t term;
    uint32_t index;
    uint32_t zero[3];
    struct kz_hash128 record;
};

_Static_assert(sizeof(struct index_header) == ROW_SIZE && sizeof(struct seal) == ROW_SIZE,
               "headers and seals have the size of a row");
_Static_assert(offsetof(struct seal, index) == offsetof(struct kz_step, index),
               "the binary search reads the index of seals too");
_Static_assert(offsetof(struct seal, zero) == offsetof(struct kz_step, application) &&
                   offsetof(struct seal, zero[1]) == offsetof(struct kz_step, territory),
               "a seal is a row without a territory");

/* ---- The file ---- */

/* Maps the first COUNT rows of the file, which must exist. */
static enum kz_status map(struct kz_change_index *changes, uint32_t count, struct kz_error *error)
{
    size_t size = count * ROW_SIZE;
    void *rows = changes->rows == NULL
                     ? mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED, changes->file, 0)
                     : mremap(changes->rows, changes->capacity * ROW_SIZE, size, MREMAP_MAYMOVE);
    if (rows == MAP_FAILED) return kz_file_fail("map", "the queue change index", error);
    changes->rows = rows;
    changes->capacity = count;
    return KZ_OK;
}

/* Extends the file to COUNT rows, which must be more than its current capacity. */
static enum kz_status grow(struct kz_change_index *changes, uint32_t count, struct kz_error *error)
{
    size_t old = changes->capacity * ROW_SIZE;
    errno = posix_fallocate(changes->file, (off_t)old, (off_t)(count * ROW_SIZE - old));
    if (errno != 0) return kz_file_fail("write", "the queue change index", error);
    return map(changes, count, error);
}

enum kz_status kz_change_index_reserve(struct kz_change_index *changes, uint32_t count,
                                       struct kz_error *error)
{
    if (changes->capacity - changes->count >= count) return KZ_OK;
    uint64_t wanted = (uint64_t)changes->count + count;
    uint64_t larger = changes->capacity + (uint64_t)changes->capacity / 8;
    if (larger < wanted) larger = wanted;
    if (larger > ROWS_MAX)
        return kz_error_set(error, KZ_NO_SPACE,
                            "the queue change index has reached its size limit");
    if (larger < ROWS_MIN) larger = ROWS_MIN;
    enum kz_status status = grow(changes, (uint32_t)larger, error);
    if (status == KZ_NO_SPACE && larger > wanted) status = grow(changes, (uint32_t)wanted, error);
    return status;
}

/* ---- Opening and closing ---- */

static bool is_seal(const struct kz_step *row)
{
    return row->territory == 0;
}

static struct seal read_seal(const struct kz_change_index *changes, uint32_t row)
{
    struct seal seal;
    memcpy(&seal, &changes->rows[row], sizeof seal);
    return seal;
}

/* The row at ROW is a commit record (seal), which holds a checksum of the rows since the previous
 * commit record. Returns false if that checksum is wrong. If it is right, adds each of those rows
 * to the in-memory list of its queue and returns true. */
static bool take_sealed(struct kz_change_index *changes, uint32_t row)
{
    struct seal seal = read_seal(changes, row);
    const struct kz_step *first = &changes->rows[changes->count];
    size_t size = (row - changes->count) * ROW_SIZE;
    if (seal.zero[0] != 0 || seal.zero[2] != 0 || seal.index == 0) return false;
    if (seal.checksum != kz_hash64(first, size, changes->checksum)) return false;
    for (uint32_t i = changes->count; i < row; i++) {
        const struct kz_step *step = &changes->rows[i];
        kz_change_rows_add(&changes->lists,
                           (struct kz_queue_id){step->territory, step->birth_year, step->kind}, i);
    }
    changes->checksum = seal.checksum;
    changes->count = row + 1;
    return true;
}

/* Checks that the ledger LOG has the entry that the commit record SEAL refers to.
 * Errors: KZ_MISMATCH if the entry is different, missing or corrupted (a later replay reports the
 * corruption), and KZ_IO or KZ_NO_MEMORY if it cannot be read. */
static enum kz_status check_seal(const struct seal *seal, struct kz_log *log,
                                 struct kz_error *error)
{
    struct kz_batch *batch = NULL;
    struct kz_error reason;
    uint32_t size = 0;
    enum kz_status status = kz_log_read(log, seal->index, 1, SIZE_MAX, &batch, &reason);
    if (status == KZ_NOT_FOUND || status == KZ_CORRUPT) return KZ_MISMATCH;
    if (status != KZ_OK) return kz_error_set(error, status, "%s", reason.text);
    const uint8_t *record = kz_batch_record(batch, 0, &size);
    struct kz_hash128 hash = kz_hash128(record, size);
    bool is_same = seal->term == kz_batch_term(batch, 0) && hash.low == seal->record.low &&
                   hash.high == seal->record.high;
    kz_batch_release(batch);
    return is_same ? KZ_OK : KZ_MISMATCH;
}

/* Drops all rows after the newest seal (commit record) that matches the ledger LOG. Newer seals may
 * refer to entries that the ledger does not have, or that were replaced. */
static enum kz_status truncate_to_valid_seal(struct kz_change_index *changes, struct kz_log *log,
                                             struct kz_error *error)
{
    uint32_t count = changes->count;
    for (int i = 0; i < SEALS_MAX && count > 1; i++) {
        struct seal seal = read_seal(changes, count - 1);
        enum kz_status status = check_seal(&seal, log, error);
        if (status != KZ_OK && status != KZ_MISMATCH) return status;
        if (status == KZ_OK) {
            changes->end = seal.index;
            changes->checksum = seal.checksum;
            break;
        }
        do {
            count--;
        } while (count > 1 && !is_seal(&changes->rows[count - 1]));
    }
    if (changes->end == 0) count = 1;
    if (changes->end == 0) changes->checksum = 0;
    if (count < changes->count) kz_change_rows_cut(&changes->lists, count);
    changes->count = count;
    changes->sealed = count;
    return KZ_OK;
}

/* Reads the file at PATH.
 * Errors: KZ_MISMATCH if it is empty, belongs to another ledger or is not a change index, and KZ_IO
 * or KZ_NO_MEMORY if it cannot be read. */
static enum kz_status read_rows(struct kz_change_index *changes, const char *path,
                                const struct index_header *header, struct kz_log *log,
                                struct kz_error *error)
{
    struct stat file;
    if (fstat(changes->file, &file) != 0) return kz_file_fail("read", path, error);
    uint64_t rows = (uint64_t)file.st_size / ROW_SIZE;
    if (rows == 0 || rows > ROWS_MAX) return KZ_MISMATCH;
    enum kz_status status = map(changes, (uint32_t)rows, error);
    if (status != KZ_OK) return status;
    KZ_ASSERT(changes->rows != NULL);
    if (memcmp(changes->rows, header, sizeof *header) != 0) return KZ_MISMATCH;
    changes->count = 1;
    for (uint32_t row = 1; row < changes->capacity; row++) {
        if (is_seal(&changes->rows[row]) && !take_sealed(changes, row)) break;
    }
    return truncate_to_valid_seal(changes, log, error);
}

static void unmap(struct kz_change_index *changes)
{
    if (changes->rows != NULL) (void)munmap(changes->rows, changes->capacity * ROW_SIZE);
    kz_change_rows_finish(&changes->lists);
    *changes = (struct kz_change_index){.file = changes->file};
}

bool kz_change_index_is_open(const char *data)
{
    char path[KZ_PATH_SIZE];
    struct kz_error error;
    if (kz_path_join(data, "trail", path, &error) != KZ_OK) return false;
    int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0) return false;
    bool is_open = flock(file, LOCK_EX | LOCK_NB) != 0;
    (void)close(file);
    return is_open;
}

/* Returns true if the errno value CODE means that this process cannot use the file although the
 * disk works. For example, permission is denied, the disk is full, or another process holds the
 * lock. */
static bool is_unavailable(int code)
{
    return kz_file_classify(code) == KZ_USAGE || code == EPERM || code == EROFS || code == ENOSPC ||
           code == EDQUOT || code == EWOULDBLOCK || code == ENOLCK;
}

/* Copies FILE into the in-memory file MEMORY. The process that owns FILE may truncate it during the
 * copy. That is safe, because only rows that are covered by a valid checksum are used. */
static enum kz_status copy(int file, const char *path, int memory, struct kz_error *error)
{
    struct stat status;
    if (fstat(file, &status) != 0) return kz_file_fail("read", path, error);
    for (off_t done = 0; S_ISREG(status.st_mode) && done < status.st_size;) {
        ssize_t count = sendfile(memory, file, &done, (size_t)(status.st_size - done));
        if (count < 0 && errno != EINTR) return kz_file_fail("read", path, error);
        if (count == 0) break;
    }
    return KZ_OK;
}

/* Opens an in-memory copy of the file at PATH. The copy is empty if the file is unavailable. */
static enum kz_status open_copy(const char *path, int *out_file, struct kz_error *error)
{
    int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0 && !is_unavailable(errno)) return kz_file_fail("open", path, error);
    int memory = memfd_create("trail", MFD_CLOEXEC);
    enum kz_status status = memory < 0 ? kz_file_fail("copy", path, error) : KZ_OK;
    if (status == KZ_OK && file >= 0) status = copy(file, path, memory, error);
    if (file >= 0) (void)close(file);
    if (status == KZ_OK) *out_file = memory;
    if (status != KZ_OK && memory >= 0) (void)close(memory);
    return status;
}

/* Opens and locks the index file at PATH. If another process holds the lock, or this process lacks
 * the permission or the space to write the file, opens a private copy in memory instead. */
static enum kz_status open_file(const char *path, int *out_file, struct kz_error *error)
{
    int file = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (file >= 0 && flock(file, LOCK_EX | LOCK_NB) == 0) {
        *out_file = file;
        return KZ_OK;
    }
    enum kz_status status = is_unavailable(errno) ? open_copy(path, out_file, error)
                                                  : kz_file_fail("open", path, error);
    if (file >= 0) (void)close(file);
    return status;
}

/* Replaces the content of the file at PATH with HEADER. */
static enum kz_status reset(struct kz_change_index *changes, const char *path,
                            const struct index_header *header, struct kz_error *error)
{
    unmap(changes);
    if (ftruncate(changes->file, 0) != 0) return kz_file_fail("write", path, error);
    enum kz_status status = kz_change_index_reserve(changes, 1, error);
    if (status != KZ_OK) return status;
    KZ_ASSERT(changes->rows != NULL);
    memcpy(changes->rows, header, sizeof *header);
    changes->count = 1;
    changes->sealed = 1;
    return KZ_OK;
}

enum kz_status kz_change_index_open(const char *data, struct kz_log *log,
                                    struct kz_change_index *out_changes, struct kz_error *error)
{
    struct index_header header = {.name = NAME};
    struct kz_change_index changes = {.file = -1};
    char path[KZ_PATH_SIZE];
    enum kz_status status = kz_ledger_binding_read(data, &header.ledger, error);
    if (status == KZ_OK) status = kz_path_join(data, "trail", path, error);
    if (status == KZ_OK) status = open_file(path, &changes.file, error);
    if (status != KZ_OK) return status;

    status = read_rows(&changes, path, &header, log, error);
    if (status == KZ_MISMATCH) status = reset(&changes, path, &header, error);
    if (status != KZ_OK) { /* Avoid kz_change_index_close(), which would truncate the file. */
        unmap(&changes);
        (void)close(changes.file);
        return status;
    }
    changes.ledger = header.ledger;
    *out_changes = changes;
    return KZ_OK;
}

void kz_change_index_close(struct kz_change_index *changes)
{
    uint32_t sealed = changes->sealed;
    bool has_more = changes->capacity > sealed;
    unmap(changes);
    if (has_more) (void)!ftruncate(changes->file, (off_t)(sealed * ROW_SIZE));
    (void)close(changes->file);
}

/* ---- Appending ---- */

enum kz_status kz_change_index_add(struct kz_change_index *changes, const struct kz_step *steps,
                                   uint32_t count, struct kz_error *error)
{
    enum kz_status status = kz_change_index_reserve(changes, count, error);
    if (status != KZ_OK) return status;
    for (uint32_t i = 0; i < count; i++) {
        KZ_ASSERT(steps[i].index > changes->end);
        kz_change_rows_add(
            &changes->lists,
            (struct kz_queue_id){steps[i].territory, steps[i].birth_year, steps[i].kind},
            changes->count);
        changes->rows[changes->count++] = steps[i];
    }
    return KZ_OK;
}

enum kz_status kz_change_index_seal(struct kz_change_index *changes, const struct kz_batch *batch,
                                    struct kz_error *error)
{
    uint64_t index = kz_batch_end(batch) - 1;
    if (index <= changes->end) return KZ_OK;
    enum kz_status status = kz_change_index_reserve(changes, 1, error);
    if (status != KZ_OK) return status;
    uint32_t size = 0;
    const uint8_t *record = kz_batch_record(batch, batch->count - 1, &size);
    const struct seal seal = {
        .checksum = kz_hash64(&changes->rows[changes->sealed],
                              (changes->count - changes->sealed) * ROW_SIZE, changes->checksum),
        .term = kz_batch_term(batch, batch->count - 1),
        .index = (uint32_t)index,
        .record = kz_hash128(record, size),
    };
    memcpy(&changes->rows[changes->count++], &seal, sizeof seal);
    changes->sealed = changes->count;
    changes->checksum = seal.checksum;
    changes->end = index;
    return KZ_OK;
}

/* ---- Lookup ---- */

struct kz_queue_history kz_change_index_history(const struct kz_change_index *changes,
                                                struct kz_queue_id queue)
{
    const struct kz_change_row_list *list = kz_change_rows_find(&changes->lists, queue);

    if (list == NULL) return (struct kz_queue_history){.count = 0};
    return (struct kz_queue_history){changes->rows, list->rows, list->count};
}

const struct kz_step *kz_change_index_step(const struct kz_change_index *changes, uint64_t index,
                                           uint64_t application)
{
    uint32_t low = 1;
    uint32_t high = changes->count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (changes->rows[middle].index < index) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    for (; low < changes->count && changes->rows[low].index == index; low++) {
        const struct kz_step *step = &changes->rows[low];
        if (step->application == application && !is_seal(step)) return step;
    }
    return NULL;
}

const struct kz_step *kz_change_index_find(const struct kz_change_index *changes,
                                           uint64_t application)
{
    /* An application's id is the index of the entry that created it. */
    return kz_change_index_step(changes, application, application);
}
