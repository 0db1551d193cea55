/* SPDX-License-Identifier: Apache-2.0 */
/* Counts who wrote a ledger's entries, and how many of them are signed or refused. */
#ifndef KZ_AUDIT_AUTHOR_COUNTS_H
#define KZ_AUDIT_AUTHOR_COUNTS_H

#include "client/audit/replay.h"
#include "client/replay/report/actions.h"

#include <stdio.h>

/* Entries of one actor in one role. An actor whose role changed has several. */
struct kz_author {
    uint32_t actor;
    uint8_t role; /* enum kz_role or enum kz_author_kind */
    uint64_t entries;
    uint64_t signatures;
    uint64_t refused; /* of the entries */
};

/* All zero: nobody yet. */
struct kz_authors {
    struct kz_author *list; /* by role and actor */
    size_t count;
    size_t capacity;
    bool has_actors;         /* one was appointed */
    uint64_t staff_unsigned; /* entries, and the last one's index */
    uint64_t last_unsigned;
};

/* Errors: KZ_NO_MEMORY. */
enum kz_status kz_authors_count(struct kz_authors *authors, const struct kz_replay_step *step,
                                struct kz_error *error);

/* Writes a table with a row for each role, or for each actor. */
void kz_authors_print(const struct kz_authors *authors, bool by_actor, FILE *out);

void kz_authors_finish(struct kz_authors *authors);

#endif
