/* SPDX-License-Identifier: Apache-2.0 */
/* The ledger on disk: an LMDB environment in DIR/ledger (format: docs/reference/ledger-format.md).
 * Knows neither raft nor the rules.
 *
 * Invariants:
 * 1. The indexes 1 … last are there without a gap. An append is one transaction: all or nothing.
 * 2. An entry is stored with a checksum. A read that finds it wrong returns KZ_CORRUPT and names
 * the index. Damaged entries are never served, dropped or skipped.
 * 3. After a failed commit the log is poisoned: every later append returns KZ_POISONED.
 * 4. What a log that was not closed had in its journal is there again when it is opened. If the
 *    journal cannot be read, opening fails with KZ_IO and changes nothing.
 *
 * Threads: one thread appends; any thread reads. The getters are for the appending thread, or for
 * the time before it starts. */
#ifndef KZ_LOG_LOG_H
#define KZ_LOG_LOG_H

#include "log/batch.h"
#include "statemachine/record/record.h"

#include <stdbool.h>
#include <stdint.h>

struct kz_log;

enum kz_log_mode {
    KZ_LOG_CREATE,    /* opens DIR/ledger, or makes it if there is none */
    KZ_LOG_EXISTING,  /* returns KZ_NOT_FOUND if there is none */
    KZ_LOG_READ_ONLY, /* the same, and never writes */
};

/* Opens DIRECTORY/ledger. MAP_SIZE: the ledger's largest size, in bytes of address space; 0: 1 TiB,
 * or as much of it as the process may have. Errors: KZ_NOT_FOUND, KZ_NEWER (a later format),
 * KZ_MALFORMED (no ledger), KZ_CORRUPT, KZ_IO, KZ_NO_SPACE, KZ_NO_MEMORY; each with a sentence in
 * ERROR. */
enum kz_status kz_log_open(const char *directory, enum kz_log_mode mode, uint64_t map_size,
                           struct kz_log **out_log, struct kz_error *error);
void kz_log_close(struct kz_log *log);

uint64_t kz_log_last_index(const struct kz_log *log); /* 0 when empty */
uint64_t kz_log_last_term(const struct kz_log *log);

/* Returns: the last index with a stored result. The entries up to it are committed and applied;
 * later ones may be too. */
uint64_t kz_log_applied_index(const struct kz_log *log);

/* Terms never fall, so a term and the first index that carries it say all. */
struct kz_term_run {
    uint64_t first_index;
    uint64_t term;
};

/* Returns: the term of entry INDEX, by the COUNT RUNS in order; 0 before the first run. */
uint64_t kz_terms_find(const struct kz_term_run *runs, uint32_t count, uint64_t index);

/* All term runs in order; valid until the next append. */
const struct kz_term_run *kz_log_term_runs(const struct kz_log *log, uint32_t *out_count);

/* Indexes of all `membership` entries in order; valid until the next append. */
const uint64_t *kz_log_memberships(const struct kz_log *log, uint32_t *out_count);

/* Reads the last `membership` entry with a sound record: its members and its index. OUT_BATCH holds
 * the members' texts and must be released; it is NULL if there is no such entry. Errors: KZ_IO,
 * KZ_NO_MEMORY. */
enum kz_status kz_log_read_members(struct kz_log *log, struct kz_membership_fields *out_members,
                                   uint64_t *out_index, struct kz_batch **out_batch,
                                   struct kz_error *error);

/* One write, done in this order:
 * 1. Drop all entries from DROP_FROM on (0: none). Applied entries are never dropped.
 * 2. Append the batches, which follow the last entry and each other without a gap.
 * 3. Store RESULT_COUNT result bytes for the entries from RESULT_FIRST on, the one after the
 * applied index. */
struct kz_log_write {
    uint64_t drop_from;
    const struct kz_batch *const *batches;
    uint32_t batch_count;
    uint64_t result_first;
    const uint8_t *results;
    uint32_t result_count;
};

/* Does WRITE in one transaction, durable (fdatasync) when it returns KZ_OK. A write of nothing only
 * looks for room. Errors: KZ_NO_SPACE (disk or map full), KZ_NO_MEMORY: nothing has changed, and
 * the log can go on; KZ_CORRUPT, KZ_IO (poison the log), KZ_POISONED. */
enum kz_status kz_log_append(struct kz_log *log, const struct kz_log_write *write,
                             struct kz_error *error);

/* Has small writes stand in DIRECTORY's journal first (log/ledger/wal.h), which takes one sync
 * for each. LMDB gets them with the next large write, with kz_log_settle(), and when the log is
 * closed. Errors: KZ_IO, KZ_NO_SPACE, KZ_NO_MEMORY; the log goes on without, and counts a warning.
 * ERROR must not be NULL, because the warning is copied from it. */
enum kz_status kz_log_use_journal(struct kz_log *log, const char *directory,
                                  struct kz_error *error);

/* Gives LMDB what the journal has. Errors: as kz_log_append(); what is durable stays so. */
enum kz_status kz_log_settle(struct kz_log *log, struct kz_error *error);

/* Moves the journal's records to LMDB and stops using the journal, so that `ledger/` is complete by
 * itself. kz_log_close() does this too, but it cannot report a failure. Errors: as kz_log_append();
 * the records then stay in the journal. */
enum kz_status kz_log_end_journal(struct kz_log *log, struct kz_error *error);

/* Failed writes and syncs that the log survived: those of the journal, whose records LMDB took
 * instead, and those of the high-water mark. They are a sign of a failing disk. */
struct kz_log_warnings {
    uint64_t count;
    struct kz_error last;
};

/* Copies the warnings since the previous call to OUT_WARNINGS. For the appending thread. */
void kz_log_take_warnings(struct kz_log *log, struct kz_log_warnings *out_warnings);

/* Reads the entries from FIRST on into one new batch: at least one, at most COUNT_MAX, and at most
 * SIZE_MAX bytes (or 64 MiB) unless the first alone is larger. Checks every checksum. Errors:
 * KZ_NOT_FOUND (FIRST past the last), KZ_CORRUPT (ERROR names the index), KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_log_read(struct kz_log *log, uint64_t first, uint32_t count_max, size_t size_max,
                           struct kz_batch **out_batch, struct kz_error *error);

/* Copies the result bytes of COUNT entries from FIRST on to OUT. Errors: KZ_NOT_FOUND (some are
 * past the applied index), KZ_CORRUPT, KZ_IO. */
enum kz_status kz_log_read_results(struct kz_log *log, uint64_t first, uint32_t count, uint8_t *out,
                                   struct kz_error *error);

/* Hashes COUNT entries from FIRST on, as leaves of the Merkle tree, to OUT. Errors: as
 * kz_log_read(). */
enum kz_status kz_log_read_leaves(struct kz_log *log, uint64_t first, uint32_t count,
                                  uint8_t (*out)[KZ_HASH_SIZE], struct kz_error *error);

/* Keeps SIZE bytes of the disk free (at most an eighth of the map), for what must go on when the
 * disk is full: entries in flight, barriers, results. An append that finds no other space uses
 * them. To be called before the first append; otherwise no room is kept. */
void kz_log_keep_room(struct kz_log *log, uint64_t size);

/* Returns: whether all of this room was free at the last append. If not, take no new commands. */
bool kz_log_has_room(const struct kz_log *log);

/* Bytes of the ledger's file in use, and fdatasync calls made by this process. */
uint64_t kz_log_used_bytes(const struct kz_log *log);
uint64_t kz_log_sync_count(const struct kz_log *log);

struct kz_store *kz_log_store(const struct kz_log *log); /* for log/store/free_space.h */

/* ---- Damage ---- */

enum kz_damage {
    KZ_DAMAGE_NONE = 0,
    KZ_DAMAGE_ENTRY,
    KZ_DAMAGE_RESULTS,
    KZ_DAMAGE_PAGES, /* LMDB's own pages, the head, or the table of terms: not to be repaired */
};

struct kz_fault {
    enum kz_damage damage;
    uint64_t index; /* of RESULTS: the first of the block */
    uint32_t count; /* of RESULTS: how many results the block has; else 1 */
};

/* Finds the first damage in the entries FIRST … FIRST + COUNT − 1, as far as they exist; with
 * WITH_RESULTS in their results too. An entry is sound when its row has the right checksum and the
 * term that `runs` gives. Any thread. Errors: KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_log_examine(struct kz_log *log, uint64_t first, uint32_t count, bool with_results,
                              struct kz_fault *out_fault, struct kz_error *error);

/* What repairs the entry INDEX, or the block of results that begins there. The caller has proof of
 * it: nothing here says any more what stood there. */
struct kz_log_repair {
    uint64_t index;
    struct kz_batch *entry; /* the entry, alone */
    const uint8_t *results; /* or all results of the block */
};

/* Repairs in one transaction, on the appending thread. What is sound is not changed. Errors that
 * change nothing: KZ_NOT_FOUND (INDEX was dropped meanwhile), KZ_CORRUPT (not to be repaired),
 * KZ_NO_SPACE, KZ_NO_MEMORY. Others: KZ_IO (poisons), KZ_POISONED. */
enum kz_status kz_log_repair(struct kz_log *log, const struct kz_log_repair *repair,
                             struct kz_error *error);

#endif
