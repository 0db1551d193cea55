/* SPDX-License-Identifier: Apache-2.0 */
/* A copy of the waiting applications of all queues, each queue in order of position. A signed
 * checkpoint can include a hash of all positions. The copy lets another thread compute that hash
 * while the state machine continues. */
#ifndef KZ_POSITIONS_WAITING_LIST_COPY_H
#define KZ_POSITIONS_WAITING_LIST_COPY_H

#include "log/merkle/queue_position_tree.h"
#include "statemachine/rules/machine.h"

struct kz_waiting_copy {
    /* The non-empty queues, in the order that kz_positions_root() expects, or NULL if there are
     * none. */
    struct kz_positions_queue *queues;
    uint32_t count;
    uint32_t queues_size;   /* The allocated length of QUEUES, as a number of queues. */
    uint64_t *applications; /* The lists of the queues, which may be in any order. */
    uint64_t applications_count;
};

/* Copies the applications that are currently waiting in MACHINE, in O(n) time. The copy uses memory
 * from ALLOCATOR until kz_waiting_release() is called. */
void kz_waiting_capture(const struct kz_machine *machine, const struct kz_allocator *allocator,
                        struct kz_waiting_copy *out_copy);
void kz_waiting_release(struct kz_waiting_copy *copy, const struct kz_allocator *allocator);

/* Makes a copy in slices, between which the machine may apply entries. A queue that is about to
 * change is copied first, so the result shows the state at the beginning. A zero-initialized struct
 * is idle. While a copy is in progress, the struct must not move, and the machine must exist. */
struct kz_waiting_copier {
    struct kz_machine *machine; /* It is NULL while the copier is idle. */
    struct kz_waiting_copy copy;
    struct kz_positions_queue *by_slot; /* A queue's `applications` is NULL until it is copied. */
    uint32_t *slots;                    /* The queues in the order of the result. */
    uint32_t next;                      /* The element of SLOTS at which the next slice begins. */
    uint64_t copied_count;              /* The number of positions that have been copied. */
};

/* The positions in a slice that takes an event loop less than a millisecond, and the time from one
 * slice to the next. All processes of a machine copy at once, and would otherwise fill its cores.
 */
#define KZ_WAITING_SLICE    16384
#define KZ_WAITING_SLICE_MS 3

/* Begins a copy of MACHINE with kz_allocator_system, and cancels the one in progress, if any. */
void kz_waiting_begin(struct kz_waiting_copier *copier, struct kz_machine *machine);

/* Copies whole queues until they have POSITION_COUNT positions. After the last queue, it stores the
 * result in OUT_COPY and becomes idle. Returns true if more slices are needed. An idle copier does
 * nothing. */
bool kz_waiting_continue(struct kz_waiting_copier *copier, uint64_t position_count,
                         struct kz_waiting_copy *out_copy);

/* Discards the copy in progress, if any. */
void kz_waiting_cancel(struct kz_waiting_copier *copier);

#endif
