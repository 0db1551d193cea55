/* SPDX-License-Identifier: Apache-2.0 */
/* What an entry did, and who wrote it: the facts of one row for people. */
#ifndef KZ_REPORT_ACTIONS_H
#define KZ_REPORT_ACTIONS_H

#include "client/replay/report/count_map.h"
#include "statemachine/rules/machine.h"

#include <stdbool.h>

/* Who wrote an entry: the role that an actor had then (enum kz_role), or one of these. */
enum kz_author_kind {
    KZ_AUTHOR_CLOCK = KZ_ROLE_END, /* `publish`, `morning`, `grant` */
    KZ_AUTHOR_CLUSTER,             /* `membership`, `version` … */
    KZ_AUTHOR_BEFORE,              /* until the first `actor` entry anybody may write: an import */
    KZ_AUTHOR_UNKNOWN,             /* refused by R30 */
};

/* WRITER: the entry's actor as it was before the entry; NULL: none. HAS_ACTORS: whether there was
 * one then. */
uint8_t kz_author_of(const struct kz_entry *entry, const struct kz_actor_fields *writer,
                     bool has_actors);

enum kz_paper_shown { KZ_NO_PAPER_NEEDED, KZ_PAPER_SHOWN, KZ_PAPER_MISSING };

/* A number that is 0 is not told. */
struct kz_action {
    uint64_t index;
    int64_t time;
    int32_t utc_offset_minutes; /* of its territory, else of the ledger's first */
    uint8_t type;
    uint8_t result;
    uint8_t author; /* enum kz_role or enum kz_author_kind */
    uint8_t before; /* categories; KZ_CATEGORY_END: not told */
    uint8_t after;  /* the one that was asked for, if the entry was refused */
    uint8_t paper;  /* enum kz_paper_shown */
    uint32_t actor;
    uint32_t territory;
    uint32_t kindergarten;
    int32_t places;
    uint64_t application;
    uint64_t twin;      /* the other application of a `twin` */
    int64_t applied_at; /* the date of application that it states */
    int32_t last_day;   /* of an `extend` */
};

/* What has to be remembered from one entry to the next. Zero is the state before the first. */
struct kz_actions {
    bool has_actors;
    struct kz_count_map referrals; /* application → kindergarten */
};

/* Reads ENTRY, the last that MACHINE applied, with its RESULT. WRITER: as above. Returns: false
 * without memory. */
bool kz_actions_read(struct kz_actions *deeds, const struct kz_machine *machine,
                     const struct kz_entry *entry, enum kz_result result,
                     const struct kz_actor_fields *writer, struct kz_action *out_deed);
void kz_actions_finish(struct kz_actions *deeds);

/* Finds the kindergarten NUMBER. Returns: false when there is none. O(kindergartens). */
bool kz_actions_kindergarten(const struct kz_machine *machine, uint32_t number,
                             struct kz_kindergarten_fields *out_kindergarten);

#endif
