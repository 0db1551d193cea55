/* SPDX-License-Identifier: Apache-2.0 */
/* The sequence of a connection's ordered commands. */
#include "node/core/clients/ordering.h"

#include "statemachine/base/assert.h"

bool kz_order_admit(struct kz_order *order, uint64_t tag, uint64_t follows)
{
    if (follows == 0 ? order->deferred > 0 : follows != order->tag) return false;
    if (follows == 0) {
        order->next = order->last + 1;
        order->end = KZ_TURN_REJECTED;
    }
    order->tag = tag;
    return true;
}

bool kz_order_rejects(const struct kz_order *order, uint64_t turn)
{
    return turn != KZ_TURN_UNORDERED && turn >= order->end;
}

bool kz_order_holds(const struct kz_order *order, uint64_t turn)
{
    return turn > order->next && turn < order->end;
}

void kz_order_decide(struct kz_order *order, uint64_t turn, bool is_settled)
{
    if (turn == KZ_TURN_UNORDERED || turn >= order->end) return;
    if (is_settled) {
        KZ_ASSERT(turn == order->next);
        order->next++;
    } else {
        order->end = turn;
    }
}
