/* SPDX-License-Identifier: Apache-2.0 */
/* What a follower tells. */
#include "client/replay/mirror/mirror_internal.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>

const struct kz_machine *kz_follower_machine(const struct kz_follower *follower)
{
    return follower->replica.state.machine;
}

uint64_t kz_follower_applied(const struct kz_follower *follower)
{
    return kz_machine_applied(follower->replica.state.machine);
}

uint64_t kz_follower_disk_error_count(const struct kz_follower *follower)
{
    return follower->disk_error_count;
}

bool kz_follower_is_current(const struct kz_follower *follower)
{
    return follower->receiver.is_current;
}

enum kz_status kz_follower_stopped(const struct kz_follower *follower, const char **out_text)
{
    if (out_text != NULL) *out_text = follower->stopped.text;
    return follower->stopped.status;
}

enum kz_status kz_follower_apart(const struct kz_follower *follower, const char **out_text)
{
    if (out_text != NULL) *out_text = follower->apart.text;
    return follower->apart.status;
}

struct asked {
    kz_follower_recalled callback;
    void *data;
};

static void on_recalled(void *context, void *data, struct kz_past_state *state,
                        const struct kz_error *error)
{
    struct kz_follower *follower = context;
    struct asked asked = *(struct asked *)data;
    free(data);
    follower->recalls--;
    asked.callback(asked.data, state->machine, error);
    follower->on_ended(follower);
}

void kz_follower_recall(struct kz_follower *follower, uint64_t at, kz_follower_recalled callback,
                        void *data)
{
    struct asked *asked = malloc(sizeof *asked);
    KZ_ASSERT(asked != NULL);
    *asked = (struct asked){callback, data};
    follower->recalls++;
    kz_recall_begin(follower->timer.loop, follower->options.data, follower->home.log, at,
                    on_recalled, follower, asked);
}

bool kz_follower_explain(const struct kz_follower *follower, uint64_t application,
                         kz_story_visit visit, void *context)
{
    return kz_story_tell(&follower->home.trail, application, UINT64_MAX, visit, context);
}

bool kz_follower_steps(struct kz_follower *follower, struct kz_queue_id queue,
                       const struct kz_step **out_steps, uint32_t *out_count)
{
    const struct kz_trail *trail = &follower->home.trail;
    const struct kz_list *list = kz_lists_find(&trail->lists, queue);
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

const struct kz_vouched *kz_follower_checkpoint(const struct kz_follower *follower)
{
    return kz_examiner_vouched(follower->replica.examiner);
}

enum kz_status kz_follower_prove_entry(struct kz_follower *follower, uint64_t index,
                                       char out_text[static KZ_PROOF_TEXT_SIZE],
                                       struct kz_error *error)
{
    const struct kz_vouched *vouched = kz_examiner_vouched(follower->replica.examiner);
    if (vouched->checkpoint.at > follower->keeper.stored || vouched->entry == 0)
        return kz_error_set(error, KZ_NOT_FOUND, "there is no checkpoint yet to prove it by");
    return kz_prove_entry(follower->home.log, follower->replica.tiles, vouched->cluster,
                          &vouched->checkpoint, index, out_text, error);
}

const struct kz_vouched *kz_follower_placed(const struct kz_follower *follower)
{
    return kz_examiner_placed(follower->replica.examiner);
}

enum kz_status kz_follower_prove_position(const struct kz_follower *follower, uint64_t application,
                                          char out_text[static KZ_PROOF_TEXT_SIZE],
                                          struct kz_error *error)
{
    const struct kz_prover *prover = &follower->prover;
    if (prover->positions == NULL)
        return kz_error_set(error, KZ_NOT_FOUND, "no checkpoint with positions came yet");
    return kz_prove_position(prover->positions, application, out_text, error);
}

struct kz_tiles *kz_follower_tiles(const struct kz_follower *follower)
{
    return follower->replica.tiles;
}

struct kz_log *kz_follower_log(const struct kz_follower *follower)
{
    return follower->home.log;
}

uint64_t kz_follower_stored(const struct kz_follower *follower)
{
    return follower->keeper.stored;
}

void kz_follower_wait(struct kz_follower *follower, uint64_t index, void (*callback)(void *data),
                      void *data)
{
    if (index <= kz_follower_applied(follower)) {
        callback(data);
        return;
    }
    kz_waits_add(&follower->waits, (struct kz_wait){index, callback, data});
}

void kz_follower_cancel(struct kz_follower *follower, const void *data)
{
    kz_waits_cancel(&follower->waits, data);
}
