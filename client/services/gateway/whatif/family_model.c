/* SPDX-License-Identifier: Apache-2.0 */
/* The model of families' behaviour. It plans actions from the real timelines and keeps them in a
 * heap that is ordered by time. */
#include "client/services/gateway/whatif/family_model.h"

#include "statemachine/base/infallible_allocation.h"

#include <stdlib.h>

#define DAY_MS INT64_C(86400000)

/* ---- The heap of planned actions ---- */

static bool is_before(const struct kz_family_action *a, const struct kz_family_action *b)
{
    if (a->time != b->time) return a->time < b->time;
    if (a->index != b->index) return a->index < b->index;
    return a->kind < b->kind;
}

static void push(struct kz_family_model *families, struct kz_family_action act)
{
    families->acts = kz_alloc_reserve(families->acts, families->count, &families->capacity,
                                      sizeof *families->acts);
    uint32_t slot = families->count++;
    for (; slot > 0 && is_before(&act, &families->acts[(slot - 1) / 2]); slot = (slot - 1) / 2)
        families->acts[slot] = families->acts[(slot - 1) / 2];
    families->acts[slot] = act;
}

static struct kz_family_action pop(struct kz_family_model *families)
{
    struct kz_family_action *acts = families->acts;
    struct kz_family_action first = acts[0];
    struct kz_family_action last = acts[--families->count];
    uint32_t slot = 0;

    for (;;) {
        uint32_t child = 2 * slot + 1;
        if (child + 1 < families->count && is_before(&acts[child + 1], &acts[child])) child++;
        if (child >= families->count || !is_before(&acts[child], &last)) break;
        acts[slot] = acts[child];
        slot = child;
    }
    acts[slot] = last;
    return first;
}

const struct kz_family_action *kz_family_model_next(const struct kz_family_model *families)
{
    return families->count == 0 ? NULL : &families->acts[0];
}

/* ---- Planning actions from the real timelines ---- */

/* Sets ACT to repeat a family's real response to an offered place. TYPE is the type of the real
 * ledger entry. Returns true if that entry claims the place, enrols the child or declines the
 * place. Returns false if the entry is not a family's action, for example if it marks an expired
 * deadline. */
static bool repeat_response(struct kz_family_action *act, uint8_t type)
{
    switch (type) {
    case KZ_CLAIM: act->kind = KZ_FAMILY_CLAIMS; return true;
    case KZ_ENROL: act->kind = KZ_FAMILY_ENROLS; return true;
    case KZ_DECLINE: act->kind = KZ_FAMILY_DECLINES; return true;
    default: return false;
    }
}

/* Returns an event of the real ledger in which APPLICATION entered STATE, so that the simulation
 * can repeat how the family responded to it. Successive calls return successive events, and mark
 * each one as reused. When all are marked, the last one is returned again. Returns NULL if the
 * application never entered STATE. */
static struct kz_timeline_event *reuse_event(const struct kz_timelines *timelines,
                                             uint64_t application, uint8_t state)
{
    struct kz_timeline_event *found = NULL;
    struct kz_timeline_event *event = kz_timelines_find(timelines, application, 0);

    for (; event != NULL; event = kz_timelines_next(timelines, event)) {
        if (event->state != state) continue;
        found = event;
        if (!event->is_reused) break;
    }
    if (found != NULL) found->is_reused = true;
    return found;
}

/* Plans the response of the family of APPLICATION, which has just been offered a choice of places
 * (STATE is KZ_CALLED) or been given a place (KZ_REFERRED). */
static void plan(struct kz_family_model *families, uint64_t application, uint8_t state, int64_t now)
{
    struct kz_timeline_event **example = state == KZ_CALLED ? &families->call : &families->referral;
    struct kz_timeline_event *event = reuse_event(families->timelines, application, state);
    struct kz_family_action act = {.time = now, .application = (uint32_t)application};

    if (event != NULL && kz_timelines_next(families->timelines, event) != NULL) {
        *example = event;
        act.kindergarten = event[1].kindergarten;
    } else if (event != NULL) {
        /* The real ledger ends before the family responded to this offer. Delay the simulated
         * response by the time that had already passed without one. */
        act.time += families->timelines->end - event->time;
    }
    if (*example == NULL) return;
    const struct kz_timeline_event *response = kz_timelines_next(families->timelines, *example);
    act.time += response->time - (*example)->time;
    act.index = response->index;
    if (repeat_response(&act, response->type)) push(families, act);
}

void kz_family_model_observe(struct kz_family_model *families, const struct kz_machine *machine)
{
    uint32_t cursor = 0;
    struct kz_machine_change change;

    while (kz_machine_next_change(machine, &cursor, &change)) {
        uint8_t state = change.after.state;
        if (change.after.queue.territory != families->timelines->territory) continue;
        if (change.before.state == state || (state != KZ_CALLED && state != KZ_REFERRED)) continue;
        plan(families, kz_renumbering_to_real(families->numbers, change.application), state,
             kz_machine_time(machine));
    }
}

/* ---- Initialization ---- */

static uint32_t find_administrator(const struct kz_machine *machine)
{
    struct kz_actor_fields actor;
    for (uint32_t slot = 1; kz_machine_actor_at(machine, slot, &actor); slot++)
        if (actor.role == KZ_ADMINISTRATOR && actor.territory == 0) return actor.number;
    return 0;
}

static bool assigns_by_wishes(const struct kz_machine *machine, uint32_t territory)
{
    struct kz_territory_fields fields;
    struct kz_policy_fields policy = {.by_wishes = KZ_SETTING_OFF};
    (void)kz_machine_territory(machine, territory, &fields, &policy);
    return policy.by_wishes == KZ_SETTING_ON;
}

void kz_family_model_join(struct kz_family_model *families, uint64_t application, int64_t now)
{
    struct kz_timeline_event *event = kz_timelines_find(families->timelines, application, 0);

    while (event != NULL && event->state != KZ_REFERRED)
        event = kz_timelines_next(families->timelines, event);
    if (event == NULL || !families->adds_wishes) return;
    push(families, (struct kz_family_action){.time = now,
                                             .application = event->application,
                                             .kindergarten = event->kindergarten,
                                             .kind = KZ_FAMILY_WISHES});
}

void kz_family_model_begin(struct kz_family_model *families, const struct kz_timelines *timelines,
                           const struct kz_renumbering *numbers, const struct kz_machine *machine,
                           bool by_wishes)
{
    struct kz_application_view view;

    *families = (struct kz_family_model){
        .timelines = timelines,
        .numbers = numbers,
        .adds_wishes = by_wishes && !assigns_by_wishes(machine, timelines->territory),
        .actor = find_administrator(machine)};
    for (uint32_t i = 0; i < timelines->count; i++) {
        const struct kz_timeline_event *event = &timelines->events[i];
        struct kz_family_action act = {event->time, event->index, event->application,
                                       event->kindergarten, KZ_FAMILY_LOOKS_FOR_PLACE};
        /* A renewal is the act of a clerk, whose entry the rerun copies. */
        if (event->state == KZ_REFERRED && event->type != KZ_RENEW) push(families, act);
        if (i > 0 && event[-1].application == event->application) continue;
        if (!kz_machine_application(machine, event->application, &view)) continue;
        kz_family_model_join(families, event->application, kz_machine_time(machine));
        if ((view.state == KZ_CALLED || view.state == KZ_REFERRED) &&
            repeat_response(&act, event->type))
            /* The family already had an offer when the simulated period began. Schedule the
             * response that it really gave. */
            push(families, act);
    }
}

/* ---- Performing actions ---- */

/* Writes an entry that claims a place at KINDERGARTEN to OUT_ENTRY. Returns true if the queue rules
 * would accept it. */
static bool can_claim(const struct kz_machine *machine, uint64_t application, uint32_t kindergarten,
                      struct kz_entry *out_entry)
{
    out_entry->type = KZ_CLAIM;
    out_entry->claim = (struct kz_claim_fields){application, kindergarten};
    return kindergarten != 0 && kz_machine_validate(machine, out_entry) == KZ_RESULT_OK;
}

static bool take_turn(const struct kz_machine *machine, const struct kz_application_view *view,
                      uint32_t kindergarten, struct kz_entry *out_entry)
{
    struct kz_places_view places;
    uint64_t cursor = 0;

    if (view->state != KZ_CALLED) return false;
    if (can_claim(machine, view->number, kindergarten, out_entry)) return true;
    for (unsigned i = 0; i < KZ_WISHES_MAX; i++)
        if (can_claim(machine, view->number, view->wishes[i], out_entry)) return true;
    while (kz_machine_next_places(machine, view->queue.territory, &cursor, &places)) {
        if (places.bulletin == view->bulletin && places.birth_year == view->queue.birth_year &&
            places.kind == view->queue.kind && !places.reported)
            return can_claim(machine, view->number, places.kindergarten, out_entry);
    }
    return false;
}

/* Writes an entry to OUT_ENTRY that makes KINDERGARTEN the family's preferred kindergarten. Returns
 * false if the application is not waiting or already has preferences, which are never
 * overwritten. */
static bool make_wish(const struct kz_application_view *view, uint32_t kindergarten,
                      struct kz_entry *out_entry)
{
    out_entry->type = KZ_WISH;
    out_entry->wish = (struct kz_wish_fields){view->number, {kindergarten}};
    return view->state == KZ_WAITING && view->wishes[0] == 0;
}

/* Tries to claim the kindergarten place that the family got in the real ledger. If the claim is
 * possible, writes it to OUT_ENTRY. If not, plans another attempt for the next day and, for a
 * suspended application (KZ_RESTING), writes a request to rejoin the queue to OUT_ENTRY instead.
 * Returns true if the caller must append OUT_ENTRY. */
static bool look_for_place(struct kz_family_model *families, const struct kz_machine *machine,
                           const struct kz_application_view *view, struct kz_family_action act,
                           struct kz_entry *out_entry)
{
    if (view->state == KZ_REFERRED || view->state == KZ_ENROLLED || view->state == KZ_WITHDRAWN)
        return false;
    if (view->state != KZ_CALLED && can_claim(machine, view->number, act.kindergarten, out_entry))
        return true;
    act.time += DAY_MS;
    push(families, act);
    out_entry->type = KZ_READY;
    out_entry->application_only.application = view->number;
    return view->state == KZ_RESTING;
}

bool kz_family_model_act(struct kz_family_model *families, const struct kz_machine *machine,
                         struct kz_entry *out_entry)
{
    struct kz_family_action act = pop(families);
    struct kz_application_view view;
    int64_t now = kz_machine_time(machine);

    *out_entry =
        (struct kz_entry){.time = act.time < now ? now : act.time, .actor = families->actor};
    if (!kz_machine_application(
            machine, kz_renumbering_to_simulated(families->numbers, act.application), &view))
        return false;
    switch (act.kind) {
    case KZ_FAMILY_WISHES: return make_wish(&view, act.kindergarten, out_entry);
    case KZ_FAMILY_CLAIMS: return take_turn(machine, &view, act.kindergarten, out_entry);
    case KZ_FAMILY_LOOKS_FOR_PLACE: return look_for_place(families, machine, &view, act, out_entry);
    case KZ_FAMILY_ENROLS: out_entry->type = KZ_ENROL; break;
    case KZ_FAMILY_DECLINES: out_entry->type = KZ_DECLINE; break;
    }
    out_entry->application_only.application = view.number;
    return view.state == KZ_REFERRED;
}

void kz_family_model_finish(struct kz_family_model *families)
{
    free(families->acts);
}
