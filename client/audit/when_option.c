/* SPDX-License-Identifier: Apache-2.0 */
#include "client/audit/when_option.h"

#include "client/audit/audit.h"
#include "client/audit/read_ahead.h"
#include "client/replay/history/state_at_entry.h"
#include "client/replay/history/time_search.h"

#include <inttypes.h>

#define MINUTE_MS INT64_C(60000)
#define AHEAD_MAX (840 * MINUTE_MS) /* of a local time: R10 */

/* ---- Finding ---- */

/* The local clock of a territory, as a walk through the ledger sets it. */
struct clock {
    uint32_t territory; /* 0: the first to come */
    int32_t utc_offset_minutes;
    bool is_fixed;
};

static void set_clock(struct clock *clock, const struct kz_read_ahead_chunk *piece, uint32_t i)
{
    struct kz_entry entry;
    uint32_t size = 0;
    const uint8_t *record = kz_batch_record(piece->batch, i, &size);
    bool is_refused = piece->results[i] != KZ_RESULT_OK && piece->results[i] != KZ_RESULT_NONE;
    if (clock->is_fixed || is_refused || kz_record_decode(record, size, &entry) != KZ_OK) return;
    if (clock->territory == 0) clock->territory = entry.territory.territory;
    if (clock->territory == entry.territory.territory)
        clock->utc_offset_minutes = entry.territory.utc_offset_minutes;
}

/* Returns: the first entry of PIECE at or after the local time LIMIT; 0 for none. */
static uint64_t search(const struct kz_read_ahead_chunk *piece, int64_t limit, struct clock *clock)
{
    for (uint32_t i = 0; i < piece->batch->count; i++) {
        uint32_t size = 0;
        const uint8_t *record = kz_batch_record(piece->batch, i, &size);
        if (size < KZ_RECORD_HEADER_SIZE) continue; /* the command itself will say so */
        if (kz_record_type(record) == KZ_TERRITORY) set_clock(clock, piece, i);
        if (kz_record_time(record) + clock->utc_offset_minutes * MINUTE_MS >= limit)
            return piece->batch->first_index + i;
    }
    return 0;
}

/* Sets CLOCK by the newest image that a follower saved before the local time LIMIT. Returns: the
 * entry behind it; the first one when there is none, or the ledger can not be read. */
static uint64_t skip(const struct kz_source *source, int64_t limit, struct clock *clock)
{
    uint64_t index = 0;
    struct kz_error error;
    struct kz_history_state state;
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    if (kz_time_search_find(source->log, limit - AHEAD_MAX, &index, &error) != KZ_OK || index < 2 ||
        !kz_history_state_near(source->path, source->log, index - 1, &state))
        return 1;
    bool is_known =
        clock->territory == 0
            ? kz_machine_territory_at(state.machine, 1, &territory, &policy)
            : kz_machine_territory(state.machine, clock->territory, &territory, &policy);
    if (is_known) clock->territory = territory.territory;
    if (is_known) clock->utc_offset_minutes = territory.utc_offset_minutes;
    index = kz_machine_applied(state.machine) + 1;
    kz_history_state_close(&state);
    return index;
}

/* Finds the first entry at or after the local time LIMIT; the one after the last if there is none.
 */
static int find(const struct kz_source *source, const struct kz_point *point, int64_t limit,
                uint32_t territory, uint64_t *out_index)
{
    struct clock clock = {territory, point->utc_offset_minutes, point->has_offset};
    struct kz_error error = {.text = ""};
    struct kz_read_ahead *feed = NULL;
    uint64_t last = kz_log_last_index(source->log);
    if (clock.is_fixed &&
        kz_time_search_find(source->log, limit - clock.utc_offset_minutes * MINUTE_MS, out_index,
                            &error) == KZ_OK)
        return KZ_EXIT_OK;
    uint64_t from = clock.is_fixed ? 1 : skip(source, limit, &clock);
    enum kz_status status =
        kz_read_ahead_start(source->log, from, last, KZ_FEED_RECORDS, &feed, &error);
    if (status != KZ_OK) return kz_report_error(&error);

    uint64_t found = 0;
    struct kz_read_ahead_chunk piece;
    while (found == 0 && (status = kz_read_ahead_next(feed, &piece, &error)) == KZ_OK) {
        found = search(&piece, limit, &clock);
        kz_read_ahead_chunk_finish(&piece);
    }
    kz_read_ahead_stop(feed);
    if (status != KZ_OK && status != KZ_NOT_FOUND) return kz_report_error(&error);
    *out_index = found == 0 ? last + 1 : found;
    return KZ_EXIT_OK;
}

/* Says so when POINT is later than the ledger, whose last state is then no answer to it. Without an
 * offset a local time may be AHEAD_MAX ahead, so a copy that is some hours old says nothing. */
static void tell_end(const struct kz_source *source, const struct kz_point *point)
{
    uint64_t next = 0;
    struct kz_error error;
    uint64_t last = kz_log_last_index(source->log);
    int64_t ahead = point->has_offset ? point->utc_offset_minutes * MINUTE_MS : AHEAD_MAX;
    if (kz_time_search_find(source->log, point->begin - ahead, &next, &error) == KZ_OK &&
        next > last)
        kz_report("the ledger ends before that, at entry %" PRIu64, last);
}

int kz_point_find_last(const struct kz_source *source, const struct kz_point *point,
                       uint32_t territory, uint64_t *out_index)
{
    uint64_t last = kz_log_last_index(source->log);
    if (point->index > last) {
        kz_report("entry %" PRIu64 " is not there: the ledger ends at %" PRIu64, point->index,
                  last);
        return KZ_EXIT_USAGE;
    }
    if (!point->is_time) {
        *out_index = point->index != 0 ? point->index : last;
        return KZ_EXIT_OK;
    }
    uint64_t next = 0;
    int exit_code = find(source, point, point->end, territory, &next);
    if (exit_code != KZ_EXIT_OK) return exit_code;
    if (next == 1) {
        kz_report("the ledger begins later than that");
        return KZ_EXIT_USAGE;
    }
    if (next > last) tell_end(source, point);
    *out_index = next - 1;
    return KZ_EXIT_OK;
}

int kz_point_find_first(const struct kz_source *source, const struct kz_point *point,
                        uint32_t territory, uint64_t *out_index)
{
    if (point->is_time) return find(source, point, point->begin, territory, out_index);
    *out_index = point->index != 0 ? point->index : 1;
    return KZ_EXIT_OK;
}

enum kz_status kz_point_territory_of(struct kz_log *log, uint64_t number, uint32_t *out_territory,
                                     struct kz_error *error)
{
    struct kz_batch *batch = NULL;
    enum kz_status status = kz_log_read(log, number, 1, KZ_RECORD_SIZE_MAX, &batch, error);
    if (status == KZ_NOT_FOUND) {
        return kz_error_set(error, KZ_NOT_FOUND,
                            "there is no application %" PRIu64 ": the ledger ends at %" PRIu64,
                            number, kz_log_last_index(log));
    }
    if (status != KZ_OK) return status;

    struct kz_entry entry;
    uint32_t size = 0;
    const uint8_t *record = kz_batch_record(batch, 0, &size);
    if (kz_record_decode(record, size, &entry) == KZ_OK && entry.type == KZ_APPLICATION)
        *out_territory = entry.application.territory;
    else
        status = kz_error_set(error, KZ_NOT_FOUND, "entry %" PRIu64 " is no application", number);
    kz_batch_release(batch);
    return status;
}
