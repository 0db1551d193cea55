/* SPDX-License-Identifier: Apache-2.0 */
/* R30: who may write what, and what an entry names. The refusals come in the order of
 * docs/reference/rules.md's "Results": by role; unknown; by scope. */
#include "statemachine/rules/internal.h"

#include <string.h>

/* Returns: the number that ENTRY has at OFFSET. */
static uint32_t number_at(const struct kz_entry *entry, uint16_t offset)
{
    uint32_t number;
    memcpy(&number, (const uint8_t *)entry + offset, sizeof number);
    return number;
}

/* A privilege counts once a clerk has seen the paper, so a portal applies for `general` alone. In
 * version 1 it chose. */
static bool portal_may_apply(const struct kz_machine *machine,
                             const struct kz_application_fields *application)
{
    if (application->has_applied_at) return false;
    return machine->rules < 2 || application->category == KZ_GENERAL;
}

/* R41: whoever founds a cluster anew makes its first administrator, as nobody is left who could. */
static bool is_founder(const struct kz_machine *machine, const struct kz_entry *entry)
{
    const struct kz_actor_fields *fields = &entry->actor_entry;
    return machine->rules >= 4 && machine->is_founded_anew && entry->actor == 0 &&
           entry->type == KZ_ACTOR && fields->role == KZ_ADMINISTRATOR && fields->territory == 0;
}

/* Whether the actor's role may write entries of this type. */
static bool role_allows(const struct kz_machine *machine, const struct kz_rule *rule,
                        const struct kz_entry *entry, const struct kz_actor_fields *actor)
{
    if (kz_type_is_clock(entry->type)) return entry->actor == 0;
    if (actor == NULL) return is_founder(machine, entry);
    if ((rule->roles >> actor->role & 1) == 0) return false;
    if (entry->type == KZ_ACTOR && machine->rules >= 2) return true;
    if (rule->everywhere) return actor->territory == 0;
    if (actor->role == KZ_PORTAL && entry->type == KZ_APPLICATION)
        return portal_may_apply(machine, &entry->application);
    return true;
}

/* What a `twin` and a `wish` name behind the application. */
static enum kz_result find_planned(const struct kz_machine *machine, const struct kz_entry *entry,
                                   struct kz_case *it)
{
    if (entry->type == KZ_TWIN && entry->twin.twin != 0) {
        it->twin = kz_number_find(machine, entry->twin.twin);
        if (it->twin == KZ_NO_SLOT) return KZ_RESULT_UNKNOWN_APPLICATION;
    }
    for (unsigned i = 0; entry->type == KZ_WISH && i < KZ_WISHES_MAX; i++) {
        uint32_t number = entry->wish.kindergartens[i];
        if (number == 0) continue;
        uint32_t slot = kz_kindergarten_find(machine, number);
        if (slot == KZ_NO_SLOT) return KZ_RESULT_UNKNOWN_KINDERGARTEN;
        it->wishes[it->wish_count++] = slot;
    }
    return KZ_RESULT_OK;
}

/* An application comes before a kindergarten in the one entry that names both (claim), a territory
 * before a kindergarten (actor). */
static enum kz_result find_named(const struct kz_machine *machine, const struct kz_rule *rule,
                                 const struct kz_entry *entry, struct kz_case *it)
{
    if (rule->territory != 0) {
        uint32_t number = number_at(entry, rule->territory);
        bool may_be_all = entry->type == KZ_ACTOR && number == 0;
        if (!may_be_all) it->territory = kz_territory_find(machine, number);
        if (!may_be_all && it->territory == KZ_NO_SLOT) return KZ_RESULT_UNKNOWN_TERRITORY;
    }
    if (rule->states != 0) {
        it->application = kz_number_find(machine, kz_record_application(entry));
        if (it->application == KZ_NO_SLOT) return KZ_RESULT_UNKNOWN_APPLICATION;
    }
    if (rule->kindergarten != 0) {
        uint32_t number = number_at(entry, rule->kindergarten);
        if (number != 0) it->kindergarten = kz_kindergarten_find(machine, number);
        if (number != 0 && it->kindergarten == KZ_NO_SLOT) return KZ_RESULT_UNKNOWN_KINDERGARTEN;
    }
    return find_planned(machine, entry, it);
}

/* The one territory that scope looks at: the application's, else the entry's, else the
 * kindergarten's. Returns: its number; 0 for none. */
static uint32_t scope_of(const struct kz_machine *machine, const struct kz_case *it)
{
    if (it->application != KZ_NO_SLOT)
        return kz_queue_at(machine, kz_application_at(machine, it->application)->queue)
            ->id.territory;
    if (it->territory != KZ_NO_SLOT) return kz_territory_at(machine, it->territory)->number;
    if (it->kindergarten == KZ_NO_SLOT) return 0;
    return kz_kindergarten_at(machine, it->kindergarten)->fields.territory;
}

/* Whether a kindergarten asks about itself. An `enrol` of a child that is not referred passes here:
 * it is refused later, as `wrong_state`. */
static bool is_its_own(const struct kz_machine *machine, const struct kz_actor_fields *actor,
                       const struct kz_case *it)
{
    if (it->entry->type != KZ_ENROL) return it->entry->places.kindergarten == actor->kindergarten;

    const struct kz_application *application = kz_application_at(machine, it->application);
    if (application->state != KZ_REFERRED) return true;
    return kz_place_kindergarten(machine, application->held)->number == actor->kindergarten;
}

/* Whether an administrator of one territory may give and take this role. */
static bool is_local_role(uint8_t role)
{
    return role == KZ_CLERK || role == KZ_ROLE_KINDERGARTEN || role == KZ_ROLE_NONE;
}

/* An administrator of one territory writes the `actor` entries for the devices of its own town. */
static bool may_appoint(const struct kz_machine *machine, const struct kz_actor_fields *actor,
                        const struct kz_case *it)
{
    const struct kz_actor_fields *fields = &it->entry->actor_entry;
    if (fields->territory != actor->territory || !is_local_role(fields->role)) return false;
    if (it->kindergarten != KZ_NO_SLOT) {
        uint32_t territory = kz_kindergarten_at(machine, it->kindergarten)->territory;
        if (territory != it->territory) return false;
    }

    uint32_t slot = kz_actor_find(machine, fields->number);
    if (slot == KZ_NO_SLOT) return true;
    const struct kz_actor_fields *present = &kz_actor_at(machine, slot)->fields;
    return present->territory == actor->territory && is_local_role(present->role);
}

static bool scope_allows(const struct kz_machine *machine, const struct kz_actor_fields *actor,
                         const struct kz_case *it)
{
    if (actor->role == KZ_ROLE_KINDERGARTEN) return is_its_own(machine, actor, it);
    if (actor->territory == 0) return true;
    if (it->entry->type == KZ_ACTOR) return may_appoint(machine, actor, it);
    return actor->territory == scope_of(machine, it);
}

/* R14: whether an older register may still be imported. */
static bool register_allows(const struct kz_machine *machine, const struct kz_case *it)
{
    if (it->entry->type != KZ_APPLICATION || !it->entry->application.has_applied_at) return true;
    return !kz_territory_at(machine, it->territory)->policy.register_closed;
}

enum kz_result kz_permission_judge(const struct kz_machine *machine, const struct kz_rule *rule,
                                   const struct kz_entry *entry, struct kz_case *out_case)
{
    struct kz_case it = {.entry = entry,
                         .territory = KZ_NO_SLOT,
                         .kindergarten = KZ_NO_SLOT,
                         .application = KZ_NO_SLOT,
                         .twin = KZ_NO_SLOT};
    bool anyone = machine->actors.count == 0;
    const struct kz_actor_fields *actor = NULL;

    if (!anyone) {
        uint32_t slot = kz_actor_find(machine, entry->actor);
        if (slot != KZ_NO_SLOT) actor = &kz_actor_at(machine, slot)->fields;
        if (!role_allows(machine, rule, entry, actor)) return KZ_RESULT_NOT_ALLOWED;
    }
    enum kz_result unknown = find_named(machine, rule, entry, &it);
    if (unknown != KZ_RESULT_OK) return unknown;

    if (actor != NULL && !scope_allows(machine, actor, &it)) return KZ_RESULT_NOT_ALLOWED;
    if (!register_allows(machine, &it)) return KZ_RESULT_NOT_ALLOWED;

    *out_case = it;
    return KZ_RESULT_OK;
}
