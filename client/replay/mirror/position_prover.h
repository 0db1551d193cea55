/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the applications' queue positions as of the last checkpoint that signs positions, so that a
 * proof of a position can be created without replaying the ledger. The positions are hashed and
 * compared with the checkpoint on libuv's thread pool. */
#ifndef KZ_MIRROR_POSITION_PROVER_H
#define KZ_MIRROR_POSITION_PROVER_H

#include "client/replay/history/state_at_entry.h"
#include "client/replay/proof/checkpoint_verifier.h"
#include "client/replay/proof/entry_and_position_proofs.h"

#include <uv.h>

struct kz_prover {
    uv_loop_t *loop;
    uv_work_t work;
    /* The verified positions, or NULL if there are none yet. */
    struct kz_proved_positions *positions;
    uint64_t entry; /* The index of the checkpoint entry that signs `positions`. */
    bool is_busy;
    /* The inputs and results of the verification in progress, from this field to `error`. The
     * thread pool owns them while `is_busy` is set. This field is the ledger index of the
     * checkpoint being verified. */
    uint64_t checking_index;
    uint8_t cluster[KZ_ID_SIZE];
    struct kz_checkpoint_fields checkpoint;
    struct kz_history_state state; /* If it has a machine, `waiting` is still to be copied. */
    struct kz_waiting_copy waiting;
    struct kz_proved_positions *new_positions;
    /* The checkpoint as it would be with the mirror's own queue positions. It is set only if the
     * nodes signed different positions. */
    struct kz_checkpoint_fields own;
    struct kz_error error;
    /* Called on the loop after each verification. The status is KZ_MISMATCH if the nodes signed
     * different positions. */
    void (*on_checked)(void *data, const struct kz_error *error);
    void *data;
};

/* Starts to check, on the thread pool, that the checkpoint TO_CHECK signs the same queue positions
 * as the mirror computed. WAITING is the mirror's copy of the waiting applications as of that
 * checkpoint, and the prover takes ownership of it. If the previous check is still running, this
 * does nothing and the caller keeps WAITING. */
void kz_prover_take(struct kz_prover *prover, const struct kz_verified_checkpoint *to_check,
                    struct kz_waiting_copy *waiting);

/* Does the same with a whole STATE, whose positions are then also copied on the thread pool. */
void kz_prover_take_state(struct kz_prover *prover, const struct kz_verified_checkpoint *to_check,
                          struct kz_history_state *state);

/* Frees the prover's memory. No verification may be in progress. */
void kz_prover_finish(struct kz_prover *prover);

#endif
