/* SPDX-License-Identifier: Apache-2.0 */
/* Who waits until an entry is applied. */
#ifndef KZ_MIRROR_INDEX_WAITS_H
#define KZ_MIRROR_INDEX_WAITS_H

#include <stdint.h>

struct kz_wait {
    uint64_t index;
    void (*callback)(void *data);
    void *data;
};

/* Zero is an empty list. */
struct kz_index_waits {
    struct kz_wait *items;
    uint32_t count;
    uint32_t capacity;
};

/* Without memory it ends the process. */
void kz_index_waits_add(struct kz_index_waits *waits, struct kz_wait wait);

/* Calls and forgets those that wait for an entry up to APPLIED. A callback may add or cancel
 * others.
 */
void kz_index_waits_end(struct kz_index_waits *waits, uint64_t applied);

/* Forgets all with DATA. */
void kz_index_waits_cancel(struct kz_index_waits *waits, const void *data);

void kz_index_waits_finish(struct kz_index_waits *waits);

#endif
