/* SPDX-License-Identifier: Apache-2.0 */
/* Applies an intention to copies of its applications, and then lets the rules' own functions choose
 * among the open places.
 *
 * While no grant is due, no waiting application wants an open place of the queue (R25b). The
 * children of the intention are then the only candidates, so their referrals are certain.
 * tests/statemachine/rules/test_outlook.c compares each claim with what the rules then do. */
#include "statemachine/rules/outlook.h"

#include "statemachine/rules/internal.h"

/* An application as it is after its entries. */
struct outlook_child {
    uint32_t slot;
    struct kz_application application;
    struct kz_preferences wishes; /* A kindergarten without a place record is KZ_NO_SLOT. */
    struct kz_child_outlook outlook;
};

struct outlook_trial {
    const struct kz_machine *machine;
    const struct kz_intention *intention;
    const struct kz_queue *queue;
    struct outlook_child children[KZ_SIBLINGS_MAX];
    unsigned count;
    /* True if other families may be referred at once too, because grants are due or held bulletins
     * end. No referral is certain then, and the places in priority can be taken as well. */
    bool is_contested;
};

/* ---- The entries ---- */

bool kz_outlook_applies(enum kz_entry_type type, uint8_t state)
{
    if (type == KZ_DECLINE) return state == KZ_REFERRED;
    return state == KZ_RESTING || (type == KZ_WISH && state == KZ_WAITING);
}

static void try_decline(const struct kz_machine *machine, struct outlook_child *child)
{
    struct kz_application *application = &child->application;
    bool by_grant = (application->flags & KZ_FLAG_BY_GRANT) != 0;

    child->wishes = kz_preferences_without(child->wishes, application->held);
    if (by_grant && application->unused < KZ_UNUSED_MAX) application->unused++;
    application->state = by_grant ? kz_state_after_unused(machine, application) : KZ_WAITING;
    application->last_day = 0;
}

static struct outlook_child try_entries(const struct outlook_trial *trial, uint32_t slot)
{
    const struct kz_machine *machine = trial->machine;
    const struct kz_intention *intention = trial->intention;
    struct outlook_child child = {slot, *kz_application_at(machine, slot),
                                  .wishes = *kz_preferences_of(machine, slot)};

    if (intention->type == KZ_DECLINE) try_decline(machine, &child);
    if (intention->has_list) child.wishes.count = 0;
    for (unsigned i = 0; intention->has_list && i < KZ_WISHES_MAX && intention->wishes[i] != 0; i++)
        child.wishes.places[child.wishes.count++] = kz_place_find(
            machine, kz_kindergarten_find(machine, intention->wishes[i]), child.application.queue);
    if (intention->type == KZ_READY ||
        (intention->has_list && kz_wish_ends_rest(&child.application, child.wishes.count))) {
        child.application.state = KZ_WAITING;
        child.application.unused = 0;
    }
    return child;
}

/* Returns true if held bulletins end, because nobody has to claim any more (R58). */
static bool opens_held(const struct outlook_trial *trial)
{
    const struct kz_machine *machine = trial->machine;
    const struct kz_ranked *bulletins = &trial->queue->bulletins;
    uint32_t without_wishes = kz_waiting_count(trial->queue);

    /* If any bulletin is in priority, the oldest one is. */
    if (bulletins->count == 0 ||
        kz_bulletin_at(machine, kz_slot_at(machine, bulletins, 0))->stage != KZ_PRIORITY)
        return false;
    for (unsigned set = 0; set < KZ_WAITING_SETS; set++)
        without_wishes -= trial->queue->wishing[set].count;
    for (const struct outlook_child *child = trial->children;
         child < trial->children + trial->count; child++) {
        without_wishes -= kz_application_at(machine, child->slot)->state == KZ_WAITING &&
                          kz_preferences_of(machine, child->slot)->count == 0;
        without_wishes += child->application.state == KZ_WAITING && child->wishes.count == 0;
    }
    return without_wishes == 0 && !kz_queue_has_grants(machine, trial->queue);
}

/* ---- Twins ---- */

static const struct outlook_child *find_child(const struct outlook_trial *trial, uint32_t slot)
{
    for (unsigned i = 0; i < trial->count; i++)
        if (trial->children[i].slot == slot) return &trial->children[i];
    return NULL;
}

static struct kz_twin_standing standing_of(const struct outlook_trial *trial, uint32_t slot)
{
    const struct outlook_child *child = find_child(trial, slot);

    if (child == NULL) return kz_preferences_standing(trial->machine, slot);
    return (struct kz_twin_standing){
        .is_waiting = child->application.state == KZ_WAITING,
        .referral = child->application.state == KZ_REFERRED ? child->application.held + 1 : 0,
    };
}

static uint32_t place_of(struct kz_twin_standing twin)
{
    if (twin.referral != 0) return twin.referral;
    return twin.destination != 0 ? twin.destination : twin.attends;
}

/* Returns true if the twin at SLOT has a kindergarten that the caller may not know. */
static bool is_hidden(const struct outlook_trial *trial, uint32_t slot)
{
    const struct kz_application *twin = kz_application_at(trial->machine, slot);

    for (unsigned i = 0; i < trial->intention->count; i++)
        if (trial->intention->applications[i] == twin->number) return false;
    return kz_is_in(twin, KZ_IN(KZ_REFERRED) | KZ_IN(KZ_ENROLLED));
}

static bool is_undecided(const struct outlook_child *child)
{
    return child != NULL && child->application.state != KZ_REFERRED &&
           child->outlook.kindergartens[0] != 0;
}

static enum kz_togetherness find_togetherness(const struct outlook_trial *trial)
{
    const struct outlook_child *own = &trial->children[0];
    uint32_t slots[KZ_TWINS_MAX];
    unsigned count = kz_preferences_twins(trial->machine, own->slot, slots);
    uint32_t place = place_of(standing_of(trial, own->slot));
    enum kz_togetherness found = KZ_TWINS_UNPLACED;

    for (unsigned i = 0; i < count; i++) {
        const struct kz_application *twin = kz_application_at(trial->machine, slots[i]);
        if (kz_is_in(twin, KZ_IN_ENDED) && !kz_attends(twin)) continue;
        if (trial->is_contested || (kz_attends(twin) && trial->queue->is_transferring) ||
            is_undecided(own) || is_undecided(find_child(trial, slots[i])) ||
            (is_hidden(trial, slots[i]) && own->outlook.kindergartens[0] != 0))
            return KZ_TWINS_UNCERTAIN;
        if (place_of(standing_of(trial, slots[i])) != place)
            found = KZ_TWINS_APART;
        else if (place != 0 && found != KZ_TWINS_APART)
            found = KZ_TWINS_TOGETHER;
    }
    return found;
}

/* ---- Referrals ---- */

/* Returns the open places of the place record at SLOT that no child has taken yet. */
static uint64_t count_free(const struct outlook_trial *trial, uint32_t slot)
{
    if (slot == KZ_NO_SLOT) return 0;
    const struct kz_place *place = kz_place_at(trial->machine, slot);
    uint64_t count = place->open;

    if (trial->is_contested) count += kz_place_free(trial->machine, place, KZ_PRIORITY);
    for (unsigned i = 0; i < trial->count; i++) {
        const struct kz_application *other = &trial->children[i].application;
        count -= other->state == KZ_REFERRED && other->held == slot;
    }
    return count;
}

static void refer(struct outlook_trial *trial, struct outlook_child *child)
{
    const struct kz_machine *machine = trial->machine;
    const struct kz_preferences *list = &child->wishes;
    struct kz_wish_choice wishes[KZ_WISHES_MAX];
    struct kz_twin_standing twins[KZ_TWINS_MAX];
    uint32_t slots[KZ_TWINS_MAX];
    unsigned twin_count = kz_preferences_twins(machine, child->slot, slots);
    unsigned count = 0;
    bool is_contested = trial->is_contested;
    bool is_secret = false;

    for (unsigned i = 0; i < list->count; i++) {
        uint64_t free = count_free(trial, list->places[i]);
        if (free == 0) continue;
        const struct kz_place *place = kz_place_at(machine, list->places[i]);
        child->outlook.kindergartens[count] =
            kz_kindergarten_at(machine, place->kindergarten)->number;
        wishes[count++] = (struct kz_wish_choice){list->places[i] + 1, free};
    }
    for (unsigned i = 0; i < twin_count; i++) {
        twins[i] = standing_of(trial, slots[i]);
        is_secret |= is_hidden(trial, slots[i]);
        is_contested |= is_undecided(find_child(trial, slots[i]));
    }
    if (count == 0 || is_contested || (is_secret && count > 1)) return;

    unsigned chosen = kz_calling_choose(machine->rules, wishes, count, twins, twin_count);
    KZ_ASSERT(chosen < count);
    child->application.state = KZ_REFERRED;
    child->application.held = wishes[chosen].kindergarten - 1;
    child->outlook = (struct kz_child_outlook){
        .kindergartens = {child->outlook.kindergartens[chosen]},
    };
}

/* Returns true if A is called before B (R7). After a twin's grant, both ARE_OWED a call (R25). */
static bool precedes(const struct outlook_trial *trial, const struct kz_application *a,
                     const struct kz_application *b, bool are_owed)
{
    const struct kz_policy_fields *policy = &kz_queue_territory(trial->machine, a->queue)->policy;

    if (!are_owed && kz_queue_set(a) != kz_queue_set(b))
        return kz_calling_precedes(trial->queue->cycle, (uint32_t)policy->first_priority,
                                   kz_queue_set(a), kz_queue_set(b));
    return a->applied_at != b->applied_at ? a->applied_at < b->applied_at : a->number < b->number;
}

static void refer_in_turn(struct outlook_trial *trial)
{
    bool has_had_turn[KZ_SIBLINGS_MAX] = {};
    bool are_owed = false;

    for (unsigned turn = 0; turn < trial->count; turn++) {
        struct outlook_child *next = NULL;
        for (unsigned i = 0; i < trial->count; i++) {
            struct outlook_child *child = &trial->children[i];
            if (has_had_turn[i] || child->application.state != KZ_WAITING) continue;
            if (next == NULL || precedes(trial, &child->application, &next->application, are_owed))
                next = child;
        }
        if (next == NULL) return;
        has_had_turn[next - trial->children] = true;
        refer(trial, next);
        are_owed |=
            next->application.state == KZ_REFERRED && kz_queue_set(&next->application) != KZ_OWED;
    }
}

/* ---- Calls ---- */

/* Returns the number of calls that the queue's known places will cause. */
static uint64_t count_coming(const struct outlook_trial *trial)
{
    const struct kz_machine *machine = trial->machine;
    const struct kz_ranked *places = &kz_territory_at(machine, trial->queue->territory)->places;
    const struct kz_application *own = kz_application_at(machine, trial->children[0].slot);
    uint64_t count = trial->queue->calls_due;

    for (uint32_t rank = 0; rank < places->count; rank++) {
        const struct kz_place *place = kz_place_at(machine, kz_slot_at(machine, places, rank));
        if (place->queue == own->queue)
            count += place->reported + kz_place_free(machine, place, KZ_PUBLISHED);
    }
    if (own->state == KZ_REFERRED) count += kz_place_kindergarten(machine, own->held)->fields.open;
    return count;
}

/* Returns how many applications are certainly called before APPLICATION, which is at SLOT. When
 * places go by wishes, every application with wishes may be skipped (R25c). The rival category does
 * not count, because the calls that are owed to twins can save the turns between (R7, R35). */
static uint32_t count_ahead(const struct outlook_trial *trial,
                            const struct kz_application *application, uint32_t slot)
{
    const struct kz_machine *machine = trial->machine;
    const struct kz_queue *queue = trial->queue;
    bool by_wishes = kz_queue_is_by_wishes(machine, queue);
    struct kz_rank_key key = kz_queue_key(application, slot);
    unsigned own = kz_queue_set(application);
    uint32_t count = kz_ranked_rank(machine->ranks, &queue->waiting[own], key);

    if (by_wishes) count -= kz_ranked_rank(machine->ranks, &queue->wishing[own], key);
    for (unsigned step = 0, set; (set = kz_calling_set_at(0, 1, step)) != own; step++) {
        if (set == kz_calling_rival(own)) continue;
        count += queue->waiting[set].count - (by_wishes ? queue->wishing[set].count : 0);
    }
    return count;
}

/* Returns true if APPLICATION is on a rest that the next morning does not end (R51). */
static bool keeps_resting(const struct outlook_trial *trial,
                          const struct kz_application *application)
{
    int32_t last_morning = kz_queue_territory(trial->machine, application->queue)->last_morning;
    return application->state == KZ_RESTING &&
           (application->last_day == 0 || application->last_day > last_morning + 1);
}

/* Returns true if one of the COMING grants can go to the application at SLOT in its own turn. One
 * that is called, referred or paused may be waiting again by then (R23). */
static bool may_get_grant(const struct outlook_trial *trial, uint32_t slot, uint64_t coming)
{
    const struct kz_machine *machine = trial->machine;
    const struct outlook_child *child = find_child(trial, slot);
    const struct kz_application *application =
        child != NULL ? &child->application : kz_application_at(machine, slot);
    const struct kz_preferences *wishes =
        child != NULL ? &child->wishes : kz_preferences_of(machine, slot);

    if (kz_is_in(application, KZ_IN_ENDED) || keeps_resting(trial, application)) return false;
    if (kz_queue_is_by_wishes(machine, trial->queue) && wishes->count > 0) return true;
    return count_ahead(trial, application, slot) < coming;
}

static bool may_be_called(const struct outlook_trial *trial, const struct outlook_child *child,
                          uint64_t coming)
{
    uint32_t twins[KZ_TWINS_MAX];
    unsigned count = kz_preferences_twins(trial->machine, child->slot, twins);

    if (coming == 0 || keeps_resting(trial, &child->application) ||
        (kz_queue_is_by_wishes(trial->machine, trial->queue) && child->wishes.count > 0))
        return false;
    /* After a twin's grant, the child is owed the next call (R25). */
    for (unsigned i = 0; i < count; i++)
        if (may_get_grant(trial, twins[i], coming)) return true;
    return may_get_grant(trial, child->slot, coming);
}

/* ---- The query ---- */

bool kz_machine_outlook(const struct kz_machine *machine, const struct kz_intention *intention,
                        struct kz_outlook *out_outlook)
{
    struct outlook_trial trial = {.machine = machine, .intention = intention};

    KZ_ASSERT(intention->count >= 1 && intention->count <= KZ_SIBLINGS_MAX);
    for (unsigned i = 0; i < (intention->type == KZ_DECLINE ? 1 : intention->count); i++) {
        uint32_t slot = kz_slot_map_find(machine, intention->applications[i]);
        if (kz_outlook_applies(intention->type, kz_application_at(machine, slot)->state))
            trial.children[trial.count++] = try_entries(&trial, slot);
        if (trial.count == 0) return false;
    }
    trial.queue = kz_queue_at(machine, trial.children[0].application.queue);
    if (kz_queue_is_by_wishes(machine, trial.queue)) {
        trial.is_contested = trial.queue->is_calling || opens_held(&trial);
        refer_in_turn(&trial);
    }

    uint64_t coming = count_coming(&trial);
    *out_outlook = (struct kz_outlook){.count = trial.count, .twins = find_togetherness(&trial)};
    for (unsigned i = 0; i < trial.count; i++) {
        struct outlook_child *child = &trial.children[i];
        child->outlook.application = child->application.number;
        child->outlook.state = child->application.state;
        child->outlook.unused = child->application.unused;
        child->outlook.may_be_called = may_be_called(&trial, child, coming);
        out_outlook->children[i] = child->outlook;
    }
    return true;
}
