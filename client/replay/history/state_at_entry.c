/* SPDX-License-Identifier: Apache-2.0 */
/* Rebuilds an earlier state by replaying the ledger in chunks, starting from a state image. */
#include "client/replay/history/state_at_entry.h"

#include "client/replay/history/state_images.h"

#include <inttypes.h>

#define CHUNK_COUNT_MAX 4096
#define CHUNK_SIZE_MAX  ((size_t)1 << 20)
#define PREFETCH_COUNT  16 /* The number of entries that are decoded and prefetched together. */

static enum kz_status apply(struct kz_machine *machine, uint64_t index,
                            const struct kz_entry *entry, struct kz_error *error)
{
    struct kz_outcome outcome;
    enum kz_status status = kz_machine_apply(machine, index, entry, &outcome);
    if (status == KZ_NEWER) {
        return kz_error_set(error, status,
                            "entry %" PRIu64 " activates version %" PRIu32
                            " of the rules, but this program supports only version %" PRIu32
                            ": upgrade it",
                            index, entry->version.rules, kz_rules_known());
    }
    if (status != KZ_OK)
        return kz_error_set(error, KZ_CORRUPT,
                            "entry %" PRIu64 " is bad: its time is before the previous entry's",
                            index);
    return KZ_OK;
}

static enum kz_status apply_batch(struct kz_machine *machine, const struct kz_batch *batch,
                                  kz_history_state_visit visit, void *context,
                                  struct kz_error *error)
{
    struct kz_entry entries[PREFETCH_COUNT];
    enum kz_status status = KZ_OK;
    for (uint32_t from = 0; from < batch->count && status == KZ_OK;) {
        uint32_t count = 0;
        for (; count < PREFETCH_COUNT && from + count < batch->count; count++) {
            uint32_t size = 0;
            const uint8_t *record = kz_batch_record(batch, from + count, &size);
            if (kz_record_decode(record, size, &entries[count]) != KZ_OK) break;
        }
        uint64_t index = batch->first_index + from;
        if (count == 0)
            return kz_error_set(error, KZ_CORRUPT, "entry %" PRIu64 " is bad: not a record", index);
        kz_machine_prefetch(machine, entries, count);
        for (uint32_t i = 0; i < count && status == KZ_OK; i++) {
            status = apply(machine, index + i, &entries[i], error);
            if (status == KZ_OK && visit != NULL)
                status = visit(context, machine, &entries[i], error);
        }
        from += count;
    }
    return status;
}

enum kz_status kz_history_state_advance(struct kz_history_state *state, struct kz_log *log,
                                        uint64_t to, kz_history_state_visit visit, void *context,
                                        struct kz_error *error)
{
    struct kz_machine *machine = state->machine;
    enum kz_status status = KZ_OK;
    while (status == KZ_OK && kz_machine_applied(machine) < to) {
        struct kz_batch *batch = NULL;
        uint64_t left = to - kz_machine_applied(machine);
        uint32_t count = left < CHUNK_COUNT_MAX ? (uint32_t)left : CHUNK_COUNT_MAX;
        status =
            kz_log_read(log, kz_machine_applied(machine) + 1, count, CHUNK_SIZE_MAX, &batch, error);
        if (status != KZ_OK) return status;
        status = apply_batch(machine, batch, visit, context, error);
        kz_batch_release(batch);
    }
    return status;
}

bool kz_history_state_near(const char *data, struct kz_log *log, uint64_t at,
                           struct kz_history_state *out_state)
{
    if (data == NULL) return false;
    struct kz_history_image image;
    struct kz_history_state state = {.arena = kz_arena_create()};
    if (!kz_history_image_open(data, log, at, state.arena, &image, NULL)) {
        kz_arena_destroy(state.arena);
        return false;
    }
    kz_checkpoint_verifier_destroy(image.verifier);
    kz_tiles_destroy(image.tiles);
    state.machine = image.machine;
    *out_state = state;
    return true;
}

enum kz_status kz_history_state_open(const char *data, struct kz_log *log, uint64_t at,
                                     struct kz_history_state *out_state, struct kz_error *error)
{
    struct kz_history_state state;
    if (!kz_history_state_near(data, log, at, &state)) {
        state.arena = kz_arena_create();
        state.machine = kz_machine_create(&state.arena->allocator, 1);
    }
    enum kz_status status = kz_history_state_advance(&state, log, at, NULL, NULL, error);
    if (status != KZ_OK) {
        kz_history_state_close(&state);
        return status;
    }
    *out_state = state;
    return KZ_OK;
}

void kz_history_state_close(struct kz_history_state *state)
{
    kz_arena_destroy(state->arena); /* This frees the state machine too. */
    *state = (struct kz_history_state){0};
}
