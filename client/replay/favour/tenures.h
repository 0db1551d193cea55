/* SPDX-License-Identifier: Apache-2.0 */
/* Follows which key holds each actor's number, because an author is a key. */
#ifndef KZ_FAVOUR_TENURES_H
#define KZ_FAVOUR_TENURES_H

#include "client/replay/explain/application_map.h"
#include "client/replay/favour/array.h"
#include "statemachine/rules/machine.h"

/* The time during which one key held one number in one role. */
struct kz_tenure {
    uint8_t key_hash[KZ_HASH_SIZE];
    int64_t began_at;
    uint32_t first_index; /* The `actor` entry that began it. */
    uint32_t end_index;   /* The one that ended it, or 0. */
    uint32_t author;      /* The ordinal of its key's first tenure. */
    uint32_t older;       /* The ordinal of its number's previous tenure, or 0. */
    uint8_t role;
    bool was_staff;      /* In a key's first tenure: true once that key has had a role of staff. */
    bool is_initial;     /* True if it came before all applications, under a new number. */
    bool is_replacement; /* True if the number had belonged to other keys only. */
    bool is_borrowed;    /* True if the number has since returned to an earlier key. */
};

/* A zeroed struct is empty. Ordinals count from 1. */
struct kz_tenures {
    KZ_ARRAY(struct kz_tenure) list;
    struct kz_application_map by_number; /* The ordinal of each actor's present tenure. */
    struct kz_application_map by_key;
};

/* Returns true if ENTRY lacks the signature that its actor's ROLE requires. Only a portal does not
 * sign. Before a ledger's first signature, such entries are an imported history. After it, they
 * are attributed to nobody, and an accepted one fails verification. */
static inline bool kz_entry_lacks_signature(const struct kz_entry *entry, uint8_t role)
{
    return entry->signature.key_size == 0 && role < KZ_ROLE_END && role != KZ_PORTAL;
}

/* Takes an accepted `actor` ENTRY. IS_SETUP is true before the ledger's first application. */
void kz_tenures_take(struct kz_tenures *tenures, const struct kz_entry *entry, uint32_t index,
                     bool is_setup);
void kz_tenures_finish(struct kz_tenures *tenures);

/* Returns the tenure with this ORDINAL. For 0, it is an initial one of author 0. */
const struct kz_tenure *kz_tenures_get(const struct kz_tenures *tenures, uint32_t ordinal);

/* Returns true if the tenure with this ORDINAL writes on behalf of families. A key of staff that is
 * made a portal after the setup does not, and remains the author of its entries. */
bool kz_tenures_serves_families(const struct kz_tenures *tenures, uint32_t ordinal);

#endif
