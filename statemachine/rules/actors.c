/* SPDX-License-Identifier: Apache-2.0 */
/* The `actor` entry, which defines a client identity with its role and key (R30a), and the lookup
 * of actors by ID or by key. */
#include "statemachine/base/bytes.h"
#include "statemachine/rules/internal.h"

#include <string.h>

struct kz_rank_key kz_actor_key(const struct kz_machine *machine, uint32_t slot)
{
    const struct kz_actor_fields *actor = &kz_actor_at(machine, slot)->fields;
    return (struct kz_rank_key){(int64_t)kz_get_u64(actor->key_hash), actor->number, slot};
}

/* Returns true if some actor, other than the one with the ID EXCEPT, is an administrator of all
 * territories. */
static bool has_administrator(const struct kz_machine *machine, uint32_t except)
{
    for (uint32_t slot = 0; slot < machine->actors.used; slot++) {
        const struct kz_actor_fields *actor = &kz_actor_at(machine, slot)->fields;
        if (actor->number != except && actor->role == KZ_ADMINISTRATOR && actor->territory == 0)
            return true;
    }
    return false;
}

enum kz_result kz_validate_actor(const struct kz_machine *machine, struct kz_rule_context *context)
{
    const struct kz_actor_fields *fields = &context->entry->actor_entry;
    bool needs_kindergarten = fields->role == KZ_ROLE_KINDERGARTEN;
    bool is_first = machine->actors.count == 0;
    bool is_for_all = fields->role == KZ_ADMINISTRATOR && fields->territory == 0;

    if (needs_kindergarten != (fields->kindergarten != 0))
        return KZ_REFUSE(context, KZ_RESULT_INVALID, KZ_BECAUSE_KINDERGARTEN_FIELD);
    if (is_first && !is_for_all)
        return KZ_REFUSE(context, KZ_RESULT_INVALID, KZ_BECAUSE_FIRST_ACTOR);
    if (machine->rules >= 2 && !is_for_all && !has_administrator(machine, fields->number))
        return KZ_REFUSE(context, KZ_RESULT_INVALID, KZ_BECAUSE_LAST_ADMINISTRATOR, fields->number);
    return KZ_RESULT_OK;
}

void kz_execute_actor(struct kz_machine *machine, const struct kz_rule_context *context)
{
    const struct kz_actor_fields *fields = &context->entry->actor_entry;
    uint32_t slot = kz_actor_find(machine, fields->number);
    if (slot == KZ_NO_SLOT) {
        slot = kz_table_add(&machine->actors);
        kz_index_add(&machine->actor_index, kz_lookup_hash(machine, fields->number), slot);
    } else {
        kz_ranked_remove(machine->ranks, &machine->key_order, kz_actor_key(machine, slot));
    }
    struct kz_actor *actor = kz_actor_at(machine, slot);
    kz_digest_touch(machine, KZ_OBJECT_ACTOR, slot, &actor->marks);
    actor->fields = *fields;
    kz_ranked_insert(machine->ranks, &machine->key_order, kz_actor_key(machine, slot));
}

bool kz_machine_has_actors(const struct kz_machine *machine)
{
    return machine->actors.count > 0;
}

bool kz_machine_actor_at(const struct kz_machine *machine, uint32_t ordinal,
                         struct kz_actor_fields *out_actor)
{
    if (ordinal == 0 || ordinal > machine->actors.used) return false;

    *out_actor = kz_actor_at(machine, ordinal - 1)->fields;
    return true;
}

bool kz_machine_next_actor_of_key(const struct kz_machine *machine,
                                  const uint8_t key_hash[static KZ_HASH_SIZE], uint32_t after,
                                  struct kz_actor_fields *out_actor)
{
    const struct kz_ranked *order = &machine->key_order;
    const struct kz_rank_key from = {(int64_t)kz_get_u64(key_hash), after, 0};

    for (uint32_t rank = kz_ranked_rank(machine->ranks, order, from); rank < order->count; rank++) {
        struct kz_rank_key key = kz_ranked_at(machine->ranks, order, rank);
        const struct kz_actor_fields *actor = &kz_actor_at(machine, key.slot)->fields;
        if (key.applied_at != from.applied_at) break;
        if (actor->number <= after || memcmp(actor->key_hash, key_hash, KZ_HASH_SIZE) != 0)
            continue;
        *out_actor = *actor;
        return true;
    }
    return false;
}

uint32_t kz_machine_portal_actor(const struct kz_machine *machine,
                                 const uint8_t key_hash[static KZ_HASH_SIZE], int64_t territory)
{
    struct kz_actor_fields actor = {.number = 0};

    while (kz_machine_next_actor_of_key(machine, key_hash, actor.number, &actor))
        if (actor.role == KZ_PORTAL &&
            (territory == 0 || actor.territory == 0 || actor.territory == territory))
            return actor.number;
    return 0;
}

bool kz_machine_actor(const struct kz_machine *machine, uint32_t number,
                      struct kz_actor_fields *out_actor)
{
    uint32_t slot = kz_actor_find(machine, number);
    return slot != KZ_NO_SLOT && kz_machine_actor_at(machine, slot + 1, out_actor);
}

enum kz_author kz_machine_author(const struct kz_machine *machine, const struct kz_entry *entry)
{
    static const enum kz_author authors[KZ_ROLE_END] = {
        [KZ_ADMINISTRATOR] = KZ_AUTHOR_DEPARTMENT,
        [KZ_CLERK] = KZ_AUTHOR_DEPARTMENT,
        [KZ_ROLE_KINDERGARTEN] = KZ_AUTHOR_KINDERGARTEN,
        [KZ_PORTAL] = KZ_AUTHOR_FAMILY, /* The leader demands the family's code from a portal. */
    };
    if (kz_type_is_clock(entry->type)) return KZ_AUTHOR_RULES;
    if (kz_entry_voids_code(machine, entry)) return KZ_AUTHOR_RESTORE;

    uint32_t slot = kz_actor_find(machine, entry->actor);
    return slot == KZ_NO_SLOT ? KZ_AUTHOR_UNKNOWN
                              : authors[kz_actor_at(machine, slot)->fields.role];
}
