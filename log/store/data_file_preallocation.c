/* SPDX-License-Identifier: Apache-2.0 */
/* Grows LMDB's data file ahead of its writes, and inspects LMDB's list of free pages and its table
 * of readers. */
#include "log/store/data_file_preallocation.h"

#include "log/store/fault_guard.h"
#include "log/store/lmdb_errors.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* The handle of LMDB's internal table of free pages, which the tool mdb_stat also reads. */
#define FREE_PAGE_TABLE 0
#define FIRST_PAGE      2 /* The first data page. Pages 0 and 1 are LMDB's meta pages. */
#define FILE_STEP_MIN   (UINT64_C(256) << 10)
#define FILE_STEP_MAX   (UINT64_C(64) << 20)

/* ---- Free pages ---- */

/* Reads the page count of a ROW in the list of free pages. A row holds the count, followed by the
 * page numbers in descending order. Returns false if the row's size does not match the count. */
static bool read_count(const MDB_val *row, size_t *out_count)
{
    if (row->mv_size < sizeof *out_count) return false;
    memcpy(out_count, row->mv_data, sizeof *out_count);
    return *out_count == row->mv_size / sizeof *out_count - 1;
}

/* ROW is a row of LMDB's list of free pages. Sets the bit of each of its pages in the bitmap MARKS.
 * Returns false if the row is corrupted, for example if a page is after LAST_PAGE or is already
 * marked. */
static bool mark(const MDB_val *row, uint64_t last_page, uint8_t *marks)
{
    const uint8_t *bytes = row->mv_data;
    size_t count = 0;
    size_t above = (size_t)last_page + 1;
    if (!read_count(row, &count)) return false;
    for (size_t i = 1; i <= count; i++) {
        size_t page = 0;
        memcpy(&page, bytes + i * sizeof page, sizeof page);
        if (page < FIRST_PAGE || page >= above) return false;
        if ((marks[page / 8] >> page % 8 & 1) != 0) return false;
        marks[page / 8] |= (uint8_t)(1U << page % 8);
        above = page;
    }
    return true;
}

int kz_free_pages_check(const struct kz_store *store, MDB_txn *txn)
{
    MDB_val key;
    MDB_val row;
    MDB_cursor *cursor = NULL;
    uint64_t last_page = kz_store_used_bytes(store) / store->page_size - 1;
    uint8_t *marks = calloc(1, last_page / 8 + 1);
    int code = marks == NULL ? ENOMEM : mdb_cursor_open(txn, FREE_PAGE_TABLE, &cursor);
    while (code == MDB_SUCCESS) {
        code = kz_guarded_get(cursor, &key, &row, MDB_NEXT);
        if (code == MDB_SUCCESS && !mark(&row, last_page, marks)) code = MDB_CORRUPTED;
    }
    if (cursor != NULL) mdb_cursor_close(cursor);
    free(marks);
    return code == MDB_NOTFOUND ? MDB_SUCCESS : code;
}

/* Counts the pages that were freed by the transactions with the ids FIRST to END − 1. Counting
 * stops once it reaches COUNT_MAX. Returns an LMDB code. */
static int count_free(MDB_txn *txn, size_t first, uint64_t end, uint64_t count_max,
                      uint64_t *out_count)
{
    size_t number = first;
    MDB_val key = {sizeof number, &number};
    MDB_val row;
    MDB_cursor *cursor = NULL;
    int code = mdb_cursor_open(txn, FREE_PAGE_TABLE, &cursor);
    if (code != MDB_SUCCESS) return code;

    *out_count = 0;
    code = kz_guarded_get(cursor, &key, &row, MDB_SET_RANGE);
    while (code == MDB_SUCCESS && *out_count < count_max) {
        size_t pages = 0;
        if (key.mv_size != sizeof number || !read_count(&row, &pages)) {
            code = MDB_CORRUPTED;
            break;
        }
        memcpy(&number, key.mv_data, sizeof number);
        if (number >= end) break;
        *out_count += pages;
        code = kz_guarded_get(cursor, &key, &row, MDB_NEXT);
    }
    mdb_cursor_close(cursor);
    return code == MDB_NOTFOUND ? MDB_SUCCESS : code;
}

/* ---- Readers ---- */

struct oldest {
    int64_t process;
    /* The id of the LMDB transaction that the reader sees, or UINT64_MAX if there is no reader. */
    uint64_t transaction;
};

/* The callback for mdb_reader_list(). It records the oldest reader seen so far in CONTEXT. LINE has
 * three numbers: the process, the thread (in hexadecimal) and the transaction. Two kinds of line
 * are skipped: the heading, and unused slots, which have a dash in place of the transaction. */
static int compare_line(const char *line, void *context)
{
    struct oldest *oldest = context;
    char *process_end = NULL;
    char *thread_end = NULL;
    char *end = NULL;
    int64_t process = strtoll(line, &process_end, 10);
    (void)strtoull(process_end, &thread_end, 16);
    uint64_t transaction = strtoull(thread_end, &end, 10);
    if (process_end == line || thread_end == process_end || end == thread_end) return 0;
    if (transaction < oldest->transaction) *oldest = (struct oldest){process, transaction};
    return 0;
}

static struct oldest oldest_reader(const struct kz_store *store)
{
    struct oldest oldest = {.process = 0, .transaction = UINT64_MAX};
    (void)mdb_reader_list(store->environment, compare_line, &oldest);
    return oldest;
}

enum kz_status kz_readers_inspect(struct kz_store *store, struct kz_readers *out_readers,
                                  struct kz_error *error)
{
    int dead_count = 0;
    uint64_t count = 0;
    MDB_txn *txn = NULL;
    int code = mdb_reader_check(store->environment, &dead_count);
    if (code == MDB_SUCCESS) code = kz_lmdb_begin_read(store, &txn);
    if (code != MDB_SUCCESS) return kz_lmdb_fail(store, code, error);

    struct oldest oldest = oldest_reader(store);
    uint64_t last = mdb_txn_id(txn);
    uint64_t count_max = KZ_HELD_BYTES_MAX / store->page_size;
    bool holds = oldest.transaction < last;
    if (holds) code = count_free(txn, oldest.transaction, last, count_max, &count);
    mdb_txn_abort(txn);
    if (code != MDB_SUCCESS) return kz_lmdb_fail(store, code, error);
    *out_readers = (struct kz_readers){holds ? oldest.process : 0, count * store->page_size};
    return KZ_OK;
}

/* ---- Reserving space ---- */

static uint64_t smaller(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

/* Extends the data file to SIZE bytes, and allocates its blocks if the file system supports that.
 * Returns 0 or an errno. */
static int extend(const struct kz_store *store, uint64_t old_size, uint64_t size)
{
    if (fallocate(store->file, 0, (off_t)old_size, (off_t)(size - old_size)) == 0) return 0;
    if (errno != EOPNOTSUPP) return errno;
    return ftruncate(store->file, (off_t)size) == 0 ? 0 : errno;
}

/* Grows the data file from HAVE bytes to NEED + STEP bytes, or only to NEED bytes if space is
 * short. Returns 0 or an errno. It also returns ENOSPC if NEED exceeds the size of LMDB's memory
 * map. */
static int grow(const struct kz_store *store, uint64_t have, uint64_t need, uint64_t step)
{
    if (need > store->map_size) return ENOSPC;
    if (need <= have) return 0;
    int code = extend(store, have, smaller(need + step, store->map_size));
    return kz_lmdb_status(code) == KZ_NO_SPACE ? extend(store, have, need) : code;
}

/* Counts the bytes in the free pages that the next write may reuse, and stops once they exceed
 * SIZE. Returns an LMDB code. */
static int count_free_bytes(const struct kz_store *store, uint64_t size, uint64_t *out_bytes)
{
    MDB_txn *txn = NULL;
    uint64_t count = 0;
    int code = kz_lmdb_begin_read(store, &txn);
    if (code != MDB_SUCCESS) return code;
    /* Only pages that were freed before the oldest reader began can be reused. An oldest reader
     * always exists here, because TXN is itself a read transaction. */
    uint64_t end = oldest_reader(store).transaction;
    code = count_free(txn, 0, end, size / store->page_size + 1, &count);
    mdb_txn_abort(txn);
    if (code == MDB_SUCCESS) *out_bytes = count * store->page_size;
    return code;
}

/* Finds NEED bytes for a write when the disk is too full to grow the file by both the write and the
 * emergency reserve. If LMDB has enough reusable pages inside the file, the write uses those. If
 * not, the file grows by just enough for the write. Returns an LMDB code. */
static int take_from_reserve(struct kz_store *store, uint64_t have, uint64_t used, uint64_t need)
{
    uint64_t free = 0;
    int code = count_free_bytes(store, need + store->reserve, &free);
    if (code != MDB_SUCCESS) return code;
    uint64_t end = smaller(used + need, store->map_size);
    store->has_reserve = free >= need + store->reserve;
    if (free < need) return grow(store, have, end, 0);
    /* The write fits into reusable pages. Even so, LMDB may allocate a page beyond the end of the
     * file and free it again without writing it. Such a page must lie within the file, so increase
     * the file's length without allocating disk blocks. */
    return end <= have || ftruncate(store->file, (off_t)end) == 0 ? 0 : errno;
}

enum kz_status kz_free_space_reserve(struct kz_store *store, uint64_t size, struct kz_error *error)
{
    struct stat file;
    if (fstat(store->file, &file) != 0) return kz_lmdb_fail(store, errno, error);
    uint64_t have = (uint64_t)file.st_size;
    uint64_t used = kz_store_used_bytes(store);
    if (used > have || used < store->used_before) {
        return kz_error_set(error, KZ_CORRUPT,
                            "ledger %s: the first two pages of its data file are damaged",
                            store->path);
    }
    store->used_before = used;

    /* The size is doubled, because LMDB writes a new copy of each page that it changes. */
    uint64_t need = 2 * size + 32 * store->page_size;
    uint64_t step = smaller(used / 8 > FILE_STEP_MIN ? used / 8 : FILE_STEP_MIN, FILE_STEP_MAX);
    int code = grow(store, have, used + need + store->reserve, step);
    store->has_reserve = code == 0;
    if (kz_lmdb_status(code) == KZ_NO_SPACE) code = take_from_reserve(store, have, used, need);
    return code == 0 ? KZ_OK : kz_lmdb_fail(store, code, error);
}
