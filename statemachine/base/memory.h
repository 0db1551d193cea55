/* SPDX-License-Identifier: Apache-2.0 */
/* Memory that never fails. Without any the process ends with a sentence, and a restart loses
 * nothing. It is for programs: libkezek tells its caller instead. */
#ifndef KZ_BASE_MEMORY_H
#define KZ_BASE_MEMORY_H

#include "statemachine/base/assert.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

/* Returns: MEMORY (or NULL for none) grown or shrunk to SIZE > 0 bytes; never NULL. New bytes have
 * no defined content. */
static inline void *kz_memory_resize(void *memory, size_t size)
{
    KZ_ASSERT(size > 0);
    void *resized = realloc(memory, size);
    if (resized == NULL) kz_panic(__FILE__, __LINE__, "no memory is left");
    return resized;
}

/* Returns: SIZE > 0 bytes that are all zero; never NULL. */
static inline void *kz_memory_zeroed(size_t size)
{
    void *memory = calloc(1, size);
    if (memory == NULL) kz_panic(__FILE__, __LINE__, "no memory is left");
    return memory;
}

/* Returns: ITEMS, an array of COUNT items of SIZE bytes, with room for one more. CAPACITY says for
 * how many there is room. */
static inline void *kz_memory_room(void *items, uint32_t count, uint32_t *capacity, size_t size)
{
    if (count < *capacity) return items;
    *capacity += *capacity / 2 + 8;
    return kz_memory_resize(items, *capacity * size);
}

#endif
