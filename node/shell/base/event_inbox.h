/* SPDX-License-Identifier: Apache-2.0 */
/* The inbox that collects events for the core's next step. It keeps them in the order of arrival,
 * and owns the memory that they point to. */
#ifndef KZ_BASE_EVENT_INBOX_H
#define KZ_BASE_EVENT_INBOX_H

#include "node/core/core.h"

struct kz_inbox {
    struct kz_event *events;
    uint32_t count;
    uint32_t capacity;
    void **kept; /* The allocations to free after the step. */
    uint32_t kept_count;
    uint32_t kept_capacity;
    size_t frames_size; /* The total size in bytes of the frame bodies received for this step. */
};

void kz_inbox_add(struct kz_inbox *inbox, const struct kz_event *event);

/* Takes ownership of MEMORY, which events point into, and frees it after the step. MEMORY must have
 * been allocated with malloc(). */
void kz_inbox_keep(struct kz_inbox *inbox, void *memory);

/* Empties the inbox and frees the memory of its events. Call this after each step. */
void kz_inbox_clear(struct kz_inbox *inbox);

/* Frees the inbox, including the events that no step has processed. */
void kz_inbox_finish(struct kz_inbox *inbox);

#endif
