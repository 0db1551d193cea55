/* SPDX-License-Identifier: Apache-2.0 */
/* Counters of the rare events that a run reached. A run proves nothing about code that it never
 * executed, so kezek-sim prints the counters, and the tests with fixed seeds fail if one is 0. */
#ifndef KZ_TEST_REACH_H
#define KZ_TEST_REACH_H

#include <stdint.h>

struct kz_core;

enum kz_reach {
    KZ_REACH_SINGLES, /* Accepted transfers of one, two and three children. */
    KZ_REACH_PAIRS,
    KZ_REACH_RINGS,
    KZ_REACH_RENEWALS,        /* Accepted `renew` entries. */
    KZ_REACH_CANCELLATIONS,   /* Calls and referrals that a correction ended. */
    KZ_REACH_OUTAGES,         /* Mornings that moved the latest last day of a referral. */
    KZ_REACH_EVEN_CLUSTERS,   /* Runs with two or four voters. */
    KZ_REACH_PAUSES,          /* Running nodes that were paused. */
    KZ_REACH_BOOT_WAITS,      /* Boots after which a leader refused to write. */
    KZ_REACH_EXPIRED_WAITS,   /* Waits after a boot that lasted for the full three minutes. */
    KZ_REACH_ACCEPTED_STEPS,  /* Entries of `kezek clock accept` while a step was held back, */
    KZ_REACH_ACCEPTED_BOOTS,  /* or while the leader waited after a boot. */
    KZ_REACH_SLOW_HAND_OVERS, /* Hand-overs in the state `disk_slow`, */
    KZ_REACH_LEAD_HAND_OVERS, /* or because of the option `lead`. */
    KZ_REACH_LATER_SLICES,    /* Slices after which a copy of the positions was incomplete. */
    KZ_REACH_REFUSED_CHANGES, /* Membership changes that met an uncommitted one. */
    KZ_REACH_WATCHED_ENTRIES,
    KZ_REACH_RESUMED_WATCHES,   /* Watches that continued after an entry from another connection. */
    KZ_REACH_ORDERED_ENTRIES,   /* First entries of the streams' ordered commands. */
    KZ_REACH_FULL_LEADERS,      /* Steps that rejected a command at the limit of those in flight. */
    KZ_REACH_EXHAUSTED_QUOTAS,  /* Commands of a stream that met the limit of refusals. */
    KZ_REACH_POOL_REJECTIONS,   /* SUBMITs that a full signature pool moved ahead of others. */
    KZ_REACH_ORDERED_DEFERRALS, /* Steps after which an ordered command was waiting. */
    KZ_REACH_FAILED_HAND_OVERS, /* Hand-overs that a leader began and gave up. */
    KZ_REACH_MET_PRECONDITIONS, /* Entries of commands with a revision. */
    KZ_REACH_FAILED_PRECONDITIONS, /* Commands that were refused because of their revision. */
    KZ_REACH_RACED_GRANTS,         /* Commands that were written while a grant, */
    KZ_REACH_RACED_TRANSFERS,      /* or a transfer of their application was due. */
    KZ_REACH_END,
};

/* Counts one EVENT in the verdict of this process's run. */
void kz_reach_count(enum kz_reach event);
/* Counts the events of CORE's last step. */
void kz_reach_count_step(const struct kz_core *core);
void kz_reach_print(const uint64_t counts[static KZ_REACH_END]);

#endif
