/* SPDX-License-Identifier: Apache-2.0 */
/* Statistics on the places of a territory: how many were given in queue order, how many went to the
 * fastest claimant, and for how many days each stayed empty. */
#ifndef KZ_WHATIF_PLACE_TALLY_H
#define KZ_WHATIF_PLACE_TALLY_H

#include "client/replay/report/count_map.h"
#include "statemachine/rules/machine.h"

/* A place that stayed empty for more days is counted with this number. */
#define KZ_TALLY_DAYS 400

struct kz_free_place {
    uint32_t kindergarten;
    uint16_t birth_year;
    uint8_t kind;
    int32_t since; /* The date on which the place became free. */
};

struct kz_tally {
    uint32_t territory;
    uint64_t by_turn;  /* The number of places given in queue order, by a call or by wishes. */
    uint64_t by_speed; /* The number of places that were claimed while they were open to all. */
    /* The number of given places that came back because the referral ended without an enrolment. */
    uint64_t returned;
    /* A histogram of the given places, by the number of days that they stayed empty. */
    uint64_t empty[KZ_TALLY_DAYS + 1];
    struct kz_free_place *free; /* The places that are free now, the oldest first. */
    uint32_t count;
    uint32_t capacity;
    struct kz_count_map referrals; /* Maps each referred application to its kindergarten. */
};

/* Initializes TALLY with the free places and referrals that TERRITORY has in MACHINE. Takes
 * O(applications) time. */
void kz_tally_begin(struct kz_tally *tally, const struct kz_machine *machine, uint32_t territory);

/* Counts the accepted ENTRY, which is the last entry that MACHINE applied. */
void kz_tally_take(struct kz_tally *tally, const struct kz_machine *machine,
                   const struct kz_entry *entry);

/* Returns a quantile of the time that places stayed empty: the number of days that TENTHS tenths of
 * the places did not exceed. Places that are still free count with their days so far. Returns -1 if
 * there were no places. */
int32_t kz_tally_days(const struct kz_tally *tally, const struct kz_machine *machine,
                      uint64_t tenths);

void kz_tally_finish(struct kz_tally *tally);

#endif
