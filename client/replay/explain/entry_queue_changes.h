/* SPDX-License-Identifier: Apache-2.0 */
/* Converts the effect of a ledger entry on the queues into steps. A step is one elementary change.
 * Either one application enters a queue, leaves it or changes within it, or the queue gets a new
 * ratio in which its categories are offered places.
 *
 * Invariants:
 * 1. Every change of a position or of an application's state has a step. An application that gets a
 *    different date or queue leaves in one step and enters in the next.
 * 2. A `morning` entry processes expired deadlines in four stages (R23, R51): assigned places and
 *    transfers that lapse, pauses that end, rests that end, and offers that end unused. Its steps
 *    are sorted by stage, and then by application number.
 * 3. A `grant` entry offers places to one application. That application's step precedes the steps
 *    of its twins.
 * 4. An entry that changes only a detail of an application, such as its wishes, its last day, its
 *    attendance or its transfer, has a step in which the state and the set stay the same
 *    (kz_step_is_note()).
 * 5. No step names another member of a transfer.
 */
#ifndef KZ_EXPLAIN_ENTRY_QUEUE_CHANGES_H
#define KZ_EXPLAIN_ENTRY_QUEUE_CHANGES_H

#include "client/replay/explain/operation.h"
#include "statemachine/rules/machine.h"

/* The value of a step's `set_before` or `set_after` (the group in which an application waits) for
 * an application that is not waiting at all. */
#define KZ_NOT_WAITING KZ_WAITING_SETS
/* The pseudo-state of an application that is not in this queue. It is used before the step in which
 * the application enters the queue, and after the step in which it leaves. */
#define KZ_NOT_HERE KZ_APPLICATION_STATE_END

/* What happened to an application that was enrolled before an entry and still is. The numbers are
 * stored in the change index, so new values are added at the end. */
enum kz_attendance_event {
    KZ_ATTENDANCE_UNCHANGED,
    KZ_ATTENDANCE_RECORDED,   /* It attended no kindergarten, and now attends one (R43). */
    KZ_ATTENDANCE_LEFT,       /* R44 */
    KZ_ATTENDANCE_SUPERSEDED, /* Another application of the same child was enrolled (R42). */
    KZ_TRANSFER_BEGAN,
    KZ_TRANSFER_CONFIRMED, /* This member was confirmed, and others are not yet. */
    KZ_TRANSFER_EXTENDED,
    KZ_TRANSFER_LAST_DAY_MOVED, /* A working day became free, or an outage ended. */
    KZ_TRANSFER_COMPLETED,
    /* The remaining events cancel the transfer (R50). */
    KZ_TRANSFER_DECLINED, /* This member declined. */
    KZ_TRANSFER_LAPSED,   /* This member was not confirmed in time. */
    KZ_TRANSFER_REVOKED,
    KZ_TRANSFER_CLOSED, /* This member's destination was closed. */
    /* Another member is the reason. Which member, and what happened to it, is not recorded. */
    KZ_TRANSFER_CANCELLED,
    KZ_ATTENDANCE_EVENT_END,
};

/* One elementary change to a queue. The struct is kept small, because a ledger has about as many
 * steps as entries. */
struct kz_step {
    int64_t time; /* The time of the entry. */
    int64_t applied_at;
    uint32_t index; /* The index of the entry. */
    /* The id of the application that changed. It is 0 if the step instead changes the ratio in
     * which the queue's categories are offered places. */
    uint32_t application;
    uint32_t territory; /* The queue is identified by `territory`, `birth_year` and `kind`. */
    uint16_t birth_year;
    uint8_t kind;
    uint8_t type;         /* The type of the entry. */
    uint8_t state_before; /* The application's state in this queue, before and after the step. */
    uint8_t state_after;
    /* The group in which the application waits, before and after the step. This is normally its
     * category. It is KZ_OWED if the application is owed an offer and comes before all categories,
     * and KZ_NOT_WAITING if it has no position. */
    uint8_t set_before;
    uint8_t set_after;
    uint8_t author : 3; /* The enum kz_author of the entry. */
    /* The enum kz_operation that was apparent at the entry. history/classifier.h completes it. */
    uint8_t operation : 2;
    /* The remaining fields hold values as of the end of the step. `category` and `unused` (the
     * number of unused offers) describe the application. The next three describe how the queue's
     * categories take turns, as in struct kz_calling. */
    uint8_t category : 3;
    uint8_t unused;
    uint16_t cycle;
    uint8_t first_priority;
    uint8_t general;
    int16_t utc_offset_minutes;
    /* For a step that begins a referral, the kindergarten. For a `twin` entry, the twin that it
     * names. For a `wish` entry, the number of wishes. For a `withdraw` or `leave`,
     * kz_operation_read_successor(), or an import's enum kz_import_purpose. For an import's
     * `application`, kz_operation_read_file(). For any other step of an application that stays
     * enrolled, an enum kz_attendance_event. Otherwise 0. */
    uint32_t detail;
};

static_assert(KZ_AUTHOR_END <= 8 && KZ_CATEGORY_END <= 8, "a step has three bits for each");
static_assert(sizeof(struct kz_step) == 48, "steps are stored in a file and must have no padding");

/* Returns true if STEP changes neither the state of its application nor any position. */
bool kz_step_is_note(const struct kz_step *step);

/* Returns what STEP did to the attendance or the transfer of an application that stays enrolled. */
enum kz_attendance_event kz_step_attendance_event(const struct kz_step *step);

static inline bool kz_is_same_queue(struct kz_queue_id a, struct kz_queue_id b)
{
    return a.territory == b.territory && a.birth_year == b.birth_year && a.kind == b.kind;
}

/* All steps of one queue, oldest first. It refers to the memory of its source, and is valid until
 * steps are added there. */
struct kz_queue_history {
    const struct kz_step *steps;
    /* The indexes of the queue's steps in `steps`, or NULL if `steps` holds no others. */
    const uint32_t *rows;
    uint32_t count;
};

/* Returns the step of HISTORY at the index I, which must be less than its count. */
static inline const struct kz_step *kz_queue_history_at(struct kz_queue_history history, uint32_t i)
{
    return history.steps + (history.rows == NULL ? i : history.rows[i]);
}

/* A list of steps. A zeroed struct is an empty list. */
struct kz_steps {
    struct kz_step *items;
    uint32_t count;
    uint32_t capacity;
};

/* Replaces the contents of STEPS with the steps of ENTRY, which is the last entry that MACHINE
 * applied. Returns false if memory runs out. */
bool kz_steps_read(struct kz_steps *steps, const struct kz_machine *machine,
                   const struct kz_entry *entry);

/* Appends an uninitialized item to STEPS and returns it, or returns NULL if memory runs out. */
struct kz_step *kz_steps_push(struct kz_steps *steps);

/* Appends a copy of ROW, which is another row of the change index with the size of a step. Returns
 * false if memory runs out. */
bool kz_steps_push_row(struct kz_steps *rows, const void *row);
void kz_steps_finish(struct kz_steps *steps);

#endif
