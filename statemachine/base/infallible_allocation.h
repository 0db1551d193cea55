/* SPDX-License-Identifier: Apache-2.0 */
/* Allocation functions that never return a failure. When memory runs out, they print an error
 * message and abort the process, which can be restarted without losing data. Only programs may use
 * them: libkezek returns an error to its caller instead. */
#ifndef KZ_BASE_INFALLIBLE_ALLOCATION_H
#define KZ_BASE_INFALLIBLE_ALLOCATION_H

#include "statemachine/base/assert.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

/* Resizes MEMORY to SIZE bytes, like realloc(), but never returns NULL. MEMORY may be NULL, and
 * SIZE must be positive. Added bytes are not initialized. */
static inline void *kz_alloc_resize(void *memory, size_t size)
{
    KZ_ASSERT(size > 0);
    void *resized = realloc(memory, size);
    if (resized == NULL) kz_panic(__FILE__, __LINE__, "no memory is left");
    return resized;
}

/* Allocates SIZE zeroed bytes, and never returns NULL. SIZE must be positive. */
static inline void *kz_alloc_zeroed(size_t size)
{
    void *memory = calloc(1, size);
    if (memory == NULL) kz_panic(__FILE__, __LINE__, "no memory is left");
    return memory;
}

/* Ensures that the array ITEMS, which holds COUNT items of SIZE bytes each, has space for one more
 * item. CAPACITY is the allocated number of items, and is updated if the array grows. Returns the
 * array, which may have moved. */
static inline void *kz_alloc_reserve(void *items, uint32_t count, uint32_t *capacity, size_t size)
{
    if (count < *capacity) return items;
    *capacity += *capacity / 2 + 8;
    return kz_alloc_resize(items, *capacity * size);
}

#endif
