/* SPDX-License-Identifier: Apache-2.0 */
/* Verifies that the lines of `kezek load` have entered the ledger in their order. The leader
 * guarantees that order, but no audit could detect a violation, because the ledger stays valid.
 *
 * Each line's index must be higher than those of all earlier lines. A repeated result is exempt if
 * its entry precedes the load's first new entry, because the file may have been edited since, or if
 * it is the entry of an earlier line with the same request id. Any other repeated result comes from
 * a retry or from a concurrent load, which keep the order too. */
#include "client/cli/commands/bulk_load.h"

#include "statemachine/base/infallible_allocation.h"

static int compare_indexes(const void *a, const void *b)
{
    uint64_t first = *(const uint64_t *)a;
    uint64_t second = *(const uint64_t *)b;
    return (first > second) - (first < second);
}

static bool is_exempt(const struct load_order *order, const struct kezek_outcome *outcome)
{
    return outcome->repeated && (order->count == 0 || outcome->index < order->indexes[0] ||
                                 bsearch(&outcome->index, order->indexes, order->count,
                                         sizeof order->indexes[0], compare_indexes) != NULL);
}

uint64_t kz_load_order_check(struct load_order *order, const struct loaded_line *line)
{
    const struct kezek_outcome *outcome = &line->outcome;
    /* The next load will write such a line after everything that is in the ledger now. */
    bool leaves_gap = line->stops_load && outcome->code != KEZEK_UNKNOWN;
    uint64_t index = leaves_gap ? UINT64_MAX : outcome->index;

    if (index <= order->highest_index)
        return outcome->index == 0 || is_exempt(order, outcome) ? 0 : order->highest_line;
    order->highest_index = index;
    order->highest_line = line->number;
    if (!leaves_gap && (!outcome->repeated || order->count > 0)) {
        order->indexes = kz_alloc_reserve(order->indexes, order->count, &order->capacity,
                                          sizeof order->indexes[0]);
        order->indexes[order->count++] = index;
    }
    return 0;
}

void kz_load_order_finish(struct load_order *order)
{
    free(order->indexes);
}
