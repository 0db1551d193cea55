/* SPDX-License-Identifier: Apache-2.0 */
/* Counts the applications ahead of a waiting one, and the places of its queue's past months. */
#include "client/services/gateway/views/applications/forecast.h"

#include "statemachine/record/date.h"

#include <stdio.h>

#define MONTHS 12 /* The number of past months that are examined. */
/* The speed of the queue is measured over this many consecutive months. */
#define SPAN 3
/* The speed is not reported if fewer places than this were given in the past months. */
#define PLACES_MIN 10

/* Returns the month that contains TIME, counted from January of the year 0. */
static int month_at(int64_t time, int32_t utc_offset_minutes)
{
    int32_t minutes = 0;
    int year = 0;
    int month = 0;
    int day = 0;

    kz_date_to_civil(kz_date_at(time, utc_offset_minutes, &minutes), &year, &month, &day);
    return year * 12 + month - 1;
}

/* The number of kindergarten places that children of one category received in each recent month.
 * The last element of `places` is the previous month. */
struct history {
    uint32_t places[MONTHS];
    /* The first month that has data, counted from January of the year 0. It is the month after the
     * queue was created, but at most 12 months ago. The month of creation is left out because it is
     * incomplete. */
    int first;
    int now;
};

/* Counts, for each month, the referrals that children of CATEGORY received by a grant or while they
 * were called. Open places that went to the fastest family are not counted. */
static struct history read_history(const struct kz_local *local, int64_t now, uint8_t category,
                                   struct kz_queue_history steps)
{
    int32_t offset = local->territory.utc_offset_minutes;
    struct history history = {.now = month_at(now, offset)};

    history.first = history.now;
    if (steps.count > 0) history.first = month_at(kz_queue_history_at(steps, 0)->time, offset) + 1;
    if (history.first < history.now - MONTHS) history.first = history.now - MONTHS;
    for (uint32_t i = 0; i < steps.count; i++) {
        const struct kz_step *step = kz_queue_history_at(steps, i);
        if (step->state_before != KZ_CALLED && step->type != KZ_GRANT) continue;
        if (step->state_after != KZ_REFERRED) continue;
        if (step->type == KZ_RENEW) continue; /* It returns a place that was given earlier. */
        if (step->category != category) continue;
        int month = month_at(step->time, offset);
        if (month >= history.first && month < history.now)
            history.places[month - (history.now - MONTHS)]++;
    }
    return history;
}

/* Finds the lowest and the highest number of places in any SPAN consecutive months. Returns the
 * total number of places in all months. */
static uint32_t find_rates(const struct history *history, uint32_t *out_slow, uint32_t *out_fast)
{
    uint32_t total = 0;
    int begin = history->first - (history->now - MONTHS);

    *out_slow = UINT32_MAX;
    *out_fast = 0;
    for (int i = begin; i < MONTHS; i++) {
        total += history->places[i];
        if (i + SPAN > MONTHS) continue;
        uint32_t sum = history->places[i] + history->places[i + 1] + history->places[i + 2];
        if (sum < *out_slow) *out_slow = sum;
        if (sum > *out_fast) *out_fast = sum;
    }
    return total;
}

/* Returns APPLICATION's rank, counted from 1, among the waiting applications of its group. The
 * group is normally its category. Applications that are owed a turn (`owed`) form a separate group,
 * which is ahead of all categories. */
static uint32_t rank_in_group(const struct kz_machine *machine,
                              const struct kz_application_view *application)
{
    struct kz_calling calling;
    unsigned set = kz_calling_set(application->owed, application->category);
    uint32_t ahead = 1;

    if (!kz_machine_calling(machine, application->queue, &calling)) return 1;
    while (ahead <= calling.waiting[set] &&
           kz_calling_position(&calling, set, ahead - 1) < application->position)
        ahead++;
    return ahead;
}

static json_t *months_of(const struct history *history)
{
    json_t *list = json_array();

    for (int month = history->first; month < history->now; month++) {
        char text[24];
        (void)snprintf(text, sizeof text, "%04d-%02d", month / 12, month % 12 + 1);
        (void)json_array_append_new(
            list, json_pack("{ss sI}", "month", text, "places",
                            (json_int_t)history->places[month - (history->now - MONTHS)]));
    }
    return list;
}

json_t *kz_view_forecast(const struct kz_view *view, const struct kz_application_view *application,
                         struct kz_queue_history steps)
{
    struct kz_local local;
    uint32_t slow;
    uint32_t fast;

    if (!kz_local_read(view, application->queue.territory, &local)) return NULL;
    struct history history = read_history(&local, view->now, application->category, steps);
    uint32_t total = find_rates(&history, &slow, &fast);
    uint32_t ahead = rank_in_group(view->machine, application);
    json_t *response =
        json_pack("{sI sI sI sn sn sb so}", "application", (json_int_t)application->number, "index",
                  (json_int_t)kz_machine_applied(view->machine), "ahead", (json_int_t)ahead,
                  "months", "places", "school_age", 0, "history", months_of(&history));
    if (history.now - history.first < SPAN || total < PLACES_MIN || slow == 0) return response;

    (void)json_object_set_new(response, "places",
                              json_pack("{sI sI}", "from", (json_int_t)(slow / SPAN), "to",
                                        (json_int_t)((fast + SPAN - 1) / SPAN)));
    return response;
}
