/* SPDX-License-Identifier: Apache-2.0 */
/* The authorization of entries (R30), and the lookup of the objects that an entry refers to. The
 * checks follow the order of "Results" in docs/reference/rules.md. The actor's role must allow the
 * type of entry, the objects must exist, and they must be in the actor's scope, which is its own
 * territory or kindergarten. */
#include "statemachine/rules/internal.h"

#include <string.h>

/* Returns the u32 member of ENTRY at OFFSET. */
static uint32_t number_at(const struct kz_entry *entry, uint16_t offset)
{
    uint32_t number;
    memcpy(&number, (const uint8_t *)entry + offset, sizeof number);
    return number;
}

/* Returns true if the families' web portal (an actor with the role `portal`) may submit
 * APPLICATION. It may never set the application's date. From version 2 of the rules on, it may use
 * only the category `general`, because a higher category requires a clerk to check a document. */
static bool portal_may_apply(const struct kz_machine *machine,
                             const struct kz_application_fields *application)
{
    if (application->has_applied_at) return false;
    return machine->rules < 2 || application->category == KZ_GENERAL;
}

/* Returns true if ENTRY creates the first administrator after a new cluster was bootstrapped from
 * an existing ledger (R41). This entry needs no existing actor as its author, because the keys of
 * all earlier administrators may be lost. */
static bool is_bootstrap_administrator(const struct kz_machine *machine,
                                       const struct kz_entry *entry)
{
    const struct kz_actor_fields *fields = &entry->actor_entry;
    return machine->rules >= 4 && machine->is_newly_bootstrapped && entry->actor == 0 &&
           entry->type == KZ_ACTOR && fields->role == KZ_ADMINISTRATOR && fields->territory == 0;
}

/* Returns true if ENTRY is one with which a restore takes a right away (R64). */
static bool is_withdrawal_by_restore(const struct kz_machine *machine, const struct kz_entry *entry)
{
    if (entry->type != KZ_ACTOR) return kz_entry_voids_code(machine, entry);
    return kz_entry_is_by_restore(machine, entry) && entry->actor_entry.role == KZ_ROLE_NONE;
}

/* Returns true if the actor's role allows it to write ENTRY. ACTOR is NULL for an unknown actor. */
static bool role_allows(const struct kz_machine *machine, const struct kz_rule *rule,
                        const struct kz_entry *entry, const struct kz_actor_fields *actor)
{
    if (kz_type_is_clock(entry->type)) return entry->actor == 0;
    if (actor == NULL)
        return is_bootstrap_administrator(machine, entry) ||
               is_withdrawal_by_restore(machine, entry);
    if ((rule->roles >> actor->role & 1) == 0) return false;
    if (entry->type == KZ_ACTOR && machine->rules >= 2) return true;
    if (rule->needs_global_administrator) return actor->territory == 0;
    if (actor->role == KZ_PORTAL && entry->type == KZ_APPLICATION)
        return portal_may_apply(machine, &entry->application);
    return true;
}

/* Returns the ID of the territory that the entry concerns, or 0 if there is none. The first of
 * these that exists is used:
 * 1. The territory of the application that the entry names.
 * 2. The territory that the entry names.
 * 3. The territory of the kindergarten that the entry names. */
static uint32_t scope_of(const struct kz_machine *machine, const struct kz_rule_context *context)
{
    if (context->application != KZ_NO_SLOT)
        return kz_queue_at(machine, kz_application_at(machine, context->application)->queue)
            ->id.territory;
    if (context->territory != KZ_NO_SLOT)
        return kz_territory_at(machine, context->territory)->number;
    if (context->kindergarten == KZ_NO_SLOT) return 0;
    return kz_kindergarten_at(machine, context->kindergarten)->fields.territory;
}

/* Returns true if NUMBER is 0, which means "none", or is the ID of an application. */
static bool is_none_or_application(const struct kz_machine *machine, uint64_t number)
{
    return number == 0 || kz_slot_map_find(machine, number) != KZ_NO_SLOT;
}

/* Looks up the objects that only one entry type names: the partners of a `transfer`, the sibling of
 * a `twin`, and the kindergartens of a `wish`. */
static enum kz_result find_others(const struct kz_machine *machine, const struct kz_entry *entry,
                                  struct kz_rule_context *context)
{
    if (entry->type == KZ_TRANSFER &&
        (!is_none_or_application(machine, entry->transfer.partner) ||
         !is_none_or_application(machine, entry->transfer.second_partner)))
        return KZ_RESULT_UNKNOWN_APPLICATION;
    if (entry->type == KZ_TWIN && entry->twin.twin != 0) {
        context->twin = kz_slot_map_find(machine, entry->twin.twin);
        if (context->twin == KZ_NO_SLOT) return KZ_RESULT_UNKNOWN_APPLICATION;
    }
    for (unsigned i = 0; entry->type == KZ_WISH && i < KZ_WISHES_MAX; i++) {
        uint32_t number = entry->wish.kindergartens[i];
        if (number == 0) continue;
        uint32_t slot = kz_kindergarten_find(machine, number);
        if (slot == KZ_NO_SLOT)
            return KZ_REFUSE(context, KZ_RESULT_UNKNOWN_KINDERGARTEN,
                             KZ_BECAUSE_FOREIGN_KINDERGARTEN, number, scope_of(machine, context));
        context->wishes[context->wish_count++] = slot;
    }
    return KZ_RESULT_OK;
}

/* Looks up the objects that ENTRY refers to, and stores their slots in CONTEXT. If several do not
 * exist, the rules require the refusal to name the one that comes first among the entry's fields.
 * The lookups therefore follow the order of the fields: territory, application, kindergarten. */
static enum kz_result find_named(const struct kz_machine *machine, const struct kz_rule *rule,
                                 const struct kz_entry *entry, struct kz_rule_context *context)
{
    if (rule->territory_offset != 0) {
        uint32_t number = number_at(entry, rule->territory_offset);
        bool may_be_all = entry->type == KZ_ACTOR && number == 0;
        if (!may_be_all) context->territory = kz_territory_find(machine, number);
        if (!may_be_all && context->territory == KZ_NO_SLOT) return KZ_RESULT_UNKNOWN_TERRITORY;
    }
    if (rule->states != 0) {
        context->application = kz_slot_map_find(machine, kz_record_application(entry));
        if (context->application == KZ_NO_SLOT) return KZ_RESULT_UNKNOWN_APPLICATION;
    }
    if (rule->kindergarten_offset != 0) {
        uint32_t number = number_at(entry, rule->kindergarten_offset);
        if (number != 0) context->kindergarten = kz_kindergarten_find(machine, number);
        if (number != 0 && context->kindergarten == KZ_NO_SLOT)
            return KZ_RESULT_UNKNOWN_KINDERGARTEN;
    }
    return find_others(machine, entry, context);
}

/* Returns the slot of the place record that an `enrol` or a `leave` entry concerns, or KZ_NO_SLOT
 * if the application has no such place. */
static uint32_t place_concerned(const struct kz_machine *machine,
                                const struct kz_rule_context *context)
{
    const struct kz_application *application = kz_application_at(machine, context->application);

    if (context->entry->type == KZ_LEAVE)
        return kz_attends(application) ? application->held : KZ_NO_SLOT;
    if (kz_is_in_transfer(application)) return kz_destination_of(machine, context->application);
    return application->state == KZ_REFERRED ? application->held : KZ_NO_SLOT;
}

/* Returns true if the entry concerns ACTOR's own kindergarten. `enrol` and `leave` name no
 * kindergarten, so the one that expects or has the child is compared. If there is none, the
 * function returns true, and a later check refuses the entry as `wrong_state`. */
static bool is_own_kindergarten(const struct kz_machine *machine,
                                const struct kz_actor_fields *actor,
                                const struct kz_rule_context *context)
{
    if (context->application == KZ_NO_SLOT)
        return context->kindergarten != KZ_NO_SLOT &&
               kz_kindergarten_at(machine, context->kindergarten)->number == actor->kindergarten;

    uint32_t place = place_concerned(machine, context);
    return place == KZ_NO_SLOT ||
           kz_place_kindergarten(machine, place)->number == actor->kindergarten;
}

/* Returns true if the administrator of a single territory may assign or remove ROLE. */
static bool is_local_role(uint8_t role)
{
    return role == KZ_CLERK || role == KZ_ROLE_KINDERGARTEN || role == KZ_ROLE_NONE;
}

/* Returns true if ACTOR, the administrator of a single territory, may write this `actor` entry.
 * Such an administrator manages only the clerk and kindergarten accounts of its own territory
 * (R30b). */
static bool may_appoint(const struct kz_machine *machine, const struct kz_actor_fields *actor,
                        const struct kz_rule_context *context)
{
    const struct kz_actor_fields *fields = &context->entry->actor_entry;
    if (fields->territory != actor->territory || !is_local_role(fields->role)) return false;
    if (context->kindergarten != KZ_NO_SLOT) {
        uint32_t territory = kz_kindergarten_at(machine, context->kindergarten)->territory;
        if (territory != context->territory) return false;
    }

    uint32_t slot = kz_actor_find(machine, fields->number);
    if (slot == KZ_NO_SLOT) return true;
    const struct kz_actor_fields *existing = &kz_actor_at(machine, slot)->fields;
    return existing->territory == actor->territory && is_local_role(existing->role);
}

static bool scope_allows(const struct kz_machine *machine, const struct kz_actor_fields *actor,
                         const struct kz_rule_context *context)
{
    if (actor->role == KZ_ROLE_KINDERGARTEN) return is_own_kindergarten(machine, actor, context);
    if (actor->territory == 0) return true;
    if (context->entry->type == KZ_ACTOR) return may_appoint(machine, actor, context);
    return actor->territory == scope_of(machine, context);
}

/* Returns false if the entry is a backdated application and its territory no longer accepts
 * backdating (R14). Applications are backdated when an older waiting list (the "register") is
 * imported. The setting `register_closed` marks the end of that import. */
static bool register_allows(const struct kz_machine *machine, const struct kz_rule_context *context)
{
    if (context->entry->type != KZ_APPLICATION || !context->entry->application.has_applied_at)
        return true;
    return !kz_territory_at(machine, context->territory)->policy.register_closed;
}

static struct kz_rule_context empty_context(const struct kz_entry *entry)
{
    return (struct kz_rule_context){.entry = entry,
                                    .territory = KZ_NO_SLOT,
                                    .kindergarten = KZ_NO_SLOT,
                                    .application = KZ_NO_SLOT,
                                    .twin = KZ_NO_SLOT};
}

uint32_t kz_entry_scope(const struct kz_machine *machine, const struct kz_rule *rule,
                        const struct kz_entry *entry)
{
    struct kz_rule_context context = empty_context(entry);

    if (find_named(machine, rule, entry, &context) != KZ_RESULT_OK) return 0;
    return scope_of(machine, &context);
}

bool kz_entry_is_covered(const struct kz_machine *machine, const struct kz_rule *rule,
                         const struct kz_entry *entry)
{
    struct kz_rule_context context = empty_context(entry);
    uint32_t slot = kz_actor_find(machine, entry->actor);

    if (slot == KZ_NO_SLOT) return machine->actors.count == 0;
    const struct kz_actor_fields *actor = &kz_actor_at(machine, slot)->fields;
    if (!role_allows(machine, rule, entry, actor)) return false;
    if (find_named(machine, rule, entry, &context) != KZ_RESULT_OK) return false;
    if (actor->role != KZ_ROLE_KINDERGARTEN || context.application == KZ_NO_SLOT)
        return scope_allows(machine, actor, &context);
    uint32_t own = kz_kindergarten_find(machine, actor->kindergarten);
    return kz_kindergarten_at(machine, own)->fields.territory == scope_of(machine, &context);
}

/* Refuses an entry that ACTOR may not write. ACTOR is NULL for an unknown actor. */
static enum kz_result refuse_actor(const struct kz_actor_fields *actor,
                                   struct kz_rule_context *context)
{
    if (actor == NULL) return KZ_RESULT_NOT_ALLOWED;
    if (actor->kindergarten != 0)
        return KZ_REFUSE(context, KZ_RESULT_NOT_ALLOWED, KZ_BECAUSE_ROLE_IN_KINDERGARTEN,
                         actor->role, actor->kindergarten);
    enum kz_because because =
        actor->territory != 0 ? KZ_BECAUSE_ROLE_IN_TERRITORY : KZ_BECAUSE_ROLE;
    return KZ_REFUSE(context, KZ_RESULT_NOT_ALLOWED, because, actor->role, actor->territory);
}

enum kz_result kz_entry_authorize(const struct kz_machine *machine, const struct kz_rule *rule,
                                  const struct kz_entry *entry, struct kz_rule_context *out_context)
{
    bool anyone = machine->actors.count == 0;
    const struct kz_actor_fields *actor = NULL;

    *out_context = empty_context(entry);
    if (!anyone) {
        uint32_t slot = kz_actor_find(machine, entry->actor);
        if (slot != KZ_NO_SLOT) actor = &kz_actor_at(machine, slot)->fields;
        if (!role_allows(machine, rule, entry, actor)) return refuse_actor(actor, out_context);
    }
    enum kz_result unknown = find_named(machine, rule, entry, out_context);
    if (unknown != KZ_RESULT_OK) return unknown;

    if (actor != NULL && !scope_allows(machine, actor, out_context))
        return refuse_actor(actor, out_context);
    if (!register_allows(machine, out_context))
        return KZ_REFUSE(out_context, KZ_RESULT_NOT_ALLOWED, KZ_BECAUSE_REGISTER_CLOSED,
                         entry->application.territory);
    return KZ_RESULT_OK;
}
