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
    uint32_t queues_size; /* The allocated length of QUEUES, as a number of queues. */
    uint64_t *applications;
    uint64_t applications_count;
};

/* Copies the applications that are currently waiting in MACHINE, in O(n) time. The copy uses memory
 * from ALLOCATOR until kz_waiting_release() is called. */
void kz_waiting_capture(const struct kz_machine *machine, const struct kz_allocator *allocator,
                        struct kz_waiting_copy *out_copy);
void kz_waiting_release(struct kz_waiting_copy *copy, const struct kz_allocator *allocator);

#endif
