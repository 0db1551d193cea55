/* SPDX-License-Identifier: Apache-2.0 */
/* A queue of work in which every holder gets time by its weight, however many items it adds and
 * whatever they cost. It is a deficit round robin that charges an item after it has run, because
 * the cost is not known before. The items of one holder run in their order of arrival. */
#ifndef KZ_HTTP_FAIR_QUEUE_H
#define KZ_HTTP_FAIR_QUEUE_H

#include "client/services/gateway/http/shares.h"

/* Initialize it with zeros, and then `waiting` with kz_shares_init(). To cancel an item, release
 * its share of `waiting`. */
struct kz_fair_queue {
    struct kz_shares waiting;
    /* The time that the holders of each bucket have left in this round. A debt outlives its holder,
     * so a client gains nothing by sending one costly request at a time. */
    int32_t credits_us[KZ_SHARES_BUCKETS];
    uint32_t last_bucket;
};

/* Adds ITEM for the holder NAME, whose weight becomes WEIGHT. */
void kz_fair_queue_add(struct kz_fair_queue *queue, struct kz_resource_share *item,
                       const char *name, uint8_t weight);

/* Removes the next item and returns its owner, or returns NULL if QUEUE is empty. */
void *kz_fair_queue_take(struct kz_fair_queue *queue);

/* Charges COST_US to the holder of the item that was taken last. */
void kz_fair_queue_charge(struct kz_fair_queue *queue, uint64_t cost_us);

#endif
