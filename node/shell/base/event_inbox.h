/* SPDX-License-Identifier: Apache-2.0 */
/* The inbox that collects I/O events until the node's core processes them in its next step (one
 * call of kz_core_step()). It keeps them in the order of arrival, and owns the memory that they
 * point to. */
#ifndef KZ_BASE_EVENT_INBOX_H
#define KZ_BASE_EVENT_INBOX_H

#include "node/core/core.h"

struct kz_inbox {
    struct kz_event *events;
    uint32_t count;
    uint32_t capacity;
    void **kept; /* The allocations to free after the core has processed the events. */
    uint32_t kept_count;
    uint32_t kept_capacity;
    size_t frames_size; /* The total size in bytes of the received messages in the inbox. */
};

void kz_inbox_add(struct kz_inbox *inbox, const struct kz_event *event);

/* Takes ownership of MEMORY, which events point into, and frees it after the core has processed
 * them. MEMORY must have been allocated with malloc(). */
void kz_inbox_keep(struct kz_inbox *inbox, void *memory);

/* Empties the inbox and frees the memory of its events. Call this after each kz_core_step(). */
void kz_inbox_clear(struct kz_inbox *inbox);

/* Frees the inbox, including the events that the core has not processed. */
void kz_inbox_finish(struct kz_inbox *inbox);

#endif
