/* SPDX-License-Identifier: Apache-2.0 */
/* The start of a node that has a ledger. */
#ifndef KZ_LEDGER_STARTUP_REPLAY_H
#define KZ_LEDGER_STARTUP_REPLAY_H

#include "node/core/core.h"

struct kz_startup_replay {
    uint64_t next;          /* the entry to take next; 0: it has not begun */
    uint64_t begun_ms;      /* … and when it did */
    uint64_t told_ms;       /* when the journal was last told how far it is */
    struct kz_batch **tail; /* the entries that are not applied */
    uint32_t tail_count;
    uint32_t tail_capacity;
};

/* Begins to read the ledger; starts raft when all was read and the other nodes had their say. */
void kz_startup_replay_run(struct kz_core *core);
/* BATCH, the next entries, came with its RESULTS if it is applied; NULL: it can not be read. */
void kz_startup_replay_on_loaded(struct kz_core *core, struct kz_batch *batch,
                                 const uint8_t *results);
void kz_startup_replay_finish(struct kz_core *core);

#endif
