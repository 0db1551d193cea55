/* SPDX-License-Identifier: Apache-2.0 */
/* An action: a summary of who wrote an entry and what it did. It holds the data for one row of the
 * entry listing. */
#ifndef KZ_REPORT_ACTIONS_H
#define KZ_REPORT_ACTIONS_H

#include "client/replay/report/count_map.h"
#include "statemachine/rules/machine.h"

#include <stdbool.h>

/* The author of an entry is the role that its actor had at the time (enum kz_role), or one of these
 * values. */
enum kz_author_kind {
    KZ_AUTHOR_CLOCK = KZ_ROLE_END, /* A clock entry: `publish`, `morning` or `grant`. */
    KZ_AUTHOR_CLUSTER,             /* A cluster entry, such as `membership` or `version`. */
    /* An entry before the first `actor` entry, when anybody may write. This is an import. */
    KZ_AUTHOR_IMPORT,
    KZ_AUTHOR_UNKNOWN, /* An unknown actor, whose entry R30 refused. */
};

/* Returns the author of ENTRY. WRITER is the entry's actor as it was before the entry, or NULL if
 * there was no such actor. HAS_ACTORS is true if the ledger had any actor at that time. */
uint8_t kz_author_of(const struct kz_entry *entry, const struct kz_actor_fields *writer,
                     bool has_actors);

enum kz_evidence_status { KZ_EVIDENCE_NOT_NEEDED, KZ_EVIDENCE_SHOWN, KZ_EVIDENCE_MISSING };

/* The summary of one entry. A number that does not apply to the entry is 0. */
struct kz_action {
    uint64_t index;
    int64_t time;
    /* The UTC offset of the entry's territory, or of the ledger's first territory if the entry has
     * none. */
    int32_t utc_offset_minutes;
    uint8_t type;
    uint8_t result;
    uint8_t author; /* A value of enum kz_role or enum kz_author_kind. */
    uint8_t before; /* The category before the entry, or KZ_CATEGORY_END if it does not apply. */
    /* The category that the entry requested, even if it was refused, or KZ_CATEGORY_END. */
    uint8_t after;
    uint8_t evidence; /* Whether a document was shown (enum kz_evidence_status). */
    uint32_t actor;
    uint32_t territory;
    uint32_t kindergarten;
    int32_t places;
    uint64_t application;
    uint64_t twin;      /* The second application of a `twin` entry. */
    int64_t applied_at; /* The date of application that the entry states. */
    int32_t last_day;   /* The new last day in an `extend` entry. */
};

/* The state that is carried from one entry to the next. A zeroed struct is the initial state. */
struct kz_actions {
    bool has_actors;
    struct kz_count_map referrals; /* Maps each referred application to its kindergarten. */
};

/* Builds the action for ENTRY, which is the last entry that MACHINE applied and had this RESULT.
 * WRITER is as for kz_author_of(). Returns false if memory runs out. */
bool kz_actions_read(struct kz_actions *actions, const struct kz_machine *machine,
                     const struct kz_entry *entry, enum kz_result result,
                     const struct kz_actor_fields *writer, struct kz_action *out_action);
void kz_actions_finish(struct kz_actions *actions);

/* Finds the kindergarten with this NUMBER. Returns false if there is none. Takes O(kindergartens)
 * time. */
bool kz_actions_kindergarten(const struct kz_machine *machine, uint32_t number,
                             struct kz_kindergarten_fields *out_kindergarten);

#endif
