/* SPDX-License-Identifier: Apache-2.0 */
/* The inbox of events for the node's core, implemented as two growing arrays whose memory is
 * reused. */
#include "node/shell/base/event_inbox.h"

#include "statemachine/base/infallible_allocation.h"

void kz_inbox_add(struct kz_inbox *inbox, const struct kz_event *event)
{
    inbox->events =
        kz_alloc_reserve(inbox->events, inbox->count, &inbox->capacity, sizeof(struct kz_event));
    inbox->events[inbox->count++] = *event;
}

void kz_inbox_keep(struct kz_inbox *inbox, void *memory)
{
    inbox->kept = kz_alloc_reserve(inbox->kept, inbox->kept_count, &inbox->kept_capacity,
                                   sizeof inbox->kept[0]);
    inbox->kept[inbox->kept_count++] = memory;
}

void kz_inbox_clear(struct kz_inbox *inbox)
{
    while (inbox->kept_count > 0)
        free(inbox->kept[--inbox->kept_count]);
    inbox->count = 0;
    inbox->frames_size = 0;
}

void kz_inbox_finish(struct kz_inbox *inbox)
{
    for (uint32_t i = 0; i < inbox->count; i++)
        kz_batch_release(inbox->events[i].batch); /* The core never took over this batch. */
    kz_inbox_clear(inbox);
    free(inbox->kept);
    free(inbox->events);
    *inbox = (struct kz_inbox){0};
}
