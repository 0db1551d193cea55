/* SPDX-License-Identifier: Apache-2.0 */
/* Collects a kindergarten's referrals from its feed, because the state machine
 * forgets a referral when it ends. An application is listed with its latest referral only. */
#include "client/services/gateway/views/kindergartens/referrals.h"

#include "client/replay/explain/application_map.h"
#include "client/replay/history/feed_reader.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/record/date.h"

#include <stdlib.h>

#define ENDED_DAYS 31 /* An ended referral is listed on this many days. */

struct listed_referral {
    struct kz_feed_item begin;
    struct kz_feed_item last; /* The item that ended the referral, or else its latest one. */
};

struct referral_list {
    struct listed_referral *items;
    uint32_t count;
    uint32_t capacity;
};

static struct referral_list collect(const struct kz_change_index *changes, uint32_t kindergarten)
{
    const struct kz_feed_id feed = {KZ_FEED_KINDERGARTEN, kindergarten};
    struct kz_application_map ordinals = {}; /* Each application's place in the list, from 1. */
    struct referral_list list = {};

    for (uint32_t i = 0; i < kz_feed_count(changes, feed); i++) {
        const struct kz_feed_item item = kz_feed_at(changes, feed, i);
        if (item.state_before != KZ_REFERRED && item.values.state != KZ_REFERRED) continue;
        uint32_t ordinal = kz_application_map_get(&ordinals, item.application);
        if (ordinal == 0) {
            list.items =
                kz_alloc_reserve(list.items, list.count, &list.capacity, sizeof *list.items);
            ordinal = ++list.count;
            kz_application_map_set(&ordinals, item.application, ordinal);
        }
        KZ_ASSERT(list.items != NULL);
        if (item.state_before != KZ_REFERRED) list.items[ordinal - 1].begin = item;
        list.items[ordinal - 1].last = item;
    }
    kz_application_map_finish(&ordinals);
    return list;
}

static bool lasts(const struct listed_referral *referral)
{
    return referral->last.values.state == KZ_REFERRED;
}

/* Sorts the current referrals by last day and application, and after them the ended ones, newest
 * first. */
static int compare(const void *a, const void *b)
{
    const struct listed_referral *one = a;
    const struct listed_referral *other = b;

    if (lasts(one) != lasts(other)) return lasts(one) ? -1 : 1;
    if (!lasts(one) && one->last.entry != other->last.entry)
        return one->last.entry > other->last.entry ? -1 : 1;
    if (lasts(one) && one->last.values.last_day != other->last.values.last_day)
        return one->last.values.last_day < other->last.values.last_day ? -1 : 1;
    return one->last.application < other->last.application ? -1 : 1;
}

/* Returns how END ended a referral, or NULL if it enrolled the child. */
static const char *how_of(const struct kz_feed_item *end)
{
    switch (end->cause) {
    case KZ_MORNING: return "lapsed";
    case KZ_CORRECT: /* Released pages know no other value for a place that was returned. */
    case KZ_RECLASSIFY:
    case KZ_DECLINE: return "declined";
    case KZ_REVOKE: return "revoked";
    case KZ_WITHDRAW: return "withdrawn";
    default: return NULL;
    }
}

static void add_item(const struct listed_referral *referral, const struct kz_local *local,
                     json_t *referred, json_t *ended)
{
    const struct kz_feed_item *end = &referral->last;
    const struct kz_queue_id queue = referral->begin.values.queue;
    const char *kind = kz_enum_name(&kz_kind_names, queue.kind);
    int32_t minutes = 0;

    if (lasts(referral)) {
        (void)json_array_append_new(
            referred, json_pack("{sI si ss sI so}", "application", (json_int_t)end->application,
                                "birth_year", (int)queue.birth_year, "kind", kind, "referral",
                                (json_int_t)referral->begin.entry, "last_day",
                                kz_json_date(end->values.last_day)));
        return;
    }
    int32_t date = kz_date_at(end->time, local->territory.utc_offset_minutes, &minutes);
    if (how_of(end) == NULL || local->date - date >= ENDED_DAYS) return;
    bool is_cancelled = end->cause == KZ_CORRECT || end->cause == KZ_RECLASSIFY;
    (void)json_array_append_new(ended, json_pack("{sI si ss ss so so*}", "application",
                                                 (json_int_t)end->application, "birth_year",
                                                 (int)queue.birth_year, "kind", kind, "how",
                                                 how_of(end), "date", kz_json_date(date),
                                                 "cancelled", is_cancelled ? json_true() : NULL));
}

json_t *kz_view_referrals(const struct kz_view *view, const struct kz_change_index *changes,
                          uint32_t kindergarten)
{
    struct kz_kindergarten_fields fields;
    struct kz_local local;

    if (!kz_machine_kindergarten(view->machine, kindergarten, &fields)) return NULL;
    if (!kz_local_read(view, fields.territory, &local)) return NULL;
    const struct referral_list list = collect(changes, kindergarten);
    if (list.count > 0) qsort(list.items, list.count, sizeof *list.items, compare);

    json_t *referred = json_array();
    json_t *ended = json_array();
    for (uint32_t i = 0; i < list.count; i++)
        add_item(&list.items[i], &local, referred, ended);
    free(list.items);
    return json_pack("{so so}", "referred", referred, "ended", ended);
}
