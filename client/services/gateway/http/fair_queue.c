/* SPDX-License-Identifier: Apache-2.0 */
/* Rotates the holders of a fair queue, and keeps their credits. */
#include "client/services/gateway/http/fair_queue.h"

#include "statemachine/base/assert.h"

#include <stddef.h>

#define QUANTUM_US 100
/* A longer item was probably interrupted by the operating system, for which no client should pay.
 */
#define COST_US_MAX 250000

void kz_fair_queue_add(struct kz_fair_queue *queue, struct kz_resource_share *item,
                       const char *name, uint8_t weight)
{
    KZ_ASSERT(weight > 0);
    kz_shares_set(&queue->waiting, item, name, 1);
    item->holder->weight = weight;
}

void *kz_fair_queue_take(struct kz_fair_queue *queue)
{
    struct kz_share_holder *holder = TAILQ_FIRST(&queue->waiting.holders);

    if (holder == NULL) return NULL;
    while (queue->credits_us[holder->bucket] <= 0) {
        queue->credits_us[holder->bucket] += QUANTUM_US * holder->weight;
        TAILQ_REMOVE(&queue->waiting.holders, holder, link);
        TAILQ_INSERT_TAIL(&queue->waiting.holders, holder, link);
        holder = TAILQ_FIRST(&queue->waiting.holders);
    }
    struct kz_resource_share *item = TAILQ_FIRST(&holder->shares);
    queue->last_bucket = holder->bucket;
    kz_shares_set(&queue->waiting, item, "", 0);
    return item->owner;
}

void kz_fair_queue_charge(struct kz_fair_queue *queue, uint64_t cost_us)
{
    queue->credits_us[queue->last_bucket] -=
        (int32_t)(cost_us < COST_US_MAX ? cost_us : COST_US_MAX);
}
