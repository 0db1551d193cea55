/* SPDX-License-Identifier: Apache-2.0 */
#include "client/audit/change_index.h"

#include "client/audit/replay.h"
#include "client/replay/history/state_at_entry.h"

struct making {
    struct kz_change_index *trail;
    struct kz_steps steps; /* of one entry */
    uint64_t done;         /* the last good entry */
};

static enum kz_status on_step(void *context, const struct kz_replay_step *step,
                              struct kz_error *error)
{
    struct making *making = context;
    if (step->index <= making->trail->end) return KZ_OK;
    if (!kz_steps_read(&making->steps, step->machine, step->entry))
        return kz_error_set(error, KZ_NO_MEMORY, "no memory for a morning's changes");
    return kz_change_index_add(making->trail, making->steps.items, making->steps.count, error);
}

static enum kz_status seal(struct kz_change_index *trail, struct kz_log *log, uint64_t index,
                           struct kz_error *error)
{
    struct kz_batch *batch = NULL;
    enum kz_status status = kz_log_read(log, index, 1, SIZE_MAX, &batch, error);
    if (status != KZ_OK) return status;
    status = kz_change_index_seal(trail, batch, error);
    kz_batch_release(batch);
    return status;
}

static enum kz_status add(void *context, const struct kz_machine *machine,
                          const struct kz_entry *entry, struct kz_error *error)
{
    struct making *making = context;
    if (!kz_steps_read(&making->steps, machine, entry))
        return kz_error_set(error, KZ_NO_MEMORY, "no memory for a morning's changes");
    return kz_change_index_add(making->trail, making->steps.items, making->steps.count, error);
}

/* Adds what is missing behind STATE, which is no later than the trail's end. */
static enum kz_status go_on(struct kz_change_index *trail, struct kz_log *log,
                            struct kz_history_state *state, struct kz_error *error)
{
    struct making making = {.trail = trail};
    uint64_t last = kz_log_last_index(log);
    enum kz_status status = kz_history_state_advance(state, log, trail->end, NULL, NULL, error);
    if (status == KZ_OK) status = kz_history_state_advance(state, log, last, add, &making, error);
    kz_steps_finish(&making.steps);
    return status == KZ_OK ? seal(trail, log, last, error) : status;
}

/* Replays LOG to its end, or up to something bad behind TO. */
static enum kz_status complete(struct kz_change_index *trail, struct kz_log *log, uint64_t to,
                               struct kz_error *error)
{
    struct making making = {.trail = trail};
    struct kz_machine *machine = NULL;
    const struct kz_replay replay = {.log = log,
                                     .to = kz_log_last_index(log),
                                     .verb = "replayed",
                                     .on_step = on_step,
                                     .context = &making,
                                     .done = &making.done};
    enum kz_status status = kz_replay_run(&replay, &machine, error);
    if (status == KZ_OK) kz_machine_destroy(machine);
    kz_steps_finish(&making.steps);
    if (status != KZ_OK && making.done < to) return status;
    return seal(trail, log, making.done, error);
}

enum kz_status kz_audit_open_trail(const char *data, struct kz_log *log, uint64_t to,
                                   struct kz_change_index *out_trail, struct kz_error *error)
{
    struct kz_change_index trail;
    enum kz_status status = kz_change_index_open(data, log, &trail, error);
    if (status != KZ_OK) return status;
    struct kz_history_state state;
    if (trail.end < to && kz_history_state_near(data, log, trail.end, &state)) {
        status = go_on(&trail, log, &state, error);
        kz_history_state_close(&state);
    } else if (trail.end < to) {
        status = complete(&trail, log, to, error);
    }
    if (status != KZ_OK) {
        kz_change_index_close(&trail);
        return status;
    }
    *out_trail = trail;
    return KZ_OK;
}
