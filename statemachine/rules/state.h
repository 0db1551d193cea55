/* SPDX-License-Identifier: Apache-2.0 */
/* The data structures of the state machine. This header is private to statemachine/rules and its
 * tests.
 *
 * The state consists of flat records, which are stored in tables and identified by their slots, and
 * of ranked sets that keep the records in order:
 *
 *   territory ─┬─ places      by (kindergarten, year, kind)
 *              ├─ bulletins   by (index, year, kind)
 *              ├─ referrals   referred applications, by (last day, number)
 *              └─ pauses      paused applications, by (last day, number)
 *   queue ─────┬─ waiting     waiting applications, by (applied_at, number), in four sets:
 *              │              those that are owed a call, and the three categories
 *              ├─ wishing     the waiting applications that have wishes, in the same four sets
 *              ├─ sought      the places that are open and that a waiting application wishes
 *              └─ bulletins   oldest first
 *   bulletin ──┬─ shares      its free places in each kindergarten
 *              └─ grants      called applications, by (index of the grant, number)
 *   place ─────┬─ shares      its free places in each bulletin, oldest bulletin first
 *              └─ wanted      the waiting applications that wish it, in the same four sets
 *
 * Invariants:
 * 1. Applications are never removed, so their slots are in the same order as their numbers
 *    (application_numbers.c).
 * 2. Code that changes a record calls kz_digest_touch() first (digest.c).
 * 3. An application is in exactly the sets that belong to its state. Only a `waiting` application
 *    can be owed a call.
 * 4. In every bulletin in priority, grants + calls due ≤ free places.
 * 5. An application has a struct kz_preferences if and only if KZ_FLAG_HAS_PREFERENCES is set.
 */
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
#define KZ_UNUSED_MAX    255 /* Unused grants are counted up to the largest unused_limit. */

/* The bits of a record's `marks`, which flag work to be done at the end of the current entry. */
#define KZ_MARK_TOUCHED   1 /* The record's new hash must be added to the digest. */
#define KZ_MARK_UNSETTLED 2 /* The queue's bulletins must be rechecked (R25a). */

struct kz_name {
    uint8_t size;
    char bytes[KZ_NAME_SIZE_MAX];
};

struct kz_territory {
    uint32_t number;
    int32_t utc_offset_minutes;
    /* The dates of the last accepted `publish` and `morning`, or KZ_DATE_NEVER if there has been
     * none. */
    int32_t last_publish;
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
    uint32_t territory; /* The slot of the kindergarten's territory. */
    struct kz_name name;
    /* The fields of the last accepted `kindergarten` entry, without the name. */
    struct kz_kindergarten_fields fields;
    uint8_t marks;
};

struct kz_actor {
    /* The fields of the last accepted `actor` entry for this number. */
    struct kz_actor_fields fields;
    uint8_t marks;
};

struct kz_queue {
    struct kz_queue_id id;
    uint32_t territory; /* The slot of the queue's territory. */
    uint32_t cycle;     /* The position in the cycle of the calling ratio (c in R7). */
    uint32_t calls_due; /* The total number of calls due in the queue's bulletins. */
    struct kz_ranked bulletins;
    /* The queue's places that are open and that a waiting application wishes. */
    struct kz_ranked sought;
    uint64_t open;                             /* The total number of open places. */
    struct kz_ranked waiting[KZ_WAITING_SETS]; /* The waiting applications. */
    struct kz_ranked wishing[KZ_WAITING_SETS]; /* The waiting applications that have wishes. */
    /* True if the queue is in the machine's set `calling`. */
    bool is_calling;
    uint8_t marks;
};

/* A place record, which holds the free places of one kindergarten for one birth year and kind. */
struct kz_place {
    uint32_t kindergarten; /* The slot of the kindergarten. */
    uint32_t queue;        /* The slot of the territory's queue for this birth year and kind. */
    struct kz_ranked shares;
    uint64_t reported;
    uint64_t open;
    struct kz_ranked wanted[KZ_WAITING_SETS]; /* The waiting applications that wish this place. */
    /* The first key of each set in WANTED, or kz_no_key if the set is empty. */
    struct kz_rank_key first[KZ_WAITING_SETS];
    /* True if there are open places here and a waiting application wishes them. */
    bool is_sought;
    uint8_t marks;
};

enum kz_stage { KZ_PUBLISHED, KZ_PRIORITY, KZ_ENDED };

struct kz_bulletin {
    uint32_t index; /* The index of the `publish` entry that created the bulletin. */
    uint32_t queue;
    int64_t published_at;
    int32_t last_day; /* The last date in priority, set when the bulletin comes into priority. */
    uint32_t calls_due;
    uint64_t free; /* The total number of free places in the bulletin's shares. */
    struct kz_ranked shares;
    struct kz_ranked grants;
    uint8_t stage;
    uint8_t marks;
};

/* A share: the free places of one kindergarten in one bulletin. */
struct kz_share {
    uint32_t bulletin;
    uint32_t place;
    uint64_t free;
    uint8_t marks;
};

/* An attribute for records that exist by the million. It removes the padding that would align their
 * 8-byte members. */
#define KZ_DENSE __attribute__((packed, aligned(4)))

#define KZ_FLAG_OWED            1
#define KZ_FLAG_BY_GRANT        2 /* The application's referral was obtained by a grant. */
#define KZ_FLAG_EXTENDED        4 /* The application's referral has been extended (R36). */
#define KZ_FLAG_HAS_PREFERENCES 8 /* The application has wishes or names a twin. */

struct KZ_DENSE kz_application {
    uint8_t child[KZ_ID_SIZE];
    uint8_t secret[KZ_ID_SIZE]; /* The first 16 bytes of the hash of the family code. */
    int64_t applied_at;
    uint32_t number;
    uint32_t queue; /* The slot of the application's queue. */
    /* The slot of the bulletin if the application is called, or of the place if it is referred. */
    uint32_t held;
    /* The index of the grant or claim that made the application called or referred. */
    uint32_t since;
    int32_t last_day;  /* The last date of the referral or the pause. */
    uint8_t state : 4; /* An enum kz_application_state. */
    uint8_t category : 4;
    uint8_t flags;
    uint8_t unused; /* The number of unused grants, capped at KZ_UNUSED_MAX. */
    uint8_t marks;
};

_Static_assert(sizeof(struct kz_application) == 64, "an application must fill one cache line");

/* The preferences of an application: its wishes (R31) and its twin (R35). */
struct kz_preferences {
    uint32_t application; /* The slot of the application. */
    /* The application number of the named twin, or 0 if there is none. */
    uint32_t twin;
    uint32_t count; /* The number of wishes. */
    /* The wishes, best first, as slots of place records in the application's queue. */
    uint32_t places[KZ_WISHES_MAX];
};

/* A struct kz_request remembers an entry that had a request id (R29). Its 88-bit fingerprint of the
 * entry's type and fields distinguishes a retry from a different command with the same id. */
#define KZ_FINGERPRINT_SIZE 11

struct KZ_DENSE kz_request {
    uint8_t id[KZ_ID_SIZE];
    int64_t time;
    uint32_t index;
    uint32_t newer;
    uint8_t fingerprint[KZ_FINGERPRINT_SIZE];
    uint8_t result;
};

_Static_assert(sizeof(struct kz_request) == 44, "requests are kept for 400 days and must be small");

/* The bitmap word for 64 consecutive ledger indexes. BITS marks the indexes that are applications,
 * and BEFORE is the number of applications at earlier indexes. */
struct KZ_DENSE kz_number_word {
    uint64_t bits;
    uint32_t before;
};

/* An object that the current entry changes. Its new hash is added to the digest at the end of the
 * entry. */
struct kz_touched {
    uint8_t *marks;
    uint32_t slot;
    uint32_t object;
    /* For an application, this member and the next five hold its values from before the entry.
     * QUEUE is KZ_NO_SLOT if the entry created the application. */
    uint32_t queue;
    int64_t applied_at;
    uint8_t state;
    uint8_t category;
    uint8_t flags;
    uint8_t unused;
};

/* A growable array. */
struct kz_vector {
    void *items;
    uint32_t count;
    size_t size; /* The allocated size of ITEMS in bytes. */
};

/* Scratch space for calling_order.c. It is not part of the replicated state. */
struct kz_calling_scratch {
    struct kz_vector offers; /* An array of struct kz_offer. */
    /* For each waiting set, an array with one struct kz_rank_key per offer. */
    struct kz_vector firsts[KZ_WAITING_SETS];
};

struct kz_machine {
    const struct kz_allocator *parent;
    struct kz_allocator allocator; /* A wrapper around PARENT that counts the bytes in ALLOCATED. */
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
    struct kz_table preferences;
    struct kz_table requests;
    struct kz_table numbers;

    struct kz_index territory_index; /* This index and the next two are keyed by number. */
    struct kz_index kindergarten_index;
    struct kz_index actor_index;
    struct kz_index queue_index; /* Keyed by struct kz_queue_id. */
    struct kz_index place_index; /* Keyed by the slots of the kindergarten and the queue. */
    struct kz_index child_index;
    struct kz_index preferences_index; /* Keyed by the application's slot. */
    struct kz_index request_index;

    struct kz_ranked_pool *ranks; /* The node pool that all ranked sets share. */

    /* The objects that the last entry changed (struct kz_touched). The list is kept until the next
     * entry is applied. */
    struct kz_vector touched;
    struct kz_vector
        unsettled; /* The u32 slots of the queues whose bulletins must be rechecked (R25a). */
    struct kz_vector ended; /* The u32 slots of the bulletins that ended during this entry. */
    struct kz_calling_scratch *scratch;

    /* The members from here on are saved byte for byte in a state image. */
    /* The identifier of the record layout. An image with a different one is not loaded
     * (machine_memory.c). */
    uint32_t layout;
    uint32_t rules; /* The active version of the rules. */
    uint32_t oldest_request;
    uint32_t newest_request;
    uint64_t applied;
    int64_t time;
    uint64_t waiting; /* The number of waiting applications in all queues. */
    uint64_t sum_low; /* SUM_LOW and SUM_HIGH are the 128-bit sum of the digest. */
    uint64_t sum_high;
    struct kz_ranked territory_order;
    /* All actors, ordered by the first 8 bytes of key_hash and then by number. */
    struct kz_ranked key_order;
    /* All queues, ordered by territory and birth year, with correctional before ordinary. */
    struct kz_ranked queue_order;
    /* The queues in which a grant is due, in the same order as QUEUE_ORDER. */
    struct kz_ranked calling;
    uint8_t cluster[KZ_ID_SIZE]; /* The cluster id in the last `membership` entry. */
    bool has_members;            /* True if a `membership` entry has been applied. */
    /* True if the last entry was a `membership` that named a different cluster than the previous
     * one (R41). */
    bool is_newly_bootstrapped;
    uint8_t calendar[KZ_DATE_MAX - KZ_DATE_MIN + 1]; /* An enum kz_day for each date (R12). */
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
KZ_AT(preferences, preferences)
KZ_AT(request, requests)
#undef KZ_AT

/* Returns the hash of a child's pseudonym or of a request id, for use in their indexes. */
static inline uint64_t kz_id_hash(const struct kz_machine *machine, const uint8_t *id)
{
    return kz_hash64(id, KZ_ID_SIZE, machine->seed);
}

/* Returns the slot in the key at RANK of SET. */
static inline uint32_t kz_slot_at(const struct kz_machine *machine, const struct kz_ranked *set,
                                  uint32_t rank)
{
    return kz_ranked_at(machine->ranks, set, rank).slot;
}

/* Inserts KEY into SET if ENTERS is true, and otherwise removes it. */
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

/* One call (R25): the application that is called, and the bulletin or the place that it
 * receives. */
struct kz_turn {
    uint32_t application;
    /* The slot of the bulletin, or KZ_NO_SLOT if the call is for an open place. */
    uint32_t bulletin;
    uint32_t cycle; /* The queue's cycle position after the call. */
    /* The slot of the place that the application chooses by its wishes, or KZ_NO_SLOT if it only
     * becomes `called`. */
    uint32_t place;
    /* The slot of the chosen place's share in the bulletin, or KZ_NO_SLOT if there is none. */
    uint32_t share;
};

/* An entry that is being validated and executed, with the objects that were found for it, so that
 * nothing is looked up twice. TERRITORY, KINDERGARTEN and APPLICATION are the slots of the objects
 * that the entry refers to, or KZ_NO_SLOT if it refers to none. */
struct kz_rule_context {
    const struct kz_entry *entry;
    uint32_t index;
    uint32_t territory;
    uint32_t kindergarten;
    uint32_t application;
    uint32_t twin;                  /* For a `twin` entry, the slot of the twin. */
    uint32_t wishes[KZ_WISHES_MAX]; /* For a `wish` entry, the slots of the wished kindergartens. */
    uint32_t wish_count;
    uint32_t place; /* For a `claim` or a `retract`, the slot of the place record. */
    /* For a `claim`, the slot of the share that the grant gives access to, or KZ_NO_SLOT if an open
     * place is taken. */
    uint32_t share;
    struct kz_turn turn; /* For a `grant`, the call to make. */
    /* For an `application` or a `reinstate`, the finished search of the child index, which marks
     * where to insert the child. */
    struct kz_index_search children;
};

/* Combines a queue's birth year and kind into one sort key. Correctional sorts before ordinary, as
 * in the exports. */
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

static inline uint64_t kz_min_u64(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

/* A sentinel key that sorts after all others. It represents the first key of an empty set. */
static const struct kz_rank_key kz_no_key = {INT64_MAX, UINT32_MAX, KZ_NO_SLOT};

#endif
