/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the positions that the last checkpoint with positions commits to, to prove them at once.
 * They are hashed, and compared with the checkpoint, on a thread of the loop's pool. */
#ifndef KZ_MIRROR_POSITION_PROVER_H
#define KZ_MIRROR_POSITION_PROVER_H

#include "client/replay/proof/checkpoint_verifier.h"
#include "client/replay/proof/prove.h"

#include <uv.h>

struct kz_prover {
    uv_loop_t *loop;
    uv_work_t work;
    struct kz_proved_positions *positions; /* NULL: none yet */
    uint64_t entry;                        /* that has their checkpoint */
    bool is_busy;
    /* The thread's, while is_busy. */
    uint64_t entry_made;
    uint8_t cluster[KZ_ID_SIZE];
    struct kz_checkpoint_fields checkpoint;
    struct kz_waiting_copy waiting;
    struct kz_proved_positions *made;
    struct kz_checkpoint_fields own; /* after a mismatch: what the checkpoint should have been */
    struct kz_error error;
    /* Called in the loop after each, with KZ_OK, or with KZ_MISMATCH: the nodes signed others. */
    void (*on_made)(void *data, const struct kz_error *error);
    void *data;
};

/* Takes over WAITING, who waited where at the checkpoint of VOUCHED. Does nothing while it is busy
 * with the one before. */
void kz_prover_take(struct kz_prover *prover, const struct kz_vouched *vouched,
                    struct kz_waiting_copy *waiting);

/* Frees what it holds; it is not busy. */
void kz_prover_finish(struct kz_prover *prover);

#endif
