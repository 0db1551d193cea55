/* SPDX-License-Identifier: Apache-2.0 */
/* The waiting applications of all queues, copied out of a state machine. */
#ifndef KZ_POSITIONS_WAITING_LIST_H
#define KZ_POSITIONS_WAITING_LIST_H

#include "log/merkle/positions.h"
#include "statemachine/rules/machine.h"

struct kz_waiting_copy {
    struct kz_positions_queue *queues; /* as kz_positions_root() takes them; NULL: there is none */
    uint32_t count;
    uint32_t queues_size; /* of the memory, in queues */
    uint64_t *applications;
    uint64_t applications_count;
};

/* Copies what MACHINE has now. ALLOCATOR's memory is kept until kz_waiting_release(). O(n). */
void kz_waiting_take(const struct kz_machine *machine, const struct kz_allocator *allocator,
                     struct kz_waiting_copy *out_copy);
void kz_waiting_release(struct kz_waiting_copy *copy, const struct kz_allocator *allocator);

#endif
