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
    /* The position in the queue, counted from 1, or 0 if the application is not waiting. */
    uint32_t position;
    /* How many times the family was offered a place and did not use it, capped at 255. */
    uint8_t unused;
    uint8_t child[KZ_ID_SIZE];
    /* In the state `called`, the ledger index of the bulletin (the published batch of places) from
     * which the family may choose. Otherwise 0. */
    uint64_t bulletin;
    /* In the state `referred`, the index of the `claim` or `grant` entry that reserved a place for
     * the child. Otherwise 0. */
    uint64_t referral;
    /* In the state `referred`, the ID of the kindergarten in which a place is reserved for the
     * child. Otherwise 0. */
    uint32_t kindergarten;
    /* True if a place is reserved for the application (the state `referred`) and was offered to it
     * in its turn. False if no place is reserved, or if the place was open to anybody. */
    bool by_grant;
    /* The date on which the state `called`, `referred` or `paused` expires, or on which the
     * application's transfer does. Otherwise 0. The date itself is still included. */
    int32_t last_day;
    /* True if the last day of the application's referral or transfer was extended (R36, R50). */
    bool extended;
    /* The IDs of the kindergartens that the family wants, most preferred first (R31). Unused
     * elements are 0. */
    uint32_t wishes[KZ_WISHES_MAX];
    /* The ID of the sibling's application with which this one is to be placed (R35), or 0 if there
     * is none. */
    uint64_t twin;
    uint32_t attends; /* The ID of the kindergarten that the child attends (R42), or 0. */
    /* The ID of the kindergarten to which a transfer would move the child, or 0 if the application
     * is in no transfer (R49). */
    uint32_t destination;
    /* The index of the `transfer` entry, or 0 if the application is in no transfer. All members
     * have the same value, so it must not be shown to families or to the public. */
    uint64_t transfer;
    bool confirmed;    /* True if the destination has accepted the child's documents (R50). */
    int32_t until;     /* In the state `resting`, the end date of the rest (R51). Otherwise 0. */
    uint32_t revision; /* It is set only in the answer to a query. */
};

struct kz_queue_view {
    struct kz_queue_id id;
    /* The number of waiting applications that are owed an offer, for example because an earlier one
     * was taken back. They come first in the queue. The next three fields count the other waiting
     * applications by category. */
    uint32_t owed;
    uint32_t out_of_turn;
    uint32_t first_priority;
    uint32_t general;
    /* The number of turns already taken in the current cycle. In each cycle, the category
     * `first_priority` gets a fixed number of turns, and then `general` does (R7). */
    uint32_t cycle;
    /* The number of applications that still have to be called, that is, offered the queue's
     * published places. */
    uint32_t calls_due;
    /* The number of places for this queue that anybody may claim, in all kindergartens. */
    uint32_t open_places;
};

struct kz_bulletin_view {
    uint64_t index; /* The index of the `publish` entry that created the bulletin. */
    struct kz_queue_id queue;
    /* True if the places are now reserved for the applications whose turn has come. False if they
     * are published but cannot be taken until the morning. */
    bool in_priority;
    /* The last date on which the places are reserved, or 0 if `in_priority` is false. */
    int32_t last_day;
    uint32_t free_places;
    uint32_t calls_due;
    uint32_t grants;
};

/* A group of free places in one kindergarten. There are three cases:
 * - BULLETIN is not 0. The places belong to the bulletin (published batch) with that index.
 * - BULLETIN is 0 and REPORTED is true. The places are not published yet.
 * - BULLETIN is 0 and REPORTED is false. Anybody may claim the places. */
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
    uint32_t revision, policy_revision;
};

#endif
