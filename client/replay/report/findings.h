/* SPDX-License-Identifier: Apache-2.0 */
/* Collects findings, which are the entries that an auditor should review. The rules allow most of
 * these entries, so a finding only asks its author for an explanation. See docs/using/audit.md,
 * "Findings". */
#ifndef KZ_REPORT_FINDINGS_H
#define KZ_REPORT_FINDINGS_H

#include "client/replay/report/actions.h"

/* The maximum number of actions that are kept for one finding. */
#define KZ_FINDING_ACTIONS_MAX 20

/* The kinds of findings, in the order in which they are reported. kz_finding_name() returns the
 * catalogue key of each kind's description. */
enum kz_finding_kind {
    /* An application that was entered with an earlier date after its territory's import had ended.
     * The import ends with the first application that has no `applied_at`. */
    KZ_FINDING_OLD_DATE,
    KZ_FINDING_NO_EVIDENCE, /* A privilege that was given without a document, after the import. */
    /* A privilege that was given outside working hours (08:00 to 20:00 on a working day), after the
     * import. */
    KZ_FINDING_OFF_HOURS,
    KZ_FINDING_REDATED,
    KZ_FINDING_RESTORED,
    KZ_FINDING_TWINS,
    KZ_FINDING_REVOKED,
    KZ_FINDING_EXTENDED,
    KZ_FINDING_TAKEN_BACK, /* Places that were retracted within 24 hours of being reported. */
    KZ_FINDING_DECLINED,   /* A family's third declined referral, and each later one. */
    KZ_FINDING_NOT_ALLOWED,
    KZ_FINDING_REFUSED,
    KZ_FINDING_CLOCK_REFUSED, /* A refused clock entry, which an honest leader never writes. */
    /* A change of the UTC offset between a day's morning and its evening. */
    KZ_FINDING_CLOCK_CHANGED,
    KZ_FINDING_END,
};

/* Returns the name of KIND in the catalogue's group "notice". */
const char *kz_finding_name(enum kz_finding_kind kind);

/* A finding: the actions that have the same kind, entry type, result and author. */
struct kz_finding {
    enum kz_finding_kind kind;
    uint64_t count;
    struct kz_action
        actions[KZ_FINDING_ACTIONS_MAX]; /* The first KZ_FINDING_ACTIONS_MAX of these actions. */
};

/* The collected findings, and the state that is needed to detect them. A zeroed struct is the
 * initial state. */
struct kz_findings {
    uint32_t territory;      /* The territory whose findings are kept, or 0 for all. */
    struct kz_finding *list; /* The findings, in order of first occurrence. */
    size_t count;

    struct kz_actions actions;
    struct kz_count_map begun; /* Maps a territory to 1 once its import has ended. */
    /* Maps a territory to its UTC offset, shifted so that it is positive. */
    struct kz_count_map offsets;
    /* Maps a date to its kind (working day or day off), if a `calendar` entry has set it. */
    struct kz_count_map days;
    struct kz_count_map kindergartens; /* Maps a kindergarten to its ordinal, starting at 1. */
    /* Maps a kindergarten's ordinal, a birth year and a kind to the time at which places were last
     * reported, in seconds. */
    struct kz_count_map reported;
    /* Maps an application to the number of referrals that it declined. */
    struct kz_count_map declined;
    uint32_t kindergarten_count;
};

/* Checks ENTRY, which is the last entry that MACHINE applied and had this RESULT. WRITER is the
 * entry's actor as it was before the entry, or NULL if there was no such actor. Writes the entry's
 * action to OUT_ACTION, and sets one bit in OUT_KINDS for each kind of finding that applies.
 * Returns false if memory runs out. */
bool kz_findings_take(struct kz_findings *findings, const struct kz_machine *machine,
                      const struct kz_entry *entry, enum kz_result result,
                      const struct kz_actor_fields *writer, struct kz_action *out_action,
                      uint32_t *out_kinds);

/* Discards the findings so far, but keeps the state that is needed to detect later ones. */
void kz_findings_begin(struct kz_findings *findings);
void kz_findings_finish(struct kz_findings *findings);

#endif
