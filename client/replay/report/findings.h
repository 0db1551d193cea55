/* SPDX-License-Identifier: Apache-2.0 */
/* What an auditor should look at. The rules allow most of it: people explain it, or can not. */
#ifndef KZ_NOTICES_H
#define KZ_NOTICES_H

#include "client/replay/report/actions.h"

#define KZ_NOTICE_DEEDS 20 /* of one author that are kept */

/* In the order in which people read them; kz_notice_name() says what each is. */
enum kz_notice_kind {
    KZ_NOTICE_OLD_DATE,  /* the queue began with the first application without a date of its own */
    KZ_NOTICE_NO_PAPER,  /* of a privilege, from then on */
    KZ_NOTICE_OFF_HOURS, /* the same; working hours: 08:00 to 20:00 of a working day */
    KZ_NOTICE_REDATED,
    KZ_NOTICE_RESTORED,
    KZ_NOTICE_TWINS,
    KZ_NOTICE_REVOKED,
    KZ_NOTICE_EXTENDED,
    KZ_NOTICE_TAKEN_BACK, /* within 24 hours */
    KZ_NOTICE_DECLINED,   /* the third referral of a family, and each later one */
    KZ_NOTICE_NOT_ALLOWED,
    KZ_NOTICE_REFUSED,
    KZ_NOTICE_CLOCK_REFUSED, /* an honest leader never writes one */
    KZ_NOTICE_CLOCK_CHANGED, /* between a morning and its evening */
    KZ_NOTICE_END,
};

/* Returns: its name in the catalogue's group "notice". */
const char *kz_notice_name(enum kz_notice_kind kind);

/* Deeds of one kind and type, with one result, that one author wrote. */
struct kz_notice {
    enum kz_notice_kind kind;
    uint64_t count;
    struct kz_deed deeds[KZ_NOTICE_DEEDS]; /* the first of them */
};

/* Zero is the state before the first entry. */
struct kz_notices {
    uint32_t territory;     /* whose notices are kept; 0: all */
    struct kz_notice *list; /* in the order in which they began */
    size_t count;

    struct kz_deeds deeds;
    struct kz_counts begun;    /* territory → 1 once its queue began */
    struct kz_counts offsets;  /* territory → its clock, from 1 */
    struct kz_counts days;     /* date → what the calendar says */
    struct kz_counts homes;    /* kindergarten → its place, from 1 */
    struct kz_counts reported; /* place, birth year and kind → when places were reported, in s */
    struct kz_counts declined; /* application → referrals that it gave back */
    uint32_t home_count;
};

/* Takes ENTRY, the last that MACHINE applied, with its RESULT. WRITER: its actor as it was before
 * the entry; NULL: none. OUT_KINDS has a bit for each kind that OUT_DEED is. Returns: false without
 * memory. */
bool kz_notices_take(struct kz_notices *notices, const struct kz_machine *machine,
                     const struct kz_entry *entry, enum kz_result result,
                     const struct kz_actor_fields *writer, struct kz_deed *out_deed,
                     uint32_t *out_kinds);

/* Forgets the notices so far, but not how things stand. */
void kz_notices_begin(struct kz_notices *notices);
void kz_notices_finish(struct kz_notices *notices);

#endif
