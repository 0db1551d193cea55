/* SPDX-License-Identifier: Apache-2.0 */
/* The startup replay, in which a node that has a ledger rebuilds its state before Raft starts. */
#ifndef KZ_LEDGER_STARTUP_REPLAY_H
#define KZ_LEDGER_STARTUP_REPLAY_H

#include "node/core/core.h"

struct kz_startup_replay {
    /* The index of the next entry to load, or 0 if the replay has not begun. */
    uint64_t next;
    uint64_t begun_ms;      /* The time at which the replay began. */
    uint64_t logged_ms;     /* The time of the last log message about the replay's progress. */
    struct kz_batch **tail; /* The entries after the applied index, which are passed to Raft. */
    uint32_t tail_count;
    uint32_t tail_capacity;
};

/* Begins or continues the replay. Starts Raft once the whole ledger is read and the other nodes
 * have had time to report a rollback of this node's data directory. */
void kz_startup_replay_run(struct kz_core *core);
/* Handles the next BATCH of entries that was read from the disk. If the entries were applied before
 * the restart, they are applied again and must produce the stored RESULTS. Later entries are kept
 * for Raft. A BATCH of NULL means that the read failed, which halts the node. */
void kz_startup_replay_on_loaded(struct kz_core *core, struct kz_batch *batch,
                                 const uint8_t *results);
void kz_startup_replay_finish(struct kz_core *core);

#endif
