/* SPDX-License-Identifier: Apache-2.0 */
/* What an auditor should look at. The rules allow most of it: people explain it, or can not. */
#ifndef KZ_REPORT_FINDINGS_H
#define KZ_REPORT_FINDINGS_H

#include "client/replay/report/actions.h"

#define KZ_FINDING_DEEDS 20 /* of one author that are kept */

/* In the order in which people read them; kz_finding_name() says what each is. */
enum kz_finding_kind {
    KZ_FINDING_OLD_DATE,  /* the queue began with the first application without a date of its own */
    KZ_FINDING_NO_PAPER,  /* of a privilege, from then on */
    KZ_FINDING_OFF_HOURS, /* the same; working hours: 08:00 to 20:00 of a working day */
    KZ_FINDING_REDATED,
    KZ_FINDING_RESTORED,
    KZ_FINDING_TWINS,
    KZ_FINDING_REVOKED,
    KZ_FINDING_EXTENDED,
    KZ_FINDING_TAKEN_BACK, /* within 24 hours */
    KZ_FINDING_DECLINED,   /* the third referral of a family, and each later one */
    KZ_FINDING_NOT_ALLOWED,
    KZ_FINDING_REFUSED,
    KZ_FINDING_CLOCK_REFUSED, /* an honest leader never writes one */
    KZ_FINDING_CLOCK_CHANGED, /* between a morning and its evening */
    KZ_FINDING_END,
};

/* Returns: its name in the catalogue's group "notice". */
const char *kz_finding_name(enum kz_finding_kind kind);

/* Deeds of one kind and type, with one result, that one author wrote. */
struct kz_finding {
    enum kz_finding_kind kind;
    uint64_t count;
    struct kz_action deeds[KZ_FINDING_DEEDS]; /* the first of them */
};

/* Zero is the state before the first entry. */
struct kz_findings {
    uint32_t territory;      /* whose notices are kept; 0: all */
    struct kz_finding *list; /* in the order in which they began */
    size_t count;

    struct kz_actions deeds;
    struct kz_count_map begun;   /* territory → 1 once its queue began */
    struct kz_count_map offsets; /* territory → its clock, from 1 */
    struct kz_count_map days;    /* date → what the calendar says */
    struct kz_count_map homes;   /* kindergarten → its place, from 1 */
    struct kz_count_map reported; /* place, birth year and kind → when places were reported, in s */
    struct kz_count_map declined; /* application → referrals that it gave back */
    uint32_t home_count;
};

/* Takes ENTRY, the last that MACHINE applied, with its RESULT. WRITER: its actor as it was before
 * the entry; NULL: none. OUT_KINDS has a bit for each kind that OUT_DEED is. Returns: false without
 * memory. */
bool kz_findings_take(struct kz_findings *notices, const struct kz_machine *machine,
                      const struct kz_entry *entry, enum kz_result result,
                      const struct kz_actor_fields *writer, struct kz_action *out_deed,
                      uint32_t *out_kinds);

/* Forgets the notices so far, but not how things stand. */
void kz_findings_begin(struct kz_findings *notices);
void kz_findings_finish(struct kz_findings *notices);

#endif
