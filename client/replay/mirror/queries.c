/* SPDX-License-Identifier: Apache-2.0 */
/* What a follower tells. */
#include "client/replay/mirror/mirror_internal.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>

const struct kz_machine *kz_mirror_machine(const struct kz_mirror *follower)
{
    return follower->replica.state.machine;
}

uint64_t kz_mirror_applied(const struct kz_mirror *follower)
{
    return kz_machine_applied(follower->replica.state.machine);
}

uint64_t kz_mirror_disk_error_count(const struct kz_mirror *follower)
{
    return follower->disk_error_count;
}

bool kz_mirror_is_current(const struct kz_mirror *follower)
{
    return follower->receiver.is_current;
}

enum kz_status kz_mirror_stopped(const struct kz_mirror *follower, const char **out_text)
{
    if (out_text != NULL) *out_text = follower->stopped.text;
    return follower->stopped.status;
}

enum kz_status kz_mirror_apart(const struct kz_mirror *follower, const char **out_text)
{
    if (out_text != NULL) *out_text = follower->apart.text;
    return follower->apart.status;
}

struct asked {
    kz_follower_recalled callback;
    void *data;
};

static void on_recalled(void *context, void *data, struct kz_history_state *state,
                        const struct kz_error *error)
{
    struct kz_mirror *follower = context;
    struct asked asked = *(struct asked *)data;
    free(data);
    follower->recalls--;
    asked.callback(asked.data, state->machine, error);
    follower->on_ended(follower);
}

void kz_mirror_recall(struct kz_mirror *follower, uint64_t at, kz_follower_recalled callback,
                      void *data)
{
    struct asked *asked = malloc(sizeof *asked);
    KZ_ASSERT(asked != NULL);
    *asked = (struct asked){callback, data};
    follower->recalls++;
    kz_history_worker_begin(follower->timer.loop, follower->options.data, follower->home.log, at,
                            on_recalled, follower, asked);
}

bool kz_mirror_explain(const struct kz_mirror *follower, uint64_t application, kz_story_visit visit,
                       void *context)
{
    return kz_application_history_read(&follower->home.trail, application, UINT64_MAX, visit,
                                       context);
}

bool kz_mirror_steps(struct kz_mirror *follower, struct kz_queue_id queue,
                     const struct kz_step **out_steps, uint32_t *out_count)
{
    const struct kz_change_index *trail = &follower->home.trail;
    const struct kz_list *list = kz_change_rows_find(&trail->lists, queue);
    struct kz_steps *steps = &follower->steps;
    if (list == NULL || list->count == 0) return false;
    if (steps->capacity < list->count) {
        kz_steps_finish(steps);
        steps->items = malloc(list->count * sizeof *steps->items);
        KZ_ASSERT(steps->items != NULL);
        steps->capacity = list->count;
    }
    for (uint32_t i = 0; i < list->count; i++)
        steps->items[i] = trail->rows[list->rows[i]];
    steps->count = list->count;
    *out_steps = steps->items;
    *out_count = steps->count;
    return true;
}

const struct kz_vouched *kz_mirror_checkpoint(const struct kz_mirror *follower)
{
    return kz_checkpoint_verifier_vouched(follower->replica.examiner);
}

enum kz_status kz_mirror_prove_entry(struct kz_mirror *follower, uint64_t index,
                                     char out_text[static KZ_PROOF_TEXT_SIZE],
                                     struct kz_error *error)
{
    const struct kz_vouched *vouched = kz_checkpoint_verifier_vouched(follower->replica.examiner);
    if (vouched->checkpoint.at > follower->keeper.stored || vouched->entry == 0)
        return kz_error_set(error, KZ_NOT_FOUND, "there is no checkpoint yet to prove it by");
    return kz_prove_entry(follower->home.log, follower->replica.tiles, vouched->cluster,
                          &vouched->checkpoint, index, out_text, error);
}

const struct kz_vouched *kz_mirror_placed(const struct kz_mirror *follower)
{
    return kz_checkpoint_verifier_placed(follower->replica.examiner);
}

enum kz_status kz_mirror_prove_position(const struct kz_mirror *follower, uint64_t application,
                                        char out_text[static KZ_PROOF_TEXT_SIZE],
                                        struct kz_error *error)
{
    const struct kz_prover *prover = &follower->prover;
    if (prover->positions == NULL)
        return kz_error_set(error, KZ_NOT_FOUND, "no checkpoint with positions came yet");
    return kz_prove_position(prover->positions, application, out_text, error);
}

struct kz_tiles *kz_mirror_tiles(const struct kz_mirror *follower)
{
    return follower->replica.tiles;
}

struct kz_log *kz_mirror_log(const struct kz_mirror *follower)
{
    return follower->home.log;
}

uint64_t kz_mirror_stored(const struct kz_mirror *follower)
{
    return follower->keeper.stored;
}

void kz_mirror_wait(struct kz_mirror *follower, uint64_t index, void (*callback)(void *data),
                    void *data)
{
    if (index <= kz_mirror_applied(follower)) {
        callback(data);
        return;
    }
    kz_index_waits_add(&follower->waits, (struct kz_wait){index, callback, data});
}

void kz_mirror_cancel(struct kz_mirror *follower, const void *data)
{
    kz_index_waits_cancel(&follower->waits, data);
}
