/* SPDX-License-Identifier: Apache-2.0 */
/* Statistics about the authors of a ledger's entries: how many entries each one wrote, and how many
 * of those were signed or refused. */
#ifndef KZ_AUDIT_VERIFICATION_AUTHOR_COUNTS_H
#define KZ_AUDIT_VERIFICATION_AUTHOR_COUNTS_H

#include "client/audit/replay.h"
#include "client/audit/verification/statement_lines.h"
#include "client/replay/favour/array.h"
#include "client/replay/report/count_map.h"
#include "client/replay/report/entry_summary.h"

/* The entry counts for one actor (a registered user or program) in one role. An actor whose role
 * changed has one of these structs for each role. */
struct kz_author_count {
    uint32_t actor;
    uint8_t role;   /* A value of enum kz_role or enum kz_author_kind. */
    uint32_t older; /* The ordinal of the next item of the chain, or 0. */
    uint64_t entries;
    uint64_t signatures;
    uint64_t refused; /* The number of refused entries, except recorded fingerprints. */
};

/* The counts for all authors. A zeroed struct is empty and ready for use. */
struct kz_authors {
    KZ_ARRAY(struct kz_author_count) list; /* In order of first appearance. */
    struct kz_count_map chains; /* From an actor to the ordinal of its newest item, from 1. */
    /* True once the ledger has registered its first actor, with an accepted `actor` entry. */
    bool has_actors;
    bool has_fingerprint; /* True once the ledger records the pseudonym keys' fingerprint. */
};

/* Adds the replayed entry in STEP to the counts of its author. Errors: KZ_NO_MEMORY. */
enum kz_status kz_authors_count(struct kz_authors *authors, const struct kz_replay_step *step,
                                struct kz_error *error);

/* Prints a table with one row per role or, if BY_ACTOR is true, one row per actor. */
void kz_authors_print(const struct kz_authors *authors, bool by_actor,
                      const struct kz_statement_style *style);

void kz_authors_finish(struct kz_authors *authors);

#endif
