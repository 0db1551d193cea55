/* SPDX-License-Identifier: Apache-2.0 */
#include "client/replay/history/change_index.h"

#include "log/files/directory.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/checksum.h"

#include <errno.h>
#include <fcntl.h>
#include <stddef.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

/* If you change what a step is, or which steps there are, change this name. */
#define NAME      "trail 2"
#define ROW_SIZE  sizeof(struct kz_step)
#define ROWS_MIN  16384U
#define ROWS_MAX  (UINT32_MAX - 1)
#define SEALS_MAX 64 /* that may be ahead of the ledger, or of entries that were replaced */

struct header {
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

_Static_assert(sizeof(struct header) == ROW_SIZE && sizeof(struct seal) == ROW_SIZE, "rows");
_Static_assert(offsetof(struct seal, index) == offsetof(struct kz_step, index), "found by index");
_Static_assert(offsetof(struct seal, zero) == offsetof(struct kz_step, application) &&
                   offsetof(struct seal, zero[1]) == offsetof(struct kz_step, territory),
               "a seal is a row without a territory");

/* ---- The file ---- */

/* Maps the first COUNT rows of the file, which has them. */
static enum kz_status map(struct kz_change_index *trail, uint32_t count, struct kz_error *error)
{
    size_t size = count * ROW_SIZE;
    void *rows = trail->rows == NULL
                     ? mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED, trail->file, 0)
                     : mremap(trail->rows, trail->capacity * ROW_SIZE, size, MREMAP_MAYMOVE);
    if (rows == MAP_FAILED) return kz_file_fail("map", "the trail of the queues", error);
    trail->rows = rows;
    trail->capacity = count;
    return KZ_OK;
}

/* Gives the file room for COUNT rows, more than it has. */
static enum kz_status grow(struct kz_change_index *trail, uint32_t count, struct kz_error *error)
{
    size_t old = trail->capacity * ROW_SIZE;
    errno = posix_fallocate(trail->file, (off_t)old, (off_t)(count * ROW_SIZE - old));
    if (errno != 0) return kz_file_fail("write", "the trail of the queues", error);
    return map(trail, count, error);
}

enum kz_status kz_change_index_reserve(struct kz_change_index *trail, uint32_t count,
                                       struct kz_error *error)
{
    if (trail->capacity - trail->count >= count) return KZ_OK;
    uint64_t wanted = (uint64_t)trail->count + count;
    uint64_t larger = trail->capacity + (uint64_t)trail->capacity / 8;
    if (larger < wanted) larger = wanted;
    if (larger > ROWS_MAX)
        return kz_error_set(error, KZ_NO_SPACE, "the queues have more steps than a trail can hold");
    if (larger < ROWS_MIN) larger = ROWS_MIN;
    enum kz_status status = grow(trail, (uint32_t)larger, error);
    if (status == KZ_NO_SPACE && larger > wanted) status = grow(trail, (uint32_t)wanted, error);
    return status;
}

/* ---- Reading what is there ---- */

static bool is_seal(const struct kz_step *row)
{
    return row->territory == 0;
}

static struct seal read_seal(const struct kz_change_index *trail, uint32_t row)
{
    struct seal seal;
    memcpy(&seal, &trail->rows[row], sizeof seal);
    return seal;
}

/* Takes the rows behind the last seal up to ROW, which looks like the next one. */
static bool take_sealed(struct kz_change_index *trail, uint32_t row)
{
    struct seal seal = read_seal(trail, row);
    const struct kz_step *first = &trail->rows[trail->count];
    size_t size = (row - trail->count) * ROW_SIZE;
    if (seal.zero[0] != 0 || seal.zero[2] != 0 || seal.index == 0) return false;
    if (seal.checksum != kz_hash64(first, size, trail->checksum)) return false;
    for (uint32_t i = trail->count; i < row; i++) {
        const struct kz_step *step = &trail->rows[i];
        kz_change_rows_add(&trail->lists,
                           (struct kz_queue_id){step->territory, step->birth_year, step->kind}, i);
    }
    trail->checksum = seal.checksum;
    trail->count = row + 1;
    return true;
}

/* Checks that LOG has the entry of SEAL. Errors: KZ_MISMATCH (the entry is different, absent or
 * damaged; the replay reports damage), KZ_IO, KZ_NO_MEMORY. */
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

/* Goes back to the newest seal that counts. */
static enum kz_status settle(struct kz_change_index *trail, struct kz_log *log,
                             struct kz_error *error)
{
    uint32_t count = trail->count;
    for (int i = 0; i < SEALS_MAX && count > 1; i++) {
        struct seal seal = read_seal(trail, count - 1);
        enum kz_status status = check_seal(&seal, log, error);
        if (status != KZ_OK && status != KZ_MISMATCH) return status;
        if (status == KZ_OK) {
            trail->end = seal.index;
            trail->checksum = seal.checksum;
            break;
        }
        do {
            count--;
        } while (count > 1 && !is_seal(&trail->rows[count - 1]));
    }
    if (trail->end == 0) count = 1;
    if (trail->end == 0) trail->checksum = 0;
    if (count < trail->count) kz_change_rows_cut(&trail->lists, count);
    trail->count = count;
    trail->sealed = count;
    return KZ_OK;
}

/* Reads the file at PATH. Errors: KZ_MISMATCH (it is empty, of another ledger, or not a trail),
 * KZ_IO, KZ_NO_MEMORY. */
static enum kz_status read_rows(struct kz_change_index *trail, const char *path,
                                const struct header *header, struct kz_log *log,
                                struct kz_error *error)
{
    struct stat file;
    if (fstat(trail->file, &file) != 0) return kz_file_fail("read", path, error);
    uint64_t rows = (uint64_t)file.st_size / ROW_SIZE;
    if (rows == 0 || rows > ROWS_MAX) return KZ_MISMATCH;
    enum kz_status status = map(trail, (uint32_t)rows, error);
    if (status != KZ_OK) return status;
    KZ_ASSERT(trail->rows != NULL);
    if (memcmp(trail->rows, header, sizeof *header) != 0) return KZ_MISMATCH;
    trail->count = 1;
    for (uint32_t row = 1; row < trail->capacity; row++) {
        if (is_seal(&trail->rows[row]) && !take_sealed(trail, row)) break;
    }
    return settle(trail, log, error);
}

static void unmap(struct kz_change_index *trail)
{
    if (trail->rows != NULL) (void)munmap(trail->rows, trail->capacity * ROW_SIZE);
    kz_change_rows_finish(&trail->lists);
    *trail = (struct kz_change_index){.file = trail->file};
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

/* Returns whether the errno CODE means that this process cannot use the file although the disk
 * works: it lacks permission, space or the lock. */
static bool is_unavailable(int code)
{
    return kz_file_classify(code) == KZ_USAGE || code == EPERM || code == EROFS || code == ENOSPC ||
           code == EDQUOT || code == EWOULDBLOCK || code == ENOLCK;
}

/* Copies FILE to MEMORY. Its owner may shorten it meanwhile; the seals say how much is complete. */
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

/* Opens a copy in memory of the file at PATH. It is empty if the file is unavailable. */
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

/* Opens and locks the file at PATH, or opens a copy if it is unavailable. */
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
static enum kz_status reset(struct kz_change_index *trail, const char *path,
                            const struct header *header, struct kz_error *error)
{
    unmap(trail);
    if (ftruncate(trail->file, 0) != 0) return kz_file_fail("write", path, error);
    enum kz_status status = kz_change_index_reserve(trail, 1, error);
    if (status != KZ_OK) return status;
    KZ_ASSERT(trail->rows != NULL);
    memcpy(trail->rows, header, sizeof *header);
    trail->count = 1;
    trail->sealed = 1;
    return KZ_OK;
}

enum kz_status kz_change_index_open(const char *data, struct kz_log *log,
                                    struct kz_change_index *out_trail, struct kz_error *error)
{
    struct header header = {.name = NAME};
    struct kz_change_index trail = {.file = -1};
    char path[KZ_PATH_SIZE];
    enum kz_status status = kz_ledger_binding_read(data, &header.ledger, error);
    if (status == KZ_OK) status = kz_path_join(data, "trail", path, error);
    if (status == KZ_OK) status = open_file(path, &trail.file, error);
    if (status != KZ_OK) return status;

    status = read_rows(&trail, path, &header, log, error);
    if (status == KZ_MISMATCH) status = reset(&trail, path, &header, error);
    if (status != KZ_OK) { /* kz_change_index_close() would truncate the file */
        unmap(&trail);
        (void)close(trail.file);
        return status;
    }
    trail.ledger = header.ledger;
    *out_trail = trail;
    return KZ_OK;
}

void kz_change_index_close(struct kz_change_index *trail)
{
    uint32_t sealed = trail->sealed;
    bool has_more = trail->capacity > sealed;
    unmap(trail);
    if (has_more) (void)!ftruncate(trail->file, (off_t)(sealed * ROW_SIZE));
    (void)close(trail->file);
}

/* ---- Adding ---- */

enum kz_status kz_change_index_add(struct kz_change_index *trail, const struct kz_step *steps,
                                   uint32_t count, struct kz_error *error)
{
    enum kz_status status = kz_change_index_reserve(trail, count, error);
    if (status != KZ_OK) return status;
    for (uint32_t i = 0; i < count; i++) {
        KZ_ASSERT(steps[i].index > trail->end);
        kz_change_rows_add(
            &trail->lists,
            (struct kz_queue_id){steps[i].territory, steps[i].birth_year, steps[i].kind},
            trail->count);
        trail->rows[trail->count++] = steps[i];
    }
    return KZ_OK;
}

enum kz_status kz_change_index_seal(struct kz_change_index *trail, const struct kz_batch *batch,
                                    struct kz_error *error)
{
    uint64_t index = kz_batch_end(batch) - 1;
    if (index <= trail->end) return KZ_OK;
    enum kz_status status = kz_change_index_reserve(trail, 1, error);
    if (status != KZ_OK) return status;
    uint32_t size = 0;
    const uint8_t *record = kz_batch_record(batch, batch->count - 1, &size);
    const struct seal seal = {
        .checksum = kz_hash64(&trail->rows[trail->sealed],
                              (trail->count - trail->sealed) * ROW_SIZE, trail->checksum),
        .term = kz_batch_term(batch, batch->count - 1),
        .index = (uint32_t)index,
        .record = kz_hash128(record, size),
    };
    memcpy(&trail->rows[trail->count++], &seal, sizeof seal);
    trail->sealed = trail->count;
    trail->checksum = seal.checksum;
    trail->end = index;
    return KZ_OK;
}

/* ---- Finding ---- */

const struct kz_step *kz_change_index_find(const struct kz_change_index *trail,
                                           uint64_t application)
{
    uint32_t low = 1; /* the first row whose entry is not before the application's */
    uint32_t high = trail->count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (trail->rows[middle].index < application) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    if (low == trail->count) return NULL;
    const struct kz_step *step = &trail->rows[low];
    bool is_it = step->application == application && step->index == application && !is_seal(step);
    return is_it ? step : NULL;
}
