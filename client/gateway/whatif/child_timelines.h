/* SPDX-License-Identifier: Apache-2.0 */
/* What became of each child of a town in some months: every change of its state, in order. So what
 * a family did once can be done again. */
#ifndef KZ_WHATIF_CHILD_TIMELINES_H
#define KZ_WHATIF_CHILD_TIMELINES_H

#include "statemachine/rules/machine.h"

struct kz_timeline_event {
    uint32_t application;
    uint32_t index; /* of the entry that did it */
    int64_t time;
    uint32_t kindergarten; /* referred: which one */
    uint8_t type;          /* of that entry */
    uint8_t state;         /* from then on */
    bool is_lived_again;   /* with other settings */
};

/* Zero is the state before the first entry. */
struct kz_timelines {
    uint32_t territory;
    int64_t end; /* time of the last entry */
    uint32_t count;
    uint32_t capacity;
    struct kz_timeline_event *events; /* by application and index, once sorted */
};

/* Takes an ENTRY, the last that MACHINE applied. */
void kz_timelines_take(struct kz_timelines *lives, const struct kz_machine *machine,
                       const struct kz_entry *entry);

/* Is called after the last entry, and before any question. */
void kz_timelines_sort(struct kz_timelines *lives);

/* Finds the first event of APPLICATION at or after the entry INDEX. Returns: NULL if there is none.
 * O(log events). */
struct kz_timeline_event *kz_timelines_find(const struct kz_timelines *lives, uint64_t application,
                                            uint64_t index);

/* Returns: what happened to the same application after EVENT; NULL: nothing. */
struct kz_timeline_event *kz_timelines_next(const struct kz_timelines *lives,
                                            struct kz_timeline_event *event);

void kz_timelines_finish(struct kz_timelines *lives);

#endif
