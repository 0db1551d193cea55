/* SPDX-License-Identifier: Apache-2.0 */
/* The events of one loop turn, in the order in which they came, and the memory that they need. */
#ifndef KZ_BASE_EVENT_INBOX_H
#define KZ_BASE_EVENT_INBOX_H

#include "node/core/core.h"

struct kz_inbox {
    struct kz_event *events;
    uint32_t count;
    uint32_t capacity;
    void **kept; /* until the step is over */
    uint32_t kept_count;
    uint32_t kept_capacity;
    size_t frames_size; /* of the frames that connections brought */
};

void kz_inbox_add(struct kz_inbox *inbox, const struct kz_event *event);

/* Takes over MEMORY (malloc'ed) that events point into, and frees it after the step. */
void kz_inbox_keep(struct kz_inbox *inbox, void *memory);

/* After a step: all is forgotten. */
void kz_inbox_settle(struct kz_inbox *inbox);

/* Frees all, also what no step has heard of. */
void kz_inbox_finish(struct kz_inbox *inbox);

#endif
