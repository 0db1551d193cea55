/* SPDX-License-Identifier: Apache-2.0 */
/* The tenures of keys, linked by actor number. */
#include "client/replay/favour/tenures.h"

#include "statemachine/base/xxh3_hash.h"

const struct kz_tenure *kz_tenures_get(const struct kz_tenures *tenures, uint32_t ordinal)
{
    static const struct kz_tenure none = {.is_initial = true};
    return ordinal == 0 ? &none : &tenures->list.items[ordinal - 1];
}

bool kz_tenures_serves_families(const struct kz_tenures *tenures, uint32_t ordinal)
{
    const struct kz_tenure *tenure = kz_tenures_get(tenures, ordinal);
    return tenure->role == KZ_PORTAL &&
           (tenure->is_initial || !kz_tenures_get(tenures, tenure->author)->was_staff);
}

/* Returns the author that has KEY_HASH. A new key gets the ordinal of the next tenure. */
static uint32_t author_of(struct kz_tenures *tenures, const uint8_t key_hash[static KZ_HASH_SIZE])
{
    for (uint32_t probe = (uint32_t)kz_checksum(key_hash, KZ_HASH_SIZE) | 1;; probe += 2) {
        uint32_t author = kz_application_map_get(&tenures->by_key, probe);
        if (author == 0) {
            kz_application_map_set(&tenures->by_key, probe, tenures->list.count + 1);
            return tenures->list.count + 1;
        }
        if (memcmp(kz_tenures_get(tenures, author)->key_hash, key_hash, KZ_HASH_SIZE) == 0)
            return author;
    }
}

/* Returns true if NEXT gives its number back to an earlier key, and marks the tenures between. */
static bool mark_borrowed(struct kz_tenure *tenures, const struct kz_tenure *next)
{
    uint32_t own = next->older;
    while (own != 0 && (tenures[own - 1].author != next->author || tenures[own - 1].is_borrowed))
        own = tenures[own - 1].older;
    if (own == 0) return false;
    for (uint32_t other = next->older; other != own; other = tenures[other - 1].older)
        tenures[other - 1].is_borrowed = true;
    return true;
}

void kz_tenures_take(struct kz_tenures *tenures, const struct kz_entry *entry, uint32_t index,
                     bool is_setup)
{
    const struct kz_actor_fields *actor = &entry->actor_entry;
    struct kz_tenure next = {.began_at = entry->time,
                             .first_index = index,
                             .author = author_of(tenures, actor->key_hash),
                             .older = kz_application_map_get(&tenures->by_number, actor->number),
                             .role = actor->role};
    memcpy(next.key_hash, actor->key_hash, KZ_HASH_SIZE);
    next.is_initial = is_setup && next.older == 0;
    if (next.older != 0) {
        struct kz_tenure *last = &tenures->list.items[next.older - 1];
        if (last->author == next.author && last->role == next.role) return;
        last->end_index = index;
        next.is_replacement = !mark_borrowed(tenures->list.items, &next);
    }
    KZ_ARRAY_PUSH(tenures->list, next);
    tenures->list.items[next.author - 1].was_staff |=
        next.role == KZ_ADMINISTRATOR || next.role == KZ_CLERK || next.role == KZ_ROLE_KINDERGARTEN;
    kz_application_map_set(&tenures->by_number, actor->number, tenures->list.count);
}

void kz_tenures_finish(struct kz_tenures *tenures)
{
    free(tenures->list.items);
    kz_application_map_finish(&tenures->by_number);
    kz_application_map_finish(&tenures->by_key);
}
