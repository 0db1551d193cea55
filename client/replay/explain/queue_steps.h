/* SPDX-License-Identifier: Apache-2.0 */
/* What an entry did to the queues, step by step. In each step one application comes into a queue,
 * leaves it, or stands elsewhere in it; or the ratio of the queue changes.
 *
 * Invariants:
 * 1. All that moves a position is a step, and so is all that an application goes through. Who gets
 *    another date or queue leaves in one step, and comes in the next.
 * 2. The steps of a morning are in the order of R23: referrals that lapse, pauses that end, grants
 *    that end unused; each by application number. Of a grant, the called one comes before its
 *    twins. */
#ifndef KZ_EXPLAIN_QUEUE_STEPS_H
#define KZ_EXPLAIN_QUEUE_STEPS_H

#include "statemachine/rules/machine.h"

#include <stdbool.h>

#define KZ_NOT_WAITING KZ_WAITING_SETS          /* as a set */
#define KZ_NOT_HERE    KZ_APPLICATION_STATE_END /* as a state: it came with the step, or left */

/* A ledger has about as many as entries, so they are small. */
struct kz_step {
    int64_t time; /* of the entry */
    int64_t applied_at;
    uint32_t index;       /* of the entry */
    uint32_t application; /* 0: the ratio changes */
    uint32_t territory;   /* this and the next two: the queue */
    uint16_t birth_year;
    uint8_t kind;
    uint8_t type;         /* of the entry */
    uint8_t state_before; /* in this queue */
    uint8_t state_after;
    uint8_t set_before; /* of the queue's waiting: a category, KZ_OWED or KZ_NOT_WAITING */
    uint8_t set_after;
    uint8_t category; /* the rest is as it is after the step */
    uint8_t unused;
    uint16_t cycle;
    uint8_t first_priority;
    uint8_t general;
    int16_t utc_offset_minutes;
    uint32_t reserved; /* zero */
};

_Static_assert(sizeof(struct kz_step) == 48, "no byte is padding: steps are kept in a file");

/* Zero is an empty list. */
struct kz_steps {
    struct kz_step *items;
    uint32_t count;
    uint32_t capacity;
};

/* Writes to STEPS what ENTRY, the last that MACHINE applied, did. Returns: false without memory. */
bool kz_steps_read(struct kz_steps *steps, const struct kz_machine *machine,
                   const struct kz_entry *entry);
void kz_steps_finish(struct kz_steps *steps);

#endif
