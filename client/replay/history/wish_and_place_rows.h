/* SPDX-License-Identifier: Apache-2.0 */
/* The rows of the queue change index that are not steps. They record what the state machine does
 * not remember and a step has no room for: families' earlier wishes, and changes of free places.
 *
 * Both kinds have the size of a step, and its `index`, `territory`, `birth_year` and `kind` at the
 * same offsets. Their `kind` has a constant added. The index therefore lists them as separate
 * queues, and readers of a queue's steps never see them.
 *
 * Invariants:
 * 1. A live application's wishes are those of its latest wish row, unless it has been enrolled or
 *    withdrawn since. That row is in the application's present queue.
 * 2. Whenever a kindergarten's number of free places for a queue becomes zero or stops being zero,
 *    there is a place row with the new number.
 * 3. Whenever its number of unpublished places changes, there is a place row too. The exception is
 *    a `publish` that takes them all, which has one row in a list of the whole territory.
 */
#ifndef KZ_HISTORY_WISH_AND_PLACE_ROWS_H
#define KZ_HISTORY_WISH_AND_PLACE_ROWS_H

#include "client/replay/history/change_index.h"

/* An application's wishes after an entry. */
struct kz_wish_row {
    /* A hash of the entry's request id and the child's pseudonym, which the public does not know.
     */
    uint64_t salt;
    uint32_t first_wishes[2];
    uint32_t index;
    uint32_t application;
    uint32_t territory;
    uint16_t birth_year;
    uint8_t kind;
    uint8_t zero_2;
    uint32_t later_wishes[KZ_WISHES_MAX - 2];
    uint32_t zero_3;
};

/* A kindergarten's free places for one queue after an entry. */
struct kz_place_row {
    int64_t time;
    int32_t date; /* The local date of the entry. */
    uint32_t kindergarten;
    uint32_t index;
    uint32_t application; /* Always 0. */
    uint32_t territory;
    uint16_t birth_year;
    uint8_t kind;
    uint8_t zero_2;
    uint32_t free;
    /* The number of places of a `vacancy`, or its negative for a `retract`. Otherwise 0. */
    int32_t reported;
    uint32_t unpublished; /* The number of free places that wait for an evening. */
    uint32_t zero_3;
};

/* Replaces the contents of ROWS with all rows of ENTRY, which is the last entry that MACHINE
 * applied. The first OUT_STEP_COUNT of them are its steps. Returns false if memory runs out. */
bool kz_index_rows_read(struct kz_steps *rows, const struct kz_machine *machine,
                        const struct kz_entry *entry, uint32_t *out_step_count);

/* These functions read the row of QUEUE at POSITION, counted from 0, oldest first. They return
 * false if there is no such row, or if its entry comes after the entry TO. */
bool kz_index_rows_wish_at(const struct kz_change_index *changes, struct kz_queue_id queue,
                           uint32_t position, uint64_t to, struct kz_wish_row *out_row);
bool kz_index_rows_place_at(const struct kz_change_index *changes, struct kz_queue_id queue,
                            uint32_t position, uint64_t to, struct kz_place_row *out_row);

/* Returns the position of the first place row of QUEUE after its territory last published places.
 * The cost is linear in the number of later rows. */
uint32_t kz_index_rows_place_after_publication(const struct kz_change_index *changes,
                                               struct kz_queue_id queue);

/* Returns the index of the entry that has the latest wish row of APPLICATION, or 0 if there is none
 * after the entry FROM. The cost is linear in the number of later wish rows of its queue. */
uint64_t kz_index_rows_last_wishes(const struct kz_change_index *changes,
                                   const struct kz_application_view *application, uint64_t from);

#endif
