/* SPDX-License-Identifier: Apache-2.0 */
/* Derives the times at which free kindergarten places can be claimed, from a territory's daily
 * schedule and its bulletins (published lists of free places). */
#include "client/services/gateway/api/operations/place_availability_times.h"

#include "client/replay/explain/entry_queue_changes.h"

#include <string.h>

/* Finds the bulletin of QUEUE that was published by ledger entry INDEX. A bulletin is one evening's
 * list of free kindergarten places. Returns false if there is no such bulletin. */
static bool find_bulletin(const struct kz_machine *machine, struct kz_queue_id queue,
                          uint64_t index, struct kz_bulletin_view *out_bulletin)
{
    uint64_t cursor = 0;

    while (kz_machine_next_bulletin(machine, queue.territory, &cursor, out_bulletin))
        if (out_bulletin->index == index && kz_is_same_queue(out_bulletin->queue, queue))
            return true;
    return false;
}

bool kz_availability_waits_for_morning(const struct kz_view *view, uint64_t application,
                                       uint32_t kindergarten)
{
    struct kz_application_view applied;
    struct kz_places_view places;
    struct kz_bulletin_view bulletin;
    uint64_t cursor = 0;
    bool is_published = false;

    if (!kz_machine_application(view->machine, application, &applied)) return false;
    while (kz_machine_next_places_at(view->machine, kindergarten, &cursor, &places)) {
        bool is_match = places.birth_year == applied.queue.birth_year &&
                        places.kind == applied.queue.kind && !places.reported;
        if (!is_match) continue;
        if (places.bulletin == 0 || places.bulletin == applied.bulletin) return false;
        if (find_bulletin(view->machine, applied.queue, places.bulletin, &bulletin) &&
            !bulletin.in_priority)
            is_published = true;
    }
    return is_published;
}

bool kz_availability_is_opening_due(const struct kz_view *view, uint32_t territory)
{
    struct kz_entry next;

    return kz_machine_due_in(view->machine, territory, view->now, &next, 1) == 1 &&
           (next.type == KZ_MORNING || next.type == KZ_GRANT);
}

void kz_availability_add_time(const struct kz_view *view, uint64_t application,
                              uint32_t kindergarten, struct kz_problem *problem)
{
    struct kz_application_view applied;
    struct kz_places_view places;
    struct kz_bulletin_view bulletin;
    struct kz_local local;
    uint64_t cursor = 0;

    if (!kz_machine_application(view->machine, application, &applied) ||
        !kz_local_read(view, applied.queue.territory, &local))
        return;
    problem->territory = applied.queue.territory;
    if (strcmp(problem->code, "not_yet") == 0) problem->at = local.next_morning;
    if (strcmp(problem->code, "no_access") != 0) return;
    while (kz_machine_next_places_at(view->machine, kindergarten, &cursor, &places)) {
        bool is_match = places.bulletin != 0 && places.birth_year == applied.queue.birth_year &&
                        places.kind == applied.queue.kind;
        if (!is_match || !find_bulletin(view->machine, applied.queue, places.bulletin, &bulletin) ||
            !bulletin.in_priority)
            continue;
        int64_t opening = kz_local_opening(&local, bulletin.last_day);
        if (problem->at == 0 || opening < problem->at) problem->at = opening;
        problem->title_key = "no_access_until";
    }
}
