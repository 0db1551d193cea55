/* SPDX-License-Identifier: Apache-2.0 */
/* Converts the daily summary of an application's position changes to JSON. */
#include "client/gateway/views/applications/position_changes.h"

#include "client/gateway/views/view.h"
#include "statemachine/base/assert.h"

#include <inttypes.h>
#include <stdio.h>

/* Returns the number of the rule in docs/reference/rules.md that CAUSE follows from. */
static const char *rule_of(enum kz_cause cause)
{
    static const char *const rules[KZ_CAUSE_END] = {
        [KZ_CAUSE_CALLED] = "R25",
        [KZ_CAUSE_TOOK_OPEN] = "R17",
        [KZ_CAUSE_WITHDREW] = "R16",
        [KZ_CAUSE_RESTED] = "R18b",
        [KZ_CAUSE_JOINED_OUT_OF_TURN] = "R14",
        [KZ_CAUSE_JOINED_FIRST_PRIORITY] = "R14",
        [KZ_CAUSE_JOINED_GENERAL] = "R14",
        [KZ_CAUSE_JOINED_EARLIER] = "R14",
        [KZ_CAUSE_RECLASSIFIED] = "R15",
        [KZ_CAUSE_CORRECTED] = "R15a",
        [KZ_CAUSE_REINSTATED] = "R16a",
        [KZ_CAUSE_DECLINED] = "R18",
        [KZ_CAUSE_UNUSED] = "R27",
        [KZ_CAUSE_LAPSED] = "R23",
        [KZ_CAUSE_PAUSE_OVER] = "R23",
        [KZ_CAUSE_READY] = "R18a",
        [KZ_CAUSE_OWED] = "R20",
        [KZ_CAUSE_PLACED] = "R25",
        [KZ_CAUSE_TWIN] = "R35",
        [KZ_CAUSE_REVOKED] = "R37",
        [KZ_CAUSE_REDATED] = "R38",
        [KZ_CAUSE_ATTENDED] = "R43",
        [KZ_CAUSE_REST_OVER] = "R51",
        [KZ_CAUSE_RATIO] = "R11",
        [KZ_CAUSE_OWN_JOINED] = "R14",
        [KZ_CAUSE_OWN_CALLED] = "R25",
        [KZ_CAUSE_OWN_CLAIMED] = "R17",
        [KZ_CAUSE_OWN_ENROLLED] = "R21",
        [KZ_CAUSE_OWN_DECLINED] = "R18",
        [KZ_CAUSE_OWN_UNUSED] = "R27",
        [KZ_CAUSE_OWN_LAPSED] = "R23",
        [KZ_CAUSE_OWN_PAUSED] = "R23",
        [KZ_CAUSE_OWN_PAUSE_OVER] = "R23",
        [KZ_CAUSE_OWN_RESTING] = "R27",
        [KZ_CAUSE_OWN_READY] = "R18a",
        [KZ_CAUSE_OWN_OWED] = "R20",
        [KZ_CAUSE_OWN_RECLASSIFIED] = "R15",
        [KZ_CAUSE_OWN_CORRECTED] = "R15a",
        [KZ_CAUSE_OWN_WITHDREW] = "R16",
        [KZ_CAUSE_OWN_REINSTATED] = "R16a",
        [KZ_CAUSE_OWN_PLACED] = "R25",
        [KZ_CAUSE_OWN_TWIN] = "R35",
        [KZ_CAUSE_OWN_REVOKED] = "R37",
        [KZ_CAUSE_OWN_REDATED] = "R38",
        [KZ_CAUSE_OWN_RESTED] = "R18b",
        [KZ_CAUSE_OWN_ON_HOLD] = "R27",
        [KZ_CAUSE_OWN_ATTENDED] = "R43",
        [KZ_CAUSE_OWN_POSTPONED] = "R51",
        [KZ_CAUSE_OWN_REST_OVER] = "R51",
        [KZ_CAUSE_OWN_EXTENDED] = "R36",
        [KZ_CAUSE_OWN_LAST_DAY_MOVED] = "R26",
        [KZ_CAUSE_OWN_JOINED_TWIN] = "R35",
        [KZ_CAUSE_OWN_PARTED_TWIN] = "R35",
        [KZ_CAUSE_OWN_WISHED] = "R31",
        [KZ_CAUSE_OWN_WISHES_REMOVED] = "R31",
        [KZ_CAUSE_OWN_NEW_CODE] = "R15b",
        [KZ_CAUSE_OWN_START_DATE_SET] = "R51",
        [KZ_CAUSE_OWN_IDENTIFIED] = "R52",
        [KZ_CAUSE_OWN_PLACE_RECORDED] = "R43",
        [KZ_CAUSE_OWN_LEFT] = "R44",
        [KZ_CAUSE_OWN_ENROLLED_ELSEWHERE] = "R42",
        [KZ_CAUSE_OWN_TRANSFER_BEGAN] = "R49",
        [KZ_CAUSE_OWN_TRANSFER_CONFIRMED] = "R50",
        [KZ_CAUSE_OWN_TRANSFER_EXTENDED] = "R50",
        [KZ_CAUSE_OWN_TRANSFER_LAST_DAY_MOVED] = "R49",
        [KZ_CAUSE_OWN_TRANSFER_COMPLETED] = "R50",
        [KZ_CAUSE_OWN_TRANSFER_DECLINED] = "R50",
        [KZ_CAUSE_OWN_TRANSFER_LAPSED] = "R50",
        [KZ_CAUSE_OWN_TRANSFER_REVOKED] = "R50",
        [KZ_CAUSE_OWN_TRANSFER_CLOSED] = "R50",
        [KZ_CAUSE_OWN_TRANSFER_CANCELLED] = "R50",
    };
    KZ_ASSERT(rules[cause] != NULL);
    return rules[cause];
}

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
                  rule_of(move->cause), "between", (int)cause->exceeds_count);
    add_values(move, object);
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

void kz_position_changes_take(struct kz_daily_summary *changes, struct kz_changes_reader reader,
                              const struct kz_step *step, const struct kz_move *move)
{
    struct kz_move shown = *move;
    /* A corrected identity could hand an old date to another child, so everybody sees it (R52). */
    bool may_see_note = reader.sees_private || move->cause == KZ_CAUSE_OWN_IDENTIFIED;

    if (kz_cause_is_note(move->cause) && !(reader.knows_all_causes && may_see_note)) return;
    if (move->cause > KZ_CAUSE_RATIO && !reader.sees_private) shown.count = 0;
    if (!reader.knows_all_causes) shown.cause = kz_cause_released(move->cause);
    if (reader.knows_all_causes && !reader.sees_private && move->cause == KZ_CAUSE_OWN_RESTING)
        shown.cause = KZ_CAUSE_OWN_ON_HOLD;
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
