/* SPDX-License-Identifier: Apache-2.0 */
/* Scans a queue's history backwards for the grants that skipped one application. */
#include "client/replay/explain/passed_over.h"

#include "client/replay/explain/application_map.h"
#include "statemachine/base/assert.h"
#include "statemachine/record/date.h"

#include <string.h>

struct backward_scan {
    const struct kz_application_view *application;
    uint8_t set; /* The set in which the application waited at the current step. */
    /* The kindergartens that called families claimed after the current step. */
    struct kz_application_map claims;
    struct kz_passed_over found;
};

/* Returns the precedence of the waiting set SET under R7, where lower values come first. The
 * position in the ratio's cycle is the one after the step PREVIOUS. */
static int precedence_of(uint8_t set, const struct kz_step *previous)
{
    if (set == KZ_OWED) return 0;
    if (set == KZ_OUT_OF_TURN) return 1;
    return (set == KZ_FIRST_PRIORITY) == (previous->cycle < previous->first_priority) ? 2 : 3;
}

/* Returns true if R7 puts the application before the one that received GRANT. */
static bool was_ahead(const struct backward_scan *scan, const struct kz_step *grant,
                      const struct kz_step *previous)
{
    const struct kz_application_view *application = scan->application;

    if (scan->set != grant->set_before)
        return precedence_of(scan->set, previous) < precedence_of(grant->set_before, previous);
    if (application->applied_at != grant->applied_at)
        return application->applied_at < grant->applied_at;
    return application->number < grant->application;
}

/* If STEP is a grant that led to a referral, returns the kindergarten, and otherwise 0. */
static uint32_t take_step(struct backward_scan *scan, const struct kz_step *step)
{
    if (step->state_before == KZ_CALLED && step->type == KZ_CLAIM)
        kz_application_map_set(&scan->claims, step->application, step->detail);
    if (step->type != KZ_GRANT || step->state_after == KZ_WAITING) return 0;
    if (step->state_after == KZ_REFERRED) return step->detail;
    uint32_t claimed = kz_application_map_get(&scan->claims, step->application);
    if (claimed != 0) kz_application_map_set(&scan->claims, step->application, 0);
    return claimed;
}

static void add_kindergarten(struct kz_passed_over *found, uint32_t kindergarten)
{
    uint32_t *list = found->kindergartens;
    uint32_t count = found->kindergarten_count;
    uint32_t i = 0;

    while (i < count && list[i] < kindergarten)
        i++;
    if (count == KZ_PASSED_OVER_KINDERGARTENS_MAX || (i < count && list[i] == kindergarten)) return;
    memmove(&list[i + 1], &list[i], (count - i) * sizeof *list);
    list[i] = kindergarten;
    found->kindergarten_count++;
}

static int32_t date_of(const struct kz_step *step)
{
    int32_t minutes = 0;
    return kz_date_at(step->time, step->utc_offset_minutes, &minutes);
}

bool kz_passed_over_find(struct kz_queue_history history,
                         const struct kz_application_view *application, int64_t since,
                         struct kz_passed_over *out)
{
    struct backward_scan scan = {.application = application,
                                 .set = application->owed ? KZ_OWED : application->category};
    struct kz_passed_over *found = &scan.found;

    if (application->state != KZ_WAITING || application->wishes[0] == 0) return false;
    /* The first step of a queue is never a grant, so every grant has a previous step. */
    for (uint32_t end = history.count; end > 1; end--) {
        const struct kz_step *step = kz_queue_history_at(history, end - 1);
        if (step->time < since || (found->index != 0 && date_of(step) != found->date)) break;
        if (step->application == application->number) {
            if (step->state_before != KZ_WAITING || step->type == KZ_WISH) break;
            scan.set = step->set_before;
            continue;
        }
        uint32_t kindergarten = take_step(&scan, step);
        if (kindergarten == 0 || !was_ahead(&scan, step, kz_queue_history_at(history, end - 2)))
            continue;
        if (found->index == 0)
            *found = (struct kz_passed_over){
                .index = step->index, .time = step->time, .date = date_of(step)};
        add_kindergarten(found, kindergarten);
    }
    kz_application_map_finish(&scan.claims);
    if (found->index == 0) return false;
    KZ_ASSERT(found->kindergarten_count > 0);
    *out = *found;
    return true;
}
