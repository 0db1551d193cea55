/* SPDX-License-Identifier: Apache-2.0 */
/* Builds or extends a ledger's queue change index, which lists how each entry changed the queues.
 * The replay starts from a state image (a saved state of the state machine) if there is one, and
 * otherwise from the first entry. */
#include "client/audit/change_index_builder.h"

#include "client/audit/replay.h"
#include "client/replay/history/feed_rows.h"
#include "client/replay/history/state_at_entry.h"
#include "client/replay/history/wish_and_place_rows.h"

struct builder {
    struct kz_change_index *changes;
    struct kz_steps steps; /* The queue changes made by the current entry. */
    uint64_t done;         /* The index of the last valid entry. */
};

static enum kz_status add(void *context, const struct kz_machine *machine,
                          const struct kz_entry *entry, struct kz_error *error)
{
    struct builder *builder = context;
    uint32_t step_count = 0;
    /* The audit reads no feed, but a mirror may continue an index that is saved. */
    if (!kz_index_rows_read(&builder->steps, machine, entry, &step_count) ||
        (builder->changes->is_writable && !kz_feed_add_rows(&builder->steps, machine, entry)))
        return kz_error_set(error, KZ_NO_MEMORY, "not enough memory for an entry's queue changes");
    return kz_change_index_add(builder->changes, builder->steps.items, builder->steps.count, error);
}

static enum kz_status on_step(void *context, const struct kz_replay_step *step,
                              struct kz_error *error)
{
    const struct builder *builder = context;
    if (step->index <= builder->changes->end) return KZ_OK;
    return add(context, step->machine, step->entry, error);
}

static enum kz_status seal(struct kz_change_index *changes, struct kz_log *log, uint64_t index,
                           struct kz_error *error)
{
    struct kz_batch *batch = NULL;
    enum kz_status status = kz_log_read(log, index, 1, SIZE_MAX, &batch, error);
    if (status != KZ_OK) return status;
    status = kz_change_index_seal(changes, batch, error);
    kz_batch_release(batch);
    return status;
}

/* Extends the queue change index CHANGES to the end of LOG, starting from the saved state STATE.
 * First applies entries to STATE until it reaches the end of the index. Then applies the remaining
 * entries, and adds their queue changes to the index. STATE must not already be past the end of the
 * index. */
static enum kz_status extend_from_state(struct kz_change_index *changes, struct kz_log *log,
                                        struct kz_history_state *state, struct kz_error *error)
{
    struct builder builder = {.changes = changes};
    uint64_t last = kz_log_last_index(log);
    enum kz_status status = kz_history_state_advance(state, log, changes->end, NULL, NULL, error);
    if (status == KZ_OK) status = kz_history_state_advance(state, log, last, add, &builder, error);
    kz_steps_finish(&builder.steps);
    return status == KZ_OK ? seal(changes, log, last, error) : status;
}

/* Extends the queue change index CHANGES to the end of LOG, by replaying LOG from its first entry.
 * The caller needs only the entries up to TO. If the replay fails after TO, the index therefore
 * ends at the last valid entry, and the replay's error is ignored. */
static enum kz_status extend_by_replay(struct kz_change_index *changes, struct kz_log *log,
                                       uint64_t to, struct kz_error *error)
{
    struct builder builder = {.changes = changes};
    struct kz_machine *machine = NULL;
    const struct kz_replay replay = {.log = log,
                                     .to = kz_log_last_index(log),
                                     .verb = "replayed",
                                     .on_step = on_step,
                                     .context = &builder,
                                     .done = &builder.done};
    enum kz_status status = kz_replay_run(&replay, &machine, error);
    if (status == KZ_OK) kz_machine_destroy(machine);
    kz_steps_finish(&builder.steps);
    if (status != KZ_OK && builder.done < to) return status;
    return seal(changes, log, builder.done, error);
}

enum kz_status kz_audit_open_change_index(const char *data, struct kz_log *log, uint64_t to,
                                          struct kz_change_index *out_changes,
                                          struct kz_error *error)
{
    struct kz_change_index changes;
    enum kz_status status = kz_change_index_open(data, log, &changes, error);
    if (status != KZ_OK) return status;
    struct kz_history_state state;
    if (changes.end < to && kz_history_state_near(data, log, changes.end, &state)) {
        status = extend_from_state(&changes, log, &state, error);
        kz_history_state_close(&state);
    } else if (changes.end < to) {
        status = extend_by_replay(&changes, log, to, error);
    }
    if (status != KZ_OK) {
        kz_change_index_close(&changes);
        return status;
    }
    *out_changes = changes;
    return KZ_OK;
}
