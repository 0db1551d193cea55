/* SPDX-License-Identifier: Apache-2.0 */
#include "client/gateway/whatif/simulation.h"

#include "client/gateway/whatif/rerun.h"
#include "client/replay/history/state_at_entry.h"
#include "client/replay/history/time_search.h"
#include "statemachine/record/date.h"

#include <inttypes.h>

#define DAY_MS      INT64_C(86400000)
#define PIECE_COUNT 4096
#define PIECE_SIZE  ((size_t)1 << 20)

/* ---- The ledger's entries ---- */

typedef enum kz_status (*visit)(void *context, uint64_t index, const struct kz_entry *entry);

static enum kz_status fail(uint64_t index, struct kz_error *error)
{
    return kz_error_set(error, KZ_CORRUPT, "entry %" PRIu64 " is bad", index);
}

/* Gives the entries of LOG from FIRST to LAST to TAKE. */
static enum kz_status read_entries(struct kz_log *log, uint64_t first, uint64_t last, visit take,
                                   void *context, struct kz_error *error)
{
    enum kz_status status = KZ_OK;

    while (first <= last && status == KZ_OK) {
        struct kz_batch *batch = NULL;
        struct kz_entry entry;
        uint32_t count = last - first < PIECE_COUNT ? (uint32_t)(last - first + 1) : PIECE_COUNT;
        status = kz_log_read(log, first, count, PIECE_SIZE, &batch, error);
        if (status != KZ_OK) return status;
        for (uint32_t i = 0; i < batch->count && status == KZ_OK; i++, first++) {
            uint32_t size = 0;
            const uint8_t *record = kz_batch_record(batch, i, &size);
            status = kz_record_decode(record, size, &entry);
            if (status == KZ_OK) status = take(context, first, &entry);
            if (status != KZ_OK) status = fail(first, error);
        }
        kz_batch_release(batch);
    }
    return status;
}

/* ---- As it was ---- */

/* The months begin with the town's first morning in them. */
struct own {
    struct kz_machine *machine;
    struct kz_timelines lives;
    struct kz_tally tally;
    uint64_t first; /* the entry of that morning; 0: none yet */
    int32_t first_day;
    int32_t last_day;
};

static enum kz_status take_own(void *context, uint64_t index, const struct kz_entry *entry)
{
    struct own *own = context;
    struct kz_outcome outcome;
    enum kz_status status = kz_machine_apply(own->machine, index, entry, &outcome);

    if (status != KZ_OK || outcome.result != KZ_RESULT_OK) return status;
    if (own->first != 0) {
        kz_tally_take(&own->tally, own->machine, entry);
        kz_timelines_take(&own->lives, own->machine, entry);
    }
    if (entry->type != KZ_MORNING || entry->clock.territory != own->lives.territory) return KZ_OK;
    own->last_day = entry->clock.date;
    if (own->first != 0) return KZ_OK;
    own->first = index;
    own->first_day = entry->clock.date;
    kz_tally_begin(&own->tally, own->machine, own->lives.territory);
    return KZ_OK;
}

static struct kz_whatif_results read_figures(const struct kz_tally *tally,
                                             const struct kz_machine *machine)
{
    return (struct kz_whatif_results){.by_turn = tally->by_turn,
                                      .by_speed = tally->by_speed,
                                      .returned = tally->returned,
                                      .half_days = kz_tally_days(tally, machine, 5),
                                      .most_days = kz_tally_days(tally, machine, 9),
                                      .left = tally->count};
}

/* Finds the entry after which the months begin at the earliest. */
static enum kz_status find_begin(struct kz_log *log, uint64_t last, uint64_t *out_index,
                                 struct kz_error *error)
{
    struct kz_batch *batch = NULL;
    uint32_t size = 0;
    enum kz_status status = kz_log_read(log, last, 1, PIECE_SIZE, &batch, error);
    if (status != KZ_OK) return status;
    int64_t time = kz_record_time(kz_batch_record(batch, 0, &size));
    kz_batch_release(batch);

    status = kz_time_search_find(log, time - KZ_WHATIF_DAYS * DAY_MS, out_index, error);
    if (status == KZ_OK && last > KZ_WHATIF_ENTRIES && *out_index < last - KZ_WHATIF_ENTRIES)
        *out_index = last - KZ_WHATIF_ENTRIES;
    (*out_index)--;
    return status;
}

static enum kz_status look_back(const char *data, struct kz_log *log, uint64_t last,
                                struct own *own, struct kz_whatif *trial, struct kz_error *error)
{
    struct kz_history_state state;
    uint64_t begin = 0;
    enum kz_status status = find_begin(log, last, &begin, error);

    if (status == KZ_OK) status = kz_history_state_open(data, log, begin, &state, error);
    if (status != KZ_OK) return status;
    own->machine = state.machine;
    status = read_entries(log, begin + 1, last, take_own, own, error);
    if (status == KZ_OK && own->last_day - own->first_day < KZ_WHATIF_DAYS_MIN)
        status = kz_error_set(error, KZ_NOT_FOUND, "the town has less than four weeks of history");
    trial->first_day = own->first_day;
    trial->last_day = own->last_day;
    trial->was = read_figures(&own->tally, state.machine);
    kz_timelines_sort(&own->lives);
    kz_history_state_close(&state);
    return status;
}

/* ---- With other settings ---- */

static enum kz_status take_again(void *context, uint64_t index, const struct kz_entry *entry)
{
    kz_rerun_take(context, index, entry);
    return KZ_OK;
}

static enum kz_status try_again(const char *data, struct kz_log *log, uint64_t last,
                                struct own *own, const struct kz_policy_fields *policy,
                                struct kz_whatif_results *out_figures, struct kz_error *error)
{
    struct kz_history_state state;
    struct kz_rerun again;
    enum kz_status status = kz_history_state_open(data, log, own->first, &state, error);
    if (status != KZ_OK) return status;

    if (kz_rerun_begin(&again, state.machine, &own->lives, policy) == KZ_RESULT_OK) {
        status = read_entries(log, own->first + 1, last, take_again, &again, error);
        *out_figures = read_figures(&again.tally, state.machine);
        kz_rerun_finish(&again);
    } else {
        status = kz_error_set(error, KZ_USAGE, "the rules refuse these settings");
    }
    kz_history_state_close(&state);
    return status;
}

enum kz_status kz_whatif_run(const char *data, struct kz_log *log,
                             const struct kz_policy_fields *policy, struct kz_whatif *out_trial,
                             struct kz_error *error)
{
    struct own own = {.lives.territory = policy->territory};
    struct kz_whatif trial = {.first_day = 0};
    uint64_t last = kz_log_last_index(log);
    enum kz_status status = look_back(data, log, last, &own, &trial, error);

    if (status == KZ_OK) status = try_again(data, log, last, &own, policy, &trial.with, error);
    if (status == KZ_OK) *out_trial = trial;
    kz_tally_finish(&own.tally);
    kz_timelines_finish(&own.lives);
    return status;
}
