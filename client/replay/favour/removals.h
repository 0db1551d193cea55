/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the children that kept a place while staff removed the place of one that was called before
 * them. This changes the order after the grants, where no comparison can see it: a head reports
 * enough places to reach a favourite, and then takes the others back. */
#ifndef KZ_FAVOUR_REMOVALS_H
#define KZ_FAVOUR_REMOVALS_H

#include "client/replay/favour/outcomes.h"

/* A call or a referral that a `grant` gave, or a place that a child got without one. */
struct kz_given_turn {
    int64_t time;
    int64_t enrolled_at; /* An `attend` that takes back a `leave` counts as the enrolment. */
    uint32_t index;
    uint32_t application;
    uint32_t queue;
    uint32_t bulletin;
    uint32_t kindergarten; /* 0 during a call. */
    uint32_t older;        /* The ordinal of the previous referral to its kindergarten, or 0. */
    uint32_t later;        /* The ordinal of the next turn in its territory, or 0. */
    uint32_t lost_at;      /* The entry that ended it without an enrolment or soon after, or 0. */
    uint32_t gained_in;    /* The ordinal of the last removal that lists it as a gain, or 0. */
    const struct kz_act *leave; /* The first `leave` soon after the enrolment, or NULL. */
    bool is_granted;
    bool was_call;
    bool has_lapsed; /* True for a lapsed referral whose place was not removed yet. */
};

struct kz_removal {
    struct kz_difference *difference;
    uint32_t turn; /* Its ordinal. */
    uint32_t kindergarten;
    uint32_t wishes[KZ_WISHES_MAX];
};

/* All members but the first two start as zeros. Ordinals count from 1. */
struct kz_removals {
    const struct kz_change_log *log;
    struct kz_outcomes *outcomes;
    KZ_ARRAY(struct kz_given_turn) turns;
    KZ_ARRAY(struct kz_removal) list;
    struct kz_application_map held;   /* The ordinal of each application's present turn. */
    struct kz_application_map used;   /* The same for the turn that led to its enrolment. */
    struct kz_application_map newest; /* The ordinal of each kindergarten's last referral. */
    struct kz_application_map latest; /* The ordinal of each territory's last turn. */
};

/* Takes ENTRY, which MACHINE has just accepted. ACT is its act, or NULL. */
void kz_removals_take(struct kz_removals *removals, const struct kz_machine *machine,
                      const struct kz_entry *entry, const struct kz_act *act);

/* Adds the gains, which are known only at the end of the ledger. */
void kz_removals_conclude(struct kz_removals *removals);
void kz_removals_finish(struct kz_removals *removals);

#endif
