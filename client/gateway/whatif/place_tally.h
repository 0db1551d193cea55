/* SPDX-License-Identifier: Apache-2.0 */
/* What became of a town's places: how many were given by turn and by speed, and how many days each
 * stood empty. */
#ifndef KZ_WHATIF_PLACE_TALLY_H
#define KZ_WHATIF_PLACE_TALLY_H

#include "client/replay/report/count_map.h"
#include "statemachine/rules/machine.h"

#define KZ_TALLY_DAYS 400 /* a place that stood empty for longer counts as this */

struct kz_free_place {
    uint32_t kindergarten;
    uint16_t birth_year;
    uint8_t kind;
    int32_t since; /* the date on which it became free */
};

struct kz_tally {
    uint32_t territory;
    uint64_t by_turn;  /* by a call, or by wishes in the queue's order */
    uint64_t by_speed; /* open to all, and claimed */
    uint64_t returned; /* of both: given back, or the family brought no papers in time */
    uint64_t empty[KZ_TALLY_DAYS + 1]; /* places by the days that they stood empty */
    struct kz_free_place *free;        /* the oldest first */
    uint32_t count;
    uint32_t capacity;
    struct kz_count_map referrals; /* application → kindergarten */
};

/* Begins with the places of TERRITORY that MACHINE has now. O(applications). */
void kz_tally_begin(struct kz_tally *tally, const struct kz_machine *machine, uint32_t territory);

/* Takes an accepted ENTRY, the last that MACHINE applied. */
void kz_tally_take(struct kz_tally *tally, const struct kz_machine *machine,
                   const struct kz_entry *entry);

/* Returns: the days that TENTHS of the places stood empty at most, those that still do counted with
 * their days up to now; −1: there was none. */
int32_t kz_tally_days(const struct kz_tally *tally, const struct kz_machine *machine,
                      uint64_t tenths);

void kz_tally_finish(struct kz_tally *tally);

#endif
