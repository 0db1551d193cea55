/* SPDX-License-Identifier: Apache-2.0 */
/* Builds and verifies the Merkle tree of a checkpoint's positions in a libuv work request. */
#include "client/replay/mirror/position_prover.h"

#include "statemachine/base/assert.h"

#include <string.h>

/* Called when the nodes signed queue positions that differ from the mirror's. Copies their
 * checkpoint to `prover->own`, and replaces the hash of the positions with the mirror's hash. The
 * divergence report shows both versions. */
static void compute_expected(struct kz_prover *prover)
{
    const struct kz_waiting_copy *waiting = &prover->waiting;
    prover->own = prover->checkpoint;
    prover->own.count = 0; /* The corrected checkpoint has no signatures. */
    prover->own.queues = waiting->count;
    memset(prover->own.positions, 0, sizeof prover->own.positions);
    if (waiting->count > 0)
        kz_positions_root(waiting->queues, waiting->count, prover->own.positions);
}

static void build_positions(uv_work_t *work)
{
    struct kz_prover *prover = work->data;
    if (prover->state.machine != NULL) {
        kz_waiting_capture(prover->state.machine, &kz_allocator_system, &prover->waiting);
        kz_history_state_close(&prover->state);
    }
    prover->error = (struct kz_error){.status = KZ_OK};
    (void)kz_proved_positions_create(prover->cluster, &prover->checkpoint, &prover->waiting,
                                     &kz_allocator_system, &prover->new_positions, &prover->error);
    if (prover->error.status == KZ_MISMATCH) compute_expected(prover);
}

static void on_made(uv_work_t *work, int status)
{
    struct kz_prover *prover = work->data;
    (void)status;
    prover->is_busy = false;
    kz_waiting_release(&prover->waiting, &kz_allocator_system);
    if (prover->error.status == KZ_OK) {
        kz_proved_positions_destroy(prover->positions);
        prover->positions = prover->new_positions;
        prover->entry = prover->checking_index;
        prover->new_positions = NULL;
    }
    prover->on_checked(prover->data, &prover->error);
}

void kz_prover_take(struct kz_prover *prover, const struct kz_verified_checkpoint *to_check,
                    struct kz_waiting_copy *waiting)
{
    if (prover->is_busy) return;
    prover->is_busy = true;
    prover->checking_index = to_check->entry;
    prover->checkpoint = to_check->checkpoint;
    memcpy(prover->cluster, to_check->cluster, sizeof prover->cluster);
    prover->waiting = *waiting;
    *waiting = (struct kz_waiting_copy){0};
    prover->work.data = prover;
    int queued = uv_queue_work(prover->loop, &prover->work, build_positions, on_made);
    KZ_ASSERT(queued == 0);
}

void kz_prover_take_state(struct kz_prover *prover, const struct kz_verified_checkpoint *to_check,
                          struct kz_history_state *state)
{
    if (prover->is_busy) return;
    prover->state = *state;
    *state = (struct kz_history_state){0};
    kz_prover_take(prover, to_check, &(struct kz_waiting_copy){0});
}

void kz_prover_finish(struct kz_prover *prover)
{
    kz_proved_positions_destroy(prover->positions);
}
