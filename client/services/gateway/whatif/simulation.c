/* SPDX-License-Identifier: Apache-2.0 */
/* The what-if simulation. It replays the period twice: first unchanged, to record what really
 * happened, and then with the simulated settings. */
#include "client/services/gateway/whatif/simulation.h"

#include "client/replay/history/state_at_entry.h"
#include "client/replay/history/time_search.h"
#include "client/services/gateway/whatif/rerun.h"

#include <inttypes.h>

#define DAY_MS      INT64_C(86400000)
#define CHUNK_COUNT 4096
#define CHUNK_SIZE  ((size_t)1 << 20)

/* ---- Reading the ledger ---- */

typedef enum kz_status (*visit)(void *context, uint64_t index, const struct kz_entry *entry);

static enum kz_status fail(uint64_t index, struct kz_error *error)
{
    return kz_error_set(error, KZ_CORRUPT, "entry %" PRIu64 " is bad", index);
}

/* Decodes the entries of LOG from FIRST to LAST, inclusive, and passes each to VISITOR. */
static enum kz_status read_entries(struct kz_log *log, uint64_t first, uint64_t last, visit visitor,
                                   void *context, struct kz_error *error)
{
    enum kz_status status = KZ_OK;

    while (first <= last && status == KZ_OK) {
        struct kz_batch *batch = NULL;
        struct kz_entry entry;
        uint32_t count = last - first < CHUNK_COUNT ? (uint32_t)(last - first + 1) : CHUNK_COUNT;
        status = kz_log_read(log, first, count, CHUNK_SIZE, &batch, error);
        if (status != KZ_OK) return status;
        for (uint32_t i = 0; i < batch->count && status == KZ_OK; i++, first++) {
            uint32_t size = 0;
            const uint8_t *record = kz_batch_record(batch, i, &size);
            status = kz_record_decode(record, size, &entry);
            if (status == KZ_OK) status = visitor(context, first, &entry);
            if (status != KZ_OK) status = fail(first, error);
        }
        kz_batch_release(batch);
    }
    return status;
}

/* ---- First pass: the real history ---- */

/* The state of the first pass, which replays the real history unchanged. This pass also finds the
 * start of the period to simulate. The period starts at the first of the territory's daily
 * `morning` entries that the pass encounters. */
struct baseline {
    struct kz_machine *machine;
    struct kz_timelines timelines;
    struct kz_place_statistics tally;
    /* The ledger index at which the simulated period starts, or 0 until it has been found. */
    uint64_t first;
    int32_t first_day;
    int32_t last_day;
};

static enum kz_status visit_baseline(void *context, uint64_t index, const struct kz_entry *entry)
{
    struct baseline *baseline = context;
    struct kz_outcome outcome;
    enum kz_status status = kz_machine_apply(baseline->machine, index, entry, &outcome);

    if (status != KZ_OK || outcome.result != KZ_RESULT_OK) return status;
    if (baseline->first != 0) {
        kz_place_statistics_update(&baseline->tally, baseline->machine, entry);
        kz_timelines_record(&baseline->timelines, baseline->machine, entry);
    }
    if (entry->type != KZ_MORNING || entry->clock.territory != baseline->timelines.territory)
        return KZ_OK;
    baseline->last_day = entry->clock.date;
    if (baseline->first != 0) return KZ_OK;
    baseline->first = index;
    baseline->first_day = entry->clock.date;
    kz_place_statistics_begin(&baseline->tally, baseline->machine, baseline->timelines.territory);
    return KZ_OK;
}

static struct kz_whatif_results read_results(const struct kz_place_statistics *tally,
                                             const struct kz_machine *machine, int64_t end)
{
    return (struct kz_whatif_results){
        .by_turn = tally->by_turn,
        .by_speed = tally->by_speed,
        .returned = tally->returned,
        .median_vacant_days = kz_place_statistics_vacant_days(tally, machine, end, 5),
        .p90_vacant_days = kz_place_statistics_vacant_days(tally, machine, end, 9),
        .left = tally->count};
}

/* Finds where the replay of the real history starts. OUT_INDEX receives the index just before the
 * first entry to replay. The replay ends at the entry LAST, and covers at most KZ_WHATIF_DAYS days
 * and at most KZ_WHATIF_ENTRIES entries. */
static enum kz_status find_start(struct kz_log *log, uint64_t last, uint64_t *out_index,
                                 struct kz_error *error)
{
    struct kz_batch *batch = NULL;
    uint32_t size = 0;
    enum kz_status status = kz_log_read(log, last, 1, CHUNK_SIZE, &batch, error);
    if (status != KZ_OK) return status;
    int64_t time = kz_record_time(kz_batch_record(batch, 0, &size));
    kz_batch_release(batch);

    status = kz_time_search_find(log, time - KZ_WHATIF_DAYS * DAY_MS, out_index, error);
    if (status == KZ_OK && last > KZ_WHATIF_ENTRIES && *out_index < last - KZ_WHATIF_ENTRIES)
        *out_index = last - KZ_WHATIF_ENTRIES;
    (*out_index)--;
    return status;
}

static enum kz_status run_baseline(const char *data, struct kz_log *log, uint64_t last,
                                   struct baseline *baseline, struct kz_whatif *whatif,
                                   struct kz_error *error)
{
    struct kz_history_state state;
    uint64_t begin = 0;
    enum kz_status status = find_start(log, last, &begin, error);

    if (status == KZ_OK) status = kz_history_state_open(data, log, begin, &state, error);
    if (status != KZ_OK) return status;
    baseline->machine = state.machine;
    status = read_entries(log, begin + 1, last, visit_baseline, baseline, error);
    if (status == KZ_OK && baseline->last_day - baseline->first_day < KZ_WHATIF_DAYS_MIN)
        status =
            kz_error_set(error, KZ_NOT_FOUND, "the territory has less than four weeks of history");
    whatif->first_day = baseline->first_day;
    whatif->last_day = baseline->last_day;
    whatif->was = read_results(&baseline->tally, state.machine, kz_machine_time(state.machine));
    kz_timelines_sort(&baseline->timelines);
    kz_history_state_close(&state);
    return status;
}

/* ---- Second pass: the simulated settings ---- */

static enum kz_status visit_rerun(void *context, uint64_t index, const struct kz_entry *entry)
{
    kz_rerun_take(context, index, entry);
    return KZ_OK;
}

static enum kz_status run_with_policy(const char *data, struct kz_log *log, uint64_t last,
                                      struct baseline *baseline,
                                      const struct kz_policy_fields *policy,
                                      struct kz_whatif_results *out_results, struct kz_error *error)
{
    struct kz_history_state state;
    struct kz_rerun rerun;
    enum kz_status status = kz_history_state_open(data, log, baseline->first, &state, error);
    if (status != KZ_OK) return status;

    if (kz_rerun_begin(&rerun, state.machine, &baseline->timelines, policy) == KZ_RESULT_OK) {
        status = read_entries(log, baseline->first + 1, last, visit_rerun, &rerun, error);
        *out_results = read_results(&rerun.tally, state.machine, rerun.last_real_time);
        kz_rerun_finish(&rerun);
    } else {
        status = kz_error_set(error, KZ_USAGE, "the rules refuse these settings");
    }
    kz_history_state_close(&state);
    return status;
}

enum kz_status kz_whatif_run(const char *data, struct kz_log *log,
                             const struct kz_policy_fields *policy, struct kz_whatif *out_whatif,
                             struct kz_error *error)
{
    struct baseline baseline = {.timelines.territory = policy->territory};
    struct kz_whatif whatif = {.first_day = 0};
    uint64_t last = kz_log_last_index(log);
    enum kz_status status = run_baseline(data, log, last, &baseline, &whatif, error);

    if (status == KZ_OK)
        status = run_with_policy(data, log, last, &baseline, policy, &whatif.with, error);
    if (status == KZ_OK) *out_whatif = whatif;
    kz_place_statistics_finish(&baseline.tally);
    kz_timelines_finish(&baseline.timelines);
    return status;
}
