/* SPDX-License-Identifier: Apache-2.0 */
/* The log's insides, for its own files: log.c, append.c, read.c, repair.c.
 *
 * Invariant: head, history and tail change only after a write is durable. So a write that fails has
 * nothing to take back here. */
#ifndef KZ_LOG_LOG_INTERNAL_H
#define KZ_LOG_LOG_INTERNAL_H

#include "log/ledger/tables.h"
#include "log/ledger/wal.h"
#include "log/ledger/wal_cache.h"
#include "log/log.h"

struct kz_log {
    struct kz_store *store;
    struct kz_head head;          /* LMDB's */
    struct kz_term_index history; /* of LMDB and the tail */
    struct kz_logger_write journal;
    struct kz_wal_cache tail; /* what the journal says behind `head` */
    struct kz_append_file reached;
    struct kz_log_warnings warnings; /* since kz_log_take_warnings() */
    uint64_t transaction;            /* number of the last commit */
    uint64_t sync_count;
    bool read_only;
    bool journals; /* commits say that the journal may have more */
    bool poisoned;
    bool is_full; /* LMDB had no room for the last write: the journal takes no more either */
};

/* Returns: whether WRITE, which drops nothing, follows what LOG has, and fits into its tail. */
bool kz_log_can_take(const struct kz_log *log, const struct kz_log_write *write);

/* Adds such a WRITE, which the journal has, to tail and history. */
void kz_log_take(struct kz_log *log, const struct kz_log_write *write);

/* One write to LMDB. Each one gives it the tail first, and so ends all records of the journal. */
struct kz_log_change {
    struct kz_log *log;
    struct kz_transaction transaction;
    struct kz_head head; /* as it will be */
};

/* Begins a write of about SIZE bytes, and writes the tail. After an error there is nothing to end.
 * Errors: KZ_POISONED, and those of kz_log_append(). */
enum kz_status kz_log_begin_change(struct kz_log *log, uint64_t size, struct kz_error *error,
                                   struct kz_log_change *out_change);

/* Ends the write: commits it when STATUS, of all that was done in it, is KZ_OK; else takes it back.
 * Returns: STATUS, or why the commit failed; that poisons the log, except for KZ_NO_SPACE and
 * KZ_NO_MEMORY. */
enum kz_status kz_log_end_change(struct kz_log_change *change, enum kz_status status);

#endif
