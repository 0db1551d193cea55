/* SPDX-License-Identifier: Apache-2.0 */
/* A list of callbacks that each wait until a particular entry is applied. */
#ifndef KZ_MIRROR_INDEX_WAITS_H
#define KZ_MIRROR_INDEX_WAITS_H

#include <stdint.h>

struct kz_index_wait {
    uint64_t index;
    void (*callback)(void *data);
    void *data;
};

/* The list of waiting callbacks. A zeroed struct is an empty list. */
struct kz_index_waits {
    struct kz_index_wait *items;
    uint32_t count;
    uint32_t capacity;
    bool is_completing;
};

/* Adds WAIT to the list. Aborts the process if memory runs out. */
void kz_index_waits_add(struct kz_index_waits *waits, struct kz_index_wait wait);

/* Removes and calls the callbacks that wait for an entry up to APPLIED, in the order in which they
 * were added. A callback may add or cancel other waits. */
void kz_index_waits_complete(struct kz_index_waits *waits, uint64_t applied);

/* Removes all waits whose `data` is DATA, without calling them. */
void kz_index_waits_cancel(struct kz_index_waits *waits, const void *data);

void kz_index_waits_finish(struct kz_index_waits *waits);

#endif
