/* SPDX-License-Identifier: Apache-2.0 */
/* The position from which a child was called or got a place. It is taken from the queue as it was
 * before its first grant or claim since the territory's latest `morning`, because otherwise every
 * child that is called in turn would have been first. */
#ifndef KZ_AUDIT_MORNING_POSITIONS_H
#define KZ_AUDIT_MORNING_POSITIONS_H

#include "client/audit/replay.h"
#include "client/replay/explain/application_map.h"
#include "client/replay/favour/array.h"

struct kz_morning_order {
    struct kz_queue_id queue;
    uint32_t count;
    uint64_t *numbers;
};

/* A zeroed struct precedes the first entry. */
struct kz_morning_positions {
    KZ_ARRAY(struct kz_morning_order) orders;
    struct kz_application_map of_calls; /* The position at each application's last call or place. */
    uint32_t position;                  /* That of the previewed entry's application, or 0. */
};

/* Call this before MACHINE applies each ENTRY. */
void kz_morning_positions_preview(struct kz_morning_positions *positions,
                                  const struct kz_machine *machine, const struct kz_entry *entry);

/* Call this after each entry. Returns the position of the application of an accepted `grant`,
 * `claim` or `attend`. A called child keeps the position of its call, except in an `attend`.
 * Returns 0 for any other entry, and if the child had no position. */
uint32_t kz_morning_positions_take(struct kz_morning_positions *positions,
                                   const struct kz_replay_step *step);

void kz_morning_positions_finish(struct kz_morning_positions *positions);

#endif
