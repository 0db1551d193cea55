/* SPDX-License-Identifier: Apache-2.0 */
/* The claims that wait for the morning's places to open, in one FIFO list for each territory. */
#ifndef KZ_API_DELAYED_CLAIMS_H
#define KZ_API_DELAYED_CLAIMS_H

#include "client/services/gateway/views/base/queue_map.h"

/* A list element, which the caller embeds in its claim. */
struct kz_delayed_claim {
    uint64_t deadline_ms;
    struct kz_delayed_claim *next;
};

struct kz_delayed_claims {
    struct kz_queue_map territories;
    struct territory_claims *waiting; /* The territories that have claims, or NULL if none has. */
};

void kz_delayed_claims_init(struct kz_delayed_claims *claims);
void kz_delayed_claims_finish(struct kz_delayed_claims *claims);

/* Returns true if a claim of TERRITORY is waiting. */
bool kz_delayed_claims_has(const struct kz_delayed_claims *claims, uint32_t territory);

/* Appends CLAIM. DEADLINE_MS must not be earlier than that of the territory's previous claim. */
void kz_delayed_claims_add(struct kz_delayed_claims *claims, uint32_t territory,
                           struct kz_delayed_claim *claim, uint64_t deadline_ms);

/* Removes the claims that have reached their deadline, and all claims of the territories for which
 * MUST_WAIT returns false. Returns them as a list, in which each territory's claims are in order of
 * arrival. The cost is linear in the waiting territories and in the claims that are returned. */
struct kz_delayed_claim *kz_delayed_claims_take(struct kz_delayed_claims *claims, uint64_t now_ms,
                                                bool (*must_wait)(void *data, uint32_t territory),
                                                void *data);

#endif
