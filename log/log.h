/* SPDX-License-Identifier: Apache-2.0 */
/* The interface to the ledger on disk, which is an LMDB environment in DIR/ledger and an optional
 * write-ahead log (WAL). It depends on neither Raft nor the rules. The format is defined in
 * docs/reference/ledger-format.md.
 *
 * Invariants:
 * 1. The indexes run from 1 to the last index without gaps. An append is atomic.
 * 2. Each entry is stored with a checksum. A read that finds a mismatch returns KZ_CORRUPT and
 *    names the index. A corrupted entry is never returned, dropped or skipped.
 * 3. After a failed commit the log is *poisoned*: every later append returns KZ_POISONED.
 * 4. If the log was not closed cleanly, opening it recovers the records in the WAL. If the WAL
 *    cannot be read, opening fails with KZ_IO and changes nothing.
 * 5. An append succeeds only if the files that hold the entries are still in place after its sync.
 *
 * Only one thread may append, but any thread may read. The getters may be called only by the
 * appending thread, or before that thread starts.
 */
#ifndef KZ_LOG_LOG_H
#define KZ_LOG_LOG_H

#include "log/batch.h"
#include "log/files/file_watch.h"
#include "statemachine/record/record.h"

#include <stdint.h>

struct kz_ledger_file;
struct kz_log;

enum kz_log_mode {
    KZ_LOG_CREATE,    /* Opens DIR/ledger, and creates it if it does not exist. */
    KZ_LOG_EXISTING,  /* Fails with KZ_NOT_FOUND if DIR/ledger does not exist. */
    KZ_LOG_READ_ONLY, /* Opens an existing DIR/ledger, and never writes to it. */
    /* Reads without LMDB's lock file. The caller's lock on DIR must exclude all writers. */
    KZ_LOG_READ_LOCKED,
};

/* Opens DIRECTORY/ledger. MAP_SIZE is the maximum size of the ledger, in bytes of address space. If
 * it is 0, the maximum is 1 TiB, or as much of that as the process can map.
 * Errors: KZ_NOT_FOUND, KZ_NEWER (the format is newer than this program), KZ_MALFORMED (it is not a
 * ledger), KZ_MISMATCH (the ledger or the WAL lacks writes that were durable), KZ_CORRUPT, KZ_IO,
 * KZ_NO_SPACE, KZ_NO_MEMORY. Each sets a message in ERROR. */
enum kz_status kz_log_open(const char *directory, enum kz_log_mode mode, uint64_t map_size,
                           struct kz_log **out_log, struct kz_error *error);
void kz_log_close(struct kz_log *log);

/* Opens the ledger file at PATH (log/ledger_file/format.h). Such a log provides only its last and
 * applied indexes, the indexes of its memberships, and its entries, results and leaves.
 * Errors: those of kz_ledger_file_open(). */
enum kz_status kz_log_open_file(const char *path, struct kz_log **out_log, struct kz_error *error);

/* Returns the ledger file that LOG reads, or NULL if LOG is in a directory. */
const struct kz_ledger_file *kz_log_file(const struct kz_log *log);

uint64_t kz_log_last_index(const struct kz_log *log); /* Returns 0 if the ledger is empty. */
uint64_t kz_log_last_term(const struct kz_log *log);

/* Returns the index of the last entry whose result (the outcome of applying it) is stored. All
 * entries up to it are committed and applied. Later entries may be committed too. */
uint64_t kz_log_applied_index(const struct kz_log *log);

/* A run of consecutive entries with the same term. Terms never decrease, so the list of runs gives
 * the term of every entry. */
struct kz_term_run {
    uint64_t first_index;
    uint64_t term;
};

/* Returns the term of entry INDEX, or 0 if INDEX is before the first run. RUNS is a sorted array of
 * COUNT runs. */
uint64_t kz_terms_find(const struct kz_term_run *runs, uint32_t count, uint64_t index);

/* Returns all term runs in ascending order. The array is valid until the next append. */
const struct kz_term_run *kz_log_term_runs(const struct kz_log *log, uint32_t *out_count);

/* Returns the indexes of all `membership` entries in ascending order. The array is valid until the
 * next append. */
const uint64_t *kz_log_memberships(const struct kz_log *log, uint32_t *out_count);

/* Reads the cluster members from the last `membership` entry that is not corrupted, and returns
 * that entry's index in OUT_INDEX. The members' addresses point into OUT_BATCH, which the caller
 * must release. OUT_BATCH is NULL if there is no such entry.
 * Errors: KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_log_read_members(struct kz_log *log, struct kz_membership_fields *out_members,
                                   uint64_t *out_index, struct kz_batch **out_batch,
                                   struct kz_error *error);

/* One atomic write to the ledger. Its steps are performed in this order:
 * 1. Drop all entries from DROP_FROM on, unless DROP_FROM is 0. Applied entries are never dropped.
 * 2. Append the batches, which must follow the last entry and each other without gaps.
 * 3. Store RESULT_COUNT results for the entries from RESULT_FIRST on. A result is one byte that
 *    gives the outcome of applying an entry. RESULT_FIRST must be the first entry that has no
 *    stored result yet. */
struct kz_log_write {
    uint64_t drop_from;
    const struct kz_batch *const *batches;
    uint32_t batch_count;
    uint64_t result_first;
    const uint8_t *results;
    uint32_t result_count;
};

/* Performs WRITE atomically. When the function returns KZ_OK, the write is durable (fdatasync). A
 * write with nothing to store only checks for free space.
 * Errors:
 * - KZ_NO_SPACE (the disk or LMDB's memory map is full), KZ_NO_MEMORY: nothing has changed, and the
 *   log remains usable.
 * - KZ_CORRUPT, KZ_IO: the log is now poisoned, which means that it refuses all later writes.
 * - KZ_POISONED: an earlier write poisoned the log. */
enum kz_status kz_log_append(struct kz_log *log, const struct kz_log_write *write,
                             struct kz_error *error);

/* Enables the write-ahead log in DIRECTORY (log/ledger/wal.h), so that a small write needs only one
 * sync. The WAL's records move to LMDB with the next large write, in kz_log_flush_wal(), and when
 * the log is closed. ERROR must not be NULL.
 * Errors: KZ_IO, KZ_NO_SPACE, KZ_NO_MEMORY. The log then records ERROR as a warning, and continues
 * without a WAL. */
enum kz_status kz_log_enable_wal(struct kz_log *log, const char *directory, struct kz_error *error);

/* Moves the WAL's records to LMDB. Errors: the same as for kz_log_append(). The records remain
 * durable after an error. */
enum kz_status kz_log_flush_wal(struct kz_log *log, struct kz_error *error);

/* Moves the WAL's records to LMDB and disables the WAL, so that DIR/ledger is complete by itself.
 * kz_log_close() also does this, but it cannot report a failure.
 * Errors: the same as for kz_log_append(). The records then stay in the WAL. */
enum kz_status kz_log_disable_wal(struct kz_log *log, struct kz_error *error);

/* A count of the I/O failures that lost no data but indicate a failing disk. There are two kinds:
 * - An append to the WAL failed, and the data was written to LMDB instead.
 * - The file DIR/reached, which records how far the ledger was written, could not be updated. */
struct kz_log_warnings {
    uint64_t count;
    struct kz_error last;
};

/* Copies the warnings since the previous call to OUT_WARNINGS. Only the appending thread may call
 * this. */
void kz_log_take_warnings(struct kz_log *log, struct kz_log_warnings *out_warnings);

/* Reads entries from FIRST on into a new batch, and verifies their checksums. The batch has at
 * least one entry and at most COUNT_MAX. Its size is limited to SIZE_MAX bytes and to 64 MiB,
 * unless the first entry alone is larger.
 * Errors: KZ_NOT_FOUND (FIRST is after the last entry), KZ_CORRUPT (ERROR names the index), KZ_IO,
 * KZ_NO_MEMORY. */
enum kz_status kz_log_read(struct kz_log *log, uint64_t first, uint32_t count_max, size_t size_max,
                           struct kz_batch **out_batch, struct kz_error *error);

/* Copies the results of COUNT entries from FIRST on to OUT. A result is one byte that gives the
 * outcome of applying the entry.
 * Errors: KZ_NOT_FOUND (one of the entries has no stored result yet), KZ_CORRUPT, KZ_IO. */
enum kz_status kz_log_read_results(struct kz_log *log, uint64_t first, uint32_t count, uint8_t *out,
                                   struct kz_error *error);

/* Writes the Merkle leaf hashes of COUNT entries from FIRST on to OUT.
 * Errors: the same as for kz_log_read(). */
enum kz_status kz_log_read_leaves(struct kz_log *log, uint64_t first, uint32_t count,
                                  uint8_t (*out)[KZ_HASH_SIZE], struct kz_error *error);

/* Sets aside SIZE bytes of disk space as a reserve, but at most an eighth of the ledger's maximum
 * size. Appends use the reserve only when the disk is full. The node can then still store the
 * entries that it has already accepted, their results, and the `barrier` entries that begin a term
 * or mark a checkpoint. There is no reserve by default, so call this before the first append. */
void kz_log_set_reserve(struct kz_log *log, uint64_t size);

/* Returns true if all the disk space set aside by kz_log_set_reserve() was still free at the last
 * append. Otherwise the disk is nearly full, and the caller should accept no new commands. */
bool kz_log_has_reserve(const struct kz_log *log);

/* These return the number of bytes in use in the ledger's file, and the number of synced writes
 * (LMDB commits and WAL records) since the log was opened. */
uint64_t kz_log_used_bytes(const struct kz_log *log);
uint64_t kz_log_sync_count(const struct kz_log *log);

/* Returns the underlying store, for the functions in log/store/data_file_preallocation.h. */
struct kz_store *kz_log_store(const struct kz_log *log);

/* ---- Checking the files and the disk. Only the appending thread may call these. ---- */

/* Adds FILE, which belongs to the caller, to the files that kz_log_check_files() checks. The log
 * adds its own files itself. Errors: KZ_IO. */
enum kz_status kz_log_watch(struct kz_log *log, enum kz_watched_file file, struct kz_error *error);

/* Checks that no file was removed, moved, replaced, truncated or overwritten. It writes nothing.
 * Errors: KZ_IO (the log is now poisoned). */
enum kz_status kz_log_check_files(struct kz_log *log, struct kz_error *error);

/* Checks the files, and proves with one synced write of 4 KiB that the disk answers. It blocks for
 * as long as the disk does. A full disk has answered, so that is not an error. A program that keeps
 * a ledger open calls this every few seconds, whether or not it appends.
 * Errors: KZ_IO, KZ_CORRUPT (the log is now poisoned), KZ_POISONED. */
enum kz_status kz_log_probe(struct kz_log *log, struct kz_error *error);

/* Returns what happened to which file, if that is why the log is poisoned, and otherwise NULL. */
const char *kz_log_loss(const struct kz_log *log);

/* Records in DIRECTORY how far LOG was written. After a loss, this keeps an older copy there from
 * being opened for writing. Errors: KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_log_leave_mark(const struct kz_log *log, const char *directory,
                                 struct kz_error *error);

/* Returns true if an irreplaceable file has no name, so that closing LOG would destroy it. */
bool kz_log_needs_rescue(const struct kz_log *log);

/* Copies the open ledger, WAL and key to the new folder DIRECTORY/rescued-N, and returns its path.
 * Errors: KZ_IO, KZ_NO_SPACE. The files that were copied completely are kept. */
enum kz_status kz_log_rescue(const struct kz_log *log, const char *directory,
                             char out_path[static KZ_PATH_SIZE], struct kz_error *error);

/* ---- Finding and repairing corruption ---- */

enum kz_damage {
    KZ_DAMAGE_NONE = 0,
    KZ_DAMAGE_ENTRY,
    KZ_DAMAGE_RESULTS,
    /* Corruption that cannot be repaired: in LMDB's own pages, in the ledger's summary row
     * (log/ledger/summary_row.h), or in the table of Raft terms. */
    KZ_DAMAGE_PAGES,
};

struct kz_fault {
    enum kz_damage damage;
    /* The index of the corrupted entry. If a block of stored results is corrupted, it is the index
     * of the first entry that the block covers. */
    uint64_t index;
    /* The number of results in the corrupted block, or 1 for other kinds of corruption. */
    uint32_t count;
};

/* Checks up to COUNT entries from FIRST on, and describes the first corruption in OUT_FAULT.
 * Indexes after the last entry are ignored. With WITH_RESULTS, the entries' stored results are
 * checked too. An entry is intact if its checksum is correct and its Raft term agrees with the
 * ledger's table of terms. Any thread may call this.
 * Errors: KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_log_examine(struct kz_log *log, uint64_t first, uint32_t count, bool with_results,
                              struct kz_fault *out_fault, struct kz_error *error);

/* The correct data with which to overwrite corrupted data. It is either the entry INDEX, or the
 * block of 1,024 results that begins with that entry. The caller must have verified the data,
 * because the ledger has no intact copy to compare it with. */
struct kz_log_repair {
    uint64_t index;
    struct kz_batch *entry; /* To repair an entry, a batch that holds only that entry. */
    /* To repair a block of results, all 1,024 of them. It is NULL to repair an entry. */
    const uint8_t *results;
};

/* Performs REPAIR in one transaction. Data that turns out to be intact is not changed. Only the
 * appending thread may call this.
 * Errors that change nothing: KZ_NOT_FOUND (the entry has been dropped in the meantime), KZ_CORRUPT
 * (the corruption cannot be repaired), KZ_NO_SPACE, KZ_NO_MEMORY.
 * Other errors: KZ_IO (the log may then refuse all later writes), KZ_POISONED. */
enum kz_status kz_log_repair(struct kz_log *log, const struct kz_log_repair *repair,
                             struct kz_error *error);

#endif
