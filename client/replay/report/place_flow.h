/* SPDX-License-Identifier: Apache-2.0 */
/* The flow of places: every place that a kindergarten reported is free, given by a referral, used
 * by an enrolled child, or taken back. It is counted from the entries alone, so that the machine's
 * own free places can be compared with it. */
#ifndef KZ_REPORT_PLACE_FLOW_H
#define KZ_REPORT_PLACE_FLOW_H

#include "client/replay/report/count_map.h"
#include "statemachine/rules/machine.h"

#include <stdbool.h>

struct kz_flow {
    uint64_t before; /* free or referred when the period began */
    uint64_t reported;
    uint64_t enrolled;
    uint64_t returned; /* taken back by a kindergarten, or by its closing */
    uint64_t referred; /* now */
    uint64_t free;     /* now */
};

/* A territory. */
struct kz_town {
    uint32_t number;
    struct kz_flow flow;
    int32_t last_morning; /* its date; 0: none yet */
};

struct kz_place_flow_kindergarten {
    uint32_t town; /* its place in the list */
    bool is_open;
    uint64_t free;
};

/* Zero is the state before the first entry. */
struct kz_place_flow {
    struct kz_town *towns; /* in the order in which they came */
    uint32_t town_count;
    struct kz_place_flow_kindergarten *homes; /* kindergartens, in the same order */
    uint32_t home_count;
    struct kz_count_map town_of; /* number → place in the list, from 1 */
    struct kz_count_map home_of; /* the same for kindergartens */
    struct kz_count_map
        referral; /* application → its kindergarten's place, from 1; 0: not referred */
};

/* Takes an accepted ENTRY, the last that MACHINE applied. Returns: false without memory. */
bool kz_place_flow_take(struct kz_place_flow *places, const struct kz_machine *machine,
                        const struct kz_entry *entry);

/* Returns: the territory NUMBER, which there is; NULL without memory. */
struct kz_town *kz_place_flow_town(struct kz_place_flow *places, uint32_t number);

/* Begins a period: what is free or referred now was there before it. */
void kz_place_flow_begin(struct kz_place_flow *places);

void kz_place_flow_finish(struct kz_place_flow *places);

#endif
