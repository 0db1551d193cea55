/* SPDX-License-Identifier: Apache-2.0 */
/* The timelines of a territory's applications: every change of each application's state during the
 * simulated period, in order. The simulation uses them to repeat what each family did. */
#ifndef KZ_WHATIF_RECORDED_TIMELINES_H
#define KZ_WHATIF_RECORDED_TIMELINES_H

#include "statemachine/rules/machine.h"

struct kz_timeline_event {
    uint32_t application;
    uint32_t index; /* The index of the entry that caused the change. */
    int64_t time;
    /* The kindergarten at which the child got a place, if the new state is KZ_REFERRED. */
    uint32_t kindergarten;
    uint8_t type;  /* The type of the entry that caused the change. */
    uint8_t state; /* The application's state after the change. */
    /* True once the simulation has used this event as the model for a family's response. */
    bool is_reused;
};

/* The events of all applications of one territory. To initialize it, zero it and set
 * `territory`. */
struct kz_timelines {
    uint32_t territory;
    int64_t end; /* The time of the last ledger entry in the simulated period. */
    uint32_t count;
    uint32_t capacity;
    /* The events. kz_timelines_sort() orders them by application and then by entry index. */
    struct kz_timeline_event *events;
};

/* Records the state changes caused by ENTRY, which is the last entry that MACHINE applied. */
void kz_timelines_record(struct kz_timelines *timelines, const struct kz_machine *machine,
                         const struct kz_entry *entry);

/* Sorts the events. Call it after the last entry and before any lookup. */
void kz_timelines_sort(struct kz_timelines *timelines);

/* Returns the first event of APPLICATION at or after the entry INDEX, or NULL if there is none.
 * Takes O(log events) time. */
struct kz_timeline_event *kz_timelines_find(const struct kz_timelines *timelines,
                                            uint64_t application, uint64_t index);

/* Returns the event that follows EVENT for the same application, or NULL if there is none. */
struct kz_timeline_event *kz_timelines_next(const struct kz_timelines *timelines,
                                            struct kz_timeline_event *event);

void kz_timelines_finish(struct kz_timelines *timelines);

#endif
