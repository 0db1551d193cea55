/* SPDX-License-Identifier: Apache-2.0 */
/* What the rules remember: flat records in tables, named by slot, and the sets that keep them in
 * order. Private to statemachine/rules (and its tests).
 *
 *   territory ─┬─ places, by (kindergarten, year, kind) ── shares, oldest bulletin first
 *              ├─ bulletins, by (index, year, kind)          │
 *              └─ referrals and pauses, by (last day, number)│
 *   queue ─────┬─ waiting, and wishing among them: sets of the owed and the three categories,
 *              │  by (applied_at, number)                    │
 *              ├─ sought: open places that somebody wishes   │
 *              └─ bulletins, oldest first ─┬─ shares ────────┘
 *                                          └─ grants, by (index of the grant, number)
 *   place ─────── wanted: who waits and wishes it, in the same sets
 *
 * Invariants:
 * 1. Applications are never removed, so their slots follow the order of their numbers
 * (application_numbers.c).
 * 2. Whoever changes a record calls kz_digest_touch() first (digest.c).
 * 3. An application stands in exactly the set that its state names; only `waiting` is ever owed.
 * 4. In every bulletin in priority, grants + calls due ≤ free places.
 * 5. An application with KZ_FLAG_PLANNED, and no other, has a plan. */
#ifndef KZ_RULES_STATE_H
#define KZ_RULES_STATE_H

#include "statemachine/base/assert.h"
#include "statemachine/base/checksum.h"
#include "statemachine/containers/hash_index.h"
#include "statemachine/containers/ranked_set.h"
#include "statemachine/containers/record_table.h"
#include "statemachine/record/date.h"
#include "statemachine/rules/machine.h"

#include <stddef.h>

#define KZ_MS_PER_MINUTE INT64_C(60000)
#define KZ_MS_PER_DAY    INT64_C(86400000)
#define KZ_DATE_NEVER    INT32_MIN
#define KZ_UNUSED_MAX    255 /* no limit is larger, so the count stops there */

/* Bits of a record's `marks`: what is still to be done at the end of the entry. */
#define KZ_MARK_TOUCHED   1 /* its new hash is to be added to the digest */
#define KZ_MARK_UNSETTLED 2 /* R25a is to be looked at */

struct kz_name {
    uint8_t size;
    char bytes[KZ_NAME_SIZE_MAX];
};

struct kz_territory {
    uint32_t number;
    int32_t utc_offset_minutes;
    int32_t last_publish; /* the date of the last accepted one, or KZ_DATE_NEVER */
    int32_t last_morning;
    struct kz_policy_fields policy;
    struct kz_ranked places;
    struct kz_ranked bulletins;
    struct kz_ranked referrals;
    struct kz_ranked pauses;
    struct kz_name name;
    uint8_t marks;
};

struct kz_kindergarten {
    uint32_t number;
    uint32_t territory; /* slot */
    struct kz_name name;
    struct kz_kindergarten_fields fields; /* of its last entry, without the name */
    uint8_t marks;
};

struct kz_actor {
    struct kz_actor_fields fields; /* of its last entry */
    uint8_t marks;
};

struct kz_queue {
    struct kz_queue_id id;
    uint32_t territory; /* slot */
    uint32_t cycle;     /* R7's c */
    uint32_t calls_due; /* over all its bulletins */
    struct kz_ranked bulletins;
    struct kz_ranked sought;                   /* its open places that somebody wishes */
    uint64_t open;                             /* open places */
    struct kz_ranked waiting[KZ_WAITING_SETS]; /* who waits … */
    struct kz_ranked wishing[KZ_WAITING_SETS]; /* … and has wishes */
    bool is_calling;                           /* it stands in the machine's `calling` */
    uint8_t marks;
};

/* (kindergarten, birth year, kind) */
struct kz_place {
    uint32_t kindergarten; /* slot */
    uint32_t queue;        /* slot: the territory's queue of that birth year and kind */
    struct kz_ranked shares;
    uint64_t reported;
    uint64_t open;
    struct kz_ranked wanted[KZ_WAITING_SETS];  /* who waits and wishes it */
    struct kz_rank_key first[KZ_WAITING_SETS]; /* of each set; slot KZ_NO_SLOT: it is empty */
    bool is_sought;                            /* it is open, and wanted */
    uint8_t marks;
};

enum kz_stage { KZ_PUBLISHED, KZ_PRIORITY, KZ_ENDED };

struct kz_bulletin {
    uint32_t index; /* of its publish entry */
    uint32_t queue;
    int64_t published_at;
    int32_t last_day; /* in priority */
    uint32_t calls_due;
    uint64_t free; /* the sum of its shares */
    struct kz_ranked shares;
    struct kz_ranked grants;
    uint8_t stage;
    uint8_t marks;
};

/* Free places of one kindergarten in one bulletin. */
struct kz_share {
    uint32_t bulletin;
    uint32_t place;
    uint64_t free;
    uint8_t marks;
};

/* Records of which there are millions: no byte is left empty to align an 8-byte field. */
#define KZ_DENSE __attribute__((packed, aligned(4)))

#define KZ_FLAG_OWED     1
#define KZ_FLAG_BY_GRANT 2 /* of a referral */
#define KZ_FLAG_EXTENDED 4 /* of a referral: R36 */
#define KZ_FLAG_PLANNED  8 /* it has a plan */

struct KZ_DENSE kz_application {
    uint8_t child[KZ_ID_SIZE];
    uint8_t secret[KZ_ID_SIZE]; /* the first bytes of its secret_hash */
    int64_t applied_at;
    uint32_t number;
    uint32_t queue;    /* slot */
    uint32_t held;     /* called: the bulletin's slot; referred: the place's */
    uint32_t since;    /* called: the index of the grant; referred: of the claim */
    int32_t last_day;  /* referred, paused */
    uint8_t state : 4; /* enum kz_application_state */
    uint8_t category : 4;
    uint8_t flags;
    uint8_t unused; /* grants unused, up to KZ_UNUSED_MAX */
    uint8_t marks;
};

_Static_assert(sizeof(struct kz_application) == 64, "one line of the cache for each of 10 million");

/* What a family said in advance (R31, R35). */
struct kz_plan {
    uint32_t application;           /* slot */
    uint32_t twin;                  /* the number of the application that it names; 0: none */
    uint32_t count;                 /* of wishes */
    uint32_t places[KZ_WISHES_MAX]; /* slots: the wishes, the best first, as places of its queue */
};

/* A remembered entry with a request id (R29). 88 bits of fingerprint tell type and fields apart. */
#define KZ_FINGERPRINT_SIZE 11

struct KZ_DENSE kz_request {
    uint8_t id[KZ_ID_SIZE];
    int64_t time;
    uint32_t index;
    uint32_t newer;
    uint8_t fingerprint[KZ_FINGERPRINT_SIZE];
    uint8_t result;
};

_Static_assert(sizeof(struct kz_request) == 44, "every entry of 400 days may have one");

/* 64 ledger indexes: which of them are applications, and how many came before. */
struct KZ_DENSE kz_number_word {
    uint64_t bits;
    uint32_t before;
};

/* An object that the entry changes. Its new hash is to be added at the end. */
struct kz_touched {
    uint8_t *marks;
    uint32_t slot;
    uint32_t object;
    uint32_t queue; /* of an application, as the next five: before the entry; KZ_NO_SLOT: new */
    int64_t applied_at;
    uint8_t state;
    uint8_t category;
    uint8_t flags;
    uint8_t unused;
};

struct kz_work {
    void *items;
    uint32_t count;
    size_t size; /* of the memory */
};

/* Room in which calling_order.c thinks; no part of the state. */
struct kz_room {
    struct kz_work offers;                  /* struct kz_offer */
    struct kz_work firsts[KZ_WAITING_SETS]; /* struct kz_rank_key, one for each offer */
};

struct kz_machine {
    const struct kz_allocator *parent;
    struct kz_allocator allocator; /* PARENT's, counted */
    uint64_t allocated;
    uint64_t seed;

    struct kz_table territories;
    struct kz_table kindergartens;
    struct kz_table actors;
    struct kz_table queues;
    struct kz_table places;
    struct kz_table bulletins;
    struct kz_table shares;
    struct kz_table applications;
    struct kz_table plans;
    struct kz_table requests;
    struct kz_table numbers;

    struct kz_index territory_index; /* by number */
    struct kz_index kindergarten_index;
    struct kz_index actor_index;
    struct kz_index queue_index; /* by struct kz_queue_id */
    struct kz_index place_index; /* by kindergarten and queue */
    struct kz_index child_index;
    struct kz_index plan_index; /* by the application's slot */
    struct kz_index request_index;

    struct kz_ranked_pool *ranks; /* of all sets */

    struct kz_work touched;   /* struct kz_touched: those of the last entry stay until the next */
    struct kz_work unsettled; /* u32: queues */
    struct kz_work ended;     /* u32: bulletins */
    struct kz_room *room;

    /* From here on an image holds the bytes as they are. */
    uint32_t layout; /* of the records above: image.c opens no other */
    uint32_t rules;  /* the version that holds */
    uint32_t oldest_request;
    uint32_t newest_request;
    uint64_t applied;
    int64_t time;
    uint64_t waiting; /* applications, in all queues */
    uint64_t sum_low; /* the digest's sum */
    uint64_t sum_high;
    struct kz_ranked territory_order;
    struct kz_ranked key_order;   /* actors, by (first 8 bytes of key_hash, number) */
    struct kz_ranked queue_order; /* by (territory, year, correctional first) */
    struct kz_ranked calling; /* the queues in which somebody is to be called, in the same order */
    uint8_t cluster[KZ_ID_SIZE]; /* of the last `membership` */
    bool has_members;            /* there was one */
    bool is_founded_anew;        /* R41: the last entry was one, and of another cluster */
    uint8_t calendar[KZ_DATE_MAX - KZ_DATE_MIN + 1]; /* R12: enum kz_day */
};

enum kz_day { KZ_DAY_BY_WEEKDAY = 0, KZ_DAY_WORKING, KZ_DAY_OFF };

#define KZ_AT(type, table)                                                           \
    static inline struct kz_##type *kz_##type##_at(const struct kz_machine *machine, \
                                                   uint32_t slot)                    \
    {                                                                                \
        return kz_table_at(&machine->table, slot);                                   \
    }
KZ_AT(territory, territories)
KZ_AT(kindergarten, kindergartens)
KZ_AT(actor, actors)
KZ_AT(queue, queues)
KZ_AT(place, places)
KZ_AT(bulletin, bulletins)
KZ_AT(share, shares)
KZ_AT(application, applications)
KZ_AT(plan, plans)
KZ_AT(request, requests)
#undef KZ_AT

/* Returns: the hash of a child or a request id in their indexes. */
static inline uint64_t kz_id_hash(const struct kz_machine *machine, const uint8_t *id)
{
    return kz_hash64(id, KZ_ID_SIZE, machine->seed);
}

/* Returns: the slot at RANK of SET. */
static inline uint32_t kz_slot_at(const struct kz_machine *machine, const struct kz_ranked *set,
                                  uint32_t rank)
{
    return kz_ranked_at(machine->ranks, set, rank).slot;
}

/* Puts KEY into SET, or takes it out. */
static inline void kz_set_change(struct kz_machine *machine, struct kz_ranked *set,
                                 struct kz_rank_key key, bool enters)
{
    if (enters)
        kz_ranked_insert(machine->ranks, set, key);
    else
        kz_ranked_remove(machine->ranks, set, key);
}

/* Returns: the territory of the queue at SLOT. */
static inline struct kz_territory *kz_queue_territory(const struct kz_machine *machine,
                                                      uint32_t slot)
{
    return kz_territory_at(machine, kz_queue_at(machine, slot)->territory);
}

/* Returns: the kindergarten of the place at SLOT. */
static inline struct kz_kindergarten *kz_place_kindergarten(const struct kz_machine *machine,
                                                            uint32_t slot)
{
    return kz_kindergarten_at(machine, kz_place_at(machine, slot)->kindergarten);
}

/* R25: who is called next, and for what. */
struct kz_turn {
    uint32_t application;
    uint32_t bulletin; /* KZ_NO_SLOT: an open place */
    uint32_t cycle;    /* the queue's cycle position after it */
    uint32_t place;    /* that it chooses; KZ_NO_SLOT: none, it is called */
    uint32_t share;    /* the place's in the bulletin */
};

/* An entry that is being judged, and what was found for it, so that nothing is looked up twice.
 * Slots of what it names come first (KZ_NO_SLOT: nothing). */
struct kz_case {
    const struct kz_entry *entry;
    uint32_t index;
    uint32_t territory;
    uint32_t kindergarten;
    uint32_t application;
    uint32_t twin;                  /* twin */
    uint32_t wishes[KZ_WISHES_MAX]; /* wish: kindergartens, those that are not 0 */
    uint32_t wish_count;
    uint32_t place;      /* claim, retract */
    uint32_t share;      /* claim: that the grant gives access to; KZ_NO_SLOT: an open place */
    struct kz_turn turn; /* grant */
    struct kz_index_search children; /* application, reinstate: ended where it will stand */
};

/* A year and kind as one number, in the order of the exports: correctional before ordinary. */
static inline uint32_t kz_year_and_kind(struct kz_queue_id id)
{
    return 2U * id.birth_year + (id.kind == KZ_ORDINARY);
}

static inline uint32_t kz_waiting_count(const struct kz_queue *queue)
{
    uint32_t count = 0;
    for (int set = 0; set < KZ_WAITING_SETS; set++)
        count += queue->waiting[set].count;
    return count;
}

static inline uint64_t kz_smaller(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

/* Stands for the first key of an empty set. */
static const struct kz_rank_key kz_nobody = {INT64_MAX, UINT32_MAX, KZ_NO_SLOT};

#endif
