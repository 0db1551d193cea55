/* SPDX-License-Identifier: Apache-2.0 */
/* What the rules tell about things in their state (statemachine/rules/machine.h), and nodes to
 * their clients (client/common/protocol/result_fields.h). Territories, kindergartens and actors are
 * told as the fields of their entries. */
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
    uint32_t position; /* R8; 0 when not waiting */
    uint8_t unused;    /* the count of unused grants, 255 for that many or more */
    uint8_t child[KZ_ID_SIZE];
    uint64_t bulletin;              /* called: the bulletin's index, else 0 */
    uint64_t referral;              /* referred: the claim's index, else 0 */
    uint32_t kindergarten;          /* referred: its number, else 0 */
    bool by_grant;                  /* referred: by its grant */
    int32_t last_day;               /* called, referred, paused: last day as a date, else 0 */
    bool extended;                  /* referred: its last day was extended (R36) */
    uint32_t wishes[KZ_WISHES_MAX]; /* R31: kindergartens, the best first; 0: none */
    uint64_t twin;                  /* R35: the application that it names, 0: none */
};

struct kz_queue_view {
    struct kz_queue_id id;
    uint32_t owed; /* waiting, by how they would be called */
    uint32_t out_of_turn;
    uint32_t first_priority;
    uint32_t general;
    uint32_t cycle;       /* R7's c */
    uint32_t calls_due;   /* over all its bulletins */
    uint32_t open_places; /* of the territory's kindergartens for this year and kind */
};

struct kz_bulletin_view {
    uint64_t index; /* of its publish entry */
    struct kz_queue_id queue;
    bool in_priority; /* else published */
    int32_t last_day; /* in priority: a date, else 0 */
    uint32_t free_places;
    uint32_t calls_due;
    uint32_t grants;
};

/* Free places of one kindergarten, in a bulletin, open (bulletin 0) or reported (see REPORTED). */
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
