/* SPDX-License-Identifier: Apache-2.0 */
/* Collects a kindergarten's referrals from the queue change index, because the state machine
 * forgets a referral when it ends. An application is listed with its latest referral only. */
#include "client/gateway/views/kindergartens/referrals.h"

#include "client/replay/explain/application_map.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/record/date.h"

#include <stdlib.h>

#define ENDED_DAYS 31 /* An ended referral is listed on this many days. */

struct listed_referral {
    const struct kz_step *begin;
    const struct kz_step *end; /* NULL while the referral lasts. */
    int32_t last_day;          /* Set only while the referral lasts. */
};

struct referral_list {
    struct listed_referral *items;
    uint32_t count;
    uint32_t capacity;
    struct kz_application_map ordinals; /* The place of each application in `items`, from 1. */
};

static struct listed_referral *find(const struct referral_list *list, uint32_t application)
{
    uint32_t ordinal = kz_application_map_get(&list->ordinals, application);
    return ordinal == 0 ? NULL : &list->items[ordinal - 1];
}

static void begin_referral(struct referral_list *list, const struct kz_step *step)
{
    struct listed_referral *referral = find(list, step->application);

    if (referral == NULL) {
        list->items =
            kz_alloc_reserve(list->items, list->count, &list->capacity, sizeof *list->items);
        referral = &list->items[list->count++];
        kz_application_map_set(&list->ordinals, step->application, list->count);
    } else if (referral->begin->index > step->index) {
        return; /* The application has a later referral in another queue. */
    }
    *referral = (struct listed_referral){.begin = step};
}

static void collect(struct referral_list *list, struct kz_queue_history history,
                    uint32_t kindergarten)
{
    for (uint32_t i = 0; i < history.count; i++) {
        const struct kz_step *step = kz_queue_history_at(history, i);
        if (step->state_before == step->state_after) continue;
        if (step->state_after == KZ_REFERRED && step->detail == kindergarten)
            begin_referral(list, step);
        if (step->state_before != KZ_REFERRED) continue;
        struct listed_referral *referral = find(list, step->application);
        if (referral != NULL && referral->end == NULL && referral->begin->index < step->index)
            referral->end = step;
    }
}

/* Sorts the current referrals by last day and application, and after them the ended ones, newest
 * first. */
static int compare(const void *a, const void *b)
{
    const struct listed_referral *one = a;
    const struct listed_referral *other = b;

    if ((one->end == NULL) != (other->end == NULL)) return one->end == NULL ? -1 : 1;
    if (one->end != NULL && one->end->index != other->end->index)
        return one->end->index > other->end->index ? -1 : 1;
    if (one->last_day != other->last_day) return one->last_day < other->last_day ? -1 : 1;
    return one->begin->application < other->begin->application ? -1 : 1;
}

/* Returns how the step END ended a referral, or NULL if it enrolled the child. */
static const char *how_of(const struct kz_step *end)
{
    switch (end->type) {
    case KZ_MORNING: return "lapsed";
    case KZ_CORRECT: /* Released pages know no other value for a place that was returned. */
    case KZ_RECLASSIFY:
    case KZ_DECLINE: return "declined";
    case KZ_REVOKE: return "revoked";
    case KZ_WITHDRAW: return "withdrawn";
    default: return NULL;
    }
}

static void add_item(const struct listed_referral *referral, int32_t today, json_t *referred,
                     json_t *ended)
{
    const struct kz_step *begin = referral->begin;
    const struct kz_step *end = referral->end;
    const char *kind = kz_enum_name(&kz_kind_names, begin->kind);
    int32_t minutes = 0;

    if (end == NULL) {
        (void)json_array_append_new(
            referred,
            json_pack("{sI si ss sI so}", "application", (json_int_t)begin->application,
                      "birth_year", (int)begin->birth_year, "kind", kind, "referral",
                      (json_int_t)begin->index, "last_day", kz_json_date(referral->last_day)));
        return;
    }
    int32_t date = kz_date_at(end->time, end->utc_offset_minutes, &minutes);
    if (how_of(end) == NULL || today - date >= ENDED_DAYS) return;
    bool is_cancelled = end->type == KZ_CORRECT || end->type == KZ_RECLASSIFY;
    (void)json_array_append_new(ended, json_pack("{sI si ss ss so so*}", "application",
                                                 (json_int_t)begin->application, "birth_year",
                                                 (int)begin->birth_year, "kind", kind, "how",
                                                 how_of(end), "date", kz_json_date(date),
                                                 "cancelled", is_cancelled ? json_true() : NULL));
}

json_t *kz_view_referrals(const struct kz_view *view, const struct kz_change_index *changes,
                          uint32_t kindergarten)
{
    struct kz_kindergarten_fields fields;
    struct kz_application_view application;
    struct kz_local local;
    struct referral_list list = {.count = 0};

    if (!kz_machine_kindergarten(view->machine, kindergarten, &fields)) return NULL;
    if (!kz_local_read(view, fields.territory, &local)) return NULL;
    for (uint16_t year = KZ_BIRTH_YEAR_MIN; year <= KZ_BIRTH_YEAR_MAX; year++) {
        for (unsigned kind = 0; kind < KZ_KIND_END; kind++) {
            struct kz_queue_id queue = {fields.territory, year, (uint8_t)kind};
            collect(&list, kz_change_index_history(changes, queue), kindergarten);
        }
    }
    kz_application_map_finish(&list.ordinals);
    for (uint32_t i = 0; i < list.count; i++) {
        struct listed_referral *referral = &list.items[i];
        if (referral->end == NULL &&
            kz_machine_application(view->machine, referral->begin->application, &application))
            referral->last_day = application.last_day;
    }
    if (list.count > 0) qsort(list.items, list.count, sizeof *list.items, compare);

    json_t *referred = json_array();
    json_t *ended = json_array();
    for (uint32_t i = 0; i < list.count; i++)
        add_item(&list.items[i], local.date, referred, ended);
    free(list.items);
    return json_pack("{so so}", "referred", referred, "ended", ended);
}
