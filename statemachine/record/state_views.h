/* SPDX-License-Identifier: Apache-2.0 */
/* Read-only views of the objects in the state machine. The state machine returns them from queries
 * (statemachine/rules/machine.h), and nodes send them to clients
 * (client/common/protocol/result_fields.h). Territories, kindergartens and actors are described by
 * the field structs of their entries. */
#ifndef KZ_RECORD_STATE_VIEWS_H
#define KZ_RECORD_STATE_VIEWS_H

#include "statemachine/record/record.h"

struct kz_queue_id {
    uint32_t territory;
    uint16_t birth_year;
    uint8_t kind;
};

struct kz_application_view {
    uint64_t number;
    struct kz_queue_id queue;
    uint8_t category;
    uint8_t state;
    bool owed;
    int64_t applied_at;
    uint32_t position; /* The position in the queue (R8), or 0 if the application is not waiting. */
    uint8_t unused;    /* The number of unused grants, capped at 255. */
    uint8_t child[KZ_ID_SIZE];
    /* The index of the bulletin if the application is called, and otherwise 0. */
    uint64_t bulletin;
    /* The index of the claim or grant that gave the referral, or 0 if the application is not
     * referred. */
    uint64_t referral;
    /* The number of the kindergarten if the application is referred, and otherwise 0. */
    uint32_t kindergarten;
    /* True if the application is referred and obtained its place by a grant. */
    bool by_grant;
    /* The last date of the grant, referral or pause, or 0 in any other state. */
    int32_t last_day;
    /* True if the application is referred and its last day was extended (R36). */
    bool extended;
    /* The wished kindergartens, best first (R31). Unused elements are 0. */
    uint32_t wishes[KZ_WISHES_MAX];
    /* The number of the application that this one names as its twin (R35), or 0 if it names
     * none. */
    uint64_t twin;
};

struct kz_queue_view {
    struct kz_queue_id id;
    /* The number of waiting applications that are owed a call. The next three members count the
     * other waiting applications by category. */
    uint32_t owed;
    uint32_t out_of_turn;
    uint32_t first_priority;
    uint32_t general;
    uint32_t cycle;       /* The queue's position in the ratio cycle, called c in R7. */
    uint32_t calls_due;   /* The total number of calls due in the queue's bulletins. */
    uint32_t open_places; /* The number of open places for this queue in all kindergartens. */
};

struct kz_bulletin_view {
    uint64_t index; /* The index of the `publish` entry that created the bulletin. */
    struct kz_queue_id queue;
    bool in_priority; /* True if the bulletin is in priority, false if it is only published. */
    int32_t last_day; /* The last date on which it is in priority, or 0 if it is only published. */
    uint32_t free_places;
    uint32_t calls_due;
    uint32_t grants;
};

/* A group of free places in one kindergarten. If BULLETIN is not 0, the places belong to the
 * bulletin with that index. Otherwise they are reported places if REPORTED is true, and open places
 * if it is false. */
struct kz_places_view {
    uint32_t kindergarten;
    uint16_t birth_year;
    uint8_t kind;
    uint64_t bulletin;
    bool reported;
    uint32_t free_places;
};

struct kz_territory_view {
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
};

#endif
