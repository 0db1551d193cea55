/* SPDX-License-Identifier: Apache-2.0 */
/* The simulated families' view of a territory, which they build by watching the ledger. It tracks
 * the queue of each application, the free places of each kindergarten in each queue, and which
 * children have a place. The view is only an estimate, because it uses the public entries and does
 * not run the state machine. */
#ifndef KZ_TERRITORY_VIEW_H
#define KZ_TERRITORY_VIEW_H

#include "statemachine/record/record.h"

#include <stdint.h>

#define VIEW_CITY          1 /* The territory whose places are distributed. */
#define VIEW_KINDERGARTENS 1024
#define VIEW_YEAR_FIRST    2000
#define VIEW_QUEUES        (200 * 2) /* The number of queues: 200 birth years, 2 kinds. */

enum child_stage { CHILD_NONE, CHILD_WAITS, CHILD_CALLED, CHILD_HAS_PLACE };

struct child {
    uint16_t queue; /* The child's queue, as numbered by view_queue(). */
    uint8_t stage;
    bool is_in_city; /* False for a child of the village. */
    /* The kindergartens that the family wants, in order of preference. Unused elements are 0. */
    uint16_t wishes[KZ_WISHES_MAX];
};

struct territory_view {
    struct child *children; /* The children, indexed by application number. */
    uint64_t child_capacity;
    uint32_t free_places[VIEW_QUEUES][VIEW_KINDERGARTENS];
    uint32_t free_in_queue[VIEW_QUEUES];
};

/* Returns the number of the queue for BIRTH_YEAR and KIND. It is less than VIEW_QUEUES. */
unsigned view_queue(uint16_t birth_year, uint8_t kind);

/* Updates VIEW with ENTRY, which was accepted at INDEX. Returns false if memory runs out. */
bool view_update(struct territory_view *view, uint64_t index, const struct kz_entry *entry);

/* Uses the random number RANDOM to choose one of the free places in QUEUE, all with equal
 * probability. Returns that place's kindergarten, or 0 if there is no free place. */
uint32_t view_choose_place(const struct territory_view *view, unsigned queue, uint64_t random);

/* Returns the child whose application is NUMBER, or NULL if there is none. */
struct child *view_child(struct territory_view *view, uint64_t number);

void view_finish(struct territory_view *view);

#endif
