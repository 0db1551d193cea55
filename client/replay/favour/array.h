/* SPDX-License-Identifier: Apache-2.0 */
/* Growable arrays of any type. A zeroed array is empty, and its owner frees `items`. */
#ifndef KZ_FAVOUR_ARRAY_H
#define KZ_FAVOUR_ARRAY_H

#include "statemachine/base/infallible_allocation.h"

#define KZ_ARRAY(type)       \
    struct {                 \
        typeof(type) *items; \
        uint32_t count;      \
        uint32_t capacity;   \
    }

#define KZ_ARRAY_ITEM_SIZE(array) sizeof(typeof(*(array).items))

#define KZ_ARRAY_PUSH(array, item)                                                     \
    ((array).items = kz_alloc_reserve((array).items, (array).count, &(array).capacity, \
                                      KZ_ARRAY_ITEM_SIZE(array)),                      \
     (array).items[(array).count++] = (item))

#define KZ_ARRAY_SORT(array, compare) \
    ((array).count < 2 ? (void)0      \
                       : qsort((array).items, (array).count, KZ_ARRAY_ITEM_SIZE(array), compare))

/* Returns a negative number, 0 or a positive number, as the comparison function of a sort does. */
static inline int kz_array_order(int64_t a, int64_t b)
{
    return (a > b) - (a < b);
}

#endif
