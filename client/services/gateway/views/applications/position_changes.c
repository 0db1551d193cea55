/* SPDX-License-Identifier: Apache-2.0 */
/* Converts the daily summary of an application's position changes to JSON. */
#include "client/services/gateway/views/applications/position_changes.h"

#include "client/services/gateway/views/views.h"
#include "client/services/shared/views/ending.h"

#include <inttypes.h>
#include <stdio.h>

#define BULK_CAUSES_VERSION 3 /* Earlier versions show each entry's own cause. */

/* Adds the details of the position change MOVE to OBJECT. The portal inserts them into the sentence
 * that explains the change to the family. For example, if the ratio between the categories changed,
 * the details are the old and the new ratio. */
static void add_values(const struct kz_move *move, json_t *object)
{
    char old[24];
    char now[24];

    (void)snprintf(old, sizeof old, "%" PRIu32 ":%" PRIu32, move->old_first_priority,
                   move->old_general);
    (void)snprintf(now, sizeof now, "%" PRIu32 ":%" PRIu32, move->first_priority, move->general);
    if (move->cause == KZ_CAUSE_JOINED_GENERAL)
        (void)json_object_set_new(object, "ratio", json_string(now));
    if (move->cause == KZ_CAUSE_RATIO) {
        (void)json_object_set_new(object, "old", json_string(old));
        (void)json_object_set_new(object, "new", json_string(now));
    }
    if (move->cause == KZ_CAUSE_OWN_WITHDREW || move->cause == KZ_CAUSE_OWN_LEFT) {
        const char *ending = kz_ending_name(kz_ending_reason_of(move->operation));
        if (ending != NULL) (void)json_object_set_new(object, "ending", json_string(ending));
    }
    if (move->cause == KZ_CAUSE_OWN_RECLASSIFIED || move->cause == KZ_CAUSE_OWN_REDATED)
        (void)json_object_set_new(object, "direction", json_string(move->is_down ? "down" : "up"));
    if (move->cause == KZ_CAUSE_OWN_RECLASSIFIED) {
        (void)json_object_set_new(object, "category",
                                  json_string(kz_enum_name(&kz_category_names, move->category)));
    }
}

static json_t *move_of(const struct kz_day_cause *cause)
{
    const struct kz_move *move = &cause->move;
    char time[KZ_INSTANT_SIZE];

    json_t *object =
        json_pack("{ss sI si si si sI sI ss ss sb}", "cause", kz_cause_name(move->cause), "count",
                  (json_int_t)move->count, "by", (int)cause->by, "before", (int)cause->before,
                  "after", (int)cause->after, "first_index", (json_int_t)cause->first_index,
                  "last_index", (json_int_t)cause->last_index, "time",
                  kz_instant_write(cause->time, cause->utc_offset_minutes, time), "rule",
                  kz_cause_rule(move->cause), "between", (int)cause->exceeds_count);
    add_values(move, object);
    if (move->cause > KZ_CAUSE_RATIO) {
        (void)json_object_set_new(object, "author",
                                  move->author == KZ_AUTHOR_UNKNOWN
                                      ? json_null()
                                      : json_string(kz_enum_name(&kz_author_names, move->author)));
    }
    if (kz_cause_is_shared(move->cause)) {
        (void)json_object_set_new(object, "first_index", json_null());
        (void)json_object_set_new(object, "last_index", json_null());
        (void)json_object_set_new(object, "time", json_null());
    }
    return object;
}

/* Returns a JSON object that describes how an application's position changed during one day. CAUSES
 * holds the COUNT reasons for that day's changes. */
static json_t *day_of(const struct kz_day_cause *causes, size_t count)
{
    json_t *moves = json_array();

    for (size_t i = 0; i < count; i++)
        (void)json_array_append_new(moves, move_of(&causes[i]));
    return json_pack("{so si si so}", "date", kz_json_date(causes->date), "before",
                     (int)causes->before, "after", (int)causes[count - 1].after, "moves", moves);
}

/* Returns true if MOVE only repeats the last line, because several holidays were entered at once.
 */
static bool repeats_day_off(const struct kz_daily_summary *changes, const struct kz_step *step,
                            const struct kz_move *move)
{
    if (changes->count == 0 || (move->cause != KZ_CAUSE_OWN_LAST_DAY_MOVED &&
                                move->cause != KZ_CAUSE_OWN_TRANSFER_LAST_DAY_MOVED))
        return false;
    const struct kz_day_cause *last = &changes->causes[changes->count - 1];
    return last->move.cause == move->cause && step->time - last->time < KZ_BULK_ARRIVAL_MS;
}

void kz_position_changes_take(struct kz_daily_summary *changes, struct kz_changes_reader reader,
                              const struct kz_step *step, const struct kz_move *move)
{
    struct kz_move shown = *move;
    /* A corrected identity could hand an old date to another child, so everybody sees it (R52). */
    bool may_see_note = reader.sees_private || move->cause == KZ_CAUSE_OWN_IDENTIFIED;

    if (reader.causes >= BULK_CAUSES_VERSION) kz_move_merge_bulk(&shown);
    shown.cause = kz_cause_in_version(shown.cause, reader.causes);
    if (shown.cause == KZ_CAUSE_END || (kz_cause_is_note(move->cause) && !may_see_note)) return;
    if (move->cause > KZ_CAUSE_RATIO && !reader.sees_private) shown.count = 0;
    if (!reader.sees_private && move->cause == KZ_CAUSE_OWN_RESTING)
        shown.cause = kz_cause_in_version(KZ_CAUSE_OWN_ON_HOLD, reader.causes);
    if (reader.causes >= BULK_CAUSES_VERSION && repeats_day_off(changes, step, &shown)) return;
    kz_daily_summary_take(changes, step, &shown);
}

json_t *kz_position_changes_days(const struct kz_daily_summary *changes, int32_t from,
                                 bool *out_more)
{
    const struct kz_day_cause *causes = changes->causes;
    json_t *days = json_array();
    size_t end = changes->count;

    while (end > 0 && causes[end - 1].date >= from) {
        size_t begin = end - 1;
        while (begin > 0 && causes[begin - 1].date == causes[end - 1].date)
            begin--;
        (void)json_array_append_new(days, day_of(&causes[begin], end - begin));
        end = begin;
    }
    *out_more = end > 0;
    return days;
}

uint32_t kz_position_changes_at(const struct kz_daily_summary *changes, int32_t date,
                                int32_t *out_date)
{
    size_t i = 0;

    if (changes->count == 0) return 0;
    while (i < changes->count && changes->causes[i].date < date)
        i++;
    if (i == 0) { /* The application joined on or after DATE. */
        *out_date = changes->causes[0].date;
        return (uint32_t)changes->causes[0].after;
    }
    *out_date = date;
    return (uint32_t)changes->causes[i - 1].after;
}
