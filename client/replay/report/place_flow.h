/* SPDX-License-Identifier: Apache-2.0 */
/* Accounts for what happens to kindergarten places. The counts are derived from the entries,
 * independently of the state machine's own count of free places, so that the two can be compared.
 *
 * Invariant, in each territory:
 *
 *   before + reported + vacated = enrolled + moved + referred + held + free + withdrawn
 *
 * Of the transfers, only singles change these counts. Pairs and rings use no free place. */
#ifndef KZ_REPORT_PLACE_FLOW_H
#define KZ_REPORT_PLACE_FLOW_H

#include "client/replay/report/count_map.h"
#include "statemachine/rules/machine.h"

struct kz_flow {
    /* The number of places that were free or reserved when the reporting period began. */
    uint64_t before;
    uint64_t reported;
    uint64_t vacated; /* The number of places that children left by completing a single (R50). */
    uint64_t enrolled;
    uint64_t moved; /* The number of places that children took by completing a single. */
    /* The number of places that no longer exist: the kindergarten withdrew them, a clerk revoked
     * them, or the kindergarten closed. */
    uint64_t withdrawn;
    uint64_t referred; /* The number of places now reserved for a child who has not enrolled yet. */
    uint64_t held;     /* The number of places now reserved for the member of a single. */
    uint64_t free;     /* The number of places that are free now. */
};

/* Returns the number of places that FLOW accounts for, which is either side of the invariant. */
uint64_t kz_flow_total(const struct kz_flow *flow);

/* The counts of kindergarten places in one territory, by what happened to them. */
struct kz_territory_flow {
    uint32_t number;
    struct kz_flow flow;
    /* The date of the territory's last daily `morning` entry, or 0 if it has had none. */
    int32_t last_morning;
};

struct kz_place_flow_kindergarten {
    uint32_t territory; /* The index of the kindergarten's territory in `territories`. */
    bool is_open;
    uint64_t free;
};

/* The counts of kindergarten places in all territories. A zeroed struct is the initial state. */
struct kz_place_flow {
    struct kz_territory_flow *territories; /* The territories, in order of creation. */
    uint32_t territory_count;
    struct kz_place_flow_kindergarten *kindergartens; /* The kindergartens, in order of creation. */
    uint32_t kindergarten_count;
    /* Maps a territory's id to its index in `territories`, plus 1. */
    struct kz_count_map territory_of;
    /* Maps a kindergarten's id to its index in `kindergartens`, plus 1. */
    struct kz_count_map kindergarten_of;
    /* Maps an application to the kindergarten that has reserved a place for it, by a referral or by
     * a single. The value is the kindergarten's index in `kindergartens` plus 1, or 0 if no place
     * is reserved. */
    struct kz_count_map reserved;
};

/* Updates the counts of kindergarten places for ENTRY. It must be the last entry that MACHINE
 * applied, and the rules must have accepted it. Returns false if memory runs out. */
bool kz_place_flow_add_entry(struct kz_place_flow *places, const struct kz_machine *machine,
                             const struct kz_entry *entry);

/* Looks up the territory TERRITORY_ID in PLACES, and adds it with zero counts if it is missing.
 * Returns that territory's counts of kindergarten places, or NULL if memory runs out. The territory
 * must exist in the ledger. */
struct kz_territory_flow *kz_place_flow_territory(struct kz_place_flow *places,
                                                  uint32_t territory_id);

/* Starts a new reporting period. The places that are free or reserved now are carried over as
 * `before`, and the period's other totals are reset. */
void kz_place_flow_begin(struct kz_place_flow *places);

void kz_place_flow_finish(struct kz_place_flow *places);

#endif
