/* SPDX-License-Identifier: Apache-2.0 */
/* The voter history: which keys could sign checkpoints for which entries of a ledger. It is derived
 * from the ledger's `membership` entries. A restored ledger continues under a new cluster id, so
 * the history also shows the earlier clusters, and how far their ledger was kept.
 *
 * Invariant: for each entry, the history has either all voters whose keys the ledger names, or
 * none. A part of them would make a minority look like a majority.
 */
#ifndef KZ_TRUST_VOTER_HISTORY_H
#define KZ_TRUST_VOTER_HISTORY_H

#include "statemachine/record/record.h"

#include <stdint.h>

#define KZ_VOTER_PERIODS_MAX 64
/* A history that ends at this entry covers no checkpoint. It only tells voters from standbys. */
#define KZ_VOTERS_ONLY 1

/* A node was a voter of a cluster, with one key, for the entries `from` to `until` inclusive. */
struct kz_voter_period {
    uint8_t cluster[KZ_ID_SIZE];
    uint64_t id;
    uint8_t key[KZ_PUBLIC_KEY_SIZE];
    uint64_t from;
    uint64_t until;
};

/* A struct of all zeros is an empty history. */
struct kz_voter_history {
    uint64_t last; /* The last entry that the history covers. */
    /* The cluster id at that entry. It is set only by kz_voter_history_take(). */
    uint8_t cluster[KZ_ID_SIZE];
    /* True if the voters may have changed since the history ends. */
    bool is_outdated;
    unsigned count;
    struct kz_voter_period periods[KZ_VOTER_PERIODS_MAX];
};

/* Records MEMBERS, the `membership` entry at INDEX. An entry that HISTORY already covers is
 * ignored. If HISTORY is full, it forgets the oldest entries. */
void kz_voter_history_take(struct kz_voter_history *history, uint64_t index,
                           const struct kz_membership_fields *members);

/* Records that the voters stayed the same up to entry LAST. */
void kz_voter_history_extend(struct kz_voter_history *history, uint64_t last);

/* Returns true if entry AT is between the first and the last entry of HISTORY. */
bool kz_voter_history_covers(const struct kz_voter_history *history, uint64_t at);

/* Forgets the entries up to the end of the period that ended first. HISTORY must not be empty. */
void kz_voter_history_forget_oldest(struct kz_voter_history *history);

/* Returns the last entry of the cluster EARLIER that a restore kept. Returns 0 if EARLIER is the
 * cluster CURRENT, or if HISTORY does not have it. */
uint64_t kz_voter_history_kept(const struct kz_voter_history *history,
                               const uint8_t earlier[static KZ_ID_SIZE],
                               const uint8_t current[static KZ_ID_SIZE]);

/* Returns the last entry that the first restore after entry AT kept, or 0 if no restore followed
 * that entry. HISTORY must come from kz_voter_history_take(). */
uint64_t kz_voter_history_next_kept(const struct kz_voter_history *history, uint64_t at);

#endif
