/* SPDX-License-Identifier: Apache-2.0 */
/* What the operator is told about the disk, by metrics and warnings. On the loop's thread. */
#ifndef KZ_DISK_METRICS_H
#define KZ_DISK_METRICS_H

#include "log/log.h"
#include "log/store/free_space.h"
#include "node/shell/base/histogram.h"

struct kz_disk_figures {
    struct kz_histogram append; /* duration of each transaction */
    struct kz_histogram votes;  /* and of making term and vote, or the identity, durable */
    uint64_t slow_syncs;        /* of both, those of half the election timeout or more */
    uint64_t entries;
    uint64_t failures;
    uint64_t syncs;      /* fdatasync calls of this process */
    uint64_t used_bytes; /* of the ledger's file */
    uint64_t waiting;    /* writes given and not yet done */
    uint64_t held_bytes; /* by readers of the ledger's file, at the last look */

    /* For the warnings. */
    uint64_t election_timeout_ms;
    uint64_t slow_told_ms; /* when the journal was told last, 0: never */
    int64_t holder;        /* the process that was named last, 0: none */
    uint64_t holder_told_ms;
};

/* Warns of a disk that is too slow for elections. A vote has to be on the disk before it is given.
 * If that takes a majority of the nodes an election timeout, nobody is elected. WHAT was made
 * durable: a "vote", or a transaction of the "ledger". */
void kz_disk_metrics_note_sync(struct kz_disk_figures *figures, const char *what, uint64_t took_ns);

/* Logs and counts the failed writes and syncs that the ledger survived. */
void kz_disk_metrics_note_warnings(struct kz_disk_figures *figures,
                                   const struct kz_log_warnings *warnings);

/* Names who makes the ledger's file grow: a process that holds back KZ_HELD_PAGES_SIZE, and again
 * each KZ_HELD_PAGES_AGAIN_MS. FOUND is what a look found. */
void kz_disk_metrics_note_readers(struct kz_disk_figures *figures, const struct kz_readers *found);

#endif
